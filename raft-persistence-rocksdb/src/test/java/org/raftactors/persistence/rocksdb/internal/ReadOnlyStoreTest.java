package org.raftactors.persistence.rocksdb.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.raftactors.persistence.rocksdb.OldForm;
import org.raftactors.persistence.rocksdb.RocksDbStoreException;
import org.raftactors.persistence.rocksdb.StoreVerdict;
import org.raftactors.persistence.rocksdb.internal.database.DirectoryCheck;
import org.raftactors.persistence.rocksdb.internal.files.DamageFlag;
import org.raftactors.persistence.rocksdb.internal.files.FileProblem;
import org.raftactors.persistence.rocksdb.internal.files.LogScan;
import org.raftactors.persistence.rocksdb.internal.files.MarkFile;

/**
 * Real files, as a stop, a crash and a failing disk leave them. Each reading is checked to change
 * none.
 */
@OldForm
class ReadOnlyStoreTest {

  private static final int EVENTS = 20;

  @TempDir static Path source;
  @TempDir Path directory;

  @BeforeAll
  static void write() {
    try (TestStore store =
        new TestStore(
            source.resolve("stopped"),
            TestStore.NO_MARKS,
            OldForm.SETTING,
            "raft-actors.persistence.rocksdb.store.compression = none")) {
      for (int i = 1; i <= EVENTS; i++) {
        String event = "event-" + i + ":" + "x".repeat(10_000);
        store.written("a", "w", i, i == EVENTS - 1 ? TestStore.marked(event) : event);
      }
      TestStore.crashImage(source.resolve("stopped"), source.resolve("crashed"));
    }
  }

  private void copy(String image) {
    TestStore.crashImage(source.resolve(image), directory);
  }

  private void read(Consumer<ReadOnlyStore> check) throws Exception {
    Map<Path, String> before = hashes();
    try (ReadOnlyStore store = ReadOnlyStore.open(directory, directory)) {
      check.accept(store);
    }
    assertThat(hashes()).isEqualTo(before);
  }

  private Map<Path, String> hashes() throws Exception {
    Map<Path, String> hashes =
        new TreeMap<>(Map.of(directory, Files.getLastModifiedTime(directory).toString()));
    try (Stream<Path> files = Files.list(directory)) {
      for (Path file : files.toList()) {
        hashes.put(
            file,
            HexFormat.of()
                .formatHex(MessageDigest.getInstance("SHA-256").digest(Files.readAllBytes(file))));
      }
    }
    return hashes;
  }

  private static List<Long> events(ReadOnlyStore store) {
    List<Long> found = new ArrayList<>();
    store.events("a", 1, event -> found.add(event.sequenceNr()));
    return found;
  }

  private static Stream<Path> damaged(List<FileProblem> problems) {
    return problems.stream().filter(FileProblem::damage).map(FileProblem::file);
  }

