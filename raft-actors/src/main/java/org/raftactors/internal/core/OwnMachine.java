package org.raftactors.internal.core;

/**
 * State of this replica's state machine, as the core knows it. Nothing of this is durable; a
 * restart determines it again.
 *
 * <p>A replica that cannot serve clients lets others lead: it waits some election time-outs longer
 * before it campaigns. If it leads all the same, it refuses requests and hands leadership over.
 *
 * <p>The state machine cannot serve while it has not started, hangs, or lacks its state. As a
 * follower, the replica then answers {@code NOT_LEADER} with the name of the leader. It lets three
 * election timeouts pass before it stands for election. The same delay applies to a replica that is
 * still applying its log after a start, and to a replica on a drained node. A leader that makes no
 * progress, although a majority answers it, steps down and lets the other voters stand first
 * ({@link Standstill}).
 *
 * <p>One kind of replica waits much longer still. If a replica received its whole log as a snapshot
 * and has lost that snapshot, it does not know the timestamp of its last entry. As a leader, it
 * could make the log time go back. It can safely leave the election to others, because every
 * majority includes a voter that wrote that entry itself.
 */
final class OwnMachine {

  private final CoreSettings settings;
  private boolean starting = true;
  private boolean missing;
  private boolean installing;
  private boolean blocked;
  private boolean withheld;
  private boolean withheldBriefly;

  /** Index of an absorption that it lacks the source for, 0 if there is none. */
  private long lackedIndex;

  /** Since when it has had something to do and returned from no call. */
  private long busySince = ReplicaState.NEVER;

  private boolean applying;
  private boolean inOtherCall;

  /** Until then, the present call does not count as stalled. */
  private long excusedUntil = Long.MIN_VALUE;

  OwnMachine(CoreSettings settings) {
    this.settings = settings;
  }

  /** Returns whether the state machine has not started yet. */
  boolean isStarting() {
    return starting;
  }

  /**
   * It is there.
   *
   * @param withoutState true if it has less than the log stands on
   */
  void started(boolean withoutState) {
    starting = false;
    missing = withoutState;
  }

  boolean isMissing() {
    return missing;
  }

  void installing() {
    installing = true;
  }

  /** It holds a snapshot, whatever kept it from serving before. */
  void installed() {
    installing = false;
    missing = false;
    blocked = false;
    lackedIndex = 0;
  }

  boolean isBlocked() {
    return blocked;
  }

  void blocked() {
    blocked = true;
  }

  void withhold(boolean withholds, boolean briefly) {
    withheld = withholds;
    withheldBriefly = withholds && briefly;
  }

  /** True if it works, and will probably serve as soon as the partition has a leader. */
  boolean awaitsOnlyALeader(long now) {
    return withheldBriefly && !isStarting() && condition(now) == MachineCondition.STARTING;
  }

  void lacks(long index) {
    missing = true;
    lackedIndex = index;
  }

  long lackedIndex() {
    return lackedIndex;
  }

  /** The source has come. A log that stands on a snapshot by now has no entries to go on with. */
  void resume() {
    if (lackedIndex > 0 && !installing) {
      installed();
    }
  }

  /** It was given entries. */
  void given(long now) {
    applying = true;
    busySince = Math.min(busySince, now);
  }

  /** It has finished a batch. */
  void finished(long now, boolean hasMore) {
    applying = hasMore;
    busySince = applying || inOtherCall ? now : ReplicaState.NEVER;
  }

  /** It has returned from a call, or begun one that is for no entry: a query or a view. */
  void moved(long now, boolean isInOtherCall) {
    inOtherCall = isInOtherCall;
    excusedUntil = Long.MIN_VALUE;
    busySince = applying || inOtherCall ? now : ReplicaState.NEVER;
  }

  void excuse(long until) {
    excusedUntil = until;
  }

  /** Returns for how long the present call has lasted, or 0 if there is none. */
  long callAge(long now) {
    return busySince == ReplicaState.NEVER ? 0 : now - busySince;
  }

  private boolean isStalled(long now) {
    return busySince != ReplicaState.NEVER && now - busySince >= settings.applyStallTimeout();
  }

  MachineCondition condition(long now) {
    if (starting) {
      return MachineCondition.STARTING;
    } else if (installing) {
      return MachineCondition.INSTALLING;
    } else if (missing) {
      return MachineCondition.MISSING;
    } else if (blocked) {
      return MachineCondition.BLOCKED;
    } else if (isStalled(now) && now >= excusedUntil) {
      return MachineCondition.STALLED;
    }
    return withheld ? MachineCondition.STARTING : MachineCondition.SERVING;
  }
}
