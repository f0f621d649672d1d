package org.raftactors.persistence.rocksdb.internal.database;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Locale;
import org.raftactors.persistence.rocksdb.RocksDbStoreException;
import org.raftactors.persistence.rocksdb.internal.files.BatchEnd;
import org.raftactors.persistence.rocksdb.internal.files.LogScan;
import org.raftactors.persistence.rocksdb.internal.files.MarkFile;
import org.raftactors.persistence.rocksdb.internal.files.OwnFiles;
import org.raftactors.persistence.rocksdb.internal.files.StoreErrors;
import org.raftactors.persistence.rocksdb.internal.files.StoreSettings;
import org.raftactors.persistence.rocksdb.internal.files.TornEnds;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Looks through RocksDB's logs before RocksDB applies them, while nobody else has them open. Each
 * batch is synced before the next one is written, so a power cut leaves at most the last one
 * incomplete: any part of it can be missing, zero or old bytes. Such an end is cut off, since
 * RocksDB takes most of them for damage; the high-water mark decides whether anything acknowledged
 * is missing, and until it has, the end is kept in a file beside the log, see {@link TornEnds}.
 *
 * <p>Something unreadable with a whole batch behind it, or the end of one that cannot be the last,
 * is damage: then nothing is changed. RocksDB passes over zeros there without a word.
 *
 * <p>Without syncs a power cut may leave gaps anywhere in the latest log. All from the first one on
 * is cut off then: such a store has promised no more.
 */
public final class LogCheck {

  private static final Logger LOG = LoggerFactory.getLogger(LogCheck.class);

  private static final String SUFFIX = ".log";

  /** A log begins with the number, the size and the last sequence number of its predecessor. */
  private static final int UNUSED_SIZE = LogScan.HEADER + 3 * Long.BYTES;

  private LogCheck() {}

  /** Refuses damaged logs; cuts off a torn end. */
  static void prepare(StoreSettings settings) throws IOException {
    Path last = null;
    LogScan lastScan = null;
    for (Path log : logs(settings.directory())) {
      LogScan scan = LogScan.of(log);
      if (scan.isDamaged() && MarkFile.isKept(settings)) {
        throw damaged(settings, log, scan);
      }
      if (scan.hasBatches()) {
        if (last != null && lastScan != null && lastScan.isDamaged()) {
          throw damaged(settings, last, lastScan);
        }
        last = log;
        lastScan = scan;
      }
    }
    // An earlier log with a torn end is one that RocksDB no longer needs, or refuses.
    if (last != null && lastScan != null && lastScan.unreadableFrom() >= 0) {
      cut(settings, last, lastScan);
    }
    for (Path log : logs(settings.directory())) {
      if (followsFailedWrite(log)) {
        try (FileChannel channel =
            FileChannel.open(log, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
          TornEnds.keep(log, channel, 0, false);
          channel.truncate(0).force(true);
        }
      }
    }
  }

  /**
   * Tells whether a log has no batch and overstates the size of its predecessor, which RocksDB
   * takes for damage. A flush that has waited behind a failing write begins such a log. But the
   * predecessor may also have lost acknowledged writes, so its end counts as unreadable.
   */
  static boolean followsFailedWrite(Path log) throws IOException {
    if (Files.size(log) != UNUSED_SIZE || LogScan.of(log).hasBatches()) {
      return false;
    }
    ByteBuffer record = ByteBuffer.wrap(Files.readAllBytes(log)).order(ByteOrder.LITTLE_ENDIAN);
    long number = record.position(LogScan.HEADER).getLong();
    Path predecessor = log.resolveSibling(String.format(Locale.ROOT, "%06d%s", number, SUFFIX));
    return Files.exists(predecessor) && Files.size(predecessor) < record.getLong();
  }

  private static RocksDbStoreException damaged(StoreSettings settings, Path log, LogScan scan) {
    return StoreErrors.damagedFiles(settings, gap(log, scan), null);
  }

  /** Describes the damage of a log. */
  static String gap(Path log, LogScan scan) {
    return "%s cannot be read from byte %d on, but what was written later can, from byte %d on"
        .formatted(log.getFileName(), scan.unreadableFrom(), scan.nextBatch());
  }

  private static void cut(StoreSettings settings, Path log, LogScan scan) throws IOException {
    long at = scan.unreadableFrom();
    try (FileChannel channel =
        FileChannel.open(log, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
      long size = channel.size();
      if (settings.sync()) {
        refuseLoss(settings, log, channel, at);
      }
      TornEnds.keep(log, channel, at, scan.isShort());
      channel.truncate(at);
      channel.force(true);
      LOG.warn(
          scan.isDamaged()
              ? "{} had a gap, as a power cut leaves it with sync = off: {} bytes from there on are"
                  + " cut off. The latest acknowledged writes are lost."
              : "{} ended with an incomplete write of {} bytes, as a power cut leaves it: cut off.",
          log,
          size - at);
    }
  }

  /** A log that begins with its torn end does not tell what was before: the database will. */
  private static void refuseLoss(StoreSettings settings, Path log, FileChannel channel, long at)
      throws IOException {
    long last = BatchEnd.latest(channel, Math.max(0, at - LogScan.BLOCK), at).batch();
    BatchEnd beyond = BatchEnd.latest(channel, at, channel.size());
    if (last > 0 && beyond.provesLoss(last, channel.size())) {
      throw StoreErrors.damagedFiles(
          settings,
          "%s cannot be read from byte %d on, behind batch %d, but batch %d was written"
              .formatted(log.getFileName(), at, last, beyond.batch()),
          null);
    }
  }

  public static List<Path> logs(Path directory) throws IOException {
    return OwnFiles.LOGS.in(directory);
  }
}
