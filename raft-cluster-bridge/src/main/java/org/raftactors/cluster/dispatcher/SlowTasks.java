package org.raftactors.cluster.dispatcher;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.raftactors.cluster.internal.support.pekko.Internals;

/**
 * Finds the mailboxes that are too slow for a loop. Pekko submits the same task for each turn of a
 * mailbox. The time that a turn takes beyond an allowance becomes the task's <i>debt</i>, and
 * shorter turns pay the debt off. So a task is slow after one very long turn, and as long as its
 * turns exceed the allowance on average. Other tasks, such as futures, run only once, so all tasks
 * of one class share a debt. Thread-safe.
 */
final class SlowTasks {

  private record Debt(long nanos, long at) {}

  private static final long ALLOWANCE = TimeUnit.MILLISECONDS.toNanos(2);
  private static final long SLOW_DEBT = TimeUnit.MILLISECONDS.toNanos(20);
  private static final long MAX_DEBT = TimeUnit.SECONDS.toNanos(1);
  private static final long FORGET_AFTER = TimeUnit.MINUTES.toNanos(1);

  private final Map<Object, Debt> debts = new ConcurrentHashMap<>();

  boolean isSlow(Runnable task) {
    Debt debt = debts.get(Internals.kindOf(task));
    return debt != null && debt.nanos() > SLOW_DEBT;
  }

  /**
   * Counts a turn. If a short turn has waited for the pool, that time pays off debt as well. A
   * mailbox whose turn met a garbage collection therefore does not stay among slow state machines.
   */
  void ran(Runnable task, long waitedNanos, long tookNanos, long now) {
    long change = tookNanos - ALLOWANCE - (tookNanos < ALLOWANCE ? waitedNanos : 0);
    Object kind = Internals.kindOf(task);
    if (change > 0 || debts.containsKey(kind)) {
      debts.compute(
          kind,
          (same, before) -> {
            long nanos = Math.min(MAX_DEBT, change + (before == null ? 0 : before.nanos()));
            return nanos > 0 ? new Debt(nanos, now) : null;
          });
    }
  }

  /** Forgets the tasks that have not run for a long time, such as those of stopped actors. */
  void forgetIdle(long now) {
    debts.values().removeIf(debt -> now - debt.at() > FORGET_AFTER);
  }
}
