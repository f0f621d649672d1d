package org.raftactors.cluster.internal.client.waiting;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.Cancellable;
import org.jspecify.annotations.Nullable;
import org.raftactors.ReadResult;
import org.raftactors.RejectCause;

/**
 * The waiters of one {@link Question}. A waiter sees only the answers to reads that began after its
 * call, so each answer is linearizable for it. Only tasks of the {@link WaitingReads} use this.
 */
final class SharedRead {
  final Question question;

  PartitionWaits partition;

  /** The read under way, or null. Completing it ends its attempts. */
  @Nullable CompletableFuture<ReadResult<byte[]>> underWay;

  /** The deadline of the newest waiter, in monotonic nanoseconds. */
  long endsAt;

  /** The number of pauses so far, which lengthens the next pause. */
  int pauses;

  /** The cause for which the last read was rejected; null if it was answered. */
  @Nullable RejectCause trouble;

  private final Set<Waiter<?>> newcomers = new LinkedHashSet<>(2);
  private final Set<Waiter<?>> others = new LinkedHashSet<>(2);

  /** True if the answer may have changed since the last read began. */
  private boolean isOutdated;

  private @Nullable Cancellable pause;

  SharedRead(Question question, PartitionWaits partition) {
    this.question = question;
    this.partition = partition;
  }

  void add(Waiter<?> waiter, long deadline) {
    endsAt = deadline;
    newcomers.add(waiter);
  }

  void remove(Waiter<?> waiter) {
    newcomers.remove(waiter);
    others.remove(waiter);
  }

  boolean isEmpty() {
    return newcomers.isEmpty() && others.isEmpty();
  }

  List<Waiter<?>> waiters() {
    List<Waiter<?>> all = new ArrayList<>(others);
    all.addAll(newcomers);
    return all;
  }

  void outdate() {
    isOutdated = true;
  }

  boolean isOutdated() {
    return isOutdated;
  }

  boolean needsRead() {
    return !newcomers.isEmpty() || (isOutdated && !others.isEmpty());
  }

  /** Returns who gets the answer. A read for newcomers costs the other waiters nothing. */
  List<Waiter<?>> beginRead() {
    List<Waiter<?>> readers = isOutdated ? waiters() : List.copyOf(newcomers);
    others.addAll(newcomers);
    newcomers.clear();
    isOutdated = false;

    return readers;
  }

  boolean isPaused() {
    return pause != null;
  }

  void pauseUntil(Cancellable timer) {
    pause = timer;
  }

  void endPause() {
    if (pause != null) {
      pause.cancel();
      pause = null;
    }
  }
}
