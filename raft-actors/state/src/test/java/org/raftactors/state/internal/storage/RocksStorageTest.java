package org.raftactors.state.internal.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.StorageFailure;
import org.raftactors.persistence.rocksdb.RocksDbMemorySetup;
import org.rocksdb.LRUCache;
import org.rocksdb.WriteBufferManager;

/** Tests the storage against real RocksDB. Most tests simulate the figure of the free space. */
@Tag("long")
class RocksStorageTest {

  private static final int MIB = 1 << 20;
  private static final int VALUE = 4096;
  private static final int ROWS_IN_A_MIB = MIB / VALUE;
  private static final long RESERVE = 64L * MIB;

  @TempDir Path directory;

  private final AtomicLong free = new AtomicLong(Long.MAX_VALUE / 4);
  private RocksSettings settings;
  private RocksStorage storage;
  private Database database;

  @BeforeEach
  void open() {
    settings = new RocksSettings(directory.resolve("state"), 16L * MIB, 4L * MIB, RESERVE, 0);
    storage = new RocksStorage(settings, null, free::get, false);
    database = storage.open();
  }

  @AfterEach
  void close() {
    database.close();
    storage.close();
  }

  @Test
  void closing_keepsOnlyWhatWasFlushed() {
    put(1, 0, 3);
    database.flush();
    put(1, 3, 5);
    reopen();

    assertThat(rows(database, 1, false)).containsExactly(0, 1, 2);
    assertThat(rows(database, 1, true)).containsExactly(2, 1, 0);
    assertThat(database.get(key(1, 2))).isEqualTo(value(2));
    assertThat(storage.figures().flushes()).isEqualTo(1);
    assertThat(storage.figures().diskBytes()).isGreaterThan(3L * VALUE);
    assertThat(storage.figures().cacheMisses()).isPositive();
  }

  @Test
  void laterFormat_isNoDamage() throws IOException {
    load(1, 12 * ROWS_IN_A_MIB);
    put(2, 0, 1);
    database.flush();
    database.close();
    for (Path file : files("current", ".sst")) {
      byte[] bytes = Files.readAllBytes(file);
      int format = bytes.length - 12;
      assertThat(bytes[format]).isEqualTo((byte) 6);
      bytes[format] = 24;
      Files.write(file, bytes);

      assertThatThrownBy(storage::open)
          .hasMessageContainingAll("This application has RocksDB", "format_version 24")
          .matches(failure -> Fault.of(failure) == Fault.OTHER);

      bytes[format] = 6;
      Files.write(file, bytes);
    }
    assertThat(files("current", ".sst")).hasSizeGreaterThan(1);
    database = storage.open();
    assertThat(rows(database, 2, false)).containsExactly(0);
  }

  @Test
  void smallLoads_makeNoFiles() throws IOException {
    for (int space = 1; space <= 200; space++) {
      load(space, 1);
    }

    assertThat(files("current", ".sst")).isEmpty();
    assertThat(rows(database, 200, false)).containsExactly(0);
  }

  @Test
  void largeLoad_isIngestedAndDurableWithTheNextBatch() throws IOException {
    load(1, 12 * ROWS_IN_A_MIB);
    put(2, 0, 1);
    database.flush();
    assertThat(storage.figures().flushes()).isLessThanOrEqualTo(2);
    assertThat(files("loads", "")).isEmpty();
    reopen();

    assertThat(rows(database, 1, false)).hasSize(12 * ROWS_IN_A_MIB);
  }

  @Test
  void abandonedLoad_leavesNoFile() throws IOException {
    try (Database.Load load = database.load()) {
      for (int row = 0; row < 5 * ROWS_IN_A_MIB; row++) {
        load.add(key(1, row), value(row));
      }
      assertThat(files("loads", "")).hasSize(1);
    }
    assertThat(files("loads", "")).isEmpty();
  }

