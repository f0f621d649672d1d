package org.raftactors.examples.recipes;

import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import org.awaitility.core.ConditionFactory;
import org.raftactors.PartitionId;
import org.raftactors.cluster.ClusterPartitions;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.PartitionChange;
import org.raftactors.cluster.RaftNode;
import org.raftactors.cluster.testkit.TestCluster;

/** Kills leaders in a test cluster, and starts the workers again with each node. */
final class Faults {
  static final Duration LONG = Duration.ofMinutes(2);

  /** Every request of a test can outlast a failover on a busy machine. */
  static final String PATIENT_CLIENTS =
      "raft-actors.node.client { deadline = 60s, exactly-once.deadline = 2m }";

  private final TestCluster cluster;
  private final Consumer<RaftNode> workers;

  Faults(TestCluster cluster, Consumer<RaftNode> workers) {
    this.cluster = cluster;
    this.workers = workers;
    cluster.nodes().forEach(id -> workers.accept(cluster.node(id)));
  }

  static ConditionFactory eventually() {
    return await().atMost(LONG).pollInSameThread();
  }

  /** Starts the nodes that were killed, and waits for all nodes. */
  void restartKilled() {
    for (NodeId id : cluster.nodes()) {
      if (!cluster.running().contains(id)) {
        cluster.start(id);
        workers.accept(cluster.node(id));
      }
    }
    cluster.awaitReady();
  }

  /** Kills a partition's leader, after moving the leadership away from the node of the client. */
  void killLeader(PartitionId partition, NodeId spared) {
    cluster.kill(leaderAwayFrom(partition, spared));
  }

  NodeId leaderAwayFrom(PartitionId partition, NodeId spared) {
    return eventually()
        .until(
            () -> {
              if (cluster.leaderOf(partition).equals(spared)) {
                cluster.await(
                    cluster.node(spared).leaders().transfer(partition, cluster.otherThan(spared)));
              }
              return cluster.leaderOf(partition);
            },
            leader -> !leader.equals(spared));
  }

  /**
   * Begins a split or merge, kills a partition's leader at once, and starts that node again. The
   * request must be safe to retry, because the kill can make the cluster give the plan up.
   */
  void changeWithKill(
      PartitionId led,
      NodeId spared,
      Function<ClusterPartitions, CompletionStage<PartitionChange>> request) {
    ClusterPartitions partitions = cluster.node(spared).cluster().partitions();
    NodeId leader = leaderAwayFrom(led, spared);
    PartitionChange begun =
        eventually()
            .until(
                () -> cluster.await(request.apply(partitions)),
                answer ->
                    answer instanceof PartitionChange.Begun
                        || answer instanceof PartitionChange.Done);
    cluster.kill(leader);
    restartKilled();
    if (!(cluster.await(partitions.whenDone(begun)) instanceof PartitionChange.Done)) {
      eventually()
          .until(
              () -> cluster.await(request.apply(partitions).thenCompose(partitions::whenDone)),
              end -> end instanceof PartitionChange.Done);
    }
  }
}
