package org.raftactors.persistence.rocksdb.internal;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.persistence.rocksdb.RocksDbStoreException.Reason;
import org.raftactors.persistence.rocksdb.internal.database.DirectoryCheck;

/** Needs of the store towards its system, and its words if they are not met. */
class SurroundingsTest {

  @TempDir Path temporary;

  @Test
  void directory_isRefused_whenRocksDbSpellsItDifferently() {
    Path directory = temporary.resolve("data-\uD83D\uDE00");
    try (TestStore store = new TestStore(directory)) {
      WriteOrderTest.assertRefused(store.write("p", "w", 1, "event"), Reason.DIRECTORY);
      assertThat(directory).doesNotExist();
    }
  }

  @Test
  void directoryNames_areComparedInTheEncodingOfTheSystem() {
    assertThat(DirectoryCheck.isSpelledAlike("/var/lib/store", ISO_8859_1)).isTrue();
    assertThat(DirectoryCheck.isSpelledAlike("/var/lib/gr\u00fcn", UTF_8)).isTrue();
    assertThat(DirectoryCheck.isSpelledAlike("/var/lib/gr\u00fcn", ISO_8859_1)).isFalse();
  }

  @Test
  @Tag("long")
  void killedProcess_leavesNoNativeLibraryInTheTemporaryFolder() throws IOException {
    assumeThat(NativeLibrary.MAPPED).exists();
    NativeLibrary.load();
    assertThat(Files.readAllLines(NativeLibrary.MAPPED, ISO_8859_1))
        .filteredOn(line -> line.contains("librocksdbjni"))
        .isNotEmpty()
        .allSatisfy(line -> assertThat(line).endsWith(" (deleted)"));
  }

  @Test
  void missingTemporaryFolder_isNamedWithItsSetting() {
    assertThat(
            NativeLibrary.failure(
                "java.io.tmpdir = /missing",
                new IllegalStateException(new IOException("No such file or directory"))))
        .contains("java.io.tmpdir = /missing", "No such file or directory", "-Djava.io.tmpdir");
  }

  @Test
  void missingSystemLibrary_isNamedWithItsPackage() {
    var linker =
        new UnsatisfiedLinkError(
            "/tmp/librocksdbjni1.so: Error loading shared library libstdc++.so.6: No such file");
    assertThat(NativeLibrary.failure("java.io.tmpdir = /tmp", linker))
        .contains("apk add libstdc++")
        .doesNotContain("tmpdir");
  }
}
