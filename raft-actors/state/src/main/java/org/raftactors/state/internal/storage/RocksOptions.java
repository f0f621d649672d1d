package org.raftactors.state.internal.storage;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.EnumSet;
import org.jspecify.annotations.Nullable;
import org.raftactors.persistence.rocksdb.RocksDbMemorySetup;
import org.raftactors.persistence.rocksdb.internal.files.RocksDbFormat;
import org.rocksdb.AbstractNativeReference;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.Cache;
import org.rocksdb.CompressionType;
import org.rocksdb.Env;
import org.rocksdb.HistogramType;
import org.rocksdb.IndexType;
import org.rocksdb.LRUCache;
import org.rocksdb.Options;
import org.rocksdb.Priority;
import org.rocksdb.Statistics;
import org.rocksdb.WriteBufferManager;

/** The options of RocksDB, and the memory and statistics that all openings of a node share. */
final class RocksOptions implements AutoCloseable {

  static final long FILE_SIZE = 64L << 20;

  /** One flush and one compaction. A second compaction would delay the syncs of the logs. */
  private static final int BACKGROUND_JOBS = 2;

  /** Enough for 32 GiB. With a limit, an opening also reads only a few of the files. */
  private static final int OPEN_FILES = 512;

  /** Deleted ranges slow down every read while they are in a write buffer. */
  private static final int RANGES_IN_A_BUFFER = 1000;

  /**
   * A compaction of level 0 rewrites the whole level after it, however small the new files are, and
   * each snapshot flushes such a small file. Twice RocksDB's default makes this rarer.
   */
  private static final int FILES_THAT_START_A_COMPACTION = 8;

  private static final long BLOCK_SIZE = 8 << 10;

  /**
   * A lookup of a new request id searches each file for the right part of its filter. Parts of four
   * times RocksDB's default size shorten that search.
   */
  private static final long FILTER_PART_SIZE = 16 << 10;

  private static final double FILTER_BITS_PER_KEY = 10;
  private static final double FILTER_SHARE_OF_A_BUFFER = 0.02;
  private static final double SHARE_OF_INDEXES = 0.5;
  private static final int CACHE_SHARD_BITS = 4;
  private static final int INFO_LOG_FILES = 4;
  private static final long INFO_LOG_SIZE = 2L << 20;
  private static final long MANIFEST_SIZE = 4L << 20;

  /** Spreads the writing of data files, so that a sync of the log never waits for a whole file. */
  private static final long BYTES_PER_SYNC = 1L << 20;

  private final Deque<AbstractNativeReference> owned = new ArrayDeque<>();
  private final RocksSettings settings;
  private final Cache cache;
  private final WriteBufferManager buffers;
  private final BloomFilter filter;
  private final Statistics statistics;

  RocksOptions(RocksSettings settings, @Nullable RocksDbMemorySetup shared) {
    this.settings = settings;
    if (shared == null) {
      cache = own(new LRUCache(settings.cacheSize(), CACHE_SHARD_BITS, false, SHARE_OF_INDEXES));
      long budget = RocksSettings.WRITE_BUFFERS * settings.writeBufferSize();
      buffers = own(new WriteBufferManager(budget, cache));
    } else {
      cache = shared.blockCache();
      buffers = shared.writeBufferManager();
    }
    filter = own(new BloomFilter(FILTER_BITS_PER_KEY));
    // Each histogram that is not ignored would read the clock twice for an operation.
    statistics = own(new Statistics(EnumSet.complementOf(EnumSet.of(HistogramType.FLUSH_TIME))));
    // All databases of a process share these threads, and the logs must not wait for the rows.
    int others = settings.otherJobs();
    Env.getDefault().incBackgroundThreadsIfNeeded(BACKGROUND_JOBS - 1 + others, Priority.LOW);
    Env.getDefault().incBackgroundThreadsIfNeeded(1 + Math.max(1, others / 4), Priority.HIGH);
  }

  private <T extends AbstractNativeReference> T own(T object) {
    owned.push(object);
    return object;
  }

  Statistics statistics() {
    return statistics;
  }

  /** Makes the options of one opening, which the caller closes. */
  Options create() {
    return new Options()
        .setCreateIfMissing(true)
        .setParanoidChecks(true)
        // Only an explicit flush may write at the end, since the disk may be full or damaged.
        .setAvoidFlushDuringShutdown(true)
        .setSkipStatsUpdateOnDbOpen(true)
        .setMaxOpenFiles(OPEN_FILES)
        .setMaxBackgroundJobs(BACKGROUND_JOBS)
        .setBytesPerSync(BYTES_PER_SYNC)
        // Space that is allocated in advance would be taken without the consent of Room.
        .setAllowFAllocate(false)
        .setKeepLogFileNum(INFO_LOG_FILES)
        .setMaxLogFileSize(INFO_LOG_SIZE)
        .setMaxManifestFileSize(MANIFEST_SIZE)
        .setStatsDumpPeriodSec(0)
        .setStatsPersistPeriodSec(0)
        .setStatistics(statistics)
        .setWriteBufferManager(buffers)
        .setWriteBufferSize(settings.writeBufferSize())
        .setMaxWriteBufferNumber(RocksSettings.WRITE_BUFFERS)
        .setLevel0FileNumCompactionTrigger(FILES_THAT_START_A_COMPACTION)
        // A slowdown that begins with the stop never happens. See Stalls for the reason.
        .setLevel0SlowdownWritesTrigger(Stalls.FILES_THAT_STOP)
        .setLevel0StopWritesTrigger(Stalls.FILES_THAT_STOP)
        .setSoftPendingCompactionBytesLimit(0)
        .setMemtableMaxRangeDeletions(RANGES_IN_A_BUFFER)
        .setMemtablePrefixBloomSizeRatio(FILTER_SHARE_OF_A_BUFFER)
        .setMemtableWholeKeyFiltering(true)
        .setLevelCompactionDynamicLevelBytes(true)
        .setTargetFileSizeBase(FILE_SIZE)
        .setMaxCompactionBytes(8 * FILE_SIZE)
        .setCompressionType(CompressionType.LZ4_COMPRESSION)
        .setTableFormatConfig(tables());
  }

  /** Indexes and filters are in the cache, in small parts, so memory does not grow with data. */
  private BlockBasedTableConfig tables() {
    return RocksDbFormat.tables()
        .setBlockCache(cache)
        .setBlockSize(BLOCK_SIZE)
        .setFilterPolicy(filter)
        .setIndexType(IndexType.kTwoLevelIndexSearch)
        .setPartitionFilters(true)
        .setMetadataBlockSize(FILTER_PART_SIZE)
        .setCacheIndexAndFilterBlocks(true)
        .setCacheIndexAndFilterBlocksWithHighPriority(true)
        .setPinL0FilterAndIndexBlocksInCache(true)
        .setPinTopLevelIndexAndFilter(true);
  }

  @Override
  public void close() {
    owned.forEach(AbstractNativeReference::close);
  }
}
