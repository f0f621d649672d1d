package org.raftactors.internal.core;

import org.raftactors.internal.core.log.LogPosition;

/** What a {@link RaftCore} is told about its state machine, and what it concludes from that. */
public final class CoreMachine {

  private final ReplicaState state;
  private final Replica replica;
  private final CoreSteps steps;

  CoreMachine(ReplicaState state, Replica replica, CoreSteps steps) {
    this.state = state;
    this.replica = replica;
    this.steps = steps;
  }

  /**
   * The state machine is there, once after a start without one. If a snapshot of another replica is
   * being installed by then, it takes that over before anything is applied.
   *
   * @param position up to where it has applied already; below the base if the state there is lost:
   *     then this replica leads only if nobody else can, and asks the leader for a snapshot
   * @param timestampMillis new entries are not stamped with an earlier time: that of the last entry
   *     that it has applied, or of a later one; 0 if no such time is known
   * @param now monotonic nanoseconds
   */
  public void started(LogPosition position, long timestampMillis, long now) {
    steps.run(now, () -> replica.machineStarted(position, timestampMillis));
  }

  /**
   * The state machine has applied entries and their waiters were answered.
   *
   * @param index the last of them
   * @param now monotonic nanoseconds
   */
  public void applied(long index, long now) {
    steps.run(now, () -> replica.applied(index));
  }

  /**
   * The state machine met a committed entry that this version of the application cannot apply. It
   * has applied all before that, which {@link #applied} was told, and is given nothing more. The
   * replica votes and acknowledges as before, and leads only if nobody else can. What lifts it is a
   * restart with another version, or a snapshot that includes the entry.
   *
   * @param now monotonic nanoseconds
   */
  public void blocked(long now) {
    steps.run(now, replica::machineBlocked);
  }

  /**
   * The state machine cannot apply an absorption, since the state of the source is not here. It is
   * blocked as by {@link #blocked}, and the leader is asked for a snapshot that includes the entry.
   *
   * @param index of that entry
   * @param now monotonic nanoseconds
   */
  public void lacks(long index, long now) {
    steps.run(now, () -> replica.machineLacks(index));
  }

  /**
   * The state that was lacking has come: entries are handed over again from the absorption on.
   * Nothing happens if a snapshot is being installed by now.
   *
   * @param now monotonic nanoseconds
   */
  public void resumes(long now) {
    steps.run(now, replica::machineResumes);
  }

  /**
   * The state machine has returned from a call, perhaps in the middle of a batch, or begun one that
   * is for no entry. A long batch is no stall.
   *
   * @param inOtherCall true if it answers a query now, or makes a view
   * @param now monotonic nanoseconds
   */
  public void moved(boolean inOtherCall, long now) {
    state.beginStep(now);
    state.machine.moved(state.now(), inOtherCall);
  }

  /** Lets the present call of the state machine last until a time before it counts as stalled. */
  public void excuse(long until) {
    state.machine.excuse(until);
  }

  /**
   * Lets a state machine that has started still count as starting. It applies entries, but answers
   * no client.
   *
   * @param withhold false to end that
   * @param briefly true if it will probably serve as soon as the partition has a leader. The
   *     replica then campaigns as usual
   */
  public void withhold(boolean withhold, boolean briefly) {
    state.machine.withhold(withhold, briefly);
  }

  /** Says whether proposals are taken even while the log time may be about to leap. */
  public void setTimeless(boolean isTimeless) {
    replica.proposals.isTimeless = isTimeless;
  }

  /**
   * Returns whether the state machine can answer clients.
   *
   * @param now monotonic nanoseconds
   * @return its condition
   */
  public MachineCondition condition(long now) {
    state.beginStep(now);
    return state.machine.condition(state.now());
  }

  /** Tells whether the state machine has stalled, and another voter should therefore lead. */
  public boolean givesWayForStall(long now) {
    return condition(now) == MachineCondition.STALLED && !state.canServe();
  }
}
