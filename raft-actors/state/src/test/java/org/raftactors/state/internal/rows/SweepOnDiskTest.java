package org.raftactors.state.internal.rows;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.state.internal.storage.Database;
import org.raftactors.state.internal.storage.Reader;
import org.raftactors.state.internal.storage.RocksSettings;
import org.raftactors.state.internal.storage.RocksStorage;
import org.raftactors.state.internal.storage.SimulatedRoom;

/** Tests which files of real RocksDB an opening deletes. */
@Tag("long")
class SweepOnDiskTest {

  private static final int MIB = 1 << 20;
  private static final long RESERVE = 256L * MIB;
  private static final int ROWS = 16;

  @TempDir Path directory;

  private final AtomicLong free = new AtomicLong(Long.MAX_VALUE / 4);
  private RocksStorage storage;
  private Database database;

  @BeforeEach
  void open() {
    var settings = new RocksSettings(directory, 64L * MIB, 16L * MIB, RESERVE, 0);
    storage = SimulatedRoom.storage(settings, free::get);
    database = storage.open();
  }

  @AfterEach
  void close() {
    database.close();
    storage.close();
  }

  @Test
  void opening_givesBackTheSpaceOfDeletedRows_withoutRoomForACompaction() {
    load(1);
    load(2);
    database.flush();
    free.set(RESERVE - 1);
    assertThat(storage.lacksRoom()).isTrue();
    try (Database.Batch batch = database.batch()) {
      ReplicaRecord record = new ReplicaRecord(1, 7, 0, ReplicaRecord.NO_DIGEST, Spaces.of(1));
      batch.put(Layout.record("c|1|1"), record.encode());
      batch.deleteRange(Layout.start(2, 0), Layout.end(2, -1));
      batch.write();
    }
    database.flush();
    long before = storage.figures().diskBytes();
    assertThat(before).as("with the ingested files").isGreaterThan(2L * ROWS * MIB);

    reopen();

    assertThat(storage.figures().diskBytes()).isLessThan(before - 10L * MIB);
    assertThat(rows(1)).isEqualTo(ROWS);
    assertThat(rows(2)).isZero();
  }

  @Test
  void opening_keepsTheFilesOfAnUnreadableRecord_whileItsDeletionIsNotDurable() {
    load(1);
    try (Database.Batch batch = database.batch()) {
      batch.put(Layout.record("c|1|1"), new byte[] {99});
      batch.write();
    }
    database.flush();

    reopen();
    database.close();
    database = storage.open();

    assertThat(database.get(Layout.record("c|1|1"))).isNotNull();
    assertThat(rows(1)).isEqualTo(ROWS);
  }

  private void reopen() {
    database.close();
    database = storage.open();
    Catalog.open(database, () -> 0, new SplittableRandom(1));
  }

  private void load(long space) {
    byte[] value = new byte[MIB];
    new SplittableRandom(space).nextBytes(value);
    try (Database.Load load = database.load()) {
      for (int row = 0; row < ROWS; row++) {
        load.add(Layout.prefix(space, row, new byte[] {'k'}), value);
      }
      load.finish();
    }
  }

  private int rows(long space) {
    int count = 0;
    try (Reader.Cursor rows =
        database.cursor(Layout.start(space, 0), Layout.end(space, -1), false)) {
      while (rows.next()) {
        count++;
      }
    }
    return count;
  }
}
