package org.raftactors.persistence.rocksdb.internal;

import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * Decides which thread writes the events that an event loop has queued. Such events wait for the
 * end of the loop's round, so that they share a sync. The loop then writes and syncs them itself,
 * which saves two changes of thread. It leaves them to the store's own thread if many tasks wait,
 * if the batch is large, if recent batches were slow, or if another thread is writing. Thread-safe.
 *
 * <p>The first sync that hangs may therefore hang on a loop. Whoever offers loops must notice that,
 * and continue the loop on another thread.
 */
final class LoopWrites {

  /** A loop writes only while batches take less time than this on average. */
  private static final long FAST_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

  /** A larger batch gains more if the loop works on the next batch in the meantime. */
  private static final long MOST_BYTES = 64 << 10;

  /** The newest batch has one part in so many of the average. */
  private static final int WEIGHT = 8;

  private final StoreQueue queue;
  private final BooleanSupplier tryRound;
  private final Runnable atEndOfRound = this::writeOrWake;
  private volatile Predicate<Runnable> afterRound = any -> false;
  private volatile BooleanSupplier isIdle = () -> false;
  private volatile boolean inUse;

  /** A disk counts as slow until some batches have shown otherwise. */
  private volatile long averageNanos = 2 * FAST_NANOS;

  /** Takes the step that writes one batch, or returns false if it cannot do so at once. */
  LoopWrites(StoreQueue queue, BooleanSupplier tryRound) {
    this.queue = queue;
    this.tryRound = tryRound;
  }

  void use(Predicate<Runnable> afterRound, BooleanSupplier isIdle) {
    this.isIdle = isIdle;
    this.afterRound = afterRound;
  }

  /** Sees to it that some thread takes a task which the caller has just queued. */
  void queued(StoreTask<?> task) {
    if (!(task instanceof JournalWrite)) {
      queue.wake();
    } else if (!afterRound.test(atEndOfRound)) {
      inUse = false;
      queue.wake();
    }
  }

  private void writeOrWake() {
    inUse = true;
    boolean mayWrite =
        averageNanos < FAST_NANOS
            && queue.queuedBytes() <= MOST_BYTES
            && !queue.isWoken()
            && isIdle.getAsBoolean();
    if (!queue.isEmpty() && !(mayWrite && tryRound.getAsBoolean())) {
      queue.wake();
    }
  }

  /** Tells whether the last writes came from a loop, which has gathered them already. */
  boolean isInUse() {
    return inUse;
  }

  /** Counts the time in which a batch was staged, written, synced and marked. */
  @SuppressWarnings("NonAtomicVolatileUpdate") // The caller holds the writer's lock.
  void took(long nanos) {
    averageNanos += (nanos - averageNanos) / WEIGHT;
  }
}
