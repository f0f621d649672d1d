package org.raftactors.journal.internal.reading;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.raftactors.journal.internal.machine.Stored;

/** Takes what a cursor emits, one change at a time, as a projection does. */
final class ModelReader implements Receiver {

  final List<Stored> taken = new ArrayList<>();
  final Queue<Stored> batch = new ArrayDeque<>();
  @Nullable Long endedAt;
  @Nullable RuntimeException failure;
  private @Nullable Cursor cursor;
  private boolean hasRequested;

  /** Begins to read, or crashes and begins again. What has been taken stays. */
  ModelReader open(Function<Receiver, Cursor> cursors) {
    close();
    cursor = cursors.apply(this);
    cursor.open();
    return this;
  }

  void close() {
    if (cursor != null) {
      cursor.close();
    }
    batch.clear();
    hasRequested = false;
    endedAt = null;
  }

  void take(int most) {
    for (int i = 0; i < most && cursor != null; i++) {
      if (batch.isEmpty() && !hasRequested) {
        hasRequested = true;
        cursor.request();
      }
      if (batch.isEmpty()) {
        return;
      }
      taken.add(batch.remove());
    }
  }

  boolean isDone() {
    return endedAt != null && batch.isEmpty();
  }

  @Override
  public void next(List<Stored> changes) {
    if (!hasRequested || changes.isEmpty() || endedAt != null || failure != null) {
      throw new AssertionError("emitted a batch that was empty or not requested");
    }
    hasRequested = false;
    batch.addAll(changes);
  }

  @Override
  public void ended(long at) {
    if (endedAt != null) {
      throw new AssertionError("ended twice");
    }
    endedAt = at;
  }

  @Override
  public void failed(RuntimeException failure) {
    this.failure = failure;
  }
}
