package org.raftactors.internal.commands.snapshot;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.raftactors.SnapshotView;
import org.raftactors.internal.core.log.LogPosition;
import org.raftactors.internal.support.monitoring.LastingProblems.Kind;
import org.raftactors.internal.support.monitoring.LastingProblems.Problem;
import org.raftactors.internal.support.monitoring.ThrottledLog;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Work of a {@link SnapshotTaker} on threads that may block. */
final class SnapshotWork {

  /**
   * A snapshot that is durable.
   *
   * @param info of it
   * @param oldestKept the index of the oldest one that is kept beside it
   */
  record Written(SnapshotInfo info, long oldestKept) {}

  /**
   * The snapshot at a position.
   *
   * @param info of a good snapshot, null if there is none
   */
  record Found(@Nullable SnapshotInfo info) {}

  private static final Logger logger = LoggerFactory.getLogger(SnapshotWork.class);

  private final ThrottledLog repeated = new ThrottledLog(logger);
  private final Snapshots snapshots;
  private final Executor blocking;
  private final String label;
  private final int keep;

  /** Grows as long as something is written: its writer asks for each chunk whether to go on. */
  private final AtomicLong chunks = new AtomicLong();

  private long chunksSeen = -1;

  /** The count at which a write was seen to stand still, or -1. */
  private volatile long hangsAt = -1;

  private volatile boolean stopped;
  private volatile @Nullable Throwable pruningFailure;

  SnapshotWork(Snapshots snapshots, Executor blocking, String label, int keep) {
    this.snapshots = snapshots;
    this.blocking = blocking;
    this.label = label;
    this.keep = keep;
  }

  /** Writes a view, and closes it in any case. */
  CompletionStage<Written> write(SnapshotHeader header, SnapshotView view) {
    try {
      return CompletableFuture.supplyAsync(() -> writeNow(header, view), blocking);
    } catch (RejectedExecutionException e) {
      view.close();
      throw e;
    }
  }

  private Written writeNow(SnapshotHeader header, SnapshotView view) {
    try {
      // With one kept snapshot, there is no older one to fall back on.
      SnapshotInfo info = snapshots.write(header, view, this::isCancelled, keep == 1);
      return new Written(info, snapshots.oldestKept(keep, info.position().index()));
    } catch (IOException e) {
      throw new CompletionException(e);
    }
  }

  private boolean isCancelled() {
    chunks.incrementAndGet();
    return stopped;
  }

  /** Counts the parts that the replica has written or checked. For any thread. */
  long parts() {
    return snapshots.effort().sample().parts();
  }

  /** Tells whether nothing was written since the last call. */
  boolean standsStill() {
    long now = chunks.get();
    boolean same = now == chunksSeen;
    chunksSeen = now;
    hangsAt = same ? now : -1;
    return same;
  }

  /** The snapshot at a position. Who asks relies on it, so it is read to its end. */
  CompletionStage<Found> look(LogPosition position) {
    return CompletableFuture.supplyAsync(
        () -> {
          try {
            for (SnapshotInfo info : snapshots.list().usable()) {
              if (info.position().equals(position)) {
                snapshots.verify(info);
                return new Found(info);
              }
            }
          } catch (UnusableSnapshotException | NoSuchFileException e) {
            logger.warn("{} has to write the newest snapshot again", label, e);
          } catch (IOException e) {
            throw new CompletionException(e);
          }
          return new Found(null);
        },
        blocking);
  }

  /** Deletes what is beyond the number to be kept. */
  void prune(long appliedIndex) {
    blocking.execute(
        () -> {
          try {
            for (String name : snapshots.prune(keep, appliedIndex)) {
              logger.debug("{} deleted snapshot {}", label, name);
            }
            pruningFailure = null;
          } catch (IOException | RuntimeException e) {
            // They are deleted the next time.
            pruningFailure = e;
            repeated.warn("{} could not delete old snapshots", label, e);
          }
        });
  }

  /** Begins to look at a write that has just begun. */
  void beginWatch() {
    chunksSeen = chunks.get();
  }

  /** Notes that no write is under way. */
  void writeEnded() {
    hangsAt = -1;
  }

  /** Returns the problems of this work for {@code explain}. For any thread. */
  List<Problem> problems() {
    List<Problem> all = new ArrayList<>(0);
    Throwable failure = pruningFailure;
    if (failure != null) {
      all.add(Problem.ofCleanup("old snapshots of " + label, failure, "after the next snapshot"));
    }
    if (hangsAt == chunks.get()) {
      all.add(
          Problem.of(
              Kind.SNAPSHOTS_FAIL,
              "has stopped making progress with a snapshot of %s, so its log grows"
                  .formatted(label),
              "The view of the state machine or the disk hangs, and a thread dump shows which. If"
                  + " this lasts, restart the node."));
    }
    return all;
  }

  /** A write that is under way ends soon, and closes its view. */
  void stop() {
    stopped = true;
  }
}
