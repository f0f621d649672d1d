package org.raftactors.cluster.dispatcher;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ForkJoinTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** A fork-join pool that knows how many of its threads hang in a task. */
final class Workers extends ForkJoinPool {

  /** So many looks in a row that find a thread in the same task show that it hangs. */
  private static final int LOOKS = 3;

  private static final ThreadLocal<@Nullable Seat> SEAT = new ThreadLocal<>();

  /** Tasks of one thread. It writes {@code turns}; the looks write {@code seen}, {@code looks}. */
  private static final class Seat {
    private final Thread thread = Thread.currentThread();

    /** Odd during a task. */
    private final AtomicLong turns = new AtomicLong();

    private long seen;
    private int looks;

    private void turn() {
      turns.setRelease(turns.getPlain() + 1);
    }

    private boolean hangs() {
      long now = turns.getAcquire();
      looks = now == seen && now % 2 != 0 ? looks + 1 : 0;
      seen = now;
      return looks >= LOOKS;
    }
  }

  /** A task that says when it begins and ends. Also run by a pool that it was moved to. */
  private static final class Turn extends ForkJoinTask<@Nullable Void> {
    private static final long serialVersionUID = 1;

    private final transient Runnable task;

    private Turn(Runnable task) {
      this.task = task;
    }

    @Override
    public @Nullable Void getRawResult() {
      return null;
    }

    @Override
    protected void setRawResult(@Nullable Void value) {
      // there is none
    }

    /** Failures go where Pekko's own pool has them go. */
    @Override
    protected boolean exec() {
      Seat seat = seat();
      seat.turn();
      try {
        task.run();
      } catch (RuntimeException | Error e) {
        Thread thread = Thread.currentThread();
        thread.getUncaughtExceptionHandler().uncaughtException(thread, e);
        throw e;
      } finally {
        seat.turn();
      }
      return false; // nobody waits for it
    }
  }

  private final ConcurrentLinkedQueue<Seat> seats = new ConcurrentLinkedQueue<>();

  Workers(ForkJoinWorkerThreadFactory threads, int parallelism, boolean inOrder, int most) {
    super(parallelism, threads, null, inOrder, 0, most, 1, null, 1, TimeUnit.MINUTES);
  }

  private static Seat seat() {
    Seat seat = SEAT.get();
    if (seat == null) {
      seat = new Seat();
      SEAT.set(seat);
      if (ForkJoinTask.getPool() instanceof Workers workers) {
        workers.seats.add(seat);
      }
    }
    return seat;
  }

  @Override
  public void execute(Runnable task) {
    execute((ForkJoinTask<?>) new Turn(task));
  }

  /** Looks at all threads: to be called by one thread. */
  int countHanging() {
    int hanging = 0;
    for (Seat seat : seats) {
      if (!seat.thread.isAlive()) {
        seats.remove(seat);
      } else if (seat.hangs()) {
        hanging++;
      }
    }
    return hanging;
  }

  /** Takes out what has not begun. */
  Collection<ForkJoinTask<?>> takeWaiting() {
    List<ForkJoinTask<?>> waiting = new ArrayList<>();
    drainTasksTo(waiting);
    return waiting;
  }
}
