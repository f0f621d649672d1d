package org.raftactors.journal.reading;

import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.Deque;
import org.jspecify.annotations.Nullable;
import org.raftactors.journal.machine.Answer;
import org.raftactors.journal.machine.Query;
import org.raftactors.journal.machine.Stamps;
import org.raftactors.journal.machine.Stored;

/**
 * The slices of a query that one partition owns. Each of their changes up to the offset {@link
 * #complete} has been emitted or waits here. A group holds at most one page.
 */
final class Group {

  private static final int MOST_CHANGES = 500;
  private static final int BYTES_OF_A_SMALL_CHANGE = 100;

  final Watch watch;
  private final Cursor cursor;
  private final Selection selection;
  private final BitSet slices;
  private final Deque<Stored> waiting = new ArrayDeque<>(0);
  private long bytes;
  private long complete;
  private boolean isReading;
  // The change at the next offset exceeds the group's share of the buffer.
  private boolean nextIsLarge;

  Group(Cursor cursor, Watch watch, Selection selection, long complete) {
    this.cursor = cursor;
    this.watch = watch;
    this.selection = selection;
    this.slices = selection.slices();
    this.slices.and(watch.slices());
    this.complete = Math.max(complete, Stamps.lastOffset(0)); // No change has the stamp zero.
  }

  long complete() {
    return complete;
  }

  long bytes() {
    return bytes;
  }

  /** Gives the offset of the first waiting change, or the greatest number if none waits. */
  long firstOffset() {
    return waiting.isEmpty() ? Long.MAX_VALUE : waiting.getFirst().offset();
  }

  /** Gives the highest offset at which a change is known to wait, or zero. */
  long lastOffset() {
    if (nextIsLarge) {
      return complete + 1;
    }
    return waiting.isEmpty() ? 0 : waiting.getLast().offset();
  }

  Stored take() {
    bytes -= waiting.getFirst().size();
    return waiting.removeFirst();
  }

  /** Drops the last changes until the others fit the share. They will be read again. */
  void trim() {
    while (bytes > cursor.poll.share()) {
      Stored dropped = waiting.removeLast();
      bytes -= dropped.size();
      complete = dropped.offset() - 1;
    }
  }

  /** Follows the partition's clock up to the end, and reads a page if the slices have changed. */
  void fill(long end) {
    long to = Math.min(end, Stamps.lastOffset(watch.clock()));
    if (isReading || nextIsLarge || !waiting.isEmpty() || complete >= to) {
      return;
    }
    BitSet changed = new BitSet();
    for (int slice = slices.nextSetBit(0); slice >= 0; slice = slices.nextSetBit(slice + 1)) {
      if (Stamps.offset(watch.changedUpTo(slice), slice) > complete) {
        changed.set(slice);
      }
    }
    if (changed.isEmpty()) {
      complete = to;
    } else {
      read(changed, to, false);
    }
  }

  /** Reads a large change, which the query calls for when it is the next to be emitted. */
  void fillWithLarge() {
    if (nextIsLarge && !isReading) {
      BitSet slice = new BitSet();
      slice.set(Stamps.sliceOf(complete + 1));
      read(slice, complete + 1, true);
    }
  }

  private void read(BitSet changed, long to, boolean atLeastOne) {
    if (watch.hasTurn(cursor)) {
      isReading = true;
      int share = cursor.poll.share();
      int limit = Math.min(MOST_CHANGES, 1 + share / BYTES_OF_A_SMALL_CHANGE);
      var query =
          new Query.ReadPage(
              selection.index(), selection.name(), changed, complete, to, limit, share, atLeastOne);
      watch.read(cursor, query, watch.levelOfClock(), this::answered);
    }
  }

  private void answered(@Nullable Answer answer) {
    isReading = false;
    if (answer instanceof Answer.Page page && page.completeTo() >= complete) {
      boolean wasLarge = nextIsLarge;
      nextIsLarge = page.full() && page.changes().isEmpty();
      complete = page.completeTo();
      for (Stored change : page.changes()) {
        waiting.add(change);
        bytes += change.size();
      }
      if (!wasLarge) {
        trim(); // The share may have shrunk since the page was asked for.
      }
    }
  }
}
