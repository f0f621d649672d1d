package org.raftactors.state.internal.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.StorageFailure;

/** Tests real RocksDB with the accidents that happen to the disks and folders of a node. */
@Tag("long")
class RocksAccidentsTest {

  private static final int MIB = 1 << 20;
  private static final long RESERVE = 64L * MIB;

  @TempDir Path directory;

  private final AtomicLong free = new AtomicLong(Long.MAX_VALUE / 4);
  private Path data;
  private Path state;
  private RocksStorage storage;
  private Database database;

  @BeforeEach
  void open() throws IOException {
    data = Files.createDirectory(directory.resolve("data"));
    Files.createFile(data.resolve("IDENTITY"));
    state = data.resolve("state");
    var settings = new RocksSettings(state, 16L * MIB, MIB, RESERVE, 0);
    storage = new RocksStorage(settings, null, free::get, false);
    database = storage.open();
  }

  @AfterEach
  void close() {
    database.close();
    storage.close();
  }

  /** The last file before the stop is flushed in the background, while the writer is slowed. */
  @Test
  void steadyWriter_failsInsteadOfHanging_whenCompactionsHaveNoRoom() {
    // There is room for a write buffer, but not for a compaction that includes the first file.
    put(0, 16 * MIB);
    database.flush();
    free.set(RESERVE + 12L * MIB);
    assertThat(storage.lacksRoom()).isFalse();
    for (int file = 2; file < Stalls.FILES_THAT_STOP; file++) {
      put(0, 100);
      database.flush();
    }
    Runnable writer =
        () -> {
          while (true) {
            put(0, MIB);
          }
        };

    assertThatThrownBy(
            () ->
                CompletableFuture.runAsync(writer, task -> new Thread(task).start())
                    .get(3, TimeUnit.MINUTES))
        .hasMessageContaining("no room to compact its files");
  }

  /** A call on a freed native object would end the process. */
  @Test
  void revokedCursorsAndViews_fail_whileTheNextOpeningWorks() {
    put(1, 10);
    database.flush();
    byte[] start = {};
    byte[] end = {-1};
    try (Database.View view = database.view();
        Reader.Cursor begun = view.cursor(start, end, false);
        Reader.Cursor unused = database.cursor(start, end, true)) {
      assertThat(begun.next()).isTrue();

      database.revoke();
      database = storage.open();

      assertThat(unused.deletionsPassed()).isNotNegative();
      assertThatThrownBy(unused::next).isInstanceOf(StorageFailure.class);
      assertThatThrownBy(begun::key).isInstanceOf(StorageFailure.class);
      assertThatThrownBy(begun::value).isInstanceOf(StorageFailure.class);
      assertThatThrownBy(() -> view.get(start)).isInstanceOf(StorageFailure.class);
    }
    try (Reader.Cursor rows = database.cursor(start, end, false)) {
      assertThat(rows.next()).isTrue();
    }
  }

  @Test
  void movedDataDirectory_isNotMadeAgain() throws IOException {
    put(1, 10);
    database.flush();
    Path elsewhere = Files.move(data, directory.resolve("elsewhere"));
    put(2, 10);
    assertThatThrownBy(database::flush).isInstanceOf(StorageFailure.class);
    database.close();
    storage.setAside();

    assertThatThrownBy(() -> database = storage.open())
        .hasMessageContaining("deleted, moved or unmounted");
    assertThat(data).doesNotExist();

    Files.move(elsewhere, data);
    database = storage.open();
    assertThat(database.get(key(1))).hasSize(10);
  }

  @Test
  void deletedStateFolder_isDamageAndIsMadeAgain() throws IOException {
    put(1, 10);
    Folders.delete(state);

    assertThatThrownBy(database::flush)
        .satisfies(failure -> assertThat(Fault.of(failure)).isEqualTo(Fault.DAMAGED));
    database.close();
    storage.setAside();
    database = storage.open();
    assertThat(database.get(key(1))).isNull();
  }

  @Test
  void linkAsTheStateFolder_survivesARepair() throws IOException {
    database.close();
    Path volume = Files.move(state, directory.resolve("volume"));
    Files.createSymbolicLink(state, volume);
    storage.open().close();
    storage.setAside();
    database = storage.open();
    storage.deleteDamaged();

    assertThat(state).isSymbolicLink();
    assertThat(volume.resolve("current/CURRENT")).exists();
  }

  @Test
  void manyOpenings_leaveFewFiles() throws IOException {
    for (int opening = 0; opening < 20; opening++) {
      database.close();
      database = storage.open();
    }

    try (Stream<Path> files = Files.list(state.resolve("current"))) {
      assertThat(files).hasSizeLessThan(16);
    }
  }

  private void put(int row, int bytes) {
    byte[] value = new byte[bytes];
    new SplittableRandom(row).nextBytes(value);
    try (Database.Batch batch = database.batch()) {
      batch.put(key(row), value);
      batch.write();
    }
  }

  private static byte[] key(int row) {
    return ByteBuffer.allocate(Integer.BYTES).putInt(row).array();
  }
}
