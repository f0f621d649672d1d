package org.raftactors.cluster.nodesim;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.ProposalResult;
import org.raftactors.UnknownReason;
import org.raftactors.cluster.nodesim.machine.RemoteProcess;
import org.raftactors.cluster.nodesim.network.Network;

/** A client without a replica is cut from the leader, and reaches the only other node. */
@Tag("long")
class RelayScenariosTest {

  private static final String LARGE = "x".repeat(60_000);
  private static final ProposalResult<String> TIMED_OUT =
      new ProposalResult.Unknown<>(UnknownReason.TIMED_OUT);

  private final CountingCluster cluster =
      new CountingCluster(2, Map.of("raft-actors.node.partitions", 1));

  /** With its default bound, one client could not send more than the relay has room for. */
  private final RemoteProcess client =
      cluster.remote(Map.of("raft-actors.node.client.max-in-flight-bytes", "64 MiB"));

  private final boolean firstLeads =
      cluster
          .await(CountingCluster.in(client, () -> cluster.first().process().node().partitions()), 5)
          .stream()
          .anyMatch(each -> each.leader().equals(Optional.of(each.replica())));
  private final String leader = firstLeads ? "n1" : "n2";
  private final String relay = firstLeads ? "n2" : "n1";

  @AfterEach
  void close() {
    cluster.close();
  }

  @Test
  void lostWrite_holdsUpNoOtherWrite_whenARelayReachesTheLeader() {
    cluster.pass(2);
    assertCommitted(write("k", "first", 5));
    cutFromTheLeader();
    var lost = write("k", "lost", 60);
    cluster.pass(5);

    assertCommitted(write("k", "next", 5));
    assertThat(lost).isCompletedWithValue(TIMED_OUT);
  }

  /** A simulated heap has 512 MiB, so the relay has room for about 16 MiB. */
  @Test
  void relay_rejectsRequests_whileTooManyWaitForTheLeader() {
    useTheRelay();
    Network.Fault narrow = narrow(leader);
    List<CompletableFuture<ProposalResult<String>>> writes = new ArrayList<>();
    for (int i = 0; i < 800; i++) {
      writes.add(write("k" + i, LARGE, 30));
    }
    cluster.world.runFor(Duration.ofMillis(900));

    assertThat(bytesWaitingAtTheRelay()).isBetween(8L << 20, 24L << 20);
    cluster.site.network().remove(narrow);
    for (int i = 0; i < writes.size(); i++) {
      assertCommitted(writes.get(i));
      assertThat(cluster.appliedTo("k" + i)).isOne();
    }
  }

  @Test
  void relay_reportsAResultAsLost_whenItHasNoRoomForIt() {
    useTheRelay();
    Network.Fault narrow = narrow(client.host());
    List<CompletableFuture<ProposalResult<String>>> writes = new ArrayList<>();
    for (int i = 0; i < 1_300; i++) {
      writes.add(write("k", "y", 10));
      cluster.world.runFor(Duration.ofNanos(400_000));
    }
    cluster.world.runFor(Duration.ofMillis(200));
    cluster.site.network().remove(narrow);

    assertThat(
            writes.stream()
                .map(write -> cluster.await(write, 15))
                .filter(result -> !(result instanceof ProposalResult.Committed))
                .distinct())
        .containsExactly(new ProposalResult.Unknown<>(UnknownReason.RESULT_LOST));
  }

  private void useTheRelay() {
    cluster.pass(2);
    cutFromTheLeader();
    cluster.pass(5);
    assertCommitted(write("k", LARGE, 5));
  }

  private void cutFromTheLeader() {
    cluster.site.network().add(Network.Fault.cut(Set.of(client.host()), Set.of(leader)));
  }

  private Network.Fault narrow(String to) {
    var fault =
        new Network.Fault(Set.of(relay), Set.of(to), Set.of(Network.Port.REMOTING), 0, 0, 1 << 20);
    cluster.site.network().add(fault);
    return fault;
  }

  private long bytesWaitingAtTheRelay() {
    return cluster.site.network().endpoints().stream()
        .filter(each -> each.machine().equals(relay))
        .flatMap(each -> each.waitingBytes().values().stream())
        .reduce(0L, Long::sum);
  }

  private CompletableFuture<ProposalResult<String>> write(String key, String entry, int seconds) {
    return CountingCluster.in(
        client,
        () -> client.client(key).propose(key, key + " " + entry, Duration.ofSeconds(seconds)));
  }

  private void assertCommitted(CompletableFuture<ProposalResult<String>> write) {
    assertThat(cluster.await(write, 35)).isInstanceOf(ProposalResult.Committed.class);
  }
}
