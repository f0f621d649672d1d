package org.raftactors.persistence.rocksdb.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.raftactors.persistence.rocksdb.OldForm;
import org.raftactors.persistence.rocksdb.RocksDbStoreException;
import org.raftactors.persistence.rocksdb.RocksDbStoreException.Reason;
import org.raftactors.persistence.rocksdb.TestSystems;
import org.raftactors.persistence.rocksdb.internal.database.LogCheck;
import org.raftactors.persistence.rocksdb.internal.files.FileProblem;
import org.raftactors.persistence.rocksdb.internal.files.MarkFile;
import org.rocksdb.FlushOptions;

/** Damage when two write-ahead logs are alive, because one column family still needs the older. */
@OldForm
@Tag("long")
class SeveralLogsTest {

  private static final int EVENTS = 100;

  @TempDir Path temporary;
  private Path image;
  private Path marked;
  private Path older;
  private Path newer;

  @BeforeEach
  void crash() throws IOException {
    Path directory = temporary.resolve("store");
    image = temporary.resolve("image");
    try (TestStore store = new TestStore(directory, TestStore.NO_MARKS)) {
      for (int i = 1; i <= EVENTS; i++) {
        store.written("p", "w", i, "event-" + i + ":" + "x".repeat(500));
        if (i == EVENTS / 2) {
          store.change(
              db -> {
                try (FlushOptions options = new FlushOptions()) {
                  db.rocks().flush(options, db.journal());
                }
                return true;
              });
        }
      }
      TestStore.crashImage(directory, image);
      TestSystems.await(store.engine.syncMark());
      marked = TestStore.crashImage(directory, temporary.resolve("marked"));
    }
    try (Stream<Path> files = Files.list(image)) {
      List<Path> logs = files.filter(file -> file.toString().endsWith(".log")).sorted().toList();
      assertThat(logs).hasSize(2);
      older = logs.get(0);
      newer = logs.get(1);
    }
  }

  @Test
  void undamagedLogs_haveEverything() {
    try (TestStore store = new TestStore(image)) {
      assertThat(store.replay("p")).hasSize(EVENTS);
    }
  }

  @Test
  void store_refusesToOpen_withAFlippedBitInTheOlderLog() {
    TestStore.flipBitBehind(older, "event-20:");
    assertRefusesToOpen();
  }

  @Test
  void store_refusesToOpen_withAFlippedBitInTheNewerLog() {
    TestStore.flipBitBehind(newer, "event-70:");
    assertRefusesToOpen();
  }

  @Test
  @DisplayName("F9: an older log vanished")
  void store_refusesToOpen_withoutTheOlderLog() throws IOException {
    Files.delete(older);
    assertRefusesToOpen();
  }

  @Test
  @DisplayName("F9: the youngest log vanished: only the mark notices")
  void lossOfTheNewerLog_isNoticedByTheMarkOnly() throws IOException {
    Files.delete(newer);
    try (TestStore store = new TestStore(image)) {
      // RocksDB does not track its youngest log: without a mark this loss is silent.
      assertThat(store.replay("p")).hasSize(EVENTS / 2);
    }
    Files.delete(marked.resolve(newer.getFileName()));
    image = marked;
    assertRefusesToOpen();
  }

  @Test
  void store_refusesToOpen_withATruncatedOlderLog() throws IOException {
    cut(older, 100);
    assertRefusesToOpen();
  }

  @Test
  void tornEndOfTheNewerLog_isAccepted() throws IOException {
    cut(newer, 100);
    try (TestStore store = new TestStore(image)) {
      assertThat(store.replay("p")).hasSize(EVENTS - 1);
    }
  }

  /** A flush that has waited behind a failing write leaves these files, and so does a real loss. */
  @ParameterizedTest
  @ValueSource(ints = {0, 20})
  void failedWriteBeforeAnUnusedLog_isAccepted_unlessTheMarkCoversIt(int bytesWritten)
      throws IOException {
    Path directory = temporary.resolve("failed");
    Path unmarked = temporary.resolve("unmarked");
    try (TestStore store = new TestStore(directory, TestStore.NO_MARKS);
        FlushOptions noWait = new FlushOptions().setWaitForFlush(false)) {
      store.written("p", "w", 1, "acknowledged");
      Path log = LogCheck.logs(directory).get(0);
      long end = Files.size(log) + bytesWritten;
      store.written("p", "w", 2, "failed");
      store.change(
          db -> {
            db.rocks().pauseBackgroundWork();
            db.rocks().flush(noWait, db.journal());
            TestStore.crashImage(directory, unmarked);
            db.rocks().continueBackgroundWork();
            return true;
          });
      Path torn = unmarked.resolve(log.getFileName());
      cut(torn, (int) (Files.size(torn) - end));
    }
    image = TestStore.crashImage(unmarked, temporary.resolve("lost"));
    Files.write(image.resolve(MarkFile.FILE), Files.readAllBytes(directory.resolve(MarkFile.FILE)));
    assertRefusesToOpen();

    try (ReadOnlyStore files = ReadOnlyStore.open(unmarked, unmarked)) {
      assertThat(files.problems()).noneMatch(FileProblem::damage);
      assertThat(files.mayLackItsEnd()).isTrue();
    }
    try (TestStore store = new TestStore(unmarked)) {
      assertThat(store.replay("p")).containsExactly("acknowledged");
      assertThat(store.engine.mayLackItsEnd()).isTrue();
    }
  }

  private static void cut(Path file, int bytes) throws IOException {
    try (SeekableByteChannel channel = Files.newByteChannel(file, StandardOpenOption.WRITE)) {
      channel.truncate(channel.size() - bytes);
    }
  }

  private void assertRefusesToOpen() {
    try (TestStore store = new TestStore(image)) {
      assertThatThrownBy(store.engine::awaitOpen)
          .isInstanceOfSatisfying(
              RocksDbStoreException.class, e -> assertThat(e.reason()).isEqualTo(Reason.CORRUPTED))
          .hasMessageContaining(image.toString());
    }
  }
}
