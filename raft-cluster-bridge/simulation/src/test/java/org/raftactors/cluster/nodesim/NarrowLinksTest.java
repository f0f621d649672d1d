package org.raftactors.cluster.nodesim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.cluster.nodesim.CountingCluster.in;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.raftactors.PartitionId;
import org.raftactors.PartitionStatus;
import org.raftactors.ProposalResult;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.nodesim.judges.NarrowLink;
import org.raftactors.cluster.nodesim.machine.Caller;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.machine.RemoteProcess;
import org.raftactors.cluster.nodesim.network.Network;
import org.raftactors.cluster.nodesim.operator.NodeCall;
import org.raftactors.internal.support.codec.SnapshotMessage;
import org.raftactors.internal.support.monitoring.Monitor;
import org.raftactors.internal.support.monitoring.ReplicaSample;

/** Snapshots, logs and large entries cross a link of 1 Mbit/s. */
@Tag("long")
class NarrowLinksTest {

  private static final int VALUE_BYTES = 50_000;
  private static final int VALUES = 80;
  private static final int LARGE_BYTES = 1_500_000;
  private static final String PARTITION = "raft-actors.partition.";

  private int keys;
  private boolean hasSentASnapshot;

  private CountingCluster cluster(int nodes, int partitions, boolean hasShortLogs) {
    Map<String, Object> settings = new HashMap<>();
    settings.put(Network.TCP, true);
    settings.put("raft-actors.node.partitions", partitions);
    settings.put("raft-actors.leader-balancing.enabled", false);
    if (hasShortLogs) {
      settings.put(PARTITION + "snapshot-after-entries", 2);
      settings.put(PARTITION + "log-kept-entries", 1);
      settings.put(PARTITION + "snapshots-kept", 1);
      settings.put(PARTITION + "snapshot-growth", 0);
      for (String kept : List.of("", "for-followers-", "for-readers-")) {
        settings.put(PARTITION + "log-kept-" + kept + "bytes", "64KiB");
      }
    }
    CountingCluster cluster = new CountingCluster(nodes, settings);
    cluster
        .site
        .network()
        .watch(
            (message, delivery) -> {
              hasSentASnapshot |= message instanceof SnapshotMessage;
              return delivery;
            });
    return cluster;
  }

  private static void blockReplicationLinks(CountingCluster cluster) {
    Set<String> all = Set.of("n1", "n2", "n3");
    cluster.site.network().add(new Network.Fault(all, all, Set.of(Network.Port.LINKS), 1, 0));
    cluster.pass(5);
  }

  private CompletableFuture<ProposalResult<String>> send(Caller at, int bytes) {
    String key = "k" + keys++;
    String command = key + " " + "-".repeat(bytes);
    return in(at, () -> at.client(key).propose(key, command, Duration.ofMinutes(1)));
  }

  private void write(CountingCluster cluster, int count, int bytes) {
    for (int i = 0; i < count; i++) {
      assertThat(cluster.await(send(cluster.first().process(), bytes), 10))
          .isInstanceOf(ProposalResult.Committed.class);
    }
  }

  private static Optional<PartitionStatus> status(Machine node, int partition) {
    return Monitor.get(node.process().system())
        .replica(new PartitionId(partition))
        .map(ReplicaSample::status);
  }

  private static long applied(Machine node, int partition) {
    return status(node, partition).map(PartitionStatus::appliedIndex).orElse(0L);
  }

  private static boolean hasCaughtUp(Machine node, Machine other, int partitions) {
    for (int partition = 1; partition <= partitions; partition++) {
      if (applied(node, partition) < applied(other, partition)) {
        return false;
      }
    }
    return true;
  }

