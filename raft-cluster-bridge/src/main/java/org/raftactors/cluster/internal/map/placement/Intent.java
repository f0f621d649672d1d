package org.raftactors.cluster.internal.map.placement;

import org.raftactors.PartitionId;
import org.raftactors.cluster.internal.map.system.SystemCommand;

/** A change that the {@link Planner} wants: it can begin, or it waits. */
public sealed interface Intent {

  /** Tells whether it can begin now, or as soon as others have ended. */
  default boolean isImminent() {
    return !(this instanceof Wait wait) || wait.obstacle() == Obstacle.TURN;
  }

  /**
   * A change that can begin.
   *
   * @param command made for the map that was planned from
   * @param reason a clause, as in "n2 is leaving"
   */
  record Step(SystemCommand command, String reason) implements Intent {}

  /**
   * A change that cannot begin.
   *
   * @param wish follows the partition in a sentence, as in "is to move from n1 to n4"
   * @param reason for the wish, a clause
   * @param obstacle kind of the cause
   * @param cause of the wait, a clause
   */
  record Wait(PartitionId partition, String wish, String reason, Obstacle obstacle, String cause)
      implements Intent {

    /** All of it as one sentence, without the full stop. */
    public String text() {
      return "%s %s, since %s, but %s".formatted(partition, wish, reason, cause);
    }
  }

  /** Kinds of causes for a wait. */
  enum Obstacle {
    /** Other changes go first. */
    TURN,
    /** A node starts or is silent, or a replica is damaged. */
    UNSETTLED,
    /** An operator has switched balancing off, or has moved the partition. */
    OPERATOR,
    /** The partition has too few voters to move without risk. */
    FEW_VOTERS,
    /** No node can take the replica. */
    NO_NODE,
    /** The disks that could take it are too full. */
    NO_ROOM,
    /** The partition cannot change its members. */
    NO_MAJORITY,
    /** No boundary would divide the load. */
    HOT_KEY,
    /** The state machine cannot split or merge. */
    INDIVISIBLE,
    /** The cluster has as many partitions as its settings allow. */
    MOST_PARTITIONS
  }
}
