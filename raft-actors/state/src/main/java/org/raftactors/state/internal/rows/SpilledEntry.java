package org.raftactors.state.internal.rows;

import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;
import org.raftactors.internal.core.step.StepBound;
import org.raftactors.state.internal.storage.Database;
import org.raftactors.state.internal.storage.Reader;

/**
 * An entry whose changes are too large for the heap, and so reach the database before its last
 * command. A later command may still refuse the entry, so a view keeps the rows as they were before
 * it. The replica has no record meanwhile, and a crash makes it rebuild its rows.
 */
final class SpilledEntry implements AutoCloseable {

  private static final StepBound UNDO_STEP_BYTES =
      new StepBound("bytes in a step of undoing an entry", 1 << 20, 1);

  @SuppressWarnings("ArrayRecordComponent") // never changed or compared
  private record Span(byte[] start, byte[] end) {
    Span including(Span other) {
      return new Span(
          Layout.isBefore(start, other.start) ? start : other.start,
          Layout.isBefore(end, other.end) ? other.end : end);
    }
  }

  private final Database database;
  private final StoredState stored;
  private final Database.View before;

  /**
   * The addresses between which rows have changed, by the section, space and position of their key.
   * A span across two sections would cover the rows of other replicas.
   */
  private final Map<byte[], Span> changed = new TreeMap<>(Arrays::compareUnsigned);

  /** Begins when the database has the changes of all earlier entries, and none of this entry. */
  SpilledEntry(Database database, StoredState stored) {
    this.database = database;
    this.stored = stored;
    this.before = database.view();
  }

  /** Moves changes from the heap to the database. */
  void write(Overlay rows) {
    rows.forEachSpan(
        (start, end) ->
            changed.merge(
                Arrays.copyOf(start, Layout.PORTABLE), new Span(start, end), Span::including));
    stored.spill(rows);
  }

  /** Puts the rows back as they were before the entry. */
  void undo() {
    Overlay repairs = new Overlay();
    for (Span span : changed.values()) {
      stored.own().checkRange(span.start, span.end);
      try (Reader.Cursor now = database.cursor(span.start, span.end, false);
          Reader.Cursor old = before.cursor(span.start, span.end, false)) {
        undo(now, old, repairs);
      }
    }
    stored.spill(repairs);
  }

  private void undo(Reader.Cursor now, Reader.Cursor old, Overlay repairs) {
    boolean hasNow = now.next();
    boolean hasOld = old.next();
    while (hasNow || hasOld) {
      if (!hasOld || (hasNow && Layout.isBefore(now.key(), old.key()))) {
        repairs.delete(now.key());
        hasNow = now.next();
      } else {
        boolean exists = hasNow && Arrays.equals(now.key(), old.key());
        byte[] value = old.value();
        if (!exists || !Arrays.equals(now.value(), value)) {
          repairs.put(old.key(), value);
        }
        hasNow = exists ? now.next() : hasNow;
        hasOld = old.next();
      }
      if (repairs.bytes() >= UNDO_STEP_BYTES.get()) {
        stored.spill(repairs);
      }
    }
  }

  @Override
  public void close() {
    before.close();
  }
}
