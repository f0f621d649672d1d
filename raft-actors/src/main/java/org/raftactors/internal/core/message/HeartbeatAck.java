package org.raftactors.internal.core.message;

/**
 * Answers a heartbeat.
 *
 * @param term the follower's term
 * @param round the round that is acknowledged, {@link #NO_ROUND} if the heartbeat was of an older
 *     term
 * @param clockMillis the follower's wall clock when this left, 0 if it does not tell
 * @param promiseNanos time from the heartbeat on, by its own clock, in which the follower helps to
 *     elect no other leader; 0 for no promise
 * @param stateless true while its state machine is starting, has lost its state, or has not applied
 *     the last change of the fence
 * @param tablesFull true while its node has no room for more request ids, tickets, timers and
 *     sessions. The protocol does not use this
 * @param clockLeapt true while {@code clockMillis} leaves out a leap that has not lasted yet
 */
public record HeartbeatAck(
    long term,
    long round,
    long clockMillis,
    long promiseNanos,
    boolean stateless,
    boolean tablesFull,
    boolean clockLeapt)
    implements RaftMessage {

  /**
   * Lies before every round. Each leadership counts its rounds from 1, so an answer in a newer term
   * must not repeat the number of an older one.
   */
  public static final long NO_ROUND = 0;

  /**
   * Without a clock.
   *
   * @param term the follower's term
   * @param round the round that is acknowledged
   */
  public HeartbeatAck(long term, long round) {
    this(term, round, 0);
  }

  /**
   * Of a follower with its state, and without a promise.
   *
   * @param term as the component of that name
   * @param round as the component of that name
   * @param clockMillis as the component of that name
   */
  public HeartbeatAck(long term, long round, long clockMillis) {
    this(term, round, clockMillis, 0, false);
  }

  /**
   * Of a follower whose node has room.
   *
   * @param term as the component of that name
   * @param round as the component of that name
   * @param clockMillis as the component of that name
   * @param promiseNanos as the component of that name
   * @param stateless as the component of that name
   */
  public HeartbeatAck(
      long term, long round, long clockMillis, long promiseNanos, boolean stateless) {
    this(term, round, clockMillis, promiseNanos, stateless, false, false);
  }

  /** {@return this answer, of a follower whose node has no room} */
  public HeartbeatAck withTablesFull() {
    return new HeartbeatAck(term, round, clockMillis, promiseNanos, stateless, true, clockLeapt);
  }
}
