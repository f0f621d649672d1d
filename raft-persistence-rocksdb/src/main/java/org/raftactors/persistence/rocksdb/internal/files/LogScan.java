package org.raftactors.persistence.rocksdb.internal.files;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.zip.CRC32C;

/**
 * Reads one of RocksDB's logs for where it can no longer be read, and whether a batch begins behind
 * that. A log is blocks of 32 KiB with fragments: CRC32C of type and bytes, masked; length; type;
 * bytes. A batch is one fragment or several. No fragment crosses a block.
 *
 * @param hasBatches true if anything was written to it
 * @param unreadableFrom position of the first batch that is not whole; -1 if all are
 * @param nextBatch position of the next whole batch behind it; -1 if there is none
 * @param isShort true if the log is readable as far as the file goes, though it may end within a
 *     batch
 */
public record LogScan(boolean hasBatches, long unreadableFrom, long nextBatch, boolean isShort) {

  public static final int BLOCK = 32 << 10;

  /** Of a fragment. */
  public static final int HEADER = 7;

  public static final int LENGTH_AT = 4;
  public static final int TYPE_AT = 6;

  private static final int WHOLE = 1;
  private static final int FIRST = 2;
  private static final int MIDDLE = 3;
  private static final int LAST = 4;

  /** Sequence number and count, which every batch begins with. */
  private static final int SHORTEST_BATCH = 12;

  /** Tells whether it ends with something that was never written in full. */
  public boolean isTorn() {
    return unreadableFrom >= 0 && nextBatch < 0;
  }

  /**
   * Tells whether something in it is damaged that had been synced before the next batch was
   * written.
   */
  public boolean isDamaged() {
    return nextBatch >= 0;
  }

  public static LogScan of(Path log) throws IOException {
    try (FileChannel channel = FileChannel.open(log, StandardOpenOption.READ)) {
      return new Reader(channel).scan();
    }
  }

  private static final class Reader {
    private final FileChannel channel;
    private final byte[] bytes = new byte[BLOCK];
    private final ByteBuffer block = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
    private final CRC32C crc = new CRC32C();
    private long blockAt = -BLOCK;
    private long batchAt = -1;
    private boolean hasBatches;

    Reader(FileChannel channel) {
      this.channel = channel;
    }

    LogScan scan() throws IOException {
      while (nextBlock()) {
        int at = 0;
        while (at + HEADER <= block.limit()) {
          if (!isIntact(at) || !continues(type(at), blockAt + at)) {
            return unreadable(at);
          }
          at += HEADER + length(at);
        }
      }
      return new LogScan(hasBatches, batchAt, -1, true);
    }

    /** Tells whether a fragment may stand where it does; other types belong to no batch. */
    private boolean continues(int type, long at) {
      boolean within = batchAt >= 0;
      switch (type) {
        case WHOLE, FIRST -> {
          if (within) {
            return false;
          }
          hasBatches = true;
          batchAt = type == FIRST ? at : -1;
        }
        case MIDDLE, LAST -> {
          if (!within) {
            return false;
          }
          batchAt = type == LAST ? -1 : batchAt;
        }
        default -> {}
      }
      return true;
    }

    private LogScan unreadable(int at) throws IOException {
      long from = batchAt >= 0 ? batchAt : blockAt + at;
      boolean isShort = isCutShort(at);
      int next = at;
      do {
        for (; next < block.limit(); next++) {
          if (beginsBatch(next)) {
            return new LogScan(true, from, blockAt + next, false);
          }
        }
        next = 0;
      } while (nextBlock());
      return new LogScan(true, from, -1, isShort);
    }

    /** Tells whether the file ends within a fragment that may stand where it does. */
    private boolean isCutShort(int at) {
      int type = type(at);
      return block.limit() < BLOCK
          && at + HEADER + length(at) > block.limit()
          && at + HEADER + length(at) <= BLOCK
          && (batchAt < 0 ? type == WHOLE || type == FIRST : type == MIDDLE || type == LAST);
    }

    private boolean beginsBatch(int at) {
      if (at + HEADER > block.limit() || length(at) < SHORTEST_BATCH) {
        return false;
      }
      int type = type(at);
      return (type == WHOLE || (type == FIRST && at + HEADER + length(at) == BLOCK))
          && isIntact(at);
    }

    private boolean isIntact(int at) {
      int length = length(at);
      if (at + HEADER + length > block.limit() || (type(at) == 0 && length == 0)) {
        return false;
      }
      crc.reset();
      crc.update(bytes, at + TYPE_AT, 1 + length);
      return Integer.rotateRight((int) crc.getValue(), 15) + 0xa282ead8 == block.getInt(at);
    }

    private int length(int at) {
      return Short.toUnsignedInt(block.getShort(at + LENGTH_AT));
    }

    private int type(int at) {
      return Byte.toUnsignedInt(bytes[at + TYPE_AT]);
    }

    private boolean nextBlock() throws IOException {
      blockAt += BLOCK;
      block.clear();
      while (block.hasRemaining() && channel.read(block, blockAt + block.position()) > 0) {
        // Reads on until the block or the file ends.
      }
      block.flip();
      return block.hasRemaining();
    }
  }
}
