package org.raftactors.cluster;

import java.util.List;
import java.util.Optional;
import org.raftactors.KeyRange;
import org.raftactors.PartitionId;

/**
 * A partition, as the cluster has decided. Later releases tell more: read it by its accessors
 * rather than by record patterns.
 *
 * @param id never given to another partition
 * @param range its keys; empty if it has a name
 * @param name empty if it has a range
 * @param generation grows with each split or merge, also one that is given up, and never by a move
 * @param replicationFactor number of voters that it is to have
 * @param replicas those that are to join or to leave among them
 * @param plan the open plan that it takes part in
 */
public record ClusterPartition(
    PartitionId id,
    Optional<KeyRange> range,
    Optional<String> name,
    long generation,
    int replicationFactor,
    List<Replica> replicas,
    Optional<PartitionPlan> plan) {

  /**
   * A replica.
   *
   * @param node its node
   * @param role the role that it has, or will have after an open move
   */
  public record Replica(NodeId node, Role role) {}

  /** Roles of a replica. */
  public enum Role {
    /** Counts in majorities, and may lead. */
    VOTER,
    /** Gets the log, and counts in no majority. */
    LEARNER,
    /** Serves until an open move has ended. */
    LEAVING
  }
}
