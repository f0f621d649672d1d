package org.raftactors.state.internal.rows;

import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.raftactors.internal.core.step.StepBound;
import org.raftactors.state.internal.storage.Reader;

/**
 * Reads the database with cursors that skip the known {@link EmptyRanges}, and that note further
 * such ranges. Nobody may write to the range of a cursor while that cursor is open.
 */
record SkippingReader(Reader database, EmptyRanges empty) implements Reader {

  /**
   * So many deleted marks count as one deleted row. New marks land at random places, and would soon
   * cut a short range into pieces that cost more to skip than to pass over.
   */
  private static final StepBound MARKS_FOR_A_ROW =
      new StepBound("deleted marks that count as one row", 32, 1);

  @Override
  public byte @Nullable [] get(byte[] address) {
    return database.get(address);
  }

  @Override
  public Cursor cursor(byte[] start, byte[] end, boolean descending) {
    return new Skipping(start, end, descending);
  }

  private final class Skipping implements Cursor {

    private final byte[] start;
    private final byte[] end;
    private final boolean descending;

    // The part of the range that no cursor of the database has been opened for.
    private byte[] restStart;
    private byte[] restEnd;

    /** Reads up to the next empty range. */
    private @Nullable Cursor stretch;

    /** The last row that was found. */
    private byte @Nullable [] row;

    Skipping(byte[] start, byte[] end, boolean descending) {
      this.start = start;
      this.end = end;
      this.descending = descending;
      this.restStart = start;
      this.restEnd = end;
    }

    @Override
    public boolean next() {
      long deletions = 0;
      int stretches = 0;
      byte[] found = null;
      while (found == null && (stretch != null || Layout.isBefore(restStart, restEnd))) {
        if (stretch == null) {
          openStretch();
          stretches++;
          continue;
        }
        long before = stretch.deletionsPassed();
        found = stretch.next() ? stretch.key() : null;
        deletions += stretch.deletionsPassed() - before;
        if (found == null) {
          close();
        }
      }
      deletions /= Section.RECEIVED.contains(start) ? MARKS_FOR_A_ROW.get() : 1;
      // Three stretches lie around two empty ranges, which can be joined.
      if (deletions >= EmptyRanges.LEAST_DELETIONS.get() || stretches > 2) {
        byte[] below = descending ? found : row;
        byte[] above = descending ? row : found;
        empty.add(
            below == null ? start : Layout.after(below), above == null ? end : above, deletions);
      }
      row = found;
      return found != null;
    }

    private void openStretch() {
      byte[] from = restStart;
      byte[] to = restEnd;
      EmptyRanges.Range skipped = empty.first(from, to, descending);
      if (skipped == null) {
        restStart = restEnd;
      } else if (descending) {
        from = skipped.end();
        restEnd = skipped.start();
      } else {
        to = skipped.start();
        restStart = skipped.end();
      }
      stretch = Layout.isBefore(from, to) ? database.cursor(from, to, descending) : null;
    }

    @Override
    public byte[] key() {
      return Objects.requireNonNull(row);
    }

    @Override
    public byte[] value() {
      return Objects.requireNonNull(stretch).value();
    }

    @Override
    public void close() {
      Cursor closing = stretch;
      stretch = null;
      if (closing != null) {
        closing.close();
      }
    }
  }
}
