package org.raftactors.internal.actor;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.raftactors.internal.commands.snapshot.OlderSnapshots;
import org.raftactors.internal.commands.snapshot.SnapshotInfo;
import org.raftactors.internal.commands.snapshot.SnapshotLimits;
import org.raftactors.internal.commands.snapshot.Snapshots;
import org.raftactors.internal.core.LogRetention;

/**
 * Decides what a replica gives up during one shortage of disk space. Older snapshots and the tail
 * of the log go first. The log for lagging followers and readers then shrinks step by step, so the
 * largest holds of the node go first, and the rest stays once there is room. Owned by the shell.
 */
final class Shortage {

  private static final long STEP = Duration.ofSeconds(5).toNanos();

  /** Readers that keep up lose nothing. */
  private static final long LEAST_HOLD = 1 << 20;

  private final long since;
  private final Consumer<Throwable> onFailure;
  private long nextLook;
  private @Nullable SnapshotInfo checked;
  private CompletableFuture<@Nullable Throwable> check = CompletableFuture.completedFuture(null);
  private boolean reported;
  private long checkedAt;
  private volatile boolean over;

  Shortage(long since, Consumer<Throwable> onFailure) {
    this.since = since;
    this.nextLook = since;
    this.onFailure = onFailure;
  }

  long nextLook() {
    return nextLook;
  }

  /** Tells whether a look is due. Looks become rarer, because a shortage can last for days. */
  boolean looks(long now) {
    if (now < nextLook) {
      return false;
    }
    nextLook = now + Math.min(STEP, STEP / 100 + (now - since) / 4);
    return true;
  }

  /**
   * Tells whether a snapshot was found sound, and is the oldest now. If not, works towards that.
   */
  boolean reliesOn(SnapshotInfo newest, Snapshots snapshots, SnapshotLimits limits, long now) {
    if (!check.isDone()) {
      return false;
    }
    if (!newest.equals(checked) || (reported && now - checkedAt > 12 * STEP)) {
      checked = newest;
      checkedAt = now;
      check =
          OlderSnapshots.delete(snapshots, newest, limits, () -> !over)
              .handle((done, failure) -> failure);
      reported = false;
      return false;
    }
    Throwable failure = check.join();
    if (failure != null && !reported) {
      reported = true;
      onFailure.accept(failure);
    }
    return failure == null;
  }

  LogRetention retention(LogRetention usual, long now) {
    return new LogRetention(
        0, 0, halved(usual.followersBytes(), now), halved(usual.readersBytes(), now));
  }

  private long halved(long bytes, long now) {
    return Math.max(Math.min(bytes, LEAST_HOLD), bytes >> Math.min(63, (now - since) / STEP));
  }

  void end() {
    over = true;
  }
}
