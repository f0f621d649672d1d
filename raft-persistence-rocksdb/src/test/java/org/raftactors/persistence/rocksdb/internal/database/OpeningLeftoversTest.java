package org.raftactors.persistence.rocksdb.internal.database;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Files of a failed opening go; those that the database knows stay. */
class OpeningLeftoversTest {

  @TempDir Path directory;
  private Path known;
  private Path made;
  private OpeningLeftovers leftovers;

  @BeforeEach
  void attempt() throws IOException {
    Files.writeString(directory.resolve("CURRENT"), "MANIFEST-000004\n");
    Files.writeString(directory.resolve("MANIFEST-000004"), "what there is");
    known = Files.writeString(directory.resolve("000007.sst"), "data");
    leftovers = OpeningLeftovers.before(directory);
    made = Files.writeString(directory.resolve("000010.sst"), "data");
  }

  @Test
  void dataFilesOfAFailedOpening_areRemoved() {
    leftovers.remove();
    assertThat(made).doesNotExist();
    assertThat(known).exists();
  }

  @Test
  void dataFiles_stay_whileAnotherProcessMayBeRecovering() throws IOException {
    try (FileChannel channel =
            FileChannel.open(
                directory.resolve("LOCK"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        FileLock lock = channel.lock()) {
      assertThat(lock.isValid()).isTrue();
      leftovers.remove();
      assertThat(made).exists();
    }
    leftovers.remove();
    assertThat(made).doesNotExist();
  }

  @Test
  void dataFiles_stay_ifTheManifestHasGrown() throws IOException {
    Files.writeString(directory.resolve("MANIFEST-000004"), " and more", StandardOpenOption.APPEND);
    leftovers.remove();
    assertThat(made).exists();
  }

  @Test
  void dataFiles_stay_ifThereIsANewManifest() throws IOException {
    Files.writeString(directory.resolve("MANIFEST-000009"), "what there is");
    Files.writeString(directory.resolve("CURRENT"), "MANIFEST-000009\n");
    leftovers.remove();
    assertThat(made).exists();
  }

  @Test
  void oldInfoLogs_areRemovedExceptTheNewest() throws IOException {
    for (int i = 10; i < 20; i++) {
      Files.writeString(directory.resolve("LOG.old.17000000" + i), "text");
    }
    leftovers.remove();
    assertThat(directory.resolve("LOG.old.1700000019")).exists();
    assertThat(directory.resolve("LOG.old.1700000010")).doesNotExist();
  }
}
