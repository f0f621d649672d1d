package org.raftactors.cluster.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.stream.javadsl.Sink;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.ApplyContext;
import org.raftactors.CborCodec;
import org.raftactors.Codecs;
import org.raftactors.PartitionId;
import org.raftactors.PlainCodecs;
import org.raftactors.ProposalResult;
import org.raftactors.ReadLevel;
import org.raftactors.ReadResult;
import org.raftactors.RejectCause;
import org.raftactors.RejectReason;
import org.raftactors.Rejection;
import org.raftactors.SnapshotReader;
import org.raftactors.SnapshotView;
import org.raftactors.StateMachine;
import org.raftactors.cluster.ClusterPartition;
import org.raftactors.cluster.ClusterPartitions;
import org.raftactors.cluster.NamedApplication;
import org.raftactors.cluster.NodeData;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.PartitionChange;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.RaftNode;
import org.raftactors.cluster.RequestId;
import org.raftactors.cluster.Restore;
import org.raftactors.cluster.TicketOutcome;
import org.raftactors.cluster.internal.runtime.explain.Finding;
import org.raftactors.internal.commands.backup.BackupFile;

/** Named applications on real nodes, through the public API alone. */
@Tag("long")
class NamedApplicationsTest {
  private static final NodeId N1 = new NodeId("n1");
  private static final NodeId N2 = new NodeId("n2");
  private static final NodeId N3 = new NodeId("n3");
  private static final Duration BRIEF = Duration.ofMillis(300);
  private static final Duration LONG = Duration.ofMinutes(2);
  private static final List<String> KEYS = IntStream.range(0, 9).mapToObj(i -> "k" + i).toList();

  record Add(String key, int amount) {}

  record Totals(Map<String, Integer> byKey) {}

  private static final Codecs<Add, String, Integer> CODECS =
      new Codecs<>(CborCodec.of(Add.class), PlainCodecs.TEXT, CborCodec.of(Integer.class));
  private static final RaftApplication<Add, String, Integer> COUNTING =
      RaftApplication.of(CODECS, partition -> new Counters(() -> {}));
  private static final NamedApplication<Add, String, Integer> COUNTERS =
      NamedApplication.of("counters", 3, COUNTING);

  /** A total for each key. A command for a key of another partition gives -1. */
  private static final class Counters implements StateMachine<Add, String, Integer> {
    private static final CborCodec<Totals> STATE = CborCodec.of(Totals.class);
    private final Map<String, Integer> totals = new HashMap<>();
    private final Runnable beforeEachCommand;

    Counters(Runnable beforeEachCommand) {
      this.beforeEachCommand = beforeEachCommand;
    }

    @Override
    public Integer apply(ApplyContext context, Add add) {
      beforeEachCommand.run();
      return context.owns(add.key()) ? totals.merge(add.key(), add.amount(), Integer::sum) : -1;
    }

    @Override
    public Integer query(String key) {
      return totals.getOrDefault(key, 0);
    }

    @Override
    public SnapshotView snapshot() {
      return SnapshotView.of(STATE.encode(new Totals(totals)));
    }

    @Override
    public void restore(SnapshotReader in) throws IOException {
      byte[] bytes = in.state().readAllBytes();
      totals.putAll(STATE.decode(bytes, 0, bytes.length).byKey());
    }
  }

  @TempDir private Path root;

  private final Map<NodeId, List<NamedApplication<?, ?, ?>>> deployed = new ConcurrentHashMap<>();

  private TestClusterBuilder builder() {
    return TestCluster.builder(Journal.APPLICATION)
        .namedPerNode(node -> deployed.getOrDefault(node, List.of()))
        .timeout(LONG);
  }

  private void deploy(TestCluster cluster, NodeId node, NamedApplication<?, ?, ?>... named) {
    deployed.put(node, List.of(named));
    cluster.restart(node);
    cluster.awaitReady();
  }

  private static <T> T committed(TestCluster cluster, CompletionStage<ProposalResult<T>> request) {
    ProposalResult<T> outcome = cluster.await(request);
    assertThat(outcome).isInstanceOf(ProposalResult.Committed.class);
    return ((ProposalResult.Committed<T>) outcome).result();
  }

  private static int total(TestCluster cluster, RaftClient<Add, String, Integer> at, String key) {
    ReadResult<Integer> read = cluster.await(at.read(key, key, ReadLevel.LINEARIZABLE));
    assertThat(read).isInstanceOf(ReadResult.Answered.class);
    return ((ReadResult.Answered<Integer>) read).result();
  }

