package org.raftactors.persistence.rocksdb.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The store in a directory that somebody else has made, and also uses. */
class SharedDirectoryTest {

  private static final String TEXT = "12:00:00 INFO a request was served\n".repeat(2000);

  private static final List<String> FOREIGN =
      List.of(
          "service.log",
          "._000008.log",
          "service.log.torn",
          "service.log.unreadable",
          "000008.log.1",
          "export.sst",
          "market.segment",
          "OPTIONS-copy-1",
          "MANIFEST-000005.bak");

  @TempDir Path directory;

  @Test
  void foreignFiles_neitherChangeNorStopTheStore() throws IOException {
    for (String name : FOREIGN) {
      Files.writeString(directory.resolve(name), TEXT);
    }
    for (int start = 1; start <= 6; start++) {
      try (TestStore store = new TestStore(directory)) {
        store.written("a", "writer", start, "event");
        store.flush();
        assertThat(store.replay("a")).hasSize(start);
        assertThat(store.engine.mayLackItsEnd()).isFalse();
      }
    }
    try (ReadOnlyStore store = ReadOnlyStore.open(directory, directory)) {
      assertThat(store.problems()).isEmpty();
    }
    FOREIGN.forEach(name -> assertThat(directory.resolve(name)).hasContent(TEXT));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "20270105.log",
        "1.log",
        "notes.trash",
        "7.sst",
        "LOG.old.17.gz",
        "LOG.1",
        "LOGBOOK"
      })
  void fileThatRocksDbWouldDelete_isNamedAndKept(String name) throws IOException {
    new TestStore(directory).closeAfter(store -> store.written("a", "writer", 1, "event"));
    Path file = Files.writeString(directory.resolve(name), TEXT);
    try (TestStore store = new TestStore(directory)) {
      assertThatThrownBy(store.engine::awaitOpen).hasMessageContainingAll(name, "Rename it");
    }
    assertThat(file).hasContent(TEXT);
  }

  @Test
  void ownFiles_areClosedToOthers_whileTheDirectoryKeepsItsMode() throws IOException {
    new TestStore(directory).closeAfter(store -> store.written("a", "writer", 1, "event"));
    Files.writeString(directory.resolve("notes.txt"), TEXT);
    for (Path file : files()) {
      Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));
    }
    Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));

    try (TestStore store = new TestStore(directory)) {
      store.written("a", "writer", 2, "event");
      assertThat(mode(directory.resolve("HIGH-WATER-MARK"))).isEqualTo("rw-------");
      store.checkpoint();
      store.flush();
      await().atMost(Duration.ofMinutes(3)).until(() -> readable().equals(List.of("notes.txt")));
      store.written("a", "writer", 3, "event");
    }

    assertThat(readable()).containsExactly("notes.txt");
    assertThat(mode(directory)).isEqualTo("rwxr-xr-x");
  }

  private List<String> readable() throws IOException {
    List<String> names = new ArrayList<>();
    for (Path file : files()) {
      try {
        if (!mode(file).endsWith("------")) {
          names.add(file.getFileName().toString());
        }
      } catch (NoSuchFileException e) {
        // RocksDB has deleted it since the listing.
      }
    }
    return names;
  }

  private static String mode(Path file) throws IOException {
    return PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
  }

  private List<Path> files() throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.toList();
    }
  }
}