  @Test
  void reclaim_givesBackTheSpaceOfARange() throws IOException {
    put(1, 0, 2 * ROWS_IN_A_MIB);
    load(2, 12 * ROWS_IN_A_MIB);
    put(3, 0, 10);
    database.flush();
    drop(2);
    storage.reclaim();

    assertThat(Folders.bytes(settings.directory())).isLessThan(3L * MIB);
    reopen();
    assertThat(rows(database, 1, false)).hasSize(2 * ROWS_IN_A_MIB);
    assertThat(rows(database, 2, false)).isEmpty();
    assertThat(rows(database, 3, false)).hasSize(10);
  }

  @Test
  void reclaim_givesBackTheSpaceOfManySmallRanges() throws IOException {
    for (int space = 1; space <= 100; space++) {
      put(space, 0, 8);
    }
    database.flush();
    for (int space = 1; space <= 90; space++) {
      drop(space);
    }
    storage.reclaim();

    assertThat(Folders.bytes(settings.directory())).isLessThan(MIB);
    assertThat(rows(database, 91, false)).hasSize(8);
  }

  @Test
  void reclaim_givesBackSpace_withoutRoomForACompaction() throws IOException {
    load(1, 16 * ROWS_IN_A_MIB);
    database.flush();
    free.set(RESERVE - MIB);
    assertThat(storage.lacksRoom()).isTrue();
    drop(1);
    storage.reclaim();

    assertThat(Folders.bytes(settings.directory())).isLessThan(5L * MIB);
  }

  @Test
  void view_keepsItsRows_whileTheirRangeIsReclaimed() {
    load(1, 12 * ROWS_IN_A_MIB);
    database.flush();
    try (Database.View view = database.view()) {
      drop(1);
      storage.reclaim();
      assertThat(rows(view, 1, false).size()).isEqualTo(12 * ROWS_IN_A_MIB);
    }
    storage.reclaim();

    assertThat(storage.figures().diskBytes()).isLessThan(MIB);
  }

  @Test
  void reclaim_dropsNoFile_beforeTheDeletionIsDurable() {
    load(1, 12 * ROWS_IN_A_MIB);
    database.flush();
    drop(1);
    free.set(RESERVE / 2);
    assertFails(Fault.FULL, storage::reclaim);
    reopen();

    assertThat(rows(database, 1, false).size()).isEqualTo(12 * ROWS_IN_A_MIB);
  }

  @Test
  void rows_leaveTheReserveToTheLogs() throws IOException {
    free.set(RESERVE - 1);
    put(1, 0, 10);
    assertFails(Fault.FULL, () -> put(1, 10, 8 * ROWS_IN_A_MIB));
    assertFails(Fault.FULL, () -> load(2, 1));
    free.set(RESERVE / 2);
    assertFails(Fault.FULL, database::flush);
    assertThat(files("current", ".sst")).isEmpty();
    assertThat(database.get(key(1, 9))).isEqualTo(value(9));

    free.set(100 * RESERVE);
    put(1, 10, 8 * ROWS_IN_A_MIB);
    database.flush();
    assertThat(storage.lacksRoom()).isFalse();
  }

  @Test
  void largeLoad_leavesAWriteBufferOfRoomToOtherReplicas() {
    Room room = new Room(settings, free::get, () -> 0);
    free.set(RESERVE + 3L * MIB);

    room.admitLoad(VALUE, MIB);
    assertFails(Fault.FULL, () -> room.admitLoad(VALUE, 100L * MIB));
    free.set(RESERVE + 5L * MIB);
    room.admitLoad(VALUE, 100L * MIB);
  }

  @Test
  void write_failsInsteadOfWaiting_whenCompactionsHaveNoRoom() {
    // A flush fits, but a compaction does not, so the files pile up until RocksDB stops writers.
    free.set(RESERVE - 1);
    assertThatThrownBy(
            () -> {
              for (int round = 0; round < 100; round++) {
                put(1, 0, 2);
                database.flush();
              }
            })
        .hasMessageContaining("no room to compact its files");
  }

