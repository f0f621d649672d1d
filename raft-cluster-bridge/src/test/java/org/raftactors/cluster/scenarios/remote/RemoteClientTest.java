package org.raftactors.cluster.scenarios.remote;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.raftactors.cluster.NodeMaps.mapOf;
import static org.raftactors.cluster.fixtures.RealCluster.LONG;
import static org.raftactors.cluster.fixtures.Tally.committed;
import static org.raftactors.fixtures.Await.done;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.stream.javadsl.Sink;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.raftactors.PartitionId;
import org.raftactors.ProposalResult;
import org.raftactors.ReadLevel;
import org.raftactors.ReadResult;
import org.raftactors.RejectCause;
import org.raftactors.Token;
import org.raftactors.cluster.ClusterPartition;
import org.raftactors.cluster.ClusterPartitions;
import org.raftactors.cluster.NamedApplication;
import org.raftactors.cluster.PartitionChange;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.RaftNode;
import org.raftactors.cluster.RaftRemote;
import org.raftactors.cluster.RaftSession;
import org.raftactors.cluster.RequestId;
import org.raftactors.cluster.fixtures.RealCluster;
import org.raftactors.cluster.fixtures.Register;
import org.raftactors.cluster.fixtures.Tally;
import org.raftactors.cluster.fixtures.Via;
import org.raftactors.internal.support.monitoring.KeyTraffic;
import org.raftactors.internal.support.util.KeySpace;

/** A client without a replica on three real nodes, of which its settings name only the first. */
@Tag("release")
@Tag("nodes")
@SuppressWarnings("NullAway.Init") // The test sets the fields before its steps use them.
class RemoteClientTest {
  private static final List<String> NODES = List.of("n1", "n2", "n3");
  private static final List<String> KEYS = IntStream.range(0, 12).mapToObj(i -> "k" + i).toList();
  private static final NamedApplication<String, String, String> NOTES =
      NamedApplication.of("notes", 3, Register.APPLICATION);

  private RealCluster cluster;
  private ActorSystem<Void> system;
  private RaftRemote remote;
  private RaftClient<String, String, String> client;

  @ParameterizedTest
  @EnumSource(names = {"REMOTE", "REMOTE_TLS", "MEMBER"})
  void client_hasAllThatAClientOnANodeHas(Via via, @TempDir Path directory) {
    try (RealCluster nodes = new RealCluster(directory, "n1", "n2", "n3").through(via)) {
      cluster = nodes;
      system =
          nodes.remote(
              "raft-actors.node.client.read-attempt-timeout = 20s",
              "raft-actors.remote.nodes = [\"" + nodes.roster.get(0) + "\"]");
      remote = RaftRemote.get(system);
      client = remote.mainClient(Tally.APPLICATION.codecs());
      requestsWaitForTheCluster();
      if (via == Via.MEMBER) {
        Cluster.get(system).join(nodes.get("n1").system().address());
        await()
            .atMost(LONG)
            .until(() -> Cluster.get(system).selfMember().status().equals(MemberStatus.up()));
      }
      readsHaveAllLevels();
      largeEntriesAreStreamed();
      partitionsHaveNames();
      namedApplicationsAreServed();
      aSessionFollowsASplitAndAMerge();
      theLoadIsReported();

      nodes.kill("n1");
      assertThat(committed(client.proposeOnce("k0", "late", RequestId.of("late", ""), LONG)))
          .isEqualTo("1");
      assertThat(mapOf(nodes.get("n2").node()).nodes()).hasSameSizeAs(NODES);
      ActorTestKit.shutdown(system, LONG);
      assertThat(done(client.propose("k0", "k0")))
          .hasFieldOrPropertyWithValue("cause", RejectCause.NODE_STOPPED);
    }
  }

  /** These requests are made while the client can only guess the number of partitions. */
  private void requestsWaitForTheCluster() {
    await("a request whose first attempt comes before its deadline")
        .atMost(LONG)
        .untilAsserted(
            () ->
                assertThat(done(client.propose("k0", "k0", Duration.ofMillis(50))))
                    .hasFieldOrPropertyWithValue("cause", RejectCause.CLUSTER_NOT_REACHED));
    assertThat(remote.knownPartitions()).isEmpty();
    assertThat(remote.clusterId()).isEmpty();
    var early =
        KEYS.stream()
            .map(key -> client.proposeOnce(key, key, RequestId.of(key, ""), LONG))
            .toList();
    var plain = KEYS.stream().map(key -> client.propose(key, "plain", LONG)).toList();
    for (String id : NODES) {
      cluster.up(
          id,
          Tally.APPLICATION,
          List.of(NOTES),
          RealCluster.ABRUPT,
          "raft-actors.partition.lease-reads = on");
    }
    cluster.awaitReady();
    RaftNode node = cluster.get("n2").node();
    for (int i = 0; i < KEYS.size(); i++) {
      assertThat(tokenOf(early.get(i)).partition())
          .isEqualTo(node.partitionFor(KEYS.get(i)))
          .isEqualTo(remote.partitionFor(KEYS.get(i)).orElseThrow());
      if (done(plain.get(i)) instanceof ProposalResult.Committed<String> written) {
        assertThat(written.token().partition()).isEqualTo(node.partitionFor(KEYS.get(i)));
      }
    }
    assertThat(remote.clusterId()).contains(done(cluster.get("n2").started()).clusterId());
  }

