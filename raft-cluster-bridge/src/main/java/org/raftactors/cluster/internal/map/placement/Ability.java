package org.raftactors.cluster.internal.map.placement;

import org.raftactors.PartitionId;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedReplica;
import org.raftactors.cluster.internal.support.disk.DiskVerdict;

/** How far a partition can depend on one of its replicas. The weakest ability comes first. */
enum Ability {
  /** The replica neither votes nor stores, or is about to stop. */
  NONE,
  /** The replica may vote, but its disk stores no commands. */
  FULL,
  /** The replica stores commands, but lacks the room to lead or to take a snapshot. */
  SHORT_OF_ROOM,
  /** The replica's disk is very slow. */
  SLOW,
  /** Some nodes do not reach the replica's node. */
  SUSPECTED,
  /** No trouble is known. */
  SOUND;

  static Ability of(PartitionId partition, MappedReplica replica, Planner.Sight sight) {
    NodeId node = replica.node();
    DiskVerdict disk = sight.disk(node);
    boolean usesTheReserve = partition.equals(ClusterMap.SYSTEM);
    if (!sight.works(partition, replica)) {
      return NONE;
    } else if (!disk.stores()) {
      return FULL;
    } else if (!usesTheReserve && (!disk.takesWrites() || sight.room(node) == 0)) {
      return SHORT_OF_ROOM;
    } else if (disk.isSlow()) {
      return SLOW;
    }
    return sight.isSuspected(node) ? SUSPECTED : SOUND;
  }

  boolean isBelow(Ability other) {
    return compareTo(other) < 0;
  }

  boolean stores() {
    return FULL.isBelow(this);
  }
}