  @ParameterizedTest
  @ValueSource(strings = {"stopped", "crashed"})
  void store_showsAllEvents(String image) throws Exception {
    copy(image);
    read(
        store -> {
          assertThat(store.persistenceIds()).containsExactly("a");
          assertThat(events(store)).hasSize(EVENTS);
          assertThat(store.problems()).isEmpty();
          assertThat(store.verifyFiles()).isEmpty();
          assertThat(store.verify("a")).isEmpty();
        });
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void tornEnd_isLeftOutAsAStartDoes(boolean unreadable) throws Exception {
    copy("crashed");
    if (unreadable) {
      TestStore.flipBitBehind(TestStore.largest(directory, ".log"), "event-20:");
    } else {
      TestStore.cutLog(directory, 100);
    }
    read(
        store -> {
          assertThat(events(store)).hasSize(EVENTS - 1);
          assertThat(store.problems()).extracting(FileProblem::damage).containsExactly(false);
          assertThat(store.mayLackItsEnd()).isEqualTo(unreadable);
        });
  }

  @Test
  void mark_showsALogThatWasCutOff() throws Exception {
    copy("crashed");
    TestStore.cutLog(directory, 30_000);
    read(
        store ->
            assertThat(damaged(store.problems()))
                .containsExactly(directory.resolve(MarkFile.FILE)));
  }

  @Test
  void missingMarkAndRaisedFlag_areDamage() throws Exception {
    copy("stopped");
    Files.delete(directory.resolve(MarkFile.FILE));
    DamageFlag.raise(directory, "a test");
    read(
        store ->
            assertThat(damaged(store.problems()))
                .containsExactly(
                    directory.resolve(DamageFlag.FILE), directory.resolve(MarkFile.FILE)));
  }

  @Test
  void damagedLog_isNamedAndReadUpToThere() throws Exception {
    copy("crashed");
    Path log = TestStore.largest(directory, ".log");
    TestStore.flipBitBehind(log, "event-8:");
    read(
        store -> {
          assertThat(damaged(store.problems())).contains(log);
          assertThat(events(store)).hasSize(7);
        });
  }

  @ParameterizedTest
  @ValueSource(longs = {10, EVENTS})
  void damagedDataFile_isNamedAndReadUpToThere(long event) throws Exception {
    copy("stopped");
    Path file = TestStore.largest(directory, ".sst");
    TestStore.flipBitBehind(file, "event-" + event + ":");
    read(
        store -> {
          assertThat(damaged(store.verifyFiles())).containsExactly(file);
          long first = store.verify("a").orElseThrow().sequenceNr();
          assertThat(first).as("the first event of its block").isBetween(event - 3, event);
          assertThat(store.fileOf("a", first)).isEqualTo(file);
          List<ReadOnlyStore.Serialized> before = new ArrayList<>();
          assertThatThrownBy(() -> store.events("a", 1, before::add))
              .isInstanceOf(RocksDbStoreException.class);
          assertThat(before).hasSize((int) first - 1);
        });
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void missingFile_isNamed(boolean manifest) throws Exception {
    copy("stopped");
    Path file =
        manifest
            ? DirectoryCheck.manifest(directory).orElseThrow()
            : TestStore.largest(directory, ".sst");
    Files.delete(file);
    assertThatThrownBy(() -> ReadOnlyStore.open(directory, directory))
        .hasMessageContaining(file.toString())
        .isInstanceOfSatisfying(
            RocksDbStoreException.class,
            e -> assertThat(e.reason()).isEqualTo(RocksDbStoreException.Reason.CORRUPTED));
  }

  @Test
  void flippedTypeInTheManifest_isRefusedByAStartAndByAReader() throws Exception {
    copy("stopped");
    Path manifest = directory.resolve(Files.readString(directory.resolve("CURRENT")).strip());
    byte[] bytes = Files.readAllBytes(manifest);
    int second =
        LogScan.HEADER
            + ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN).getShort(LogScan.LENGTH_AT);
    bytes[second + LogScan.TYPE_AT] ^= 4;
    Files.write(manifest, bytes);
    assertThatThrownBy(() -> ReadOnlyStore.open(directory, directory))
        .hasMessageContaining(manifest.getFileName() + " is damaged");
    TestStore.assertRefused(directory, StoreVerdict.Kind.DAMAGED_FILES);
  }

  @Test
  void tornEnd_isLeftOut_whenItLooksLikeARecycledLog() throws Exception {
    copy("crashed");
    byte[] end = new byte[100];
    Arrays.fill(end, (byte) 5);
    Files.write(TestStore.largest(directory, ".log"), end, StandardOpenOption.APPEND);
    read(
        store -> {
          assertThat(events(store)).hasSize(EVENTS);
          assertThat(store.problems()).extracting(FileProblem::damage).containsExactly(false);
        });
  }

  @Test
  void runningStore_isRefused() {
    try (TestStore running = new TestStore(directory)) {
      running.written("a", "w", 1, "one");
      assertThatThrownBy(() -> ReadOnlyStore.open(directory, directory))
          .hasMessageContaining("in use by this process");
    }
  }

  @Test
  void emptyDirectory_staysEmpty() {
    assertThatThrownBy(() -> ReadOnlyStore.open(directory, directory))
        .hasMessageContaining("holds no store");
    assertThat(directory).isEmptyDirectory();
  }
}
