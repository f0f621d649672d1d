package org.raftactors.cluster.internal.operations.moves;

import org.jspecify.annotations.Nullable;
import org.raftactors.PartitionStatus;
import org.raftactors.Role;
import org.raftactors.cluster.internal.map.placement.MoveStep;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.cluster.internal.map.system.MappedReplica;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.support.util.BackOff;

/**
 * Pace of one move: replicas are asked one after the other until the leader is found, and less and
 * less often while the same step stays to be taken. Time is counted in ticks.
 */
final class MoveAttempt {

  /** Short, since the next move waits for this one. */
  private static final int LONGEST_PAUSE = 4;

  /** Longest wait for a replica that is silent, or knows no leader. */
  private static final int SEARCH_PAUSE = 2;

  private @Nullable ReplicaId leader;
  private @Nullable MoveStep last;
  private String refusal = "";
  private int turn;
  private BackOff backOff = BackOff.of(1, LONGEST_PAUSE);
  private long next;
  private long nextIfLed;

  boolean isDue(long now) {
    return now >= next;
  }

  /** The replica to ask now. Unless it answers that it leads, or who does, another one is next. */
  MappedReplica choose(MappedPartition partition, long now) {
    next = now + Math.min(backOff.pause(), SEARCH_PAUSE);
    nextIfLed = now + backOff.pause();
    backOff = backOff.doubled();
    MappedReplica known = leader == null ? null : partition.replica(leader);
    leader = null;
    return known == null ? partition.replicas().get(turn++ % partition.replicas().size()) : known;
  }

  /** Returns whether the replica leads; if not, the one that it names is asked next. */
  boolean isLeader(PartitionStatus status, long now) {
    boolean leads = status.role() == Role.LEADER;
    leader = leads ? status.replica() : status.leader().orElse(null);
    if (leads) {
      next = nextIfLed;
    } else if (leader != null) {
      next = now + 1;
    }
    return leads;
  }

  /** Returns whether a step is another one than before. */
  boolean isNew(MoveStep step, long now) {
    if (step.equals(last)) {
      return false;
    }
    last = step;
    backOff = backOff.reset();
    next = now + 1;
    return true;
  }

  /** Returns whether a refusal is another one than before. */
  boolean isNew(String reason) {
    boolean isNew = !reason.equals(refusal);
    refusal = reason;
    return isNew;
  }
}