  private static void until(TestCluster cluster, String what, BooleanSupplier condition) {
    cluster.waiting().until(what, () -> Optional.of(what).filter(any -> condition.getAsBoolean()));
  }

  private static void awaitFinding(TestCluster cluster, NodeId asked, String code, String text) {
    until(
        cluster,
        code + ": " + text,
        () ->
            findings(cluster, asked).stream()
                .anyMatch(each -> each.code().equals(code) && each.text().contains(text)));
  }

  private static List<Finding> findings(TestCluster cluster, NodeId asked) {
    return cluster.await(cluster.node(asked).cluster().explain()).findings();
  }

  @Test
  void application_hasAllRequestsAndSurvivesABackupIntoAnotherCluster() throws IOException {
    Path backup = root.resolve("backup");
    try (TestCluster cluster = builder().nodes(1).named(COUNTERS).start()) {
      RaftNode node = cluster.node(N1);
      var counters = cluster.client(N1, COUNTERS);
      var session = counters.renewingSession();
      for (String key : KEYS) {
        Add one = new Add(key, 1);
        assertThat(committed(cluster, session.propose(key, one))).isEqualTo(1);
        assertThat(committed(cluster, counters.propose(key, one))).isEqualTo(2);
        assertThat(committed(cluster, counters.proposeOnce(key, one, RequestId.of("a", ""))))
            .isEqualTo(3);
        var ticket = committed(cluster, counters.prepare(key, one, LONG));
        assertThat(committed(cluster, counters.commit(ticket)))
            .isEqualTo(new TicketOutcome.Applied<>(4));
      }
      Journal.append(cluster, N1, "main");
      assertSeparation(cluster, node);
      try (InputStream stream = node.backup(LONG)) {
        BackupFile.write(stream, backup);
      }
      assertThat(Files.readAllBytes(backup)[8]).as("the version of the format").isEqualTo((byte) 8);
      PartitionId owner = node.cluster().partitions().ownerOf(COUNTERS, "k0").orElseThrow().id();
      cluster.stop(N1);
      assertInspection(cluster.directory(N1), owner);
    }
    try (TestCluster cluster = builder().nodes(1).named(COUNTERS).start()) {
      cluster.wipe(N1);
      Restore.restore(backup, cluster.directory(N1));
      cluster.start(N1);
      var counters = cluster.client(N1, COUNTERS);
      for (String key : KEYS) {
        assertThat(
                committed(
                    cluster, counters.proposeOnce(key, new Add(key, 1), RequestId.of("a", ""))))
            .isEqualTo(3);
        assertThat(total(cluster, counters, key)).isEqualTo(4);
      }
      assertThat(Journal.read(cluster, N1)).isEqualTo("main");
      assertThat(cluster.node(N1).cluster().partitions().list()).hasSize(5);
    }
  }

  private static void assertInspection(Path directory, PartitionId owner) throws IOException {
    try (NodeData data = NodeData.open(directory)) {
      assertThat(data.partitionOf(COUNTERS, "k0")).contains(owner);
      assertThat(data.applicationOf(owner)).contains("counters");
      assertThat(data.applicationOf(new PartitionId(1))).isEmpty();
      var replica = data.replica(owner);
      try (var state =
          replica.asOfUncommitted(replica.last().index(), CODECS.command(), COUNTING.factory())) {
        assertThat(state.query("k0")).isEqualTo(4);
        assertThat(KEYS).filteredOn(key -> state.query(key) == 0).isNotEmpty();
        for (String key : KEYS) {
          assertThat(data.holds(owner, state, key)).isEqualTo(state.query(key) > 0);
        }
      }
    }
  }

