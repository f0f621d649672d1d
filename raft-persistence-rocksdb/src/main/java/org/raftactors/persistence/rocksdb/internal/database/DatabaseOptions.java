package org.raftactors.persistence.rocksdb.internal.database;

import java.nio.file.Files;
import java.util.List;
import java.util.Properties;
import org.raftactors.persistence.rocksdb.internal.files.MarkFile;
import org.raftactors.persistence.rocksdb.internal.files.OwnFiles;
import org.raftactors.persistence.rocksdb.internal.files.RocksDbFormat;
import org.raftactors.persistence.rocksdb.internal.files.RocksDbVersion;
import org.raftactors.persistence.rocksdb.internal.files.StoreErrors;
import org.raftactors.persistence.rocksdb.internal.files.StoreSettings;
import org.rocksdb.AbstractEventListener;
import org.rocksdb.BackgroundErrorReason;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.DBOptions;
import org.rocksdb.Status;
import org.rocksdb.WALRecoveryMode;

/** Options of RocksDB, with reasons; the figures that are a matter of taste are settings. */
public final class DatabaseOptions {

  /** RocksDB's own log files; enough to look back on a few incidents. */
  static final int INFO_LOG_FILES = 4;

  private static final long INFO_LOG_FILE_SIZE = 8L << 20;

  /** Spreads the writing of data files, so that a sync of the log never waits for all of one. */
  private static final long BYTES_PER_BACKGROUND_SYNC = 1L << 20;

  /** The journal is read in long stretches: larger blocks, fewer of them. */
  private static final long BLOCK_SIZE = 32L << 10;

  /**
   * Markers that a write buffer has of deleted ranges before it is written to a data file, where
   * they cost readers little.
   */
  private static final int MOST_MARKERS = 1000;

  /**
   * Data files that may wait for a compaction before flushes wait, too. RocksDB's 20 are meant for
   * full write buffers, but each segment adds one or two small files.
   */
  private static final int MOST_NEW_FILES = 400;

  /** Each flush adds to the manifest, and RocksDB would renew that file only at 1 GiB. */
  private static final long MANIFEST_SIZE = 4L << 20;

  /**
   * Keeps RocksDB from resuming after a write has found the disk full. It would begin a new log
   * file that names the intended size of the torn file, and then refuse to open the database. A
   * store with segments goes without it, because RocksDB's Java API throws at its kinds of errors.
   */
  private static final class NoResume extends AbstractEventListener {
    static final NoResume INSTANCE = new NoResume();

    NoResume() {
      super(EnabledEventCallback.ON_ERROR_RECOVERY_BEGIN);
    }

    @Override
    public boolean onErrorRecoveryBegin(BackgroundErrorReason reason, Status error) {
      return reason == BackgroundErrorReason.COMPACTION;
    }
  }

  private DatabaseOptions() {}

  /** A small volume gets small data files, because a compaction needs room for about eight. */
  static long fileSize(StoreSettings settings) {
    long volume = settings.directory().toFile().getTotalSpace();
    return volume == 0 ? 64 << 20 : Math.max(1 << 20, Math.min(64 << 20, volume / 512));
  }

  private static DBOptions verifyingLogs() {
    // There are no setters for these two. They make a vanished log file an error instead of a loss.
    Properties verifyLogs = new Properties();
    verifyLogs.setProperty("track_and_verify_wals_in_manifest", "true");
    verifyLogs.setProperty("track_and_verify_wals", "true");
    DBOptions options = DBOptions.getDBOptionsFromProps(verifyLogs);
    if (options == null) {
      throw StoreErrors.otherRocksDb(
          null,
          "This application has RocksDB %s, which lacks the option track_and_verify_wals. %s"
              .formatted(RocksDbVersion.running(), RocksDbVersion.BUILT_WITH.remedy()),
          null);
    }
    return options;
  }

  /** A reader cannot cut a torn end off, as a start does: it has RocksDB stop there. */
  static DBOptions readOnly(boolean upToUnreadable) {
    return verifyingLogs()
        .setParanoidChecks(true)
        .setWalRecoveryMode(
            upToUnreadable
                ? WALRecoveryMode.PointInTimeRecovery
                : WALRecoveryMode.TolerateCorruptedTailRecords);
  }

