package org.raftactors.persistence.rocksdb.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.persistence.rocksdb.OldForm;
import org.raftactors.persistence.rocksdb.RocksDbStoreException;
import org.raftactors.persistence.rocksdb.RocksDbStoreException.Reason;
import org.raftactors.persistence.rocksdb.StorePressure;
import org.raftactors.persistence.rocksdb.StoreVerdict.Kind;
import org.raftactors.persistence.rocksdb.TestSystems;
import org.raftactors.persistence.rocksdb.internal.database.Database;
import org.raftactors.persistence.rocksdb.internal.database.DatabaseOptions;
import org.raftactors.persistence.rocksdb.internal.files.GradualDeletion;
import org.raftactors.persistence.rocksdb.internal.format.Change;
import org.raftactors.persistence.rocksdb.internal.format.Rows.Family;
import org.raftactors.persistence.rocksdb.internal.format.StoreKeys;
import org.rocksdb.BackgroundErrorReason;
import org.rocksdb.MutableColumnFamilyOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/** A real disk that is really full, or does not let itself be written to. */
@Tag("long")
class DiskFullTest {

  private static final String SMALL =
      """
      raft-actors.persistence.rocksdb.store {
        write-buffer-size = 256 KiB
        max-wal-size = 1 MiB
        write-buffer-budget = 2 MiB
        compression = none
        reopen-backoff-min = 10 ms
        reopen-backoff-max = 100 ms
      }
      """;

  private static final String NO_FLOOR = "raft-actors.persistence.rocksdb.store.min-free-disk = 0";

  private static final int RECORD = 20_000;

  @TempDir Path temporary;
  private SmallDisk disk;
  private Path directory;
  private long written;

  /** A recovery replaces the one before. */
  private String writer = "w";

  @BeforeEach
  void mount() throws IOException {
    disk = SmallDisk.mount(temporary.resolve("disk"), 24);
    directory = disk.root().resolve("store");
  }

  @AfterEach
  void unmount() {
    if (disk != null) {
      disk.close();
    }
  }

  @Test
  @DisplayName("F11: a full disk fails writes, loses nothing, and when there is room all goes on")
  void fullDisk_losesNothingAndWritesContinue_onceThereIsRoom() throws IOException {
    try (TestStore store = new TestStore(directory, SMALL, NO_FLOOR)) {
      writeSome(store, 20);
      Path ballast = disk.fill();

      RocksDbStoreException failure = writeUntilRefused(store);
      assertThat(failure.reason()).isIn(Reason.WRITE_FAILED, Reason.NO_SPACE);
      long acknowledged = written;
      // Recovery may win a little space, so it goes to and fro; nothing is taken for damage.
      for (int i = 0; i < 20; i++) {
        if (!isWritten(store, "full" + i)) {
          assertThat(store.engine.verdict().damaged()).isFalse();
        }
      }

      Files.delete(ballast);
      AtomicInteger attempts = new AtomicInteger();
      await()
          .atMost(TestSystems.CEILING)
          .until(() -> isWritten(store, "room" + attempts.incrementAndGet()));
      assertThat(store.engine.verdict().kind()).isEqualTo(Kind.SOUND);
      assertThat(store.engine.pressure()).isEqualTo(StorePressure.NONE);
      assertThat(store.engine.counters().reopens()).isPositive();
      // The one that failed may be stored or not; none that was acknowledged is missing.
      assertThat(store.highest("p")).isBetween(acknowledged, acknowledged + 1);
      written = store.highest("p");
      assertThat(store.replay("p")).hasSize((int) written);
      writer = "w2";
      writeSome(store, 5);
    }
    try (TestStore store = new TestStore(directory, SMALL, NO_FLOOR)) {
      assertThat(store.replay("p")).hasSize((int) written);
      assertThat(store.engine.verdict().kind()).isEqualTo(Kind.SOUND);
    }
  }