  @Test
  void diskWithoutAFreeByte_isFullAndLosesNothingThatWasFlushed() throws Exception {
    Path disk = Files.createDirectory(directory.resolve("disk"));
    assumeTrue(
        run("mount", "-t", "tmpfs", "-o", "size=16m", "tmpfs", disk.toString()),
        "no right to mount a file system");
    try {
      close();
      // Without a reserve, and with a wrong figure of the free space, RocksDB itself must fail.
      settings = new RocksSettings(disk.resolve("state"), 16L * MIB, 4L * MIB, 0, 0);
      storage = new RocksStorage(settings, null, free::get, false);
      database = storage.open();
      put(1, 0, 10);
      database.flush();
      Path ballast = disk.resolve("ballast");
      assertThatThrownBy(() -> Files.write(ballast, new byte[16 * MIB]))
          .isInstanceOf(IOException.class);

      assertFails(Fault.FULL, () -> put(2, 0, 20 * ROWS_IN_A_MIB));
      assertFails(Fault.FULL, database::flush);
      assertFails(Fault.FULL, this::reopen);
      Files.delete(ballast);
      database = storage.open();
      assertThat(rows(database, 1, false)).hasSize(10);
      assertFails(Fault.FULL, () -> load(3, 32 * ROWS_IN_A_MIB));
    } finally {
      close();
      assertThat(run("umount", "-l", disk.toString())).isTrue();
    }
  }

  private static boolean run(String... command) throws InterruptedException {
    try {
      ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
      return builder.redirectOutput(ProcessBuilder.Redirect.DISCARD).start().waitFor() == 0;
    } catch (IOException e) {
      return false;
    }
  }

  @Test
  void damagedBlock_failsReadsAndScans() throws IOException {
    put(1, 0, 100);
    database.flush();
    database.close();
    Path file = files("current", ".sst").get(0);
    byte[] bytes = Files.readAllBytes(file);
    bytes[50 * VALUE + VALUE / 2] ^= 1;
    Files.write(file, bytes);
    database = storage.open();

    assertFails(Fault.DAMAGED, () -> rows(database, 1, false));
    assertFails(Fault.DAMAGED, () -> rows(database, 1, true));
    assertFails(Fault.DAMAGED, () -> database.get(key(1, 50)));
  }

  @Test
  void lostFile_isDamage() throws IOException {
    for (String lost : List.of(".sst", "CURRENT", "MANIFEST")) {
      put(1, 0, 1);
      database.flush();
      database.close();
      for (Path file : files("current", lost)) {
        Files.delete(file);
      }
      assertFails(Fault.DAMAGED, storage::open);
      storage.setAside();
      database = storage.open();
      assertThat(rows(database, 1, false)).isEmpty();
    }
  }

  @Test
  void setAside_keepsOnlyTheFirstDamagedDatabase() throws IOException {
    put(1, 0, 100);
    database.flush();
    database.close();
    storage.setAside();
    long first = Folders.bytes(settings.directory().resolve("damaged"));
    storage.open().close();
    storage.setAside();
    Files.createDirectories(settings.directory().resolve("trash/000007.sst"));
    database = storage.open();

    assertThat(storage.keepsDamaged()).isTrue();
    assertThat(storage.figures().diskBytes()).isEqualTo(first).isGreaterThan(100L * VALUE);
    storage.deleteDamaged();
    assertThat(storage.keepsDamaged()).isFalse();
    assertThat(files("", "").stream().map(each -> each.getFileName().toString()))
        .containsExactlyInAnyOrder("current", "loads");
  }

  @Test
  void foreignFiles_outliveTheDeletionOfADatabase() throws IOException {
    database.close();
    List<Path> foreign = new ArrayList<>();
    for (String name : List.of("trash/notes.txt", "loads/notes.txt")) {
      Path file = settings.directory().resolve(name);
      Files.createDirectories(file.getParent());
      foreign.add(Files.writeString(file, "foreign"));
    }
    storage.setAside();
    database = storage.open();
    storage.deleteDamaged();

    assertThat(storage.keepsDamaged()).isFalse();
    foreign.forEach(file -> assertThat(file).hasContent("foreign"));
  }

