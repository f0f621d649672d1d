package org.raftactors.cluster;

import java.time.Duration;
import java.util.Optional;
import org.raftactors.Leadership;

/** The outcome of a request to move a leadership, see {@link RaftLeaders#transfer}. */
public sealed interface LeaderTransfer {

  /**
   * The node has taken over. It serves, and a majority of the voters follows it.
   *
   * @param leader the new leadership
   * @param heldFor the time for which balancing leaves the leadership on that node, which is the
   *     node's {@code raft-actors.leader-balancing.cool-down}; empty if balancing is off there, and
   *     so never moves it. A failure, a stop or a drain moves the leadership at any time
   */
  record Done(Leadership leader, Optional<Duration> heldFor) implements LeaderTransfer {}

  /**
   * The node was the leader already. Nothing was changed, so balancing may move the leadership as
   * soon as it could before.
   *
   * @param leader the present leadership
   */
  record AlreadyLeader(Leadership leader) implements LeaderTransfer {}

  /**
   * This request has not moved the leadership, and never will.
   *
   * @param reason for programs
   * @param text the problem and its remedy
   */
  record Refused(Reason reason, String text) implements LeaderTransfer {}

  /**
   * The leader was asked to hand over, but the node was not seen to take over in time. It may have
   * done so, or may still do so. A retry does no harm.
   *
   * @param text what was seen
   */
  record Unknown(String text) implements LeaderTransfer {}

  /** The reasons of a refusal. */
  enum Reason {
    /** The application has no such partition, or not any more. */
    NO_SUCH_PARTITION,
    /** The cluster has no such node, or not any more. */
    NO_SUCH_NODE,
    /** The node has no voting replica of the partition, or is giving its replica up. */
    NOT_A_VOTER,
    /** The node does not answer. */
    UNREACHABLE,
    /**
     * The node is drained, joining, leaving, starting or stopping, or has trouble with its disk.
     */
    UNFIT,
    /** The node's replica does not serve, or has not applied what was committed a moment ago. */
    LAGGING,
    /** The partition has no leader that could hand over. */
    NO_LEADER,
    /** The leader is changing already. A retry may succeed. */
    BUSY,
    /** The node that was asked has not started or is cut off. Another node may take the request. */
    UNAVAILABLE
  }
}
