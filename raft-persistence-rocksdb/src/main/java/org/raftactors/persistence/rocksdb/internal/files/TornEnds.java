package org.raftactors.persistence.rocksdb.internal.files;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import org.raftactors.persistence.rocksdb.RocksDbStoreException;
import org.raftactors.persistence.rocksdb.RocksDbStoreException.Reason;
import org.raftactors.persistence.rocksdb.StoreVerdict;
import org.raftactors.persistence.rocksdb.StoreVerdict.Kind;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Parts that were cut off logs, in files beside them that begin with the block of the cut.
 *
 * <p>An end that is merely too short is what any crash leaves: it goes once the store has opened
 * and agrees with its high-water mark. One with other bytes in it is a torn write or a damaged one,
 * which may have been acknowledged: it stays until somebody knows that nothing is missing.
 */
public final class TornEnds {

  static final String SHORT = ".torn";
  public static final String UNREADABLE = ".unreadable";

  private static final Logger LOG = LoggerFactory.getLogger(TornEnds.class);

  private static final int MOST_UNREADABLE = 3;

  private TornEnds() {}

  /** Copies the end of a log, durably. */
  public static void keep(Path log, FileChannel from, long at, boolean isShort) throws IOException {
    Path kept = log.resolveSibling(log.getFileName() + (isShort ? SHORT : UNREADABLE));
    try (FileChannel to =
        OwnerOnly.open(
            kept,
            StandardOpenOption.CREATE,
            StandardOpenOption.TRUNCATE_EXISTING,
            StandardOpenOption.WRITE)) {
      long size = from.size();
      for (long copied = at - at % LogScan.BLOCK; copied < size; ) {
        copied += from.transferTo(copied, size - copied, to);
      }
      to.force(true);
    }
    Directories.sync(log.toAbsolutePath().getParent());
  }

  /**
   * Refuses a store if an end that was cut off it holds more than one write beyond what is there.
   *
   * @param last number of the last batch in the store
   */
  public static void refuseLoss(Path directory, long last) {
    try {
      for (Path end : OwnFiles.ENDS.in(directory)) {
        refuseLoss(directory, last, end);
      }
    } catch (IOException e) {
      throw failure(directory, e);
    }
  }

  private static void refuseLoss(Path directory, long last, Path end) throws IOException {
    try (FileChannel channel = FileChannel.open(end, StandardOpenOption.READ)) {
      BatchEnd found = BatchEnd.latest(channel, 0, channel.size());
      if (found.provesLoss(last, channel.size())) {
        throw StoreErrors.verdict(
            directory,
            new StoreVerdict(
                Kind.LOST_WRITES,
                "its log can be read up to batch %d, but batch %d was written, which %s shows"
                    .formatted(last, found.batch(), end.getFileName())));
      }
    }
  }

  /**
   * The store has opened and agrees with its high-water mark.
   *
   * @return a sentence about the ends that may be missed; empty if there are none
   */
  public static String settle(Path directory) {
    try {
      for (Path end : OwnFiles.SHORT_ENDS.in(directory)) {
        Files.delete(end);
      }
      List<Path> unreadable = OwnFiles.UNREADABLE_ENDS.in(directory);
      int surplus = Math.max(0, unreadable.size() - MOST_UNREADABLE);
      for (Path end : unreadable.subList(0, surplus)) {
        Files.delete(end);
      }
      return unreadable.isEmpty()
          ? ""
          : "The end of its log could not be read and was cut off: a write that a power cut interrupted, or an acknowledged one that was damaged. It is kept in %s."
              .formatted(unreadable.get(unreadable.size() - 1));
    } catch (IOException e) {
      LOG.warn("What was cut off a log in {} cannot be listed or deleted.", directory, e);
      return "What was cut off its log cannot be listed or deleted (" + e + ").";
    }
  }

  /** Nothing is missing. */
  public static void drop(Path directory) {
    try {
      for (Path end : OwnFiles.UNREADABLE_ENDS.in(directory)) {
        Files.deleteIfExists(end);
      }
    } catch (IOException e) {
      throw failure(directory, e);
    }
  }

  private static RocksDbStoreException failure(Path directory, IOException cause) {
    return StoreErrors.error(
        Reason.IO,
        directory,
        "What was cut off a log in %s cannot be read or deleted (%s).".formatted(directory, cause),
        cause);
  }
}
