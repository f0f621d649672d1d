package org.raftactors.examples.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.examples.process.ProcessCluster.awaiting;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Operators split, merge, back up and explain a cluster under load, while some of its nodes run
 * release 0.8.0. Afterwards, all nodes go back to that release.
 */
@Tag("release")
@Tag("upgrades")
class MixedClusterIT {

  private static final EarlierRelease OLD = EarlierRelease.EIGHTH;
  private static final Pattern UPPER_PART = Pattern.compile("p(\\d+) holds the upper part");

  @RegisterExtension
  final ProcessCluster cluster = new ProcessCluster("raft-actors.node.cluster-kind=disk");

  private final List<Path> backups = new ArrayList<>();

  @Test
  void mixedCluster_splitsMergesAndBacksUp_whileEitherReleaseLeadsIt() throws Exception {
    for (NodeProcess node : cluster.nodes()) {
      node.install(OLD.script());
    }
    cluster.startAll();
    NodeProcess first = cluster.node(1);
    NodeProcess second = cluster.node(2);
    NodeProcess staysOld = cluster.node(3);
    List<Attempt> attempts;
    try (Workload load = new Workload(cluster.nodes(), 1, RollingUpgrade.PAUSE)) {
      load.awaitProgress(cluster.nodes(), 10);
      restart(first, RollingUpgrade.NEW, load);
      operate(first, staysOld, load);
      restart(second, RollingUpgrade.NEW, load);
      operate(staysOld, second, load);

      // The old release must be able to end what the new release has begun.
      leadAll(first);
      String upper = split(2);
      restart(first, OLD.script(), load);
      restart(second, OLD.script(), load);
      merge(2, upper);
      load.awaitProgress(cluster.nodes(), 5);
      attempts = load.stop();
    }
    Verdict.checkWrites(cluster, attempts);
    for (NodeProcess node : cluster.nodes()) {
      assertThat(node.output()).doesNotContain(" ERROR ", "Failed to deserialize");
    }
    for (Path backup : backups) {
      admin("verify", backup.toString());
      Programs.Result old =
          Programs.run(
              Map.of("JAVA_OPTS", NodeProcess.SHORT_LIVED),
              OLD.script().resolveSibling("kv-admin").toString(),
              "verify",
              backup.toString());
      assertThat(old.status()).as(old.output()).isZero();
    }
  }

  /** One release leads the system partition, and the other release leads the changed partition. */
  private void operate(NodeProcess leader, NodeProcess other, Workload load) throws Exception {
    long term;
    do { // An election may take the plans to another node.
      term = leadAll(leader);
      awaiting(other + " leads partition 1")
          .untilAsserted(() -> admin("transfer", "1", "--to", other.id()));
      String upper = split(1);
      load.awaitProgress(cluster.nodes(), 5);
      for (NodeProcess asked : List.of(leader, other)) {
        backUp(asked);
        explain(asked);
      }
      merge(1, upper);
      load.awaitProgress(cluster.nodes(), 5);
    } while (systemPartition(leader).path("term").asLong() != term);
  }

  private JsonNode systemPartition(NodeProcess asked) {
    return awaiting("the system partition on " + asked)
        .until(
            () -> cluster.client.get(asked, "/raft/partitions/0/explain"),
            reply -> reply.status() == 200)
        .json()
        .path("partitions")
        .path(0);
  }

  /** Returns the system partition's new term. Only a drain moves its leadership. */
  private long leadAll(NodeProcess node) throws InterruptedException {
    for (NodeProcess other : cluster.others(node)) {
      admin("drain", other.id(), "--wait", "120");
    }
    JsonNode system =
        awaiting(node + " leads the system partition")
            .until(
                () -> systemPartition(node), now -> now.path("leader").asText().equals(node.id()));
    for (NodeProcess other : cluster.others(node)) {
      admin("undrain", other.id());
    }
    return system.get("term").asLong();
  }

  private String split(int partition) {
    Matcher done = UPPER_PART.matcher(change("split", "" + partition, "--watch"));
    assertThat(done.find()).as("the split names its new partition").isTrue();
    return done.group(1);
  }

  private void merge(int partition, String upper) {
    assertThat(change("merge", "" + partition, upper, "--watch")).contains("the merge is done");
  }

  /** The command watches for as long as its plan is open, so the test must end the wait. */
  private String change(String... arguments) {
    return awaiting(String.join(" ", arguments)).until(() -> admin(arguments), any -> true);
  }

  private void backUp(NodeProcess asked) throws InterruptedException {
    Path backup = cluster.file("backup-" + backups.size());
    Admin.at(List.of(asked), 0, "backup", "--out", backup.toString());
    backups.add(backup);
  }

  private void explain(NodeProcess asked) {
    awaiting(asked + " explains with the facts of all nodes")
        .untilAsserted(
            () -> {
              JsonNode answer =
                  new ObjectMapper().readTree(Admin.at(List.of(asked), 0, "explain", "--json"));
              assertThat(answer.get("nodes"))
                  .as("%s", answer)
                  .map(node -> node.get("condition").asText())
                  .containsExactly("running", "running", "running");
            });
  }

  private void restart(NodeProcess node, Path script, Workload load) throws Exception {
    admin("ready", "--without", node.id(), "--wait", "60");
    assertThat(node.terminate()).isZero();
    node.install(script);
    node.start();
    cluster.awaitReady(node);
    load.awaitProgress(cluster.nodes(), 5);
  }

  private String admin(String... arguments) throws InterruptedException {
    return Admin.at(cluster.nodes(), 0, arguments);
  }
}
