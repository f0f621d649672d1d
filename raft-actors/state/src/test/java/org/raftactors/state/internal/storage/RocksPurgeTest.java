package org.raftactors.state.internal.storage;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A purge removes a deleted row from the real files, or says what keeps the row there. */
class RocksPurgeTest {

  private static final byte[] KEY = {5};
  private static final byte[] OTHER_KEY = {6};

  @TempDir Path directory;

  /** Random bytes, which no compression changes. */
  private final byte[] secret = new byte[4096];

  private RocksStorage storage;
  private Database database;

  @BeforeEach
  void open() throws IOException {
    new SplittableRandom(1).nextBytes(secret);
    storage =
        new RocksStorage(
            new RocksSettings(directory.resolve("state"), 16 << 20, 4 << 20, 0, 0), null);
    database = storage.open();
    try (Database.Batch batch = database.batch()) {
      batch.put(KEY, secret);
      batch.put(OTHER_KEY, OTHER_KEY);
      batch.write();
    }
    database.flush();
    assertThat(isInAFile()).isTrue();
  }

  @AfterEach
  void close() {
    database.close();
    storage.close();
  }

  @Test
  void purge_waitsForAnEarlierView() throws IOException {
    Database.View earlier = database.view();
    delete();
    Supplier<String> purge = storage.purge();

    try (Database.View later = database.view()) {
      assertThat(purge.get()).contains("began earlier");
      assertThat(earlier.get(KEY)).isEqualTo(secret);
      earlier.close();

      assertThat(purge.get()).isEmpty();
      assertThat(isInAFile()).isFalse();
      assertThat(later.get(OTHER_KEY)).isEqualTo(OTHER_KEY);
    }
  }

  @Test
  void purge_waitsForACursorThatKeepsAFile() throws IOException {
    Reader.Cursor cursor = database.cursor(KEY, OTHER_KEY, false);
    assertThat(cursor.next()).isTrue();
    delete();
    Supplier<String> purge = storage.purge();

    assertThat(purge.get()).contains("has not yet deleted");
    cursor.close();

    assertThat(purge.get()).isEmpty();
    assertThat(isInAFile()).isFalse();
  }

  @Test
  void purge_namesADamagedDatabase() throws IOException {
    database.close();
    storage.setAside();
    database = storage.open();

    assertThatThrownBy(storage.purge()::get).hasMessageContaining("damaged");
    storage.deleteDamaged();

    assertThat(storage.purge().get()).isEmpty();
    assertThat(isInAFile()).isFalse();
  }

  private void delete() {
    try (Database.Batch batch = database.batch()) {
      batch.delete(KEY);
      batch.write();
    }
  }

  private boolean isInAFile() throws IOException {
    String part = new String(secret, 100, 32, ISO_8859_1);
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        if (new String(Files.readAllBytes(file), ISO_8859_1).contains(part)) {
          return true;
        }
      }
    }
    return false;
  }
}
