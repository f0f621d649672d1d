package org.raftactors.persistence.rocksdb.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.persistence.rocksdb.RocksDbStores;
import org.raftactors.persistence.rocksdb.TestSystems;
import org.rocksdb.AbstractEventListener;
import org.rocksdb.AbstractEventListener.EnabledEventCallback;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.CompactionJobInfo;
import org.rocksdb.DBOptions;
import org.rocksdb.FlushOptions;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/** A store with segments flushes for each segment, and RocksDB is made for few, large flushes. */
class FrequentFlushesTest {

  /** More than the 36 new data files at which RocksDB stops all writes by default. */
  private static final int FLUSHES = 40;

  /** Lets no compaction begin before the test ends it. */
  private static final class LongCompaction extends AbstractEventListener {
    final CompletableFuture<Boolean> end = new CompletableFuture<>();

    LongCompaction() {
      super(EnabledEventCallback.ON_COMPACTION_BEGIN);
    }

    @Override
    public void onCompactionBegin(RocksDB db, CompactionJobInfo job) {
      end.join();
    }
  }

  @TempDir Path directory;

  /** Returns the number of data files afterwards. */
  private static int flushOften(RocksDB db) throws RocksDBException {
    try (FlushOptions options = new FlushOptions()) {
      for (int i = 0; i < FLUSHES; i++) {
        db.put(new byte[1], new byte[1]);
        db.flush(options);
      }
    }
    return db.getLiveFilesMetaData().size();
  }

  /** The keeper prepares no segment while its flush waits, so all writes would stop. */
  @Test
  void flushes_goOn_duringALongCompaction() throws RocksDBException, InterruptedException {
    RocksDB.loadLibrary();
    StoreSettings settings =
        StoreSettings.of(
            TestSystems.config(
                directory, RocksDbStores.DEFAULT_STORE_PATH + ".log-form = segments"),
            RocksDbStores.DEFAULT_STORE_PATH);
    try (LongCompaction compaction = new LongCompaction();
        StoreMemory memory = StoreMemory.of(settings.memory(), null);
        DBOptions database = DatabaseOptions.database(settings, memory);
        ColumnFamilyOptions family = DatabaseOptions.columnFamily(settings, memory);
        Options options = new Options(database, family).setListeners(List.of(compaction));
        RocksDB db = RocksDB.open(options, directory.toString())) {
      FutureTask<Integer> files = new FutureTask<>(() -> flushOften(db));
      Thread keeper = new Thread(files);
      keeper.start();
      try {
        assertThat(files).succeedsWithin(TestSystems.CEILING.multipliedBy(2)).isEqualTo(FLUSHES);
      } finally {
        compaction.end.complete(true);
        keeper.join();
      }
    }
  }
}
