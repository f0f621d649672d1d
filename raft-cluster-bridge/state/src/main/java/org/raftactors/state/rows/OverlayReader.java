package org.raftactors.state.rows;

import java.util.Arrays;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.raftactors.state.storage.Reader;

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

    private final byte[] start;
    private final byte[] end;
    private final boolean descending;

    /** The last row that was visited, or passed over as deleted. Null before the first row. */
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
        overlay.passedDeletion();
      }
    }

    private Map.@Nullable Entry<byte[], Overlay.Change> nextChanged() {
      Map.Entry<byte[], Overlay.Change> changed =
          current == null
              ? overlay.next(descending ? end : start, !descending, descending)
              : overlay.next(current, false, descending);
      return changed != null
              && !Layout.isBefore(changed.getKey(), start)
              && Layout.isBefore(changed.getKey(), end)
          ? changed
          : null;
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