  @ParameterizedTest
  @CsvSource({"true, true", "false, true", "false, false"})
  void node_catchesUp_atTheSpeedOfItsLink(boolean bySnapshots, boolean hasReplicationLinks) {
    try (CountingCluster cluster = cluster(3, 4, bySnapshots)) {
      Machine late = cluster.site.machines().get(2);
      late.kill();
      cluster.pass(5);
      write(cluster, VALUES, VALUE_BYTES);
      cluster.pass(5);
      for (int partition = 1; partition <= 4; partition++) {
        assertThat(status(cluster.first(), partition).orElseThrow().peers())
            .as("the bytes that wait for a follower that is away")
            .allMatch(peer -> peer.inflightBytes() < 2 * VALUE_BYTES);
      }
      if (!hasReplicationLinks) {
        blockReplicationLinks(cluster);
      }
      NarrowLink link = new NarrowLink(cluster.site, late.name());

      late.start();

      link.demand(
          VALUES * VALUE_BYTES,
          () -> cluster.site.serving().contains(late) && hasCaughtUp(late, cluster.first(), 4));
      assertThat(hasSentASnapshot).isEqualTo(bySnapshots);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void node_catchesUpWithoutAReset_whileAFullQueueStallsItsConnections(boolean bySnapshots) {
    try (CountingCluster cluster = cluster(3, 4, bySnapshots)) {
      Machine late = cluster.site.machines().get(2);
      late.kill();
      cluster.pass(5);
      write(cluster, VALUES, VALUE_BYTES);
      cluster.pass(5);
      NarrowLink link = new NarrowLink(cluster.site, late.name());
      link.dropWhenFull();

      late.start();

      link.demand(
          VALUES * VALUE_BYTES,
          () -> cluster.site.serving().contains(late) && hasCaughtUp(late, cluster.first(), 4));
      assertThat(cluster.world.counters()).containsKey("connection stalled by a full queue");
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void move_ends_atTheSpeedOfTheLinkOfItsTarget(boolean bySnapshot) {
    try (CountingCluster cluster = cluster(3, 1, bySnapshot)) {
      write(cluster, VALUES, VALUE_BYTES);
      Machine target = NodeCall.join(cluster.site, null);
      cluster.pass(10);
      NarrowLink link = new NarrowLink(cluster.site, target.name());
      var asked = cluster.first().process();
      PartitionId id = new PartitionId(1);
      NodeId to = new NodeId(target.nodeId());
      long term = status(cluster.first(), 1).orElseThrow().term();

      var unused =
          in(asked, () -> asked.node().cluster().partitions().move(id, new NodeId("n3"), to));

      link.demand(
          VALUES * VALUE_BYTES,
          () -> applied(target, 1) > VALUES && asked.state().map().partition(id).move().isEmpty());
      assertThat(hasSentASnapshot).isEqualTo(bySnapshot);
      assertThat(status(cluster.first(), 1).orElseThrow().term())
          .as("a new leader would begin with a snapshot of its own")
          .isEqualTo(term);
    }
  }

  /** Without links, a longer burst would hold up the hellos until the leader hands over. */
  @ParameterizedTest
  @CsvSource({"true, 1500000", "false, 500000"})
  void largeEntries_reachAFollower(boolean hasReplicationLinks, int bytes) {
    try (CountingCluster cluster = cluster(3, 1, false)) {
      var asked = cluster.first().process();
      PartitionId id = new PartitionId(1);
      cluster.await(in(asked, () -> asked.node().leaders().transfer(id, new NodeId("n1"))), 10);
      if (!hasReplicationLinks) {
        blockReplicationLinks(cluster);
      }
      write(cluster, 1, 1);
      cluster.pass(1);
      Machine follower = cluster.site.machines().get(2);
      NarrowLink link = new NarrowLink(cluster.site, follower.name());

      long before = applied(cluster.first(), 1);

      var first = send(asked, bytes);
      var second = send(asked, bytes);

      link.demand(2L * bytes, () -> applied(follower, 1) >= before + 2);
      assertThat(List.of(first, second))
          .allMatch(each -> each.getNow(null) instanceof ProposalResult.Committed);
    }
  }

  /**
   * The ledger's result repeats its command, so that the link is full in each direction in turn.
   */
  @Test
  void largeWriteOfAClient_isAnswered() {
    try (CountingCluster cluster = cluster(1, 1, false)) {
      RemoteProcess at = cluster.remote();
      cluster.pass(2);
      cluster.await(send(at, 1), 10);
      NarrowLink link = new NarrowLink(cluster.site, at.host());

      var write = send(at, LARGE_BYTES);

      link.demand(LARGE_BYTES, () -> cluster.appliedTo("k1") > 0);
      link.demand(LARGE_BYTES - Network.NARROW_BYTES_PER_SECOND, write::isDone);
      assertThat(write.join()).isInstanceOf(ProposalResult.Committed.class);
    }
  }
}