  @Test
  @DisplayName("F11: data stops before votes do, and neither fails")
  void reserve_isKeptForVotes() throws IOException {
    try (TestStore store =
        new TestStore(
            directory, SMALL, "raft-actors.persistence.rocksdb.store.min-free-disk = 10 MiB")) {
      RocksDbStoreException refusal = writeUntilRefused(store);
      assertThat(refusal.reason()).isEqualTo(Reason.NO_SPACE);
      assertThat(store.engine.pressure()).isEqualTo(StorePressure.RESERVED_ONLY);
      for (int i = 0; i < 100; i++) {
        written++;
        store.written("p", "w", written, TestStore.reserved("vote " + i));
      }
      assertThat(store.engine.counters().failedBatches()).isZero();
      assertThat(store.replay("p")).hasSize((int) written);
    }
  }

  @Test
  @DisplayName("F11: a full disk at the start refuses to open, and opens when there is room")
  void store_refusesToOpen_whileTheDiskIsFull() throws IOException {
    new TestStore(directory, SMALL, NO_FLOOR).closeAfter(store -> writeSome(store, 20));
    Path ballast = disk.fill();
    try (TestStore store = new TestStore(directory, SMALL, NO_FLOOR)) {
      assertThatThrownBy(store.engine::awaitOpen)
          .isInstanceOfSatisfying(
              RocksDbStoreException.class,
              e -> {
                assertThat(e.reason()).isEqualTo(Reason.NO_SPACE);
                assertThat(e.verdict()).isEmpty();
              });
      assertThat(store.engine.verdict().kind()).isEqualTo(Kind.UNKNOWN);
      Files.delete(ballast);
      await().atMost(TestSystems.CEILING).until(() -> store.engine.verdict().kind() == Kind.SOUND);
      assertThat(store.replay("p")).hasSize(20);
    }
  }

  @Test
  @DisplayName("F11: a store whose own deleted files fill the disk opens")
  void store_opens_whenItsOwnDeletedFilesFillTheDisk() throws IOException {
    new TestStore(directory, SMALL, NO_FLOOR).closeAfter(store -> writeSome(store, 20));
    Path waiting = directory.resolve("000003.log" + GradualDeletion.SUFFIX);
    Files.move(disk.fill(), waiting);
    try (TestStore store = new TestStore(directory, SMALL, NO_FLOOR)) {
      store.engine.awaitOpen();
      assertThat(waiting).doesNotExist();
      assertThat(store.replay("p")).hasSize(20);
    }
  }

  @Test
  @OldForm
  void store_opensWithATornLog_whenItsOwnDeletedFilesFillTheDisk() throws IOException {
    Path crashed = disk.root().resolve("crashed");
    try (TestStore store = new TestStore(directory, SMALL, NO_FLOOR)) {
      writeSome(store, 5);
      TestStore.crashImage(directory, crashed);
    }
    TestStore.cutLog(crashed, 10);
    Path waiting = crashed.resolve("000003.log" + GradualDeletion.SUFFIX);
    Files.move(disk.fill(), waiting);
    try (TestStore store = new TestStore(crashed, SMALL, NO_FLOOR)) {
      store.engine.awaitOpen();
      assertThat(waiting).doesNotExist();
      assertThat(store.replay("p")).hasSize(4);
    }
  }

  @Test
  @DisplayName(
      "F14: a disk that refuses to be written to fails writes, acknowledges none, may recover")
  void writeError_failsTheWriteAndTheStoreOpensAgain() {
    try (TestStore store = new TestStore(directory, SMALL, NO_FLOOR)) {
      writeSome(store, 5);
      SmallDisk.limitFiles("110000");
      try {
        RocksDbStoreException failure = writeUntilRefused(store);
        assertThat(failure.reason()).isEqualTo(Reason.WRITE_FAILED);
        assertThat(store.engine.pressure()).isEqualTo(StorePressure.NONE);
      } finally {
        SmallDisk.limitFiles("unlimited");
      }
      store.engine.awaitOpen();
      assertThat(store.engine.verdict().kind()).isEqualTo(Kind.SOUND);
      assertThat(store.highest("p")).isBetween(written, written + 1);
      assertThat(store.replay("p")).hasSizeBetween((int) written, (int) written + 1);
    }
  }

