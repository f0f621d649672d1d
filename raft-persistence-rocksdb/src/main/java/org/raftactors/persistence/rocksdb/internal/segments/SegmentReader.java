package org.raftactors.persistence.rocksdb.internal.segments;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Reads one segment through a small window, for one thread. An <i>offset</i> counts the bytes of a
 * segment without its stamps.
 */
public final class SegmentReader implements AutoCloseable {

  /** Stands for a record whose blocks are missing or hold something else. */
  static final byte[] LOST = {};

  private static final int MOST_BLOCKS = 64;

  public final long generation;
  final long blocks;

  private final SegmentFiles.Open file;
  private final UUID storeId;
  private ByteBuffer window = ByteBuffer.allocate(0);
  private long windowAt;
  private int mostBlocks = MOST_BLOCKS;

  public SegmentReader(SegmentDirectory directory, long generation) {
    this.generation = generation;
    this.storeId = directory.storeId();
    this.file = directory.files().open(SegmentDirectory.name(generation), SegmentFiles.Mode.READ);
    try {
      this.blocks = file.size() / Stamp.BLOCK;
    } catch (RuntimeException e) {
      file.close();
      throw e;
    }
  }

  /** Returns a block of the file, and reads ahead at most up to another block. */
  ByteBuffer block(long number, long ahead) {
    if (number < windowAt || number >= windowAt + window.limit() / Stamp.BLOCK) {
      long wanted = Math.min(Math.max(number, ahead), blocks - 1) - number + 1;
      load(number, (int) Math.min(mostBlocks, wanted) * Stamp.BLOCK);
    }
    return window.slice((int) (number - windowAt) * Stamp.BLOCK, Stamp.BLOCK);
  }

  /** Reads single blocks after an error, so that a bad block fails only the reads that need it. */
  private void load(long number, int bytes) {
    window = window.capacity() < bytes ? ByteBuffer.allocate(bytes) : window.clear().limit(bytes);
    windowAt = number;
    try {
      file.read(window, number * Stamp.BLOCK);
      Arrays.fill(window.array(), window.position(), bytes, (byte) 0);
    } catch (UncheckedIOException e) {
      window.limit(0);
      mostBlocks = 1;
      if (bytes == Stamp.BLOCK) {
        String place =
            SegmentDirectory.name(generation) + " cannot be read at byte " + number * Stamp.BLOCK;
        throw new UncheckedIOException(new IOException(place + ": " + e.getCause(), e));
      }
      load(number, Stamp.BLOCK);
    }
  }

  /** Returns null if the block is missing or its stamp is damaged. */
  @Nullable Stamp stamp(long number) {
    return number < blocks ? Stamp.read(block(number, Long.MAX_VALUE), storeId, number) : null;
  }

  /** Tells whether a block was written in this generation, and is unchanged. */
  public boolean isIntact(long number) {
    Stamp stamp = stamp(number);
    return stamp != null && stamp.generation() == generation && stamp.covers(block(number, number));
  }

  /** Returns the bytes at an offset, or {@link #LOST}. Reads ahead at most up to another offset. */
  byte[] bytes(long offset, int length, long ahead) {
    if (offset + length > blocks * Stamp.BODY) {
      return LOST;
    }
    long last = (Math.max(ahead, offset + length) - 1) / Stamp.BODY;
    byte[] bytes = new byte[length];
    for (int at = 0; at < length; ) {
      ByteBuffer block = block((offset + at) / Stamp.BODY, last);
      if (block.getLong(0) != generation) {
        return LOST;
      }
      int within = (int) ((offset + at) % Stamp.BODY);
      int count = Math.min(length - at, Stamp.BODY - within);
      block.get(Stamp.LENGTH + within, bytes, at, count);
      at += count;
    }
    return bytes;
  }

  @Override
  public void close() {
    file.close();
  }
}
