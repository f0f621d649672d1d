package org.raftactors.persistence.rocksdb.internal.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.persistence.rocksdb.RocksDbStores;
import org.raftactors.persistence.rocksdb.TestSystems;
import org.raftactors.persistence.rocksdb.internal.files.StoreSettings;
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

  /** Holds up the first compaction until the test ends it. */
  private static final class LongCompaction extends AbstractEventListener {
    final CompletableFuture<Boolean> end = new CompletableFuture<>();
    private final AtomicBoolean hasBegun = new AtomicBoolean();

    LongCompaction() {
      super(EnabledEventCallback.ON_COMPACTION_BEGIN);
    }

    @Override
    public void onCompactionBegin(RocksDB db, CompactionJobInfo job) {
      if (!hasBegun.getAndSet(true)) {
        end.join();
      }
    }
  }

  @TempDir Path directory;

  private static boolean flushOften(RocksDB db) throws RocksDBException {
    try (FlushOptions options = new FlushOptions()) {
      for (int i = 0; i < FLUSHES; i++) {
        db.put(new byte[1], new byte[1]);
        db.flush(options);
      }
    }
    return true;
  }

  /** The keeper prepares no segment while its flush waits, so all writes would stop. */
  @Test
  void flushes_goOn_duringALongCompaction() throws RocksDBException, InterruptedException {
    flushDuringALongCompaction(2, db -> assertThat(db.getLiveFilesMetaData()).hasSize(FLUSHES));
  }

  @Test
  void newFiles_areMergedDuringALongCompaction_withAThirdBackgroundJob()
      throws RocksDBException, InterruptedException {
    flushDuringALongCompaction(
        3,
        db ->
            await()
                .atMost(TestSystems.CEILING)
                .until(() -> db.getLiveFilesMetaData().size() < FLUSHES / 2));
  }

  @Test
  void manifest_isRenewed_whileItIsSmall() {
    RocksDB.loadLibrary();
    var settings =
        StoreSettings.of(TestSystems.config(directory), RocksDbStores.DEFAULT_STORE_PATH);
    try (StoreMemory memory = StoreMemory.of(settings.memory(), null);
        DBOptions options = DatabaseOptions.database(settings, memory)) {
      assertThat(options.maxManifestFileSize()).isLessThanOrEqualTo(4 << 20);
    }
  }

  private void flushDuringALongCompaction(int jobs, Consumer<RocksDB> check)
      throws RocksDBException, InterruptedException {
    RocksDB.loadLibrary();
    String store = RocksDbStores.DEFAULT_STORE_PATH;
    StoreSettings settings =
        StoreSettings.of(
            TestSystems.config(
                directory,
                store + ".log-form = segments",
                store + ".max-background-jobs = " + jobs),
            store);
    try (LongCompaction compaction = new LongCompaction();
        StoreMemory memory = StoreMemory.of(settings.memory(), null);
        DBOptions database = DatabaseOptions.database(settings, memory);
        ColumnFamilyOptions family = DatabaseOptions.columnFamily(settings, memory);
        Options options = new Options(database, family).setListeners(List.of(compaction));
        RocksDB db = RocksDB.open(options, directory.toString())) {
      FutureTask<Boolean> flushes = new FutureTask<>(() -> flushOften(db));
      Thread keeper = new Thread(flushes);
      keeper.start();
      try {
        assertThat(flushes).succeedsWithin(TestSystems.CEILING.multipliedBy(2));
        check.accept(db);
      } finally {
        compaction.end.complete(true);
        keeper.join();
      }
    }
  }
}
