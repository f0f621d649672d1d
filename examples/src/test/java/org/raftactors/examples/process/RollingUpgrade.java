package org.raftactors.examples.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.examples.process.ProcessCluster.awaiting;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.raftactors.examples.kv.CountingClient;
import org.raftactors.examples.released.Released;
import org.raftactors.internal.support.format.FormatLevel;
import org.raftactors.testkit.internal.ports.FreePorts;

/**
 * Upgrades the key-value nodes of the last release under load, as the manual says, and takes nodes
 * back on the way.
 *
 * <p>{@link UpgradeOfStateInMemoryIT} and {@link UpgradeOfStateOnDiskIT} share the work. Together,
 * they make all six changes that a node can make beside two other nodes.
 */
final class RollingUpgrade {

  static final Path NEW = Path.of("bin", "kv-node");

  /** The format level of the last release. */
  static final int LEVEL = 8;

  private static final EarlierRelease OLD = EarlierRelease.EIGHTH;

  /** Between two writes through a node. The test is long, and each write is read back. */
  static final Duration PAUSE = Duration.ofMillis(150);

  /**
   * Each step names the node that changes to the other release. In both lists of steps, a node is
   * upgraded beside two old nodes, beside an old and a new node, and beside two new nodes. In this
   * list, a node also goes back beside an old and a new node.
   */
  static final List<Integer> BACK_BESIDE_BOTH_RELEASES = List.of(1, 2, 1, 3, 1);

  /** A node goes back beside two old nodes, and another node beside two new nodes. */
  private static final List<Integer> BACK_BESIDE_ONE_RELEASE = List.of(1, 1, 2, 3, 1, 3, 3);

  private final ProcessCluster cluster;
  private final String kind;
  private final Services services;
  private final Set<NodeProcess> upgraded = new HashSet<>();
  private int adds;

  /** Takes the {@code cluster-kind}, which is empty for state in memory. */
  RollingUpgrade(ProcessCluster cluster, String kind) {
    this.cluster = cluster;
    this.kind = kind;
    this.services = new Services(cluster);
  }

  /** Upgrades the nodes while callers write through all nodes. */
  void run() throws Exception {
    startOldNodes();
    List<Attempt> attempts;
    try (Workload load = new Workload(cluster.nodes(), 1, PAUSE)) {
      load.awaitProgress(cluster.nodes(), 10);
      for (int number : BACK_BESIDE_ONE_RELEASE) {
        step(number, load);
      }
      assertAddsApplyOnce();
      assertDrain();
      load.awaitProgress(cluster.nodes(), 10);
      attempts = load.stop();
    }
    assertNoLossAndNoError(attempts, adds);
  }

  /** Also has a log archive and an old client without a replica. */
  void runWithClientAndArchive() throws Exception {
    Path archive = Files.createDirectories(cluster.file("archive"));
    startOldNodes(
        "-Draft-actors.log-archive.directory=" + archive, "-Draft-actors.log-archive.every=2s");
    NodeProcess client = startClient();
    List<Attempt> attempts;
    try (Workload load = new Workload(cluster.nodes(), 1, PAUSE)) {
      for (int number : BACK_BESIDE_BOTH_RELEASES) {
        awaitProgress(client, archive);
        step(number, load);
      }
      admin(0, "raise-level", "" + FormatLevel.NEWEST);
      assertAddsApplyOnce();
      awaitProgress(client, archive);
      load.awaitProgress(cluster.nodes(), 10);
      attempts = load.stop();
    }
    assertNoLossAndNoError(attempts, adds + Integer.parseInt(services.ask(client, "/stop")));
    Programs.Result check =
        Programs.run(
            Map.of("JAVA_OPTS", SharedClasses.options()),
            "bin/kv-admin",
            "log-archive",
            "check",
            "--from",
            archive.toString());
    assertThat(check.status()).as(check.output()).isZero();
    assertNoWayBack();
  }

  /** The last release does not check the level itself, so the other nodes must name the mistake. */
  private void assertNoWayBack() throws Exception {
    NodeProcess node = cluster.node(3);
    assertThat(node.terminate()).isZero();
    node.install(OLD.script());
    node.start();
    awaiting("the warning")
        .untilAsserted(
            () -> assertThat(cluster.node(1).output()).contains("node n3 runs release 0.8.0"));
    node.kill();
    node.install(NEW);
    node.start();
    cluster.awaitReady(node);
    assertAddsApplyOnce();
  }

