package org.raftactors.cluster;

import java.util.Optional;
import org.raftactors.PartitionId;

/**
 * A split, merge, move or removal that the cluster has decided on. Later releases tell more: read
 * it by its accessors rather than by record patterns.
 *
 * @param id never given to another plan of the cluster
 * @param kind of the change
 * @param stage the present one
 * @param partition the one that is split, merged into the target, moved or removed
 * @param target the new partition of a split, or the survivor of a merge
 * @param text the change and its reason, for people
 * @param failure the cause, if the plan is given up
 * @param transfer progress of the snapshot that the new replica of a move is receiving; told only
 *     by {@link ClusterPartitions#progress} and {@link ClusterPartitions#whenDone}
 */
public record PartitionPlan(
    long id,
    Kind kind,
    Stage stage,
    PartitionId partition,
    Optional<PartitionId> target,
    String text,
    Optional<String> failure,
    Optional<Transfer> transfer) {

  /** Kinds of plans. */
  public enum Kind {
    /** The upper part of a range becomes a new partition. */
    SPLIT,
    /** A partition takes over the range and state of its neighbour. */
    MERGE,
    /** A replica is added, removed, or both. */
    MOVE,
    /** A named partition is deleted. */
    REMOVAL
  }

  /** Stages of a plan. A short one may pass unseen. */
  public enum Stage {
    /** The partition is to write the split or its end into its log. */
    PREPARING,
    /** The state is copied to the survivor of a merge, or to a new replica. */
    COPYING,
    /** The survivor of a merge takes the state over. There is no way back. */
    ABSORBING,
    /** The target owns the keys. The plan waits until most of its replicas have stored them. */
    FINISHING,
    /**
     * The plan is being taken back. A split that the partition has committed goes on all the same.
     */
    GIVING_UP,
    /** Ended, and carried out. */
    DONE,
    /** Ended without effect. */
    GIVEN_UP
  }

  /**
   * A snapshot on its way.
   *
   * @param receivedBytes the part that has arrived
   * @param totalBytes its size
   */
  public record Transfer(long receivedBytes, long totalBytes) {}
}
