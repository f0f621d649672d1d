package org.raftactors.examples.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.examples.process.ProcessCluster.awaiting;
import static org.raftactors.examples.process.RollingUpgrade.LEVEL;
import static org.raftactors.examples.process.RollingUpgrade.NEW;
import static org.raftactors.examples.process.RollingUpgrade.PAUSE;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * A node refuses to run in a cluster of an earlier release below level 8, and changes no file. Both
 * remedies that its refusal names then work. Callers write all the time.
 */
@Tag("release")
@Tag("upgrades")
class BesideOlderNodesIT {

  private static final String STEP = "raise-level " + LEVEL;

  @RegisterExtension final ProcessCluster cluster = new ProcessCluster(ProcessCluster.BALANCED);

  @ParameterizedTest
  @EnumSource
  void node_refusesWithoutAChange_untilAllNodesAreStoppedAndUpgraded(EarlierRelease release)
      throws Exception {
    startBelowTheLevel(release);
    NodeProcess first = cluster.node(1);
    List<Attempt> attempts;
    try (Workload load = new Workload(cluster.nodes(), 1, PAUSE)) {
      load.awaitProgress(cluster.nodes(), 10);

      first.kill(); // The next opening for writing must repair the store, and so changes it.
      assertRefusesWithoutAChange();

      install(first, release);
      first.start();
      cluster.awaitReady(first);
      load.awaitProgress(cluster.nodes(), 5);

      for (NodeProcess node : cluster.nodes()) {
        node.terminate();
        upgrade(node);
      }
      cluster.startAll();
      cluster.awaitLevel(cluster.nodes());
      load.awaitProgress(cluster.nodes(), 5);
      attempts = load.stop();
    }
    System.err.println(Verdict.check(cluster, attempts, 0));
  }

  @Test
  void nodes_refuseToStartAndToJoin_untilTheLastReleaseHasRaisedTheLevel() throws Exception {
    startBelowTheLevel(EarlierRelease.EIGHTH);
    NodeProcess first = cluster.node(1);
    List<NodeProcess> old = cluster.others(first);
    List<Attempt> attempts;
    try (Workload load = new Workload(cluster.nodes(), 1, PAUSE)) {
      load.awaitProgress(cluster.nodes(), 10);
      NodeProcess joiner = cluster.join(4);
      assertRefuses(joiner);

      assertThat(first.terminate()).isZero();
      assertRefusesWithoutAChange();

      // The node is down, so its own files do not tell it of the new level.
      awaiting("the new level").untilAsserted(() -> Admin.at(old, 0, "raise-level", "" + LEVEL));
      cluster.awaitLevel(old);
      for (NodeProcess node : List.of(first, joiner)) {
        node.start();
        cluster.awaitReady(node);
      }
      cluster.awaitLevel(cluster.nodes());
      load.awaitProgress(cluster.others(joiner), 5);
      attempts = load.stop();
    }
    Verdict.checkWrites(cluster, attempts);
  }

  private void startBelowTheLevel(EarlierRelease release) throws Exception {
    for (NodeProcess node : cluster.nodes()) {
      install(node, release);
    }
    cluster.startAll();
  }

  private static void install(NodeProcess node, EarlierRelease release) throws Exception {
    node.install(release.script());
    if (release == EarlierRelease.EIGHTH) {
      node.javaOptions("-Draft-actors.node.begin-at-newest-level=off");
    }
  }

  private static void upgrade(NodeProcess node) {
    node.install(NEW);
    node.javaOptions();
  }

  /** Release 0.1.0 keeps the snapshots beside the data directory. */
  private void assertRefusesWithoutAChange() throws Exception {
    Path[] data = {cluster.dataDir(1), Path.of(cluster.dataDir(1) + "-snapshots")};
    Map<String, String> before = FileHashes.of(data);
    assertThat(before).containsKey(data[0].resolve("CURRENT").toString());
    upgrade(cluster.node(1));

    assertRefuses(cluster.node(1));

    assertThat(FileHashes.of(data)).isEqualTo(before);
  }

  private void assertRefuses(NodeProcess node) throws Exception {
    int earlier = node.output().length();
    node.start();
    awaiting(node + " ends")
        .until(
            () -> {
              assertThat(cluster.client.get(node, "/health/ready").status()).isNotEqualTo(200);
              return !node.isAlive();
            });
    assertThat(node.awaitExit()).isOne();
    assertThat(node.output().substring(earlier).lines())
        .anyMatch(line -> line.startsWith("kv-node: ") && line.contains(STEP));
  }
}