  private void startOldNodes(String... options) throws Exception {
    List<String> all = new ArrayList<>(List.of(options));
    if (!kind.isEmpty()) {
      all.add("-Draft-actors.node.cluster-kind=" + kind);
    }
    for (NodeProcess node : cluster.nodes()) {
      node.install(OLD.script());
      node.javaOptions(all.toArray(String[]::new));
    }
    cluster.startAll();
  }

  private NodeProcess startClient() throws Exception {
    int http = FreePorts.one();
    List<String> arguments = new ArrayList<>(List.of("" + http));
    for (int number = 1; number <= 3; number++) {
      arguments.add("n%d@%s:%d".formatted(number, ProcessCluster.HOST, cluster.port(number)));
    }
    NodeProcess client = cluster.process("client", ProcessCluster.HOST, http, arguments, "client");
    String classPath = "target/test-classes:" + OLD.classPath() + ":" + OLD.examples();
    client.install(services.script("client", classPath, CountingClient.class));
    client.start();
    return client;
  }

  /** Waits for further increments of the client, and for a new restore point. */
  private void awaitProgress(NodeProcess client, Path archive) {
    Instant now = Instant.now();
    int before = Integer.parseInt(services.ask(client, "/count"));
    awaiting("further increments")
        .until(() -> Integer.parseInt(services.ask(client, "/count")) > before + 1);
    awaiting("a restore point after " + now)
        .untilAsserted(
            () ->
                assertThat(
                        Released.endsOfPeriods(
                            admin(0, "log-archive", "status", "--from", archive.toString())))
                    .anyMatch(now::isBefore));
  }

  private void step(int number, Workload load) throws Exception {
    assertAddsApplyOnce();
    exchange(number, load);
    cluster.awaitLevel(cluster.nodes());
  }

  private void assertNoLossAndNoError(List<Attempt> attempts, int otherWrites) throws IOException {
    System.err.println(Verdict.check(cluster, attempts, otherWrites));
    for (NodeProcess node : cluster.nodes()) {
      assertThat(node.output().lines().filter(line -> line.contains(" ERROR ")))
          .as("the errors of %s", node)
          .isEmpty();
    }
  }

  private void exchange(int number, Workload load) throws Exception {
    NodeProcess node = cluster.node(number);
    List<NodeProcess> others = cluster.others(node);
    awaiting(node + " takes a snapshot for the other release to read")
        .until(() -> cluster.client.post(node, "/raft/snapshot?partition=1").status() == 200);
    if (!upgraded.isEmpty()) {
      admin(0, "ready", "--without", node.id(), "--wait", "60");
    }
    assertThat(node.terminate()).isZero();
    load.awaitProgress(others, 5);
    if (upgraded.add(node)) {
      node.install(NEW);
    } else {
      assertThat(admin(1, "ready", "--without", others.get(0).id())).isNotEmpty();
      upgraded.remove(node);
      node.install(OLD.script());
    }
    node.start();
    cluster.awaitReady(node);
    load.awaitProgress(cluster.nodes(), 5);
  }

  /** Sends one new addition, and retries all additions so far through each node. */
  private void assertAddsApplyOnce() {
    adds++;
    for (NodeProcess node : cluster.nodes()) {
      for (int i = 1; i <= adds; i++) {
        Map<String, String> id = Map.of("Idempotency-Key", "add-" + i);
        Reply reply =
            awaiting("an answer to " + id)
                .until(
                    () -> cluster.client.post(node, "/kv/total/add", "{\"by\":1}", id),
                    each -> each.status() == 200 || each.status() == 410);
        assertThat(reply.body()).as("%s through %s", id, node).contains("\"value\":" + i + ",");
      }
    }
  }

  private void assertDrain() throws InterruptedException {
    NodeProcess drained = cluster.awaitLeader(cluster.nodes(), 1);
    assertThat(admin(0, "drain", drained.id(), "--wait", "60"))
        .contains(drained + " leads no partition");
    awaiting("one other node answers as the leader")
        .untilAsserted(
            () ->
                assertThat(cluster.nodes())
                    .filteredOn(
                        node ->
                            cluster.client.get(node, "/health/leader?partition=1").status() == 200)
                    .hasSize(1)
                    .doesNotContain(drained));
    assertThat(admin(0, "nodes")).contains("drained", "level of the cluster: " + LEVEL);
    assertThat(admin(1, "ready", "--without", "n9", "--wait", "600"))
        .contains("there is no node n9");
    assertThat(cluster.client.get(drained, "/cluster/ready?without=n1&without=n2").status())
        .isEqualTo(503);
    assertThat(cluster.client.get(drained, "/cluster/ready?witout=n1").status()).isEqualTo(400);
  }

  private String admin(int status, String... arguments) throws InterruptedException {
    return Admin.at(cluster.nodes(), status, arguments);
  }
}