  /** Clients, streams and leader work of one application never meet the partitions of another. */
  private static void assertSeparation(TestCluster cluster, RaftNode node) {
    ClusterPartitions partitions = node.cluster().partitions();
    List<PartitionId> own = partitions.list(COUNTERS).stream().map(ClusterPartition::id).toList();
    assertThat(partitions.list(COUNTERS))
        .extracting(each -> each.name().orElseThrow())
        .containsExactly(
            "raft-actors.app/counters/1/3",
            "raft-actors.app/counters/2/3",
            "raft-actors.app/counters/3/3");
    Set<PartitionId> named = ConcurrentHashMap.newKeySet();
    Set<PartitionId> main = ConcurrentHashMap.newKeySet();
    node.leaders()
        .run(
            "named",
            COUNTERS,
            led -> {
              named.add(led.partition());
              return Behaviors.empty();
            });
    node.leaders()
        .run(
            "main",
            led -> {
              main.add(led.partition());
              return Behaviors.empty();
            });
    until(
        cluster, "all work", () -> named.containsAll(own) && main.containsAll(node.partitionIds()));
    assertThat(named).hasSize(3);
    assertThat(main).hasSize(2);

    PartitionId first = partitions.ownerOf(COUNTERS, "k0").orElseThrow().id();
    var streamed = node.streams(COUNTERS).fromStart(first).runWith(Sink.head(), cluster.system(N1));
    assertThat(cluster.await(streamed).commands()).containsExactly(new Add("k0", 1));
    var foreign =
        node.streams(Journal.APPLICATION).fromStart(first).runWith(Sink.head(), cluster.system(N1));
    assertThatThrownBy(() -> cluster.await(foreign))
        .hasStackTraceContaining("belongs to the named application 'counters'");
    assertThatThrownBy(() -> node.client(Journal.APPLICATION).forPartition(first))
        .hasMessageContaining("belongs to the named application 'counters'");
    assertThatThrownBy(
            () ->
                node.client(COUNTERS).read(new PartitionId(1), "k0", ReadLevel.LINEARIZABLE, LONG))
        .hasMessageContaining("is none of " + own);
    assertThatThrownBy(() -> node.client(COUNTING).propose("k0", new Add("k0", 1)))
        .hasMessageContaining("was started as the named application 'counters'");
    assertThatThrownBy(() -> cluster.await(node.start(COUNTING)))
        .hasStackTraceContaining("List.of(NamedApplication.of(");
    assertThat(cluster.await(partitions.create("raft-actors.app/mine")))
        .isInstanceOf(PartitionChange.Refused.class);
  }

  @Test
  void clientOfAnApplicationThatWasNotStarted_isToldSoButAnEqualApplicationWorks() {
    try (TestCluster cluster = TestCluster.builder(COUNTING).nodes(1).timeout(LONG).start()) {
      var other = cluster.client(N1, Journal.APPLICATION);
      assertThatThrownBy(() -> other.propose("k0", "text"))
          .isInstanceOf(IllegalArgumentException.class)
          .hasMessageContaining("was started with another application")
          .hasMessageContaining("NamedApplication");
      assertThatThrownBy(() -> other.proposeOnce("k0", "text", RequestId.of("a", "")))
          .hasMessageContaining("was started with another application");
      var again =
          new Codecs<>(CborCodec.of(Add.class), PlainCodecs.TEXT, CborCodec.of(Integer.class));
      var equal =
          cluster.client(N1, RaftApplication.of(again, partition -> new Counters(() -> {})));
      assertThat(committed(cluster, equal.propose("k0", new Add("k0", 2)))).isEqualTo(2);
    }
  }

  @Test
  void application_isRolledOutRetiredAndRemoved_whileTheMainApplicationServes() {
    deployed.put(N1, List.of(COUNTERS));
    deployed.put(N2, List.of(COUNTERS));
    try (TestCluster cluster = builder().start()) {
      var counters = cluster.client(N1, COUNTERS);
      Add one = new Add("k0", 1);
      until(
          cluster,
          "requests whose first attempts come before their deadlines",
          () ->
              Stream.of(
                      (Rejection) cluster.await(counters.propose("k0", one, BRIEF)),
                      (Rejection)
                          cluster.await(
                              counters.proposeOnce("k0", one, RequestId.of("a", ""), BRIEF)),
                      (Rejection)
                          cluster.await(counters.read("k0", "k0", ReadLevel.LINEARIZABLE, BRIEF)))
                  .allMatch(each -> each.cause().equals(RejectCause.APPLICATION_MISSING)));
      awaitFinding(cluster, N1, "application-waits", "nodes [n3] were started without it");

      var early = KEYS.stream().map(key -> counters.propose(key, new Add(key, 1), LONG)).toList();
      var earlyOnce =
          KEYS.stream()
              .map(key -> counters.proposeOnce(key, new Add(key, 1), RequestId.of("b", ""), LONG))
              .toList();
      deploy(cluster, N3, COUNTERS);
      earlyOnce.forEach(each -> assertThat(committed(cluster, each)).isPositive());
      for (int i = 0; i < KEYS.size(); i++) {
        String key = KEYS.get(i);
        if (!(cluster.await(early.get(i)) instanceof ProposalResult.Unknown)) {
          assertThat(committed(cluster, early.get(i))).isPositive();
        } else if (total(cluster, counters, key) == 1) { // An election has dropped the plain write.
          committed(
              cluster, counters.proposeOnce(key, new Add(key, 1), RequestId.of("again", ""), LONG));
        }
      }

      deploy(cluster, N2, NamedApplication.of("counters", 5, COUNTING));
      deploy(cluster, N3);
      awaitFinding(cluster, N1, "application-differs", "n2 was started with 5 partitions");
      awaitFinding(cluster, N1, "application-missing", "n3 was started without");
      assertThat(findings(cluster, N1)).extracting(Finding::code).doesNotContain("replica-silent");
      assertThat(cluster.await(cluster.node(N3).partitions())).hasSize(2);
      for (NodeId node : cluster.nodes()) {
        var through = cluster.client(node, NamedApplication.of("counters", 5, COUNTING));
        KEYS.forEach(key -> assertThat(total(cluster, through, key)).isEqualTo(2));
      }
      assertRemoval(cluster);
    }
  }