  @Test
  @OldForm
  void rocksDb_doesNotResume_afterAFailedWrite() {
    try (TestStore store = new TestStore(directory, SMALL, NO_FLOOR);
        var options = DatabaseOptions.database(store.engine.settings(), store.engine.memory())) {
      var full = new Status(Status.Code.IOError, Status.SubCode.NoSpace, "");
      assertThat(options.listeners())
          .anyMatch(each -> !each.onErrorRecoveryBegin(BackgroundErrorReason.WRITE_CALLBACK, full));
    }
  }

  @Test
  void stalledWrite_fails_whenTheFlushFindsTheDiskFull() throws Exception {
    try (TestStore store = new TestStore(directory, SMALL, NO_FLOOR)) {
      store.engine.awaitOpen();
      Database database = store.engine.read("itself", db -> db);
      FutureTask<Boolean> writes = stalledWrites(database);
      disk.fill();
      try {
        database.rocks().continueBackgroundWork();
        assertThat(writes)
            .failsWithin(TestSystems.CEILING)
            .withThrowableOfType(ExecutionException.class)
            .withMessageContaining("No space");
      } finally {
        database.rocks().cancelAllBackgroundWork(false);
      }
    }
  }

  @Test
  void stalledWrite_fails_whenTheDatabaseCloses() throws Exception {
    try (TestStore store = new TestStore(directory, SMALL, NO_FLOOR)) {
      store.engine.awaitOpen();
      Database database = store.engine.read("itself", db -> db);
      FutureTask<Boolean> writes = stalledWrites(database);
      database.rocks().cancelAllBackgroundWork(false);
      assertThat(writes)
          .failsWithin(TestSystems.CEILING)
          .withThrowableOfType(ExecutionException.class);
    }
  }

  @Test
  void stalledWrite_isStored_onceTheFlushHasEnded() throws Exception {
    try (TestStore store = new TestStore(directory, SMALL, NO_FLOOR)) {
      store.engine.awaitOpen();
      Database database = store.engine.read("itself", db -> db);
      FutureTask<Boolean> writes = stalledWrites(database);
      database.rocks().continueBackgroundWork();
      assertThat(writes).succeedsWithin(TestSystems.CEILING);
      for (int i = 1; i <= 100; i++) {
        assertThat(database.rows().get(Family.JOURNAL, StoreKeys.of(1, i))).hasSize(RECORD);
      }
    }
  }

  @Test
  void writeThatWaitsForACompaction_isAnswered_whileTheDiskIsFull() throws Exception {
    try (TestStore store = new TestStore(directory, SMALL, NO_FLOOR)) {
      Database database = withOverlappingFiles(store);
      database.rocks().pauseBackgroundWork();
      var stopped =
          MutableColumnFamilyOptions.builder()
              .setLevel0FileNumCompactionTrigger(2)
              .setLevel0SlowdownWritesTrigger(2)
              .setLevel0StopWritesTrigger(2);
      database.rocks().setOptions(database.journal(), stopped.build());
      assertThat(database.rocks().getLongProperty("rocksdb.is-write-stopped")).isPositive();

      assertAnsweredOnAFullDisk(store, database, store.write("late", "w", 1, "event"));
    }
  }

  /** RocksDB tries to recover from the failed compaction, and meanwhile keeps its writers. */
  @Test
  @OldForm
  void writeThatWaitsForAFlush_isAnswered_afterACompactionFoundTheDiskFull() throws Exception {
    try (TestStore store = new TestStore(directory, SMALL, NO_FLOOR)) {
      Database database = withOverlappingFiles(store);
      Path ballast = disk.fill();
      assertThatThrownBy(() -> database.rocks().compactRange(database.journal()))
          .hasMessageContaining("No space");
      database.rocks().pauseBackgroundWork();
      Files.delete(ballast);
      CompletableFuture<?> writes = CompletableFuture.completedFuture(true);
      for (int i = 0; i < 100; i++) {
        String journal = "late" + i;
        writes = writes.thenCompose(done -> store.write(journal, "w", 1, "x".repeat(RECORD)));
      }
      await()
          .atMost(TestSystems.CEILING)
          .until(() -> database.rocks().getLongProperty("rocksdb.is-write-stopped") > 0);

      assertAnsweredOnAFullDisk(store, database, writes);
    }
  }

