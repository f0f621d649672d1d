package org.raftactors.persistence.rocksdb.internal;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Operations that wait for the writer. A persistent actor waits for its write before it makes the
 * next: the number of actors bounds such tasks, and they are taken in any case, since a refusal
 * would stop the actor. Of the others, which nobody holds back, only so many are taken.
 */
final class StoreQueue {

  private final Queue<StoreTask<?>> tasks = new ConcurrentLinkedQueue<>();
  private final Semaphore wakeUps = new Semaphore(0);
  private final AtomicInteger count = new AtomicInteger();
  private final AtomicLong bytes = new AtomicLong();
  private final AtomicInteger limitedCount = new AtomicInteger();
  private final AtomicLong limitedBytes = new AtomicLong();
  private final int maxCount;
  private final long maxBytes;

  StoreQueue(int maxCount, long maxBytes) {
    this.maxCount = maxCount;
    this.maxBytes = maxBytes;
  }

  /** Takes a task unless it is one too many of those that are limited. Wakes no thread. */
  boolean offer(StoreTask<?> task) {
    if (task.limited()) {
      if (limitedCount.incrementAndGet() > maxCount) {
        limitedCount.decrementAndGet();
        return false;
      }
      if (limitedBytes.addAndGet(task.bytes()) > maxBytes) {
        limitedBytes.addAndGet(-task.bytes());
        limitedCount.decrementAndGet();
        return false;
      }
    }
    add(task);
    return true;
  }

  /** Takes a task that the store itself needs done, and wakes the store's thread. */
  void force(StoreTask<?> task) {
    if (task.limited()) {
      limitedCount.incrementAndGet();
      limitedBytes.addAndGet(task.bytes());
    }
    add(task);
    wake();
  }

  private void add(StoreTask<?> task) {
    count.incrementAndGet();
    bytes.addAndGet(task.bytes());
    tasks.add(task);
  }

  @Nullable StoreTask<?> poll() {
    StoreTask<?> task = tasks.poll();
    return task == null ? null : taken(task);
  }

  boolean isEmpty() {
    return tasks.isEmpty();
  }

  /** Ends the present or the next {@link #await}. */
  void wake() {
    if (!isWoken()) {
      wakeUps.release();
    }
  }

  boolean isWoken() {
    return wakeUps.availablePermits() > 0;
  }

  /** Lets the store's thread wait for {@link #wake}, unless a task is queued already. */
  void await(long nanos) throws InterruptedException {
    if (!tasks.isEmpty() || wakeUps.tryAcquire(nanos, TimeUnit.NANOSECONDS)) {
      wakeUps.drainPermits();
    }
  }

  long queuedTasks() {
    return count.get();
  }

  long queuedBytes() {
    return bytes.get();
  }

  private StoreTask<?> taken(StoreTask<?> task) {
    count.decrementAndGet();
    bytes.addAndGet(-task.bytes());
    if (task.limited()) {
      limitedCount.decrementAndGet();
      limitedBytes.addAndGet(-task.bytes());
    }
    return task;
  }
}
