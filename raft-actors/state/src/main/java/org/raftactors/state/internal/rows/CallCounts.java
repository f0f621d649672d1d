package org.raftactors.state.internal.rows;

import java.util.Arrays;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.raftactors.internal.commands.calls.CallValue;
import org.raftactors.internal.core.step.StepBound;

/**
 * Counts the calls of each kind in short steps, and keeps the counts right while the rows change. A
 * change counts only if the steps have passed its row, because a later step sees all other changes.
 * Belongs to the {@link RowsCalls}; nothing is durable.
 */
final class CallCounts {

  private static final StepBound STEP = new StepBound("calls that a step counts", 2_000, 2);

  private final SortedMap<String, Long> counts = new TreeMap<>();

  /** The place at which the next step begins. It is null once all rows are counted. */
  private byte @Nullable [] next;

  private long workLeft;

  /** Makes a counter. A partition that has never had calls needs no step. */
  CallCounts(boolean mayHaveCalls) {
    next = mayHaveCalls ? new byte[Long.BYTES] : null;
  }

  boolean isComplete() {
    return next == null;
  }

  void step(CallRows rows) {
    if (next != null) {
      workLeft = STEP.get();
      next = rows.visit(0, -1, next, (address, value) -> count(value));
    }
  }

  private boolean count(byte[] value) {
    if (workLeft <= 0) {
      return false;
    }
    workLeft -= 1 + value.length / 1024;
    add(CallValue.kindOf(value), 1);
    return true;
  }

  void changed(byte[] address, String kind, int by) {
    if (next == null || Arrays.compareUnsigned(CallRows.placeOf(address), next) < 0) {
      add(kind, by);
    }
  }

  private void add(String kind, long by) {
    counts.merge(kind, by, (old, more) -> old + more == 0 ? null : old + more);
  }

  long of(String kind) {
    return counts.getOrDefault(kind, 0L);
  }

  SortedMap<String, Long> copy() {
    return new TreeMap<>(counts);
  }
}
