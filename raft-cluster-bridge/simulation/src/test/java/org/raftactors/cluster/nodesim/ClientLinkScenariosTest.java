package org.raftactors.cluster.nodesim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.cluster.nodesim.CountingCluster.in;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.raftactors.ProposalResult;
import org.raftactors.ReadLevel;
import org.raftactors.ReadResult;
import org.raftactors.UnknownReason;
import org.raftactors.cluster.RequestId;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.machine.NodeProcess;
import org.raftactors.cluster.nodesim.network.Network;
import org.raftactors.cluster.nodesim.network.SimulatedLinks;

/** The client of a follower's node writes to the leader, while the link between them has faults. */
class ClientLinkScenariosTest {

  private static final Duration LONG = Duration.ofSeconds(60);
  private static final ProposalResult<String> TIMED_OUT =
      new ProposalResult.Unknown<>(UnknownReason.TIMED_OUT);

  private final CountingCluster cluster =
      new CountingCluster(3, Map.of("raft-actors.node.partitions", 1));
  private Machine leader;
  private Machine follower;
  private NodeProcess client;

  @BeforeEach
  void openTheLinks() {
    for (Machine each : cluster.site.machines()) {
      boolean leads =
          cluster.await(in(each.process(), () -> each.process().node().partitions()), 5).stream()
              .anyMatch(status -> status.leader().equals(Optional.of(status.replica())));
      leader = leads ? each : leader;
      follower = leads ? follower : each;
    }
    client = follower.process();
    for (int i = 0; i < 4; i++) {
      assertCommitted(write("warm"));
    }
    assertThat(frames("answer")).isPositive();
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  @Test
  void link_carriesExactlyOnceWritesAndReadsButNoLargeWrite() {
    assertCommitted(
        in(
            client,
            () -> client.client("k").proposeOnce("k", "k once", RequestId.of("a", ""), LONG)));
    // A lease read goes to the leader, whereas a linearizable read would stay on this node.
    var read = in(client, () -> client.client("k").read("k", "k", ReadLevel.LEASE, LONG));
    assertThat(cluster.await(read, 5)).isInstanceOf(ReadResult.Answered.class);
    long before = frames("write");
    assertCommitted(write("x".repeat(200_000)));

    assertThat(frames("exactly-once write")).isPositive();
    assertThat(frames("read")).isPositive();
    assertThat(frames("write")).isEqualTo(before);
  }

  @Test
  void largeWrite_waitsForTheWritesOnTheLink() {
    fault(follower, leader, 0, 80_000_000);
    List<CompletableFuture<ProposalResult<String>>> writes = new ArrayList<>();
    for (String entry : List.of("a", "b", "c", "x".repeat(200_000), "d")) {
      writes.add(write(entry));
      cluster.world.runFor(Duration.ofNanos(100_000));
    }

    assertThat(writes.stream().map(write -> assertCommitted(write).token().index())).isSorted();
  }

  @Test
  void silentLink_makesOnlyItsOwnWriteUnknown() {
    fault(follower, leader, 1, 0);
    var lost = write("lost");
    cluster.world.runFor(Duration.ofMillis(900));
    var held = write("held");

    assertThat(cluster.await(lost, 1)).isEqualTo(TIMED_OUT);
    assertCommitted(held);
    assertCommitted(write("next"));
  }

  /** The size of a write chooses its way, and the first write is delayed beyond its deadline. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void givenUpWrite_isNotAppliedAfterAWriteOnTheOtherWay(boolean isOnTheLink) {
    String large = "x".repeat(200_000);
    long applied = cluster.appliedTo("k");
    long before = frames("write");
    var delay =
        new Network.Fault(
            Set.of(follower.name()),
            Set.of(leader.name()),
            Set.of(isOnTheLink ? Network.Port.LINKS : Network.Port.REMOTING),
            0,
            0,
            isOnTheLink ? 600 : 500_000); // bytes a second, so that the write takes about 0.4 s
    cluster.site.network().add(delay);
    String first = isOnTheLink ? "k late" : "k " + large;
    var late = in(client, () -> client.client("k").propose("k", first, Duration.ofMillis(1)));
    var next =
        late.thenCompose(
            any -> client.client("k").propose("k", isOnTheLink ? "k " + large : "k next", LONG));
    cluster.world.runFor(Duration.ofMillis(1));
    cluster.site.network().remove(delay);

    assertCommitted(next);
    assertThat(late).isCompletedWithValue(TIMED_OUT);
    assertThat(frames("write")).isEqualTo(before + 1);
    cluster.pass(2);
    assertThat(cluster.appliedTo("k")).isEqualTo(applied + 1);
    assertCommitted(write("later"));
  }

  /** The client's own connection stays open if only the answer is lost. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void closedConnection_endsItsWriteLongBeforeTheDeadline(boolean losesTheAnswer) {
    long applied = cluster.appliedTo("k");
    Network.Fault loss =
        losesTheAnswer
            ? fault(leader, follower, 0.999_999, 0)
            : fault(follower, leader, 0.999_999, 0);
    var lost = write("lost");
    cluster.world.runFor(Duration.ofMillis(100));
    cluster.site.network().remove(loss);

    assertThat(cluster.await(lost, 2)).isEqualTo(TIMED_OUT);
    assertThat(cluster.appliedTo("k")).isEqualTo(applied + (losesTheAnswer ? 1 : 0));
    assertCommitted(write("next"));

    cluster.pass(12);
    long before = frames("answer");
    for (int i = 0; i < 4; i++) {
      assertCommitted(write("later"));
    }
    assertThat(frames("answer")).as("the link is used again").isGreaterThan(before);
  }

  @ParameterizedTest
  @ValueSource(longs = {0, 80_000_000})
  void leaderThatStopsInOrder_losesNoWriteAndNoAnswer(long delay) {
    fault(follower, leader, 0, delay);
    fault(leader, follower, 0, delay);
    long applied = cluster.appliedTo("k");
    List<CompletableFuture<ProposalResult<String>>> writes = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      writes.add(write("w"));
      cluster.world.runFor(Duration.ofMillis(5));
      if (i == 20) {
        leader.stop();
      }
    }

    writes.forEach(this::assertCommitted);
    cluster.pass(5);
    assertThat(leader.process()).isNull();
    assertThat(cluster.appliedTo("k")).isEqualTo(applied + writes.size());
  }

  private Network.Fault fault(Machine from, Machine to, double loss, long delay) {
    var fault =
        new Network.Fault(
            Set.of(from.name()), Set.of(to.name()), Set.of(Network.Port.LINKS), loss, delay);
    cluster.site.network().add(fault);
    return fault;
  }

  private long frames(String kind) {
    return cluster.world.counters().getOrDefault(SimulatedLinks.CLIENT_FRAMES + kind, 0L);
  }

  private CompletableFuture<ProposalResult<String>> write(String entry) {
    return in(client, () -> client.client("k").propose("k", "k " + entry, LONG));
  }

  private ProposalResult.Committed<String> assertCommitted(
      CompletableFuture<ProposalResult<String>> write) {
    ProposalResult<String> result = cluster.await(write, 3);
    assertThat(result).isInstanceOf(ProposalResult.Committed.class);
    return (ProposalResult.Committed<String>) result;
  }
}
