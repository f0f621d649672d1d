package org.raftactors.persistence.rocksdb.internal.segments;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.raftactors.persistence.rocksdb.RocksDbStoreException.Reason;
import org.raftactors.persistence.rocksdb.internal.format.Batch;
import org.raftactors.persistence.rocksdb.internal.format.Change;
import org.raftactors.persistence.rocksdb.internal.format.DamagedRecordException;
import org.raftactors.persistence.rocksdb.internal.format.HistoryEntry;
import org.raftactors.persistence.rocksdb.internal.format.Rows.Family;

/**
 * Writes batches as frames, and reads them. A frame begins on a new block, so a torn write cannot
 * harm an earlier frame. Its bytes run through its blocks, around the {@link Stamp} of each block:
 *
 * <pre>
 * version 1 byte, previous running hash 8 bytes, {@link HistoryEntry}, number of changes 4 bytes
 * for each change: kind 1 byte, family 1 byte, lengths of key and value 4 bytes each, key, value
 * zeros up to the end of the block
 * </pre>
 *
 * One thread at a time uses an instance, which holds the buffer for writing.
 */
final class Frames {

  /**
   * A batch in a segment.
   *
   * @param offsets the offset of the value of each change
   * @param last the stamp of the frame's last block
   */
  @SuppressWarnings("ArrayRecordComponent") // Never compared.
  public record Frame(Batch batch, long[] offsets, Stamp last) {}

  private static final byte VERSION = 1;
  private static final int HEADER = 1 + Long.BYTES + HistoryEntry.LENGTH + Integer.BYTES;
  private static final int PREFIX = 2 + 2 * Integer.BYTES;
  private static final byte[] ZEROS = new byte[Stamp.BODY];
  private static final List<Change.Kind> KINDS = List.of(Change.Kind.values());
  private static final List<Family> FAMILIES = List.of(Family.values());

  /** A larger frame takes several writes. */
  private static final int MOST_BLOCKS = 512;

  private final UUID storeId;
  private final ByteBuffer scratch = ByteBuffer.allocate(HEADER);
  private ByteBuffer buffer = ByteBuffer.allocate(0);

  Frames(UUID storeId) {
    this.storeId = storeId;
  }

  static int blocks(Batch batch) {
    long bytes = HEADER;
    for (Change change : batch.changes()) {
      bytes += (long) PREFIX + change.key().length + change.value().length;
    }
    return (int) ((bytes + Stamp.BODY - 1) / Stamp.BODY);
  }

  /** Writes a frame at a block, without a sync. The stamp gives what all its blocks share. */
  Frame write(SegmentFiles.Open file, long block, Stamp stamp, Batch batch) {
    int blocks = Math.min(stamp.parts(), MOST_BLOCKS);
    if (buffer.capacity() < blocks * Stamp.BLOCK) {
      int more = Math.min(MOST_BLOCKS, 2 * Integer.highestOneBit(blocks));
      buffer = ByteBuffer.allocateDirect(more * Stamp.BLOCK);
    }
    buffer.clear();
    Output out = new Output(file, block, stamp);
    long[] offsets = new long[batch.changes().size()];
    scratch.clear().put(VERSION).putLong(batch.previousHash()).put(batch.history().encode());
    out.put(scratch.putInt(offsets.length).array(), HEADER);
    for (int i = 0; i < offsets.length; i++) {
      Change change = batch.changes().get(i);
      scratch.clear().put((byte) change.kind().number).put((byte) change.family().number);
      out.put(scratch.putInt(change.key().length).putInt(change.value().length).array(), PREFIX);
      out.put(change.key(), change.key().length);
      offsets[i] = out.offset;
      out.put(change.value(), change.value().length);
    }
    out.put(ZEROS, out.room);
    out.drain();
    return new Frame(batch, offsets, out.stamp);
  }

  private final class Output {
    private final SegmentFiles.Open file;
    private final long firstBlock;
    private Stamp stamp;
    private long offset;
    private int parts;
    private int room;

    Output(SegmentFiles.Open file, long firstBlock, Stamp stamp) {
      this.file = file;
      this.firstBlock = firstBlock;
      this.stamp = stamp;
      this.offset = firstBlock * Stamp.BODY;
    }

    void put(byte[] bytes, int length) {
      for (int at = 0; at < length; ) {
        if (room == 0) {
          if (!buffer.hasRemaining()) {
            drain();
          }
          buffer.position(buffer.position() + Stamp.LENGTH);
          room = Stamp.BODY;
        }
        int count = Math.min(room, length - at);
        buffer.put(bytes, at, count);
        room -= count;
        at += count;
      }
      offset += length;
    }

    void drain() {
      long position = (firstBlock + parts) * Stamp.BLOCK;
      for (int at = 0; at < buffer.position(); at += Stamp.BLOCK) {
        ByteBuffer block = buffer.slice(at, Stamp.BLOCK);
        stamp = stamp.ofPart(parts, block);
        stamp.write(block, storeId, firstBlock + parts++);
      }
      file.write(buffer.flip(), position);
      buffer.clear();
    }
  }

  /** Reads the frame that begins at a block; returns null unless all of it is intact. */
  static @Nullable Frame read(SegmentReader in, long block) throws DamagedRecordException {
    Stamp first = in.stamp(block);
    Stamp last = null;
    for (int part = 0; first != null && part < first.parts(); part++) {
      last = in.stamp(block + part);
      if (last == null
          || last.batch() != first.batch()
          || last.part() != part
          || !in.isIntact(block + part)) {
        return null;
      }
    }
    if (last == null) {
      return null;
    }
    long at = block * Stamp.BODY;
    ByteBuffer header = ByteBuffer.wrap(take(in, at, HEADER));
    if (header.get() != VERSION) {
      throw new DamagedRecordException(
          Reason.FORMAT,
          "a frame in %s has format version %d, this library reads version %d"
              .formatted(SegmentDirectory.name(in.generation), header.get(0), VERSION));
    }
    long previousHash = header.getLong();
    byte[] history = new byte[HistoryEntry.LENGTH];
    long[] offsets = new long[header.get(history).getInt()];
    List<Change> changes = new ArrayList<>();
    at += HEADER;
    for (int i = 0; i < offsets.length; i++) {
      ByteBuffer prefix = ByteBuffer.wrap(take(in, at, PREFIX));
      Change.Kind kind = KINDS.get(prefix.get());
      Family family = FAMILIES.get(prefix.get());
      byte[] key = take(in, at + PREFIX, prefix.getInt());
      offsets[i] = at + PREFIX + key.length;
      byte[] value = take(in, offsets[i], prefix.getInt());
      changes.add(new Change(kind, family, key, value));
      at = offsets[i] + value.length;
    }
    return new Frame(new Batch(previousHash, HistoryEntry.decode(history), changes), offsets, last);
  }

  private static byte[] take(SegmentReader in, long offset, int length) {
    byte[] bytes = in.bytes(offset, length, Long.MAX_VALUE);
    if (bytes.length != length) {
      throw new UncheckedIOException(
          new IOException(SegmentDirectory.name(in.generation) + " has changed while it was read"));
    }
    return bytes;
  }
}