  public static DBOptions database(StoreSettings settings, StoreMemory memory) {
    boolean usesLog = settings.form() == StoreSettings.Form.ROCKSDB || !mayHaveSegments(settings);
    return verifyingLogs()
        .setListeners(usesLog ? List.of(NoResume.INSTANCE) : List.of())
        .setCreateIfMissing(true)
        .setCreateMissingColumnFamilies(true)
        .setParanoidChecks(true)
        // Accepts a torn, never acknowledged tail; damage before it refuses to open. RocksDB's
        // default would cut off everything behind the damage and say nothing.
        .setWalRecoveryMode(WALRecoveryMode.TolerateCorruptedTailRecords)
        // Data that is read from the log after a failed sync may be in the page cache only: it is
        // written to
        // synced files of its own before anything builds on it.
        .setAvoidFlushDuringRecovery(false)
        // With segments, RocksDB has no log that would bring its column families into line.
        .setAtomicFlush(mayHaveSegments(settings))
        // It would otherwise reserve more than a write buffer's size for a log that stays empty.
        .setAllowFAllocate(!mayHaveSegments(settings))
        // A clean stop flushes by itself. A store that has failed or is refused must not.
        .setAvoidFlushDuringShutdown(true)
        // Recycled log files would make syncs cheaper, but their old bytes must not pass for
        // records. RocksDB allows recycling only in a recovery mode that takes damage for the end
        // of the log.
        .setRecycleLogFileNum(0)
        // Smaller logs, smaller write buffers and background threads of low priority were measured.
        // They bring no gain, or make the slowest writes slower.
        .setMaxTotalWalSize(settings.memory().maxWalSize())
        .setMaxBackgroundJobs(settings.memory().maxBackgroundJobs())
        .setBytesPerSync(BYTES_PER_BACKGROUND_SYNC)
        .setWriteBufferManager(memory.writeBuffers())
        .setMaxManifestFileSize(MANIFEST_SIZE)
        .setKeepLogFileNum(INFO_LOG_FILES)
        .setMaxLogFileSize(INFO_LOG_FILE_SIZE);
  }

  /** The form is known only after the opening. A store gets its mark after its first segment. */
  private static boolean mayHaveSegments(StoreSettings settings) {
    String[] segments =
        settings.directory().toFile().list((folder, name) -> OwnFiles.SEGMENTS.includes(name));
    return segments == null
        || segments.length > 0
        || settings.form() == StoreSettings.Form.SEGMENTS
        || (settings.form() == StoreSettings.Form.AUTO
            && !Files.exists(settings.markDirectory().resolve(MarkFile.FILE)));
  }

  /**
   * Never add RocksDB's insert hints ({@code memtable_insert_with_hint_prefix_extractor}), although
   * they look right for our interleaved keys. RocksDB keeps one hint for both records and range
   * deletions, and this store uses both, so the option corrupts memory.
   */
  static ColumnFamilyOptions columnFamily(StoreSettings settings, StoreMemory memory) {
    ColumnFamilyOptions options = new ColumnFamilyOptions();
    if (mayHaveSegments(settings)) {
      options.setLevel0SlowdownWritesTrigger(MOST_NEW_FILES);
      options.setLevel0StopWritesTrigger(2 * MOST_NEW_FILES);
    }
    long fileSize = fileSize(settings);
    return options
        .setTargetFileSizeBase(fileSize)
        .setMaxBytesForLevelBase(4 * fileSize)
        .setMaxCompactionBytes(8 * fileSize)
        .setWriteBufferSize(settings.memory().writeBufferSize())
        .setMemtableMaxRangeDeletions(MOST_MARKERS)
        .setCompressionType(settings.compression())
        .setTableFormatConfig(
            RocksDbFormat.tables()
                .setBlockCache(memory.blockCache())
                .setCacheIndexAndFilterBlocks(true)
                .setBlockSize(BLOCK_SIZE));
  }
}