  private void assertRemoval(TestCluster cluster) {
    var onlooker = cluster.client(N3, COUNTERS);
    assertThat(
            committed(cluster, onlooker.proposeOnce("k0", new Add("k0", 1), RequestId.of("c", ""))))
        .isEqualTo(3);
    ClusterPartitions partitions = cluster.node(N3).cluster().partitions();
    assertThat(cluster.await(partitions.remove("raft-actors.app/counters")).toString())
        .contains("nodes [n1, n2] still run");
    assertThat(cluster.await(partitions.remove("raft-actors.app/counters/1/3")).toString())
        .contains("with its whole application");
    deploy(cluster, N1);
    deploy(cluster, N2);
    Journal.append(cluster, N3, "main");
    assertThat(cluster.await(partitions.remove("raft-actors.app/counters")))
        .isInstanceOf(PartitionChange.Done.class);
    assertThat(cluster.await(partitions.latest())).hasSize(2);
  }

  @Test
  void failingApplications_stopNoOtherAndLeaveTheNodeReady() {
    CountDownLatch released = new CountDownLatch(1);
    var throwing =
        failing(
            "throwing",
            () -> {
              throw new IllegalStateException("planted");
            });
    var hanging = failing("hanging", () -> awaitQuietly(released));
    var unborn =
        NamedApplication.<Add, String, Integer>of(
            "unborn",
            1,
            RaftApplication.of(
                CODECS,
                partition -> {
                  throw new IllegalStateException("planted");
                }));
    String settings =
        "raft-actors.node.client.max-in-flight = 8, raft-actors.partition.apply-stall-timeout = 1s";
    try (TestCluster cluster =
        builder().nodes(1).settings(settings).named(throwing, hanging, unborn, COUNTERS).start()) {
      try {
        cluster.leaderOf(throwing, "k0");
        cluster.leaderOf(hanging, "k0");
        var unused = cluster.client(N1, throwing).propose("k0", new Add("k0", 1));
        var stuck = cluster.client(N1, hanging);
        List<CompletionStage<ProposalResult<Integer>>> flood = new ArrayList<>();
        IntStream.range(0, 20).forEach(i -> flood.add(stuck.propose("k0", new Add("k0", 1), LONG)));
        assertThat(((Rejection) cluster.await(flood.get(19))).reason())
            .isEqualTo(RejectReason.OVERLOADED);
        awaitFinding(cluster, N1, "state-machine-hung", "");
        until(
            cluster,
            "two failed replicas",
            () ->
                findings(cluster, N1).stream()
                        .filter(each -> each.code().equals("replica-failed"))
                        .mapToInt(each -> each.partitions().size())
                        .sum()
                    == 2);
        assertOthersServe(cluster, "a", 1);
      } finally {
        released.countDown();
      }
      cluster.restart(N1);
      assertOthersServe(cluster, "b", 2);
    }
  }

  private static void assertOthersServe(TestCluster cluster, String text, int total) {
    cluster.awaitReady();
    Journal.append(cluster, N1, text);
    assertThat(committed(cluster, cluster.client(N1, COUNTERS).propose("k0", new Add("k0", 1))))
        .isEqualTo(total);
  }

  private static NamedApplication<Add, String, Integer> failing(String name, Runnable failure) {
    return NamedApplication.of(
        name, 1, RaftApplication.of(CODECS, partition -> new Counters(failure)));
  }

  private static void awaitQuietly(CountDownLatch latch) {
    try {
      latch.await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
