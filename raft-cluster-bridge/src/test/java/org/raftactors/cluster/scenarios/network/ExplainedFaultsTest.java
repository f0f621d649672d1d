package org.raftactors.cluster.scenarios.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.raftactors.cluster.fixtures.ManualControl.accepted;
import static org.raftactors.cluster.fixtures.RealCluster.LONG;
import static org.raftactors.fixtures.Await.done;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.ApplyContext;
import org.raftactors.PartitionId;
import org.raftactors.SnapshotReader;
import org.raftactors.SnapshotView;
import org.raftactors.StateMachine;
import org.raftactors.TransferLeadership;
import org.raftactors.cluster.ClusterChange;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.RaftCluster;
import org.raftactors.cluster.fixtures.Cut;
import org.raftactors.cluster.fixtures.InboundFirewall;
import org.raftactors.cluster.fixtures.Ports;
import org.raftactors.cluster.fixtures.RealCluster;
import org.raftactors.cluster.fixtures.Register;
import org.raftactors.cluster.internal.runtime.explain.Explanation;
import org.raftactors.internal.support.monitoring.Monitor;
import org.raftactors.persistence.rocksdb.internal.StuckDisk;
import org.slf4j.event.Level;

/**
 * The questions of the manual's "When something is wrong", each asked of a cluster that is broken
 * that way. One cluster serves all: each test repairs it, but for the last one.
 *
 * <p>Findings that need a steady rate or a leader that stays are tested in virtual time, by {@code
 * IncidentsTest} and {@code HangingNodesTest}.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("release")
@Tag("nodes")
class ExplainedFaultsTest {

  private static final PartitionId P1 = new PartitionId(1);
  private static final String SETTINGS =
      """
      raft-actors.node { partitions = 1, client.max-in-flight = 4 }
      raft-actors.partition { apply-stall-timeout = 4s, write-stall-timeout = 2m }
      """;

  /** Runs an action of the test before each command. */
  private record Machine(Runnable before, Register register)
      implements StateMachine<String, String, String> {
    @Override
    public String apply(ApplyContext context, String command) {
      before.run();
      return register.apply(context, command);
    }

    @Override
    public String query(String query) {
      return register.query(query);
    }

    @Override
    public SnapshotView snapshot() {
      return register.snapshot();
    }

    @Override
    public void restore(SnapshotReader in) throws IOException {
      register.restore(in);
    }
  }

  private final Map<String, Runnable> beforeApply = new ConcurrentHashMap<>();
  private final List<String> roster = Ports.roster("n1", "n2", "n3", "n4", "behind-the-firewall");
  private CompletableFuture<Boolean> repaired = new CompletableFuture<>();
  private RealCluster cluster;
  private InboundFirewall firewallOfN2;

  @BeforeAll
  void start(@TempDir Path directory) throws IOException {
    cluster = new RealCluster(directory, roster.subList(0, 4));
    firewallOfN2 = new InboundFirewall(port(1), port(4));
    List.of("n1", "n2", "n3").forEach(this::up);
  }

  private int port(int entry) {
    return Integer.parseInt(roster.get(entry).replaceFirst(".*:", ""));
  }

  private void up(String id, String... more) {
    Runnable before = () -> beforeApply.getOrDefault(id, () -> {}).run();
    cluster.up(
        id,
        RaftApplication.of(
            Register.APPLICATION.codecs(), partition -> new Machine(before, new Register())),
        SETTINGS,
        Cut.ENABLED,
        cluster.nodes(List.of("n1", "n2", "n3")),
        id.equals("n2") ? "pekko.remote.artery.bind.port = " + port(4) : "",
        String.join("\n", more));
  }

  private void restart(String id, String... more) {
    cluster.down(id);
    up(id, more);
  }

  /** No finding outlives its cause, but for those that look back. */
  @BeforeEach
  void awaitHealth() {
    repaired = new CompletableFuture<>();
    cluster.awaitReady();
    await()
        .atMost(LONG)
        .untilAsserted(
            () ->
                assertThat(done(at("n1").explain()).findings())
                    .allMatch(
                        finding ->
                            Set.of("overloaded", "unstable-leader", "disk-slow")
                                .contains(finding.code())));
  }

  @AfterEach
  void repair() {
    beforeApply.clear();
    repaired.complete(true);
  }

  @AfterAll
  void stop() throws IOException {
    cluster.close();
    firewallOfN2.close();
  }

  private RaftCluster at(String id) {
    return cluster.get(id).node().cluster();
  }

  /** Waits until a node has, for each pattern, a finding that matches as "code: text". */
  private void finds(String asked, String... patterns) {
    findsAfter(() -> {}, asked, patterns);
  }

  private void findsAfter(Runnable eachTime, String asked, String... patterns) {
    await()
        .atMost(LONG)
        .untilAsserted(
            () -> {
              eachTime.run();
              String found =
                  done(at(asked).explain()).findings().stream()
                      .map(each -> each.code() + ": " + each.text())
                      .collect(Collectors.joining("\n"));
              List.of(patterns).forEach(assertThat(found)::containsPattern);
            });
  }

  private void write() {
    var unused = cluster.get("n1").client().propose("a", "a=1", Duration.ofSeconds(2));
  }

  private void lead(String id) {
    TransferLeadership transfer =
        new TransferLeadership(
            Optional.of(cluster.status(id, P1).replica()), cluster.get(id).system().ignoreRef());
    await()
        .atMost(LONG)
        .until(
            () -> {
              String leader = cluster.awaitLeader(P1);
              cluster.get(leader).node().partition(P1).orElseThrow().tell(transfer);
              return leader.equals(id);
            });
  }

  @Test
  void facts_arriveWhole_whenTheyExceedAFrame() {
    Random random = new Random(1);
    List<String> texts =
        Stream.generate(() -> new BigInteger(48_000, random).toString(32)).limit(50).toList();
    Monitor monitor = Monitor.get(cluster.get("n3").system());
    texts.forEach(text -> monitor.report(Level.DEBUG, text));

    await()
        .atMost(LONG)
        .until(
            () ->
                done(at("n1").explain()).events().stream()
                    .map(Explanation.Event::text)
                    .toList()
                    .containsAll(texts));

    IntStream.range(0, 100).forEach(i -> monitor.report(Level.DEBUG, "small again"));
  }

  @Test
  void unknownPartition_isRefusedByName() {
    PartitionId unknown = new PartitionId(7);
    assertThatThrownBy(() -> done(at("n1").explain(unknown)))
        .hasRootCauseMessage("there is no partition p7: the highest is p1");
    assertThat(done(at("n1").addLearner(unknown, new NodeId("n2"))))
        .isEqualTo(
            new ClusterChange.Refused(ClusterChange.Reason.INVALID, "there is no partition p7"));
  }

  @Test
  void cuts_areToldFromDeadNodes() {
    lead("n1");
    Cut cut = Cut.off(cluster.get("n3").system(), roster.subList(0, 1));
    var unused = repaired.thenRun(cut::heal);

    findsAfter(this::write, "n2", "network-cut: n1 and n3 both run");
    finds("n1", "network-cut: n3 runs, for it is heard by n2");
  }

  @Test
  void oneWayCut_isNamedWithItsDirection() {
    firewallOfN2.blockUntil(repaired);

    finds("n1", "one-way-cut: n1 hears n2, .* messages from n1 to n2 are lost");
  }

  @Test
  void slowDisk_explainsTheLagOfItsReplica() {
    lead("n1");
    StuckDisk.until(cluster.get("n3").system(), repaired);
    findsAfter(
        this::write,
        "n2",
        "disk-slow: n3 .* a sync has not returned",
        "replica-behind: The replica of p1 on n3 .*: n3 has a slow disk");
  }

  @Test
  void hungStateMachine_isNamed() {
    lead("n1");
    beforeApply.put("n3", repaired::join);

    findsAfter(this::write, "n1", "state-machine-hung: The replica of p1 on n3");
  }

  @Test
  void changesOfTheLeader_areCountedAndListed() {
    findsAfter(() -> List.of("n2", "n1").forEach(this::lead), "n3", "unstable-leader: p1");

    assertThat(done(at("n3").explain(P1)).events())
        .isNotEmpty()
        .allMatch(event -> event.partition().equals(Optional.of(P1)));
  }

  @Test
  void drainedNode_isNamed() {
    cluster.awaitIntroduced();
    accepted(() -> at("n1").drain(new NodeId("n2")));

    finds("n3", "node-drained: n2 is drained");

    accepted(() -> at("n1").undrain(new NodeId("n2")));
  }

  @Test
  void failedReplicaAndDeadNode_explainTheMissingLeader() {
    lead("n1");
    beforeApply.put(
        "n3",
        () -> {
          throw new IllegalStateException("planned");
        });
    findsAfter(
        this::write,
        "n1",
        "replica-failed: The replica of p1 on n3 .* state machine failed",
        "no-spare-voter: p1");

    cluster.down("n1");
    finds(
        "n2",
        "node-unreachable: n1",
        "no-majority: p1 has no leader: 1 of its 3 voters .*n1 does not answer; the replica on n3"
            + " has failed");

    beforeApply.clear();
    done(cluster.get("n2").node().stop());
    restart("n3");
    finds("n2", "node-stopped: n2", "node-starting: n3 .* not heard from: .n1, n2.");
    restart("n2");
    up("n1");
  }

  @Test
  @Order(Integer.MAX_VALUE)
  void fullDiskAndLostDisk_areNamed() throws IOException {
    cluster.awaitIntroduced();
    accepted(() -> at("n1").replicate(4));
    finds("n1", "too-few-nodes: p1 is to have 4 voters");

    String full =
        "raft-actors.persistence.rocksdb.store.min-free-disk = "
            + cluster.directory.toFile().getUsableSpace() / 2 * 5;
    up("n4", "raft-actors.node.join = on", full);
    // The move may begin before the first report of that disk.
    String begun = "move-waits: .* to n4 waits: n4 has a full disk";
    finds("n1", "disk-full: n4", begun + "|placement-waits: .* no disk of \\[n4] has room");

    // The first refusal ends n3, so each node that may refuse it must still report its facts.
    cluster.down("n3");
    cluster.wipe("n3");
    up("n3");
    finds("n1", "node-rejected: n3 .*store");
  }
}