  @Test
  void writes_goOn_whileRocksDbSlowsThemDown() throws Exception {
    try (TestStore store = new TestStore(directory, NO_FLOOR)) {
      Database database = withOverlappingFiles(store);
      database.rocks().pauseBackgroundWork();
      var slow =
          MutableColumnFamilyOptions.builder()
              .setLevel0FileNumCompactionTrigger(2)
              .setLevel0SlowdownWritesTrigger(2);
      database.rocks().setOptions(database.journal(), slow.build());
      try {
        for (int i = 0; i < 5; i++) {
          store.written("late" + i, "w", 1, "x".repeat(10 * RECORD));
        }
        assertThat(database.rocks().getLongProperty("rocksdb.actual-delayed-write-rate"))
            .isPositive();
      } finally {
        database.rocks().continueBackgroundWork();
      }
    }
  }

  /** Makes two data files, which are too few to start a compaction. */
  private Database withOverlappingFiles(TestStore store) throws RocksDBException {
    writeSome(store, 5);
    Database database = store.engine.read("itself", db -> db);
    for (int file = 0; file < 2; file++) {
      database
          .rows()
          .write(List.of(Change.put(Family.JOURNAL, StoreKeys.of(1000, 1), new byte[RECORD])));
      store.flush();
    }
    return database;
  }

  /** Fills the disk, and lets the paused work of RocksDB find that out. */
  private void assertAnsweredOnAFullDisk(
      TestStore store, Database database, CompletableFuture<?> write) throws Exception {
    Path ballast = disk.fill();
    database.read(
        "its work",
        db -> {
          db.rocks().continueBackgroundWork();
          return true;
        });
    assertThat(write.handle((stored, failure) -> true)).succeedsWithin(TestSystems.CEILING);

    Files.delete(ballast);
    AtomicInteger attempts = new AtomicInteger();
    await()
        .atMost(TestSystems.CEILING)
        .ignoreException(RocksDbStoreException.class)
        .untilAsserted(
            () -> {
              assertThat(isWritten(store, "room" + attempts.incrementAndGet())).isTrue();
              assertThat(store.replay("p")).hasSize((int) written);
            });
  }

  /** Pauses the flushes, and fills the write buffers as a replay or a move of segments does. */
  private static FutureTask<Boolean> stalledWrites(Database database) throws RocksDBException {
    database.rocks().pauseBackgroundWork();
    Database.Reader<Boolean> work =
        db -> {
          for (int i = 1; i <= 100; i++) {
            db.rows()
                .write(List.of(Change.put(Family.JOURNAL, StoreKeys.of(1, i), new byte[RECORD])));
          }
          return true;
        };
    FutureTask<Boolean> writes = new FutureTask<>(() -> database.read("rows", work));
    new Thread(writes).start();
    await()
        .atMost(TestSystems.CEILING)
        .until(() -> database.rocks().getLongProperty("rocksdb.is-write-stopped") > 0);
    return writes;
  }

  private void writeSome(TestStore store, int records) {
    for (int i = 0; i < records; i++) {
      store.written("p", writer, written + 1, "x".repeat(RECORD));
      written++;
    }
  }

  private static boolean isWritten(TestStore store, String persistenceId) {
    try {
      store.written(persistenceId, "w", 1, "x".repeat(RECORD));
      return true;
    } catch (RocksDbStoreException e) {
      assertThat(e.reason())
          .isIn(Reason.WRITE_FAILED, Reason.NO_SPACE, Reason.UNAVAILABLE, Reason.IO);
      return false;
    }
  }

  private RocksDbStoreException writeUntilRefused(TestStore store) {
    for (int i = 0; i < 2000; i++) {
      try {
        writeSome(store, 1);
      } catch (RocksDbStoreException e) {
        return e;
      }
    }
    throw new AssertionError("The disk never filled up.");
  }
}
