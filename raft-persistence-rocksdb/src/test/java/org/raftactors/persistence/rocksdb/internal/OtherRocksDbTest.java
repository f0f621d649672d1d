package org.raftactors.persistence.rocksdb.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.persistence.rocksdb.RocksDbStoreException;
import org.raftactors.persistence.rocksdb.RocksDbStoreException.Reason;
import org.raftactors.persistence.rocksdb.StoreVerdict.Kind;
import org.raftactors.persistence.rocksdb.internal.files.RocksDbVersion;
import org.raftactors.persistence.rocksdb.internal.files.StoreErrors;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/** A store that another version of RocksDB has written is refused, but never as damaged. */
@Tag("long")
class OtherRocksDbTest {

  private static final int FORMAT_FROM_END = 12;
  private static final String BUILT_WITH = RocksDbVersion.BUILT_WITH.toString();

  @TempDir Path directory;

  @Test
  void version_isThatOfTheBuild() {
    assertThat(RocksDbVersion.running()).isEqualTo(RocksDbVersion.BUILT_WITH);
  }

  @Test
  void oldVersion_isRefusedOnlyIfItCannotWork() {
    assertThat(new RocksDbVersion(9, 7, 3).tooOldFor(RocksDbVersion.LOWEST_FOR_LOGS).orElseThrow())
        .contains("has RocksDB 9.7.3", "org.rocksdb:rocksdbjni:" + BUILT_WITH, "raft-actors-bom");
    assertThat(new RocksDbVersion(10, 1, 3).tooOldFor(RocksDbVersion.LOWEST_FOR_LOGS)).isEmpty();
    assertThat(new RocksDbVersion(12, 0, 0).tooOldFor(RocksDbVersion.LOWEST_FOR_LOGS)).isEmpty();
  }

  @Test
  void laterFormat_isRefusedWithoutAChange_untilItCanBeRead() throws IOException {
    Path file = fill();
    assertThat(setFormat(file, 24)).as("the format of new files").isEqualTo(6);
    assertRefused("format_version 24", "that has written the store");

    pretendWriter("12.3.4");
    Map<Path, ByteBuffer> before = content();
    assertRefused("format_version 24", "org.rocksdb:rocksdbjni:12.3.4");
    assertThat(content()).isEqualTo(before);

    setFormat(file, 6);
    try (TestStore store = new TestStore(directory)) {
      assertThat(store.replay("p")).containsExactly("a");
    }
  }

  @Test
  void flippedBitOfTheFormat_isDamage() throws IOException {
    setFormat(fill(), 6 ^ 8);

    TestStore.assertRefused(directory, Kind.DAMAGED_FILES);
  }

  @Test
  void unknownContent_isDamage_unlessALaterVersionHasWrittenIt() throws IOException {
    fill();
    Files.writeString(directory.resolve("OPTIONS-999999.dbtmp"), "rocksdb_version=13.0.0");
    var unknownTag = error(Status.Code.Corruption, "VersionEdit: unknown tag");
    var checksum = error(Status.Code.Corruption, "block checksum mismatch");
    assertThat(StoreErrors.openingToRead(directory, unknownTag).reason())
        .isEqualTo(Reason.CORRUPTED);

    pretendWriter("12.3.4");

    assertThat(StoreErrors.openingToRead(directory, unknownTag))
        .hasMessageContainingAll("12.3.4", BUILT_WITH)
        .returns(Reason.CONFIGURATION, RocksDbStoreException::reason);
    assertThat(StoreErrors.openingToRead(directory, checksum).reason()).isEqualTo(Reason.CORRUPTED);
  }

  @Test
  void missingCompression_isNoDamage() {
    for (Status.Code code : List.of(Status.Code.NotSupported, Status.Code.Corruption)) {
      var missing = error(code, "Unsupported compression method for this build: ZSTD");

      assertThat(StoreErrors.isCorruption(missing)).isFalse();
      assertThat(StoreErrors.reading(directory, "events", missing))
          .hasMessageContainingAll("ZSTD", "org.rocksdb:rocksdbjni:" + BUILT_WITH)
          .returns(Reason.CONFIGURATION, RocksDbStoreException::reason);
    }
  }

  private Path fill() {
    try (TestStore store = new TestStore(directory)) {
      store.written("p", "w", 1, "a");
      store.checkpoint();
    }
    return TestStore.largest(directory, ".sst");
  }

  private void assertRefused(String... parts) {
    try (TestStore store = new TestStore(directory)) {
      assertThat(
              List.of(
                  catchThrowableOfType(RocksDbStoreException.class, store.engine::awaitOpen),
                  catchThrowableOfType(
                      RocksDbStoreException.class, () -> ReadOnlyStore.open(directory, directory))))
          .allSatisfy(
              refusal -> {
                assertThat(refusal.reason()).isEqualTo(Reason.CONFIGURATION);
                assertThat(refusal.getMessage())
                    .contains(parts)
                    .contains("has RocksDB " + BUILT_WITH)
                    .doesNotContain("damaged");
              });
      assertThat(store.engine.verdict().damaged()).isFalse();
    }
  }

  /** Returns the format that the file had. */
  private static int setFormat(Path file, int format) throws IOException {
    ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(file)).order(ByteOrder.LITTLE_ENDIAN);
    int before = bytes.getInt(bytes.limit() - FORMAT_FROM_END);
    Files.write(file, bytes.putInt(bytes.limit() - FORMAT_FROM_END, format).array());
    return before;
  }

  private void pretendWriter(String version) throws IOException {
    for (Path file : content().keySet()) {
      if (file.getFileName().toString().startsWith("OPTIONS-")) {
        Files.writeString(file, Files.readString(file).replace(BUILT_WITH, version));
      }
    }
  }

  private Map<Path, ByteBuffer> content() throws IOException {
    Map<Path, ByteBuffer> content = new TreeMap<>();
    try (Stream<Path> files = Files.list(directory)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        content.put(file, ByteBuffer.wrap(Files.readAllBytes(file)));
      }
    }
    return content;
  }

  private static RocksDBException error(Status.Code code, String text) {
    return new RocksDBException(new Status(code, Status.SubCode.None, text));
  }
}
