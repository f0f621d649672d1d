package org.raftactors.internal.core.once;

import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.List;
import org.raftactors.internal.core.once.ExactlyOnceImage.LaneRow;
import org.raftactors.internal.core.once.ExactlyOnceImage.ReceiptRow;
import org.raftactors.internal.core.once.ExactlyOnceImage.RecordRow;
import org.raftactors.internal.core.step.StepBound;

/**
 * Writes an image as sections of whole rows, and holds one section in memory at a time.
 *
 * @param <X> the failure of the sink
 */
final class ImageWriter<X extends Exception> {
  private static final StepBound SECTION_BYTES =
      new StepBound("bytes in a section of a table", 64 * 1024, 1);

  private final ExactlyOnceImage.Sink<X> sink;
  private ByteBuffer out = ByteBuffer.allocate(256);
  private int section;

  ImageWriter(ExactlyOnceImage.Sink<X> sink) {
    this.sink = sink;
  }

  void write(ExactlyOnceImage.Rows rows, Ranges skipped) throws X {
    if (!rows.isEmpty()) {
      begin(RowKind.TIME, 0, rows.lastEntryMillis());
    }
    for (LaneRow lane : rows.lanes().stream().sorted(Comparator.comparing(LaneRow::id)).toList()) {
      lane(lane);
    }
    receipts(RowKind.ID, rows.ids());
    for (IdSections.Row row : rows.sections()) {
      begin(RowKind.ID_SECTION, 0, row.section(), row.ageMillis(), row.leftMillis());
    }
    deferred(RowKind.OPEN_TICKET, rows.openTickets());
    receipts(RowKind.SETTLED_TICKET, rows.settledTickets());
    deferred(RowKind.TIMER, rows.timers());
    for (int range = 0; range < skipped.count(); range++) {
      begin(RowKind.SKIPPED, 0, skipped.first(range), skipped.last(range));
    }
    flush();
  }

  private void lane(LaneRow lane) throws X {
    Ranges lost = lane.lost();
    begin(
        lane.closed() ? RowKind.CLOSED_LANE : RowKind.LANE,
        Integer.BYTES + 2 * Long.BYTES * lost.count(),
        lane.id().partition(),
        lane.id().index(),
        lane.ttlMillis(),
        lane.leftMillis(),
        lane.head(),
        lane.floor());
    out.putInt(lost.count());
    for (int range = 0; range < lost.count(); range++) {
      out.putLong(lost.first(range)).putLong(lost.last(range));
    }
    for (RecordRow record : lane.records()) {
      row(RowKind.RECORD, record.outcome().encode(), record.number(), record.position());
    }
  }

  private void receipts(RowKind kind, List<ReceiptRow> rows) throws X {
    for (ReceiptRow row : rows.stream().sorted(OwnedRows.ORDER).toList()) {
      Key key = row.key();
      byte[] tail = row.outcome().encode();
      row(
          kind,
          row.owner(),
          tail,
          key.position(),
          key.high(),
          key.low(),
          row.fingerprint(),
          row.leftMillis());
    }
  }

  private void deferred(RowKind kind, List<Deferred> rows) throws X {
    for (Deferred row : rows) {
      Key key = row.key();
      row(
          kind,
          row.owner(),
          row.packed(),
          key.position(),
          key.high(),
          key.low(),
          row.dueMillis(),
          row.index(),
          row.keepMillis());
    }
  }

  private void row(RowKind kind, Id owner, byte[] tail, long... fields) throws X {
    if (owner.equals(Envelope.NO_OWNER)) {
      row(kind, tail, fields);
    } else {
      long[] all = new long[2 + fields.length];
      all[0] = owner.high();
      all[1] = owner.low();
      System.arraycopy(fields, 0, all, 2, fields.length);
      row(kind.owned(), tail, all);
    }
  }

  /** Writes the fields, and behind them the tail with its length. */
  private void row(RowKind kind, byte[] tail, long... fields) throws X {
    begin(kind, Integer.BYTES + tail.length, fields);
    out.putInt(tail.length).put(tail);
  }

  /** Writes the tag and the fields, and leaves room for the rest of the row. */
  private void begin(RowKind kind, int restBytes, long... fields) throws X {
    int size = 1 + Long.BYTES * fields.length + restBytes;
    if (kind.section != section || out.position() + size > SECTION_BYTES.get()) {
      flush();
      section = kind.section;
    }
    if (size > out.remaining()) {
      out = ByteBuffer.allocate(2 * out.position() + size).put(out.flip());
    }
    out.put(kind.tag);
    for (long field : fields) {
      out.putLong(field);
    }
  }

  private void flush() throws X {
    if (out.position() > 0) {
      out.flip();
      sink.section(section, Buffers.take(out, out.remaining()));
      out.clear();
    }
  }
}
