package org.raftactors.journal.internal.reading;

import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.Deque;
import org.jspecify.annotations.Nullable;
import org.raftactors.internal.core.step.StepBound;
import org.raftactors.journal.internal.machine.Answer;
import org.raftactors.journal.internal.machine.Query;
import org.raftactors.journal.internal.machine.Stamps;
import org.raftactors.journal.internal.machine.Stored;

/**
 * The slices of a query that one partition owns. Each of their changes up to the offset {@link
 * #complete} has been emitted or waits here. A group holds at most one page.
 *
 * <p>A busy durable state is replaced between a poll and the read of its page, so it never lies
 * below the polled clock. A live query of states therefore <em>reads ahead</em>, up to the clock of
 * the replica that answers. The poll does not tell which slices have changed by then, so it reads
 * all.
 */
final class Group {

  private static final StepBound MOST_CHANGES =
      new StepBound("changes in a read of a query", 500, 4);
  private static final int BYTES_OF_A_SMALL_CHANGE = 100;

  final Watch watch;
  private final Cursor cursor;
  private final Selection selection;
  private final BitSet slices;
  private final Deque<Stored> waiting = new ArrayDeque<>(0);
  private final boolean readsAhead;
  private long bytes;
  private long complete;
  private boolean isReading;
  // The change at the next offset exceeds the group's share of the buffer.
  private boolean nextIsLarge;
  private boolean askedForLarge;

  Group(SlicesCursor cursor, Watch watch, Selection selection, long complete) {
    this.readsAhead = cursor.isLive() && selection.index().isOfStates();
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
    } else if (readsAhead) {
      read(slices, Long.MAX_VALUE, false);
    } else {
      read(changed, to, false);
    }
  }

  /** Tells whether the group can go on only with {@link #fillWithLarge}. */
  boolean isBeforeLarge() {
    return nextIsLarge && !isReading;
  }

  /** Tells whether the group reads or holds a page that may exceed its share. */
  boolean hasLarge() {
    return askedForLarge && (isReading || !waiting.isEmpty());
  }

  /**
   * Reads a large change, which the query calls for when it is the next to be emitted.
   *
   * @param mayHoldIt true if the query has room for a newer revision, which has to wait here until
   *     the other groups have reached its offset
   */
  void fillWithLarge(boolean mayHoldIt) {
    if (readsAhead && mayHoldIt) {
      read(slices, Long.MAX_VALUE, true);
    } else {
      BitSet slice = new BitSet();
      slice.set(Stamps.sliceOf(complete + 1));
      read(slice, complete + 1, true);
    }
  }

  private void read(BitSet changed, long to, boolean atLeastOne) {
    if (watch.hasTurn(cursor)) {
      isReading = true;
      askedForLarge = atLeastOne;
      int share = cursor.poll.share();
      int limit = Math.min(MOST_CHANGES.get(), 1 + share / BYTES_OF_A_SMALL_CHANGE);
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
