package org.raftactors.state.internal.rows;

import java.util.Arrays;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.raftactors.state.internal.storage.Reader;

/**
 * Reads the rows as they will be when the batch is written. Unlike the database's cursors, its
 * cursors see the changes that are made while they are open.
 */
final class OverlayReader implements Reader {

  private final Reader database;
  private final Overlay overlay;

  OverlayReader(Reader database, Overlay overlay) {
    this.database = database;
    this.overlay = overlay;
  }

  @Override
  public byte @Nullable [] get(byte[] address) {
    Overlay.Change change = overlay.changeOf(address);
    if (change != null) {
      return change.value();
    }
    return overlay.deletedAround(address) == null ? database.get(address) : null;
  }

  @Override
  public Cursor cursor(byte[] start, byte[] end, boolean descending) {
    return new Merged(start, end, descending);
  }

  private final class Merged implements Cursor {

    private final boolean descending;

    // Skipping an emptied range moves the bound at which the scan begins.
    private byte[] start;
    private byte[] end;

    /** The last row that was visited, or passed over as deleted. Null at the bound of the scan. */
    private byte @Nullable [] current;

    /** The value of the current row if it comes from the overlay. */
    private byte @Nullable [] changedValue;

    /** Null when the database has no more rows. */
    private @Nullable Cursor stored;

    /** The row that {@code stored} stands at. Null if that cursor must move first. */
    private byte @Nullable [] ahead;

    Merged(byte[] start, byte[] end, boolean descending) {
      this.start = start;
      this.end = end;
      this.descending = descending;
      open(start, end);
    }

    @Override
    public boolean next() {
      byte[] firstDeleted = null;
      int deletions = 0;
      while (true) {
        byte[] row = nextStored();
        Map.Entry<byte[], Overlay.Change> changed = nextChanged();
        if (changed == null || (row != null && precedes(row, changed.getKey()))) {
          if (row != null) {
            current = row;
            changedValue = null;
            ahead = null;
          }
          return row != null;
        }
        current = changed.getKey();
        changedValue = changed.getValue().value();
        if (Arrays.equals(row, current)) {
          ahead = null;
        }
        if (changedValue != null) {
          return true;
        }
        firstDeleted = firstDeleted == null ? current : firstDeleted;
        if (++deletions % EmptyRanges.LEAST_DELETIONS.get() == 0) {
          byte[] lowest = descending ? current : firstDeleted;
          byte[] highest = descending ? firstDeleted : current;
          overlay.emptied().add(lowest, Layout.after(highest), EmptyRanges.LEAST_DELETIONS.get());
        }
        skipEmptiedAround(current);
      }
    }

    private void skipEmptiedAround(byte[] deleted) {
      EmptyRanges.Range range = overlay.emptied().first(deleted, Layout.after(deleted), false);
      if (range == null
          || Arrays.equals(
              descending ? range.start() : range.end(),
              descending ? deleted : Layout.after(deleted))) {
        return;
      }
      if (descending) {
        end = range.start();
      } else {
        start = range.end();
      }
      current = null;
      // A cursor that has found a row beyond the range, or no row, stays where it is.
      if (stored != null && (ahead == null || !includes(ahead))) {
        close();
        open(start, end);
      }
    }

    private boolean includes(byte[] address) {
      return !Layout.isBefore(address, start) && Layout.isBefore(address, end);
    }

    private Map.@Nullable Entry<byte[], Overlay.Change> nextChanged() {
      byte[] limit = descending ? start : end;
      Map.Entry<byte[], Overlay.Change> changed =
          current == null
              ? overlay.next(descending ? end : start, !descending, limit, descending)
              : overlay.next(current, false, limit, descending);
      return changed != null && includes(changed.getKey()) ? changed : null;
    }

    /** Finds the database's next row outside the deleted ranges, whose rows it does not read. */
    private byte @Nullable [] nextStored() {
      while (stored != null) {
        if (ahead == null) {
          if (!stored.next()) {
            close();
            return null;
          }
          ahead = stored.key();
        }
        Map.Entry<byte[], byte[]> deleted = overlay.deletedAround(ahead);
        if (deleted == null) {
          return ahead;
        }
        close();
        open(descending ? start : deleted.getValue(), descending ? deleted.getKey() : end);
      }
      return null;
    }

    private void open(byte[] from, byte[] to) {
      ahead = null;
      stored = Layout.isBefore(from, to) ? database.cursor(from, to, descending) : null;
    }

    private boolean precedes(byte[] address, byte[] other) {
      return descending ? Layout.isBefore(other, address) : Layout.isBefore(address, other);
    }

    @Override
    public byte[] key() {
      return Objects.requireNonNull(current);
    }

    @Override
    public byte[] value() {
      return changedValue != null ? changedValue : Objects.requireNonNull(stored).value();
    }

    @Override
    public void close() {
      Cursor closing = stored;
      stored = null;
      if (closing != null) {
        closing.close();
      }
    }
  }
}
