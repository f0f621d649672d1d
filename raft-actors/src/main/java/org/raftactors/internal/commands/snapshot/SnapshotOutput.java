package org.raftactors.internal.commands.snapshot;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.raftactors.internal.commands.apply.ExactlyOnceView;
import org.raftactors.internal.commands.apply.WriteDigest;
import org.raftactors.internal.core.step.StepBound;
import org.raftactors.internal.support.util.Hashes;
import org.raftactors.snapshot.SnapshotStore;

/**
 * Takes a state and writes it as chunks into a draft. Holds one chunk; what is before it is on its
 * way to the disk, and synced every few MiB, so that the sync at the end is no burst that holds up
 * everybody else's.
 */
final class SnapshotOutput extends OutputStream {

  static final StepBound SYNC_EVERY_BYTES =
      new StepBound("bytes between the syncs of a snapshot", 4 << 20, 64);

  private static final StepBound CHUNK_BYTES =
      new StepBound("bytes in a chunk of a snapshot", SnapshotFormat.CHUNK_BYTES, 64);

  private final SnapshotStore.Draft draft;
  private final BooleanSupplier cancelled;
  private final int headerCheck;
  private final MessageDigest hash = Hashes.sha256();

  /** A whole frame; the state begins behind the frame's header. */
  private final ByteBuffer frame =
      SnapshotFormat.allocate(SnapshotFormat.FRAME_HEADER_BYTES + CHUNK_BYTES.get());

  private byte kind = SnapshotFormat.STATE;
  private long chunks;
  private long stateBytes;
  private long written;
  private long syncedAt;
  private boolean finished;

  /**
   * Begins a snapshot.
   *
   * @param draft is empty
   * @param hosted written at once, before the state; null if there is none
   * @param cancelled asked for each chunk; once true, writing fails
   */
  SnapshotOutput(
      SnapshotStore.Draft draft,
      SnapshotHeader header,
      WriteDigest writes,
      @Nullable ExactlyOnceView hosted,
      BooleanSupplier cancelled)
      throws IOException {
    this.draft = draft;
    this.cancelled = cancelled;
    ByteBuffer bytes = SnapshotFormat.headerBytes(header, writes, hosted != null);
    this.headerCheck = bytes.getInt(bytes.limit() - SnapshotFormat.CHECK_BYTES);
    append(bytes);
    frame.position(SnapshotFormat.FRAME_HEADER_BYTES);
    if (hosted != null) {
      kind = SnapshotFormat.HOSTED;
      ExactlyOnceSections.write(hosted, this);
      writeChunk();
      kind = SnapshotFormat.STATE;
    }
  }

  private void append(ByteBuffer bytes) throws IOException {
    if (cancelled.getAsBoolean()) {
      throw new InterruptedIOException("the snapshot is not wanted any more");
    }
    hash.update(bytes.duplicate());
    written += bytes.remaining();
    draft.append(bytes);
    if (written - syncedAt >= SYNC_EVERY_BYTES.get()) {
      draft.sync();
      syncedAt = written;
    }
  }

  @Override
  public void write(int value) throws IOException {
    makeRoom();
    frame.put((byte) value);
  }

  @Override
  public void write(byte[] bytes, int offset, int length) throws IOException {
    Objects.checkFromIndexSize(offset, length, bytes.length);
    int from = offset;
    int left = length;
    while (left > 0) {
      makeRoom();
      int part = Math.min(left, frame.remaining());
      frame.put(bytes, from, part);
      from += part;
      left -= part;
    }
  }

  private void makeRoom() throws IOException {
    if (finished) {
      throw new IOException("the snapshot is finished");
    }
    if (!frame.hasRemaining()) {
      writeChunk();
    }
  }

  // Yielding the processor between chunks does not shorten the waits of other partitions.
  private void writeChunk() throws IOException {
    int length = frame.position() - SnapshotFormat.FRAME_HEADER_BYTES;
    if (length == 0) {
      return;
    }
    frame.flip();
    CRC32C crc = SnapshotFormat.checkAt(headerCheck, chunks);
    frame.put(0, kind).putInt(1, length);
    crc.update(frame.duplicate().limit(5));
    crc.update(frame.duplicate().position(SnapshotFormat.FRAME_HEADER_BYTES));
    frame.putInt(5, (int) crc.getValue());
    append(frame);
    chunks++;
    stateBytes += length;
    frame.clear().position(SnapshotFormat.FRAME_HEADER_BYTES);
  }

  /** Nothing: only whole chunks leave. */
  @Override
  public void flush() {}

  /** Nothing: the state machine does not end the snapshot. */
  @Override
  public void close() {}

  /**
   * Writes the trailer; publishing syncs it.
   *
   * @return the hash of the snapshot
   */
  String finish() throws IOException {
    writeChunk();
    finished = true;
    ByteBuffer counts = SnapshotFormat.allocate(1 + 8 + 8 + 8);
    counts.put(SnapshotFormat.TRAILER).putLong(chunks).putLong(stateBytes);
    counts.putLong(written + SnapshotFormat.TRAILER_BYTES).flip();
    hash.update(counts.duplicate());
    byte[] sum = hash.digest();
    ByteBuffer trailer = SnapshotFormat.allocate(SnapshotFormat.TRAILER_BYTES);
    trailer.put(counts).put(sum);
    CRC32C crc = SnapshotFormat.checkAt(headerCheck, chunks);
    crc.update(trailer.duplicate().flip());
    trailer.putInt((int) crc.getValue()).flip();
    written += trailer.remaining();
    draft.append(trailer);
    return HexFormat.of().formatHex(sum);
  }

  /** Size of the file so far. */
  long sizeBytes() {
    return written;
  }
}
