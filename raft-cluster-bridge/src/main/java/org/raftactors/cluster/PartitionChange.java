package org.raftactors.cluster;

import org.raftactors.PartitionId;

/** State of a request to change a partition, see {@link ClusterPartitions}. */
public sealed interface PartitionChange {

  /**
   * The cluster has decided on a plan, durably, and carries it out by itself. {@link
   * ClusterPartitions#whenDone} tells how it ends.
   *
   * @param plan the open plan
   */
  record Begun(PartitionPlan plan) implements PartitionChange {}

  /**
   * The change is complete.
   *
   * @param partition the new partition of a split, the survivor of a merge, and otherwise the one
   *     that was changed
   */
  record Done(PartitionId partition) implements PartitionChange {}

  /**
   * No partition was changed.
   *
   * @param reason for programs
   * @param text the problem and its remedy
   */
  record Refused(Reason reason, String text) implements PartitionChange {}

  /**
   * The cluster has ended a plan without carrying it out. Keys and replicas are where they were.
   *
   * @param text the cause
   */
  record GivenUp(String text) implements PartitionChange {}

  /**
   * The change may have been made, or may still be. {@link ClusterPartitions#latest} shows what
   * there is.
   *
   * @param text the problem and its remedy
   */
  record Unknown(String text) implements PartitionChange {}

  /** Reasons of a refusal. */
  enum Reason {
    /** There is no such partition, or not any more. */
    NO_SUCH_PARTITION,
    /** There is no such node. */
    NO_SUCH_NODE,
    /** Another plan has to end first, which it does by itself. */
    BUSY,
    /** The state machine does not split and merge. */
    NOT_DIVISIBLE,
    /** The ranges of the two partitions do not touch. */
    NOT_NEIGHBOURS,
    /** The partition holds more than a merge may copy. */
    TOO_LARGE,
    /** A node runs a release that does not know this, or has not said which one it runs. */
    OLDER_RELEASE,
    /** A node that is needed does not answer. */
    UNREACHABLE,
    /** The node that was asked has not started or is cut off. Another one may take the request. */
    UNAVAILABLE,
    /** The request does not fit the partition, or breaks a limit. */
    INVALID,
    /** A reason that is not among these: the text says it. */
    OTHER
  }
}
