package org.raftactors.calls.attempts;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.raftactors.calls.PendingCall;
import org.raftactors.calls.attempts.KindStatus.Cause;
import org.raftactors.core.step.StepBound;

/**
 * What a runner knows about one leader's calls of its kind. Only the holder of the runner's lock
 * may use the fields that are not volatile.
 */
final class CallQueue {

  /** A call is young for so long. */
  static final long YOUNG_MILLIS = 60_000;

  private static final StepBound MOST_OUTCOMES = new StepBound("outcomes on their way", 256, 2);

  /** Outcomes that keep arriving raise that bound by at most this factor. */
  private static final int MOST_GROWTH = 8;

  private static final PendingCall UNKNOWN = new PendingCall("", "", "", 0, Long.MAX_VALUE);

  record Trouble(PendingCall call, Cause cause, String exception) {}

  final String kind;
  final CallSweep sweep;
  final CallRunner runner;
  final OldCalls old;

  /** The number of pending calls. The sweep writes it. */
  volatile long count;

  /** The stored outcomes whose letters wait. */
  int unsettled;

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
  private @Nullable PendingCall oldestOnDisk;

  CallQueue(String kind, CallSweep sweep, CallRunner runner, long firstPosition) {
    this.kind = kind;
    this.sweep = sweep;
    this.runner = runner;
    this.old = new OldCalls(firstPosition);
  }

  boolean mayStart() {
    return !isClosed && sweep.leads() && !sweep.isStopping() && obstacle() == Cause.NONE;
  }

  private Cause obstacle() {
    Cause ofNode = sweep.obstacle(kind);
    if (ofNode != Cause.NONE) {
      return ofNode;
    } else if (!runner.hasHandler()) {
      return Cause.NO_HANDLER;
    } else if (uncommitted > 0 && runner.ask(CallSchedule::isFullOfOutcomes)) {
      return Cause.OUTCOMES_WAIT; // A partition that commits its outcomes still goes on.
    }
    long settled = Math.max(settledLately, settled() - settledAtReview);
    long most = Math.min(MOST_OUTCOMES.get() + settled, MOST_OUTCOMES.get() * (long) MOST_GROWTH);
    return uncommitted + unsettled >= most ? Cause.OUTCOMES_WAIT : Cause.NONE;
  }

  private long settled() {
    return committed - unsettled - setAside;
  }

  void outcomeSent() {
    uncommitted++;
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

  boolean hasCallsOnDisk() {
    return old.isDue() || old.hasPostponed();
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
  KindStatus.Waiting status(
      List<Job> onHeap, boolean threadHangs, Cause otherwise, long nowMillis) {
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
