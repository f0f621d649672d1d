package org.raftactors.testkit.internal.actors;

import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The calls into the state machines of one process. Only one is at work at a time, whichever
 * incarnation of the replica has made it. Some block for a while, and one may never return.
 *
 * <p>Ends with the process: then what still blocks goes on, if its thread does.
 */
final class MachineCalls {

  /** Decides if a call may hang for good: a majority must stay without one. */
  interface Hangs {

    /** Asks for the right to hang, which this process then has until it ends. */
    boolean mayHang();
  }

  /** A call that is measured as long may be a bit shorter by a clock that runs fast. */
  private static final double ALMOST = 0.9;

  /** After so many slow calls in a row, the state machine works through its batch. */
  private static final int MOST_IN_A_ROW = 6;

  private final String who;
  private final EventLoop loop;
  private final RandomGenerator random;
  private final long stallNanos;
  private final Hangs hangs;
  private final Trace trace;
  private final Findings findings;
  private @Nullable String present;
  private long since;
  private long longUntil = Long.MIN_VALUE;
  private @Nullable SlicedTask slowTask;
  private int inARow;
  private long pace;
  private @Nullable SlicedTask blocked;
  private boolean hanging;
  private boolean over;

  /**
   * Those of a process.
   *
   * @param stallNanos duration of a call from which on its replica counts as one that cannot serve;
   *     0 if none blocks
   */
  MachineCalls(
      String who,
      EventLoop loop,
      RandomGenerator random,
      long stallNanos,
      Hangs hangs,
      Trace trace,
      Findings findings) {
    this.who = who;
    this.loop = loop;
    this.random = random;
    this.stallNanos = stallNanos;
    this.hangs = hangs;
    this.trace = trace;
    this.findings = findings;
  }

  /** A call begins, and perhaps blocks before it does anything. */
  void begin(String call) {
    if (present != null) {
      findings.violated(
          Checks.ONE_STATE_MACHINE,
          "%s calls %s while its call of %s has not returned".formatted(who, call, present));
    }
    present = call;
    since = loop.now();
    SlicedTask task = SlicedTask.current();
    if (task != null && stallNanos > 0 && !over) {
      block(task, call);
    }
  }

  void end() {
    if (isLong()) {
      longUntil = loop.now();
    }
    present = null;
  }

  private boolean isLong() {
    return present != null && loop.now() - since >= stallNanos * ALMOST;
  }

  /** Tells if a call was at work for so long that its replica could not serve. */
  boolean wasLongAfter(long nanos) {
    return isLong() || longUntil >= nanos;
  }

  /** Tells if a call will not return. */
  boolean isHanging() {
    return hanging;
  }

  private void block(SlicedTask task, String call) {
    if (task != slowTask) {
      slowTask = task;
      inARow = 0;
      // Either steady work, none of which is too long, or a single call that may be.
      boolean steady = random.nextBoolean();
      pace = steady ? Randoms.between(random, stallNanos / 4, stallNanos * 3 / 4) : 0;
    }
    if (++inARow > (pace > 0 ? MOST_IN_A_ROW : 1)) {
      return;
    }
    hanging = pace == 0 && random.nextInt(4) == 0 && hangs.mayHang();
    long nanos = pace > 0 ? pace : Randoms.skewed(random, 0, 2 * stallNanos);
    trace.add(who, call + (hanging ? " hangs" : " takes " + nanos / 1_000_000 + " ms"));
    task.pause(
        paused -> {
          blocked = paused;
          if (!hanging) {
            loop.after(nanos, () -> goOn(paused));
          }
        });
  }

  private void goOn(@Nullable SlicedTask paused) {
    if (paused != null && paused == blocked) {
      blocked = null;
      paused.goOnLater();
    }
  }

  /** No call blocks from now on; one that hangs goes on hanging. */
  void calm() {
    over = true;
  }

  /** The process ends, and with it whatever hangs. */
  void release() {
    over = true;
    hanging = false;
    goOn(blocked);
  }
}
