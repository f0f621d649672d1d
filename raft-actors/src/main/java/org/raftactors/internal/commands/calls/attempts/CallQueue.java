package org.raftactors.internal.commands.calls.attempts;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.raftactors.internal.commands.calls.PendingCall;
import org.raftactors.internal.commands.calls.StoredCalls;
import org.raftactors.internal.commands.calls.attempts.KindStatus.Cause;
import org.raftactors.internal.core.step.StepBound;

/**
 * What a runner knows about one leader's calls of its kind. Only the holder of the runner's lock
 * may use the fields that are not volatile.
 */
final class CallQueue {

  /** A call is young for so long. */
  static final long YOUNG_MILLIS = 60_000;

  private static final StepBound MOST_OUTCOMES =
      new StepBound("outcomes on their way", StoredCalls.MOST_REFUSED, 2);

  /** Outcomes that keep arriving raise that bound by at most this factor. */
  private static final long MOST_GROWTH = 8;

  private static final PendingCall UNKNOWN = new PendingCall("", "", "", 0, Long.MAX_VALUE);

  record Trouble(PendingCall call, Cause cause, String exception) {}

  final String kind;
  final CallSweep sweep;
  final CallRunner runner;
  final OldCalls old;
  private final CallSchedule schedule;

  /** The number of pending calls. The sweep writes it. */
  volatile long count;

  /** The stored outcomes whose letters are on their way. */
  int unsettled;

  /** The outcomes that keys have refused, less one for each that a key has accepted since. */
  int refused;

  int running;

  /** The outcomes of stalled keys that have ceased to count as unsettled. */
  long setAside;

  /** The oldest call on disk has ended, so another one is to be found. */
  volatile boolean lacksOldest;

  private int uncommitted;
  private long committed;
  private long settledAtReview;
  private long settledLately;
  boolean isClosed;

  /** The sweep was asked for old calls, and has not answered yet. */
  boolean isReading;

  /** The number of old calls that are read before they are needed. It grows with each success. */
  int ahead = 1;

  @Nullable Trouble trouble;
  private long troubleAtMillis;
  private @Nullable PendingCall oldestOnDisk;

  CallQueue(String kind, CallSweep sweep, CallRunner runner, long firstPosition) {
    this.kind = kind;
    this.sweep = sweep;
    this.runner = runner;
    this.schedule = runner.ask(it -> it);
    this.old = new OldCalls(firstPosition);
  }

  boolean mayStart() {
    Cause obstacle = obstacle();
    return (obstacle == Cause.NONE || (obstacle == Cause.OUTCOMES_WAIT && mayLeak()))
        && !isClosed
        && sweep.leads()
        && !sweep.isStopping();
  }

  /**
   * Only an attempt can show that other keys accept their outcomes. It must be able to store it.
   */
  private boolean mayLeak() {
    return schedule.hasLeak() && refused > 0 && uncommitted == 0 && unsettled < MOST_OUTCOMES.get();
  }

  Cause obstacle() {
    Cause ofNode = sweep.obstacle(kind);
    if (ofNode != Cause.NONE) {
      return ofNode;
    } else if (!runner.hasHandler()) {
      return Cause.NO_HANDLER;
    }
    return outcomesWait() ? Cause.OUTCOMES_WAIT : Cause.NONE;
  }

  boolean outcomesWait() {
    if (uncommitted > 0 && schedule.isFullOfOutcomes()) {
      return true; // A partition that commits its outcomes still goes on.
    }
    // Refusals let running attempts count, or the room for one outcome would fill all places.
    int waiting = uncommitted + unsettled + refused + Math.min(running, refused);
    long growth = Math.max(0, Math.max(settledLately, settled() - settledAtReview) - refused);
    return waiting >= Math.min(MOST_OUTCOMES.get() + growth, MOST_OUTCOMES.get() * MOST_GROWTH);
  }

  private long settled() {
    return committed - unsettled - setAside;
  }

  void noteTrouble(PendingCall call, Cause cause, String exception) {
    trouble = new Trouble(call, cause, exception);
    troubleAtMillis = sweep.nowMillis();
  }

  /** A cause that still holds comes up again each minute, but a backlog can outlast it by hours. */
  void outcomeSent() {
    uncommitted++;
    if (trouble != null && sweep.nowMillis() - troubleAtMillis > 2 * YOUNG_MILLIS) {
      trouble = null;
    }
  }

  void outcomeCommitted() {
    uncommitted--;
    committed++;
  }

  /**
   * Allows one more outcome on its way for each that has settled in the last second. A busy
   * partition takes so long for the three commits of an outcome that it would otherwise accept
   * calls faster than it may attempt them. A new leader, and so a new build, begins without that
   * room.
   *
   * @param continues is false if no review follows soon
   */
  void review(boolean continues) {
    long settled = settled();
    settledLately = continues ? Math.max(0, settled - settledAtReview) : 0;
    settledAtReview = settled;
  }

  long ageOf(PendingCall call) {
    return sweep.nowMillis() - call.madeAtMillis();
  }

  boolean hasCallsOnDisk() {
    return old.isDue(key -> true) || old.hasPostponed();
  }

  void sawOnDisk(PendingCall call) {
    if (oldestOnDisk == null || lacksOldest || call.madeAtMillis() < oldestOnDisk.madeAtMillis()) {
      oldestOnDisk = call;
      lacksOldest = false;
    }
  }

  void ended(String id) {
    if (trouble != null && trouble.call().id().equals(id)) {
      trouble = null;
    }
    if (oldestOnDisk != null && oldestOnDisk.id().equals(id)) {
      lacksOldest = true;
    }
  }

  /**
   * Describes the pending calls.
   *
   * @param threadHangs is true if any thread of the kind hangs. It keeps its place even if its call
   *     has ended, or belongs to another partition or leadership
   */
  KindStatus.Waiting status(List<Job> onHeap, boolean threadHangs, Cause otherwise) {
    long nowMillis = sweep.nowMillis();
    PendingCall oldest =
        oldestOnDisk != null && (!lacksOldest || hasCallsOnDisk()) ? oldestOnDisk : UNKNOWN;
    Trouble worst = trouble;
    for (Job job : onHeap) {
      oldest = job.call.madeAtMillis() < oldest.madeAtMillis() ? job.call : oldest;
      worst = job.isHanging() ? new Trouble(job.call, Cause.HANGING_THREAD, "") : worst;
    }
    if (obstacle() != Cause.NONE) {
      worst = new Trouble(oldest, obstacle(), "");
    } else if (threadHangs && (worst == null || worst.cause() == Cause.TIMING_OUT)) {
      worst = new Trouble(oldest, Cause.HANGING_THREAD, "");
    } else if (worst == null) {
      worst = new Trouble(oldest, otherwise, "");
    }
    return new KindStatus.Waiting(
        sweep.partition(),
        count,
        nowMillis - Math.min(nowMillis, oldest.madeAtMillis()),
        worst.call().key(),
        worst.cause(),
        worst.exception());
  }
}
