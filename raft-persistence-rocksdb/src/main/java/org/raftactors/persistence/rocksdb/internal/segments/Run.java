package org.raftactors.persistence.rocksdb.internal.segments;

import java.nio.ByteBuffer;
import java.util.Arrays;
import org.raftactors.persistence.rocksdb.internal.format.Change;
import org.raftactors.persistence.rocksdb.internal.format.RecordCodec;
import org.raftactors.persistence.rocksdb.internal.format.Rows.Family;
import org.raftactors.persistence.rocksdb.internal.format.StoreKeys;
import org.rocksdb.RocksDBException;

/**
 * The places of successive events of one persistence id in one segment, which make one row of the
 * index. Its key is the key of the last event, so the key stays when earlier events are deleted.
 * Its fields are the generation, and an offset and a length for each event; see {@link IndexRows}.
 */
public final class Run {

  private static final int MOST_EVENTS = 256;
  private static final int PLACE = Long.BYTES + Integer.BYTES;

  final long id;
  public final long generation;
  public final long first;

  private long[] offsets = new long[1];
  private int[] lengths = new int[1];
  private int count;

  Run(long id, long generation, long first) {
    this.id = id;
    this.generation = generation;
    this.first = first;
  }

  public long last() {
    return first + count - 1;
  }

  boolean takes(long sequenceNr) {
    return count < MOST_EVENTS && sequenceNr == first + count;
  }

  void add(long offset, int length) {
    if (count == offsets.length) {
      offsets = Arrays.copyOf(offsets, 2 * count);
      lengths = Arrays.copyOf(lengths, 2 * count);
    }
    offsets[count] = offset;
    lengths[count++] = length;
  }

  /** Returns a copy with the events after a sequence number, which must be less than the last. */
  public Run after(long sequenceNr) {
    Run rest = new Run(id, generation, Math.max(first, sequenceNr + 1));
    int skipped = (int) (rest.first - first);
    rest.offsets = Arrays.copyOfRange(offsets, skipped, count);
    rest.lengths = Arrays.copyOfRange(lengths, skipped, count);
    rest.count = count - skipped;
    return rest;
  }

  public long bytes() {
    return Arrays.stream(lengths, 0, count).asLongStream().sum();
  }

  public long offset(long sequenceNr) {
    return offsets[(int) (sequenceNr - first)];
  }

  /**
   * Reads a record, whose checksum the caller checks. Reads ahead up to a later event if the events
   * lie close together. A segment holds records of one version, so another version is damage.
   */
  byte[] read(SegmentReader in, long sequenceNr, long wantedUpTo) {
    long offset = offset(sequenceNr);
    long last = Math.min(wantedUpTo, last());
    boolean dense = offset(last) - offset <= (last - sequenceNr) * 2 * Stamp.BLOCK;
    byte[] record = in.bytes(offset, lengths[(int) (sequenceNr - first)], dense ? offset(last) : 0);
    return record.length > 0 && record[0] == RecordCodec.VERSION ? record : SegmentReader.LOST;
  }

  byte[] key() {
    return StoreKeys.of(id, last());
  }

  Change encode() {
    ByteBuffer value = IndexRows.begin(Long.BYTES + count * PLACE).putLong(generation);
    for (int i = 0; i < count; i++) {
      value.putLong(offsets[i]).putInt(lengths[i]);
    }
    return IndexRows.put(Family.INDEX, key(), value);
  }

  public static Run decode(byte[] key, byte[] value) throws RocksDBException {
    ByteBuffer in = IndexRows.open(key, value);
    long generation = in.getLong();
    Run run =
        new Run(
            StoreKeys.id(key), generation, StoreKeys.sequenceNr(key) + 1 - in.remaining() / PLACE);
    while (in.hasRemaining()) {
      run.add(in.getLong(), in.getInt());
    }
    return run;
  }
}
