package org.raftactors.internal.commands.calls.attempts;

import java.util.List;

/**
 * The state of one kind of call on a node.
 *
 * @param succeeded the attempts that have given an outcome in time, since the start of the node
 * @param failed the attempts that have thrown an exception in time
 * @param timedOut the attempts that were interrupted
 * @param isPaused is true if the node's replicas start no attempt after this status, until the
 *     pause ends
 * @param onlyFails is true if the kind has only failed here for 20 seconds, for at least three
 *     keys. Keys that had failed for so long before the last success do not count. It stays true
 *     until a success, or for ten minutes after the last failure. It is also true while so many
 *     threads hang that further ones keep their places, because no attempt may be left to fail
 * @param waiting has an item for each partition that is led from here and has such calls
 */
public record KindStatus(
    String kind,
    boolean hasHandler,
    long succeeded,
    long failed,
    long timedOut,
    int running,
    boolean isPaused,
    boolean onlyFails,
    List<Waiting> waiting) {

  /** Says why calls are still pending. */
  public enum Cause {
    /** Nothing has gone wrong. */
    NONE,
    /** The last unsuccessful attempt has thrown an exception. */
    FAILING,
    /** The last unsuccessful attempt has taken too long. */
    TIMING_OUT,
    /** A handler has ignored its interruption, and keeps its place. */
    HANGING_THREAD,
    NO_HANDLER,
    /** Too many outcomes are uncommitted, unsettled or refused. */
    OUTCOMES_WAIT,
    /** The key is stalled or suspended. */
    KEY_HELD_BACK,
    /** By the clock of this node, a pending call has been past its deadline for a while. */
    PAST_DEADLINE,
    /** The cluster was restored or recovered, or the node does not know yet that it was not. */
    HELD,
    /** The setting {@code raft-actors.background-work.calls} is off. */
    SWITCHED_OFF,
    /** An operator has paused the kind. */
    PAUSED,
    /** The calls wait for this node's share of the kind's rate. */
    RATE_LIMITED
  }

  /**
   * The pending calls of a partition. The count may be too low while a new leader reads its calls.
   * After the oldest call has ended, the next oldest may take a while to find.
   *
   * @param ageMillis the time since the oldest call was made
   * @param key the key of the oldest call
   * @param exception the name of the class if the cause is {@link Cause#FAILING}, or else empty
   */
  public record Waiting(
      long partition, long count, long ageMillis, String key, Cause cause, String exception) {}
}