  @Test
  void folders_areClosedToOthers_inARootThatStaysOpen() throws IOException {
    database.close();
    var open = PosixFilePermissions.fromString("rwxr-xr-x");
    for (String name : List.of("", "current", "loads")) {
      Files.setPosixFilePermissions(settings.directory().resolve(name), open);
    }
    database = storage.open();

    assertThat(Files.getPosixFilePermissions(settings.directory())).isEqualTo(open);
    for (String name : List.of("current", "loads")) {
      assertThat(Files.getPosixFilePermissions(settings.directory().resolve(name)))
          .isEqualTo(PosixFilePermissions.fromString("rwx------"));
    }
  }

  @Test
  void database_isNotDamaged_whenItIsOpenElsewhere() {
    try (RocksStorage second = new RocksStorage(settings, null)) {
      assertFails(Fault.OTHER, second::open);
    }
  }

  @Test
  void closedDatabase_failsInsteadOfCrashingTheProcess() {
    put(1, 0, 2);
    try (Reader.Cursor cursor = database.cursor(key(1, 0), key(2, 0), false)) {
      database.close();
      assertThat(cursor.next()).isTrue();
      assertFails(Fault.OTHER, () -> database.get(key(1, 0)));
      assertFails(Fault.OTHER, () -> put(1, 0, 1));
      assertFails(Fault.OTHER, storage::setAside);
    }
    database = storage.open();
  }

  @Test
  void memoryOfTheApplication_isUsedAndNotClosed() {
    close();
    try (LRUCache cache = new LRUCache(16L * MIB);
        WriteBufferManager buffers = new WriteBufferManager(8L * MIB, cache)) {
      storage = new RocksStorage(settings, RocksDbMemorySetup.create(cache, buffers));
      database = storage.open();
      put(1, 0, ROWS_IN_A_MIB);
      assertThat(cache.getUsage()).isGreaterThanOrEqualTo(MIB);
      close();
      assertThat(cache.isOwningHandle()).isTrue();
    }
  }

  private static void assertFails(Fault fault, ThrowingCallable call) {
    assertThatThrownBy(call)
        .isInstanceOf(StorageFailure.class)
        .satisfies(failure -> assertThat(Fault.of(failure)).as("%s", failure).isEqualTo(fault));
  }

  private void reopen() {
    database.close();
    database = storage.open();
  }

  private void put(int space, int from, int until) {
    for (int row = from; row < until; row++) {
      try (Database.Batch batch = database.batch()) {
        batch.put(key(space, row), value(row));
        batch.write();
      }
    }
  }

  private void load(int space, int rows) {
    try (Database.Load load = database.load()) {
      for (int row = 0; row < rows; row++) {
        load.add(key(space, row), value(row));
      }
      load.finish();
    }
  }

  private void drop(int space) {
    try (Database.Batch batch = database.batch()) {
      batch.deleteRange(key(space, 0), key(space + 1, 0));
      batch.write();
    }
    database.reclaim(key(space, 0), key(space + 1, 0));
  }

  private static List<Integer> rows(Reader reader, int space, boolean descending) {
    List<Integer> rows = new ArrayList<>();
    try (Reader.Cursor cursor = reader.cursor(key(space, 0), key(space + 1, 0), descending)) {
      while (cursor.next()) {
        rows.add(ByteBuffer.wrap(cursor.key()).getInt(Integer.BYTES));
      }
    }
    return rows;
  }

  private List<Path> files(String folder, String part) throws IOException {
    try (Stream<Path> files = Files.list(settings.directory().resolve(folder))) {
      return files.filter(file -> file.getFileName().toString().contains(part)).toList();
    }
  }

  private static byte[] key(int space, int row) {
    return ByteBuffer.allocate(2 * Integer.BYTES).putInt(space).putInt(row).array();
  }

  /** Gives bytes that do not compress. */
  private static byte[] value(int row) {
    byte[] value = new byte[VALUE];
    new SplittableRandom(row).nextBytes(value);
    return value;
  }
}
