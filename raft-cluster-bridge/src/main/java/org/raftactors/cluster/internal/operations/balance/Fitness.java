package org.raftactors.cluster.internal.operations.balance;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.raftactors.PartitionStatus;
import org.raftactors.Role;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedNode;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.cluster.internal.map.system.MappedReplica;
import org.raftactors.cluster.internal.map.system.NodeStanding;
import org.raftactors.internal.core.MachineCondition;
import org.raftactors.internal.support.monitoring.ReplicaSample;

/**
 * Tells which nodes and replicas can take part in a transfer without holding up its partition.
 * Pure. Loads are entries per second.
 *
 * <p>A transfer is skipped while the partition changes its replicas, or if the successor is not a
 * voter, is silent or restores a snapshot. It is also skipped if the log, disk or state machine of
 * the successor lags by more than a quarter of a second, or if the leader has such a backlog
 * itself. Only a leader on a slow disk hands over although its own writes wait.
 *
 * <p>A long call of either state machine is such a lag. It may be a recorded command that never
 * ends. The next leader would run that command again, unless this leader suspends its key first.
 */
final class Fitness {

  /** A replica may be behind by the entries of this time, and its disk may take as long. */
  private static final Duration LAG = Duration.ofMillis(250);

  /** Entries that a replica may be behind at any load. */
  private static final long SLACK = 8;

  /** Age from which a sample says that its replica hangs. */
  private static final Duration SAMPLE_LIFE = Duration.ofSeconds(3);

  private Fitness() {}

  /** Tells whether the map lets a node have leaders. */
  static boolean mayLead(@Nullable MappedNode node) {
    return node != null && node.mayLead() && node.standing() == NodeStanding.UP;
  }

  /** Tells whether a follower would serve at once as the leader. */
  static boolean canTake(ReplicaSample follower, long load) {
    PartitionStatus status = follower.status();
    return status.role() == Role.FOLLOWER
        && status.leader().isPresent()
        && status.caughtUp()
        && !follower.vitals().cautious()
        && !waitsForItsDisk(follower)
        && !isInALongCall(follower)
        && serves(follower, load);
  }

  /**
   * The nodes that a leader could hand over to. A leader with a backlog has none: its clients would
   * give up on their answers once the next one serves.
   */
  static List<NodeId> targets(ReplicaSample leader, long load, ClusterMap map) {
    return leader.vitals().commitWaitNanos() > LAG.toNanos()
            || waitsForItsDisk(leader)
            || isInALongCall(leader)
        ? List.of()
        : targetsDespiteItsDisk(leader, load, map);
  }

  /** The same for a leader on a slow disk, whose waiting writes are the reason to hand over. */
  static List<NodeId> targetsDespiteItsDisk(ReplicaSample leader, long load, ClusterMap map) {
    PartitionStatus status = leader.status();
    MappedPartition partition = map.partition(status.partition());
    if (partition == null
        || partition.move().isPresent()
        || status.role() != Role.LEADER
        || !status.leaderPublished()
        || !serves(leader, load)) {
      return List.of();
    }
    List<NodeId> targets = new ArrayList<>();
    for (PartitionStatus.Peer peer : status.peers()) {
      MappedReplica replica = partition.replica(peer.replica());
      long silence = leader.vitals().followerSilenceNanos().getOrDefault(peer.replica(), 0L);
      if (replica != null
          && mayLead(map.node(replica.node()))
          && status.voters().contains(peer.replica())
          && silence < leader.vitals().electionTimeoutNanos() / 2
          && peer.matchIndex() > 0
          && isNear(peer.matchIndex(), status.commitIndex(), load)) {
        targets.add(replica.node());
      }
    }
    return targets;
  }

  private static boolean serves(ReplicaSample sample, long load) {
    PartitionStatus status = sample.status();
    return status.state() == PartitionStatus.State.RUNNING
        && sample.vitals().machine() == MachineCondition.SERVING
        && sample.ageNanos() < SAMPLE_LIFE.toNanos()
        && isNear(status.appliedIndex(), status.commitIndex(), load);
  }

  private static boolean waitsForItsDisk(ReplicaSample sample) {
    return sample.vitals().writeAgeNanos() > LAG.toNanos();
  }

  private static boolean isInALongCall(ReplicaSample sample) {
    return sample.vitals().callAgeNanos() > LAG.toNanos();
  }

  private static boolean isNear(long index, long commitIndex, long load) {
    return commitIndex - index <= SLACK + load * LAG.toMillis() / 1_000;
  }
}