  private void readsHaveAllLevels() {
    Token token = tokenOf(client.proposeOnce("k0", "read", RequestId.of("read", ""), LONG));
    for (ReadLevel level :
        List.of(ReadLevel.LINEARIZABLE, ReadLevel.LEASE, ReadLevel.atLeast(token))) {
      assertThat(answer(client.read("k0", "read", level))).isEqualTo("1");
    }
    assertThat(answer(client.read("k0", "read", ReadLevel.stale(LONG)))).isIn("0", "1");
    assertThat(answer(client.read(token.partition(), "read", ReadLevel.LINEARIZABLE, LONG)))
        .isEqualTo("1");
  }

  private void largeEntriesAreStreamed() {
    var notes = remote.client(NOTES);
    Token before = tokenOf(notes.proposeOnce("a", "a=small", RequestId.of("small", ""), LONG));
    String large = "x".repeat(1 << 20);
    String result =
        committed(notes.proposeOnce("a", "a=" + large, RequestId.of("large", ""), LONG));
    assertThat(result.endsWith(large)).isTrue();
    assertThat(answer(notes.read("a", "a", ReadLevel.LINEARIZABLE))).hasSameSizeAs(large);
    var next = done(remote.streams(NOTES).after(before).runWith(Sink.head(), system));
    assertThat(next.commands().get(0)).hasSize(large.length() + 2);
    committed(notes.proposeOnce("a", "a=small", RequestId.of("again", ""), LONG));
  }

  private void partitionsHaveNames() {
    complete(partitions -> partitions.create("jobs"));
    PartitionId jobs =
        done(remote.partitions(LONG)).stream()
            .filter(each -> each.name().equals(Optional.of("jobs")))
            .findAny()
            .orElseThrow()
            .id();
    assertThat(
            tokenOf(client.forPartition(jobs).renewingSession().propose("any", "job")).partition())
        .isEqualTo(jobs);
    var streams = remote.mainStreams(Tally.APPLICATION.codecs());
    assertThat(done(streams.fromStart(jobs).runWith(Sink.head(), system)).commands())
        .containsExactly("job");
    assertThatThrownBy(
            () -> done(streams.fromNow(new PartitionId(99)).runWith(Sink.head(), system)))
        .hasRootCauseInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("no partition p99");
  }

  private void namedApplicationsAreServed() {
    List<PartitionId> own =
        done(remote.partitions(NOTES, LONG)).stream().map(ClusterPartition::id).toList();
    RaftSession<String, String> session = remote.client(NOTES).renewingSession();
    var onNode = cluster.get("n3").node().client(NOTES);
    for (String key : KEYS) {
      assertThat(tokenOf(session.propose(key, key + "=note")).partition()).isIn(own);
      assertThat(answer(onNode.read(key, key, ReadLevel.LINEARIZABLE))).isEqualTo("note");
    }
    assertThat(own).hasSize(3);
  }

  private void aSessionFollowsASplitAndAMerge() {
    PartitionId first = new PartitionId(1);
    RaftSession<String, String> session = client.renewingSession();
    List<String> counts = new ArrayList<>();
    var split = CompletableFuture.runAsync(() -> complete(partitions -> partitions.split(first)));
    do {
      KEYS.forEach(key -> counts.add(committed(session.propose(key, key, LONG))));
    } while (!split.isDone());
    done(split);
    List<ClusterPartition> halves = done(remote.partitions(LONG));
    assertThat(halves.get(0).generation()).isGreaterThan(1);
    assertThat(halves.stream().filter(each -> each.range().isPresent())).hasSize(3);
    complete(partitions -> partitions.merge(first, halves.get(1).id()));
    KEYS.forEach(key -> counts.add(committed(session.propose(key, key, LONG))));
    for (int i = 0; i < counts.size(); i++) {
      assertThat(counts.get(i)).isEqualTo(String.valueOf(2 + i / KEYS.size()));
    }
  }

  /** Without these reports, automatic merges would take a busy partition for an idle partition. */
  private void theLoadIsReported() {
    long wanted = new KeySpace(2).position("busy");
    await()
        .atMost(LONG)
        .until(
            () -> {
              answer(client.read("busy", "busy", ReadLevel.LINEARIZABLE));
              return cluster.all().stream()
                  .map(node -> KeyTraffic.get(node.system()).endWindow(System.nanoTime()))
                  .anyMatch(sample -> sample.positions().contains(wanted));
            });
  }

  /** Asks again after a refusal, since a node may seem silent on a busy machine. */
  private void complete(Function<ClusterPartitions, CompletionStage<PartitionChange>> request) {
    ClusterPartitions partitions = cluster.get("n2").node().cluster().partitions();
    await()
        .atMost(LONG)
        .until(
            () -> done(request.apply(partitions).thenCompose(partitions::whenDone)),
            change -> change instanceof PartitionChange.Done);
  }

  private static Token tokenOf(CompletionStage<ProposalResult<String>> outcome) {
    assertThat(done(outcome)).isInstanceOf(ProposalResult.Committed.class);
    return ((ProposalResult.Committed<String>) done(outcome)).token();
  }

  private static String answer(CompletionStage<ReadResult<String>> outcome) {
    assertThat(done(outcome)).isInstanceOf(ReadResult.Answered.class);
    return ((ReadResult.Answered<String>) done(outcome)).result();
  }
}
