package org.raftactors.persistence.rocksdb.internal.files;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import org.raftactors.persistence.rocksdb.internal.format.HistoryEntry;

/**
 * The end of a batch in a log. Each batch ends with its number and a checksum of that, see {@link
 * HistoryEntry}, so it is found also where the batch itself cannot be read.
 *
 * @param batch its number; 0 if there is none
 * @param at the first byte behind it
 */
public record BatchEnd(long batch, long at) {

  private static final BatchEnd NONE = new BatchEnd(0, 0);

  /** Finds the latest batch that ends in a part of a log, or in the block where the part begins. */
  public static BatchEnd latest(FileChannel log, long from, long to) throws IOException {
    BatchEnd latest = NONE;
    byte[] bytes = new byte[HistoryEntry.LENGTH + LogScan.BLOCK];
    int kept = 0; // of the block before, without the header between the two
    for (long block = from - from % LogScan.BLOCK; block < to; block += LogScan.BLOCK) {
      long start = block + LogScan.HEADER;
      int length = (int) Math.min(LogScan.BLOCK - LogScan.HEADER, to - start);
      if (length <= 0) {
        break;
      }
      ByteBuffer part = ByteBuffer.wrap(bytes, kept, length);
      while (part.hasRemaining() && log.read(part, start + part.position() - kept) > 0) {
        // Reads on until the part is there or the file ends.
      }
      int end = part.position();
      for (int at = 0; at + HistoryEntry.LENGTH <= end; at++) {
        long batch = HistoryEntry.batchAt(bytes, at);
        if (batch > latest.batch) {
          latest = new BatchEnd(batch, start + at + HistoryEntry.LENGTH - kept);
        }
      }
      kept = Math.min(end, HistoryEntry.LENGTH - 1);
      System.arraycopy(bytes, end - kept, bytes, 0, kept);
    }
    return latest;
  }

  /**
   * Tells whether this shows that synced batches are missing. Each is synced before the next one is
   * written, so only the one after the last readable one may be, and only at the very end.
   *
   * @param last number of the last readable batch
   * @param size size of the log in bytes
   */
  public boolean provesLoss(long last, long size) {
    return batch > last + 1 || (batch == last + 1 && at < size);
  }
}
