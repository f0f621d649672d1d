package org.raftactors.internal.core;

import org.jspecify.annotations.Nullable;

/** The log time of a {@link RaftCore}, and the clocks that it follows. No method is a step. */
public final class CoreClock {

  private final ReplicaState state;

  CoreClock(ReplicaState state) {
    this.state = state;
  }

  /**
   * Tells the wall clock with and without a leap that has not lasted yet. A machine can be
   * suspended at any moment, so this precedes each input.
   */
  public void read(long now, long steadyMillis, long wallClockMillis) {
    state.clock.read(now, steadyMillis);
    state.clock.leavesOut(wallClockMillis - steadyMillis, now);
  }

  /**
   * A message from another key is about to be proposed. Its entry gets no earlier time than that of
   * its sending, unless that is more than two seconds beyond the clocks of a majority.
   *
   * @param sentAtMillis the sender's log time
   */
  public void followMessage(long sentAtMillis) {
    if (state.isLeader()) {
      state.clock.received(sentAtMillis);
    }
  }

  /** Lets the log time follow the wall clock alone, which a test moves for all replicas. */
  public void followClockOfTest() {
    state.clock.isOfTest = true;
  }

  /**
   * Reads the time of the log, at a leader.
   *
   * @param now monotonic nanoseconds
   * @return milliseconds; no entry that is proposed from now on gets an earlier time
   */
  public long logTimeMillis(long now) {
    state.beginStep(now);
    return state.nextTimestamp();
  }

  /** Returns the log time that the last step has reached. */
  public long reachedMillis() {
    return state.clock.millis();
  }

  /** Returns the time that the clocks of a majority have shown in the last step. */
  public long clocksMillis() {
    return state.clock.clocksMillis(state.configuration(), state.now());
  }

  /** Tells a leader whether the log time may be about to leap. */
  public boolean timeMayLeap(long now) {
    var unused = logTimeMillis(now);
    return state.clock.mayLeap(state.configuration(), now);
  }

  /**
   * The distance between the clocks of the members, for monitoring.
   *
   * @return null if this replica does not lead
   */
  public @Nullable ClockReport report() {
    return state.isLeader() ? state.clock.report(state.configuration(), state.now()) : null;
  }
}
