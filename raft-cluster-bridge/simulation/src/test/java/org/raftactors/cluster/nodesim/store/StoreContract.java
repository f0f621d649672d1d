package org.raftactors.cluster.nodesim.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.raftactors.cluster.fixtures.RealCluster.LONG;
import static org.raftactors.cluster.nodesim.store.StoreUser.OK;
import static org.raftactors.cluster.nodesim.store.StoreUser.hinted;
import static org.raftactors.fixtures.Await.done;
import static org.raftactors.persistence.rocksdb.internal.RocksDbWriteHints.MARKED;
import static org.raftactors.persistence.rocksdb.internal.RocksDbWriteHints.RESERVED;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.persistence.rocksdb.RocksDbStore;
import org.raftactors.persistence.rocksdb.RocksDbStoreException;
import org.raftactors.persistence.rocksdb.RocksDbStoreException.Reason;
import org.raftactors.persistence.rocksdb.StorePressure;
import org.raftactors.persistence.rocksdb.StoreVerdict.Kind;
import org.raftactors.persistence.rocksdb.internal.ReadOnlyStore;
import org.raftactors.persistence.rocksdb.internal.StoreRules;
import org.raftactors.persistence.rocksdb.internal.files.FileProblem;

/**
 * What a node relies on in its store. The same cases run against RocksDB and against the model. A
 * copy of the directory of an idle store stands for the files that a crash leaves.
 */
abstract class StoreContract {

  private static final long MIB = 1 << 20;

  @TempDir Path root;
  private final StoreUnderTest kind;

  StoreContract(StoreUnderTest kind) {
    this.kind = kind;
  }

  private Path directory() {
    return root.resolve("store");
  }

  private Path copy(String name) throws IOException {
    Path copy = Files.createDirectory(root.resolve(name));
    try (Stream<Path> files = Files.list(directory())) {
      for (Path file : files.toList()) {
        Files.copy(file, copy.resolve(file.getFileName()));
      }
    }
    return copy;
  }

  private static void assertFails(Runnable action, Reason reason) {
    assertThatThrownBy(action::run)
        .isInstanceOfSatisfying(
            RocksDbStoreException.class, e -> assertThat(e.reason()).isEqualTo(reason));
  }

  private void assertRefused(Path directory, Kind verdict) {
    try (StoreUser user = kind.user(directory)) {
      assertFails(user::open, Reason.CORRUPTED);
      assertThat(user.store().verdict().kind()).isEqualTo(verdict);
      assertThat(user.store().syncedBatch()).isEmpty();
      assertThat(user.recover("a")).isEqualTo("CORRUPTED");
      List<String> told = new CopyOnWriteArrayList<>();
      user.store().watchDamage("a", told::add);
      assertThat(told).hasSize(1);
    }
  }

  @Test
  void writes_continueTheHighestNumberAndComeFromTheLatestWriter() {
    try (StoreUser user = kind.user(directory())) {
      assertThat(user.write("a", "old", 1, "x", "y")).isEqualTo(OK);
      assertThat(user.write("a", "old", 2, "again")).isEqualTo("OUT_OF_ORDER");
      assertThat(user.write("a", "old", 4, "gap")).isEqualTo("OUT_OF_ORDER");
      assertThat(user.write("a", "other", 3, "z")).isEqualTo("FENCED");
      assertThat(user.recover("a")).isEqualTo("[1=x, 2=y] up to 2");
      assertThat(user.write("a", "old", 3, "late")).isEqualTo("FENCED");
      assertThat(user.write("a", "new", 3, new Object())).isEqualTo("rejected");
      assertThat(user.write("a", "new", 4, "z")).isEqualTo(OK);
      assertThat(user.batch()).isEqualTo(3);
    }
    try (StoreUser user = kind.user(directory())) {
      assertThat(user.recover("a")).isEqualTo("[1=x, 2=y, 4=z] up to 4");
      assertThat(user.write("a", "new", 5, "late")).isEqualTo("FENCED");
    }
  }

  @Test
  void deletion_keepsTheHighestNumber_untilTheIdIsForgotten() {
    try (StoreUser user = kind.user(directory())) {
      user.write("a", "w", 1, "x", "y", "z");
      user.saveSnapshot("a", 1, "first");
      user.saveSnapshot("a", 2, "second");
      user.saveSnapshot("only-snapshots", 1, "state");

      done(user.cleanup().deleteEventsTo("a", 2));
      done(user.cleanup().deleteSnapshotsTo("a", 1));
      assertThat(user.query("a", 0, 9)).containsExactly("3=z");
      assertThat(user.loadSnapshot("a", 1)).isEqualTo("none");
      assertThat(user.loadSnapshot("a", 9)).isEqualTo("2=second");

      user.deleteEvents("a", Long.MAX_VALUE);
      assertThat(user.recover("a")).isEqualTo("[] up to 3");
      assertThat(user.store().journals("")).containsExactly("a");
      assertThat(done(user.cleanup().forgotten("a"))).isEmpty();

      done(user.cleanup().forget("a"));
      assertThat(user.store().journals("a")).doesNotContain("a");
      assertThat(user.loadSnapshot("a", 9)).isEqualTo("none");
      assertThat(user.write("a", "w", 1, "anew")).isEqualTo(OK);
      assertThat(done(user.cleanup().forgotten("a"))).isPresent();
    }
  }

  @Test
  void writesThatWaitForAHangingDisk_shareOneBatch() {
    try (StoreUser user = kind.user(directory())) {
      RocksDbStore store = user.open();
      Runnable resume = kind.hang(user);
      List<Supplier<String>> answers = new ArrayList<>(List.of(user.send("a", "w", 1, "x")));
      await().atMost(LONG).until(() -> store.counters().currentWriteNanos() > 0);
      answers.add(user.send("b", "w", 1, "y"));
      answers.add(user.send("c", "w", 1, "z"));
      await().atMost(LONG).until(() -> store.counters().queuedWrites() == 2);
      assertThat(user.batch()).isZero();

      resume.run();

      assertThat(answers).map(Supplier::get).containsOnly(OK);
      assertThat(user.batch()).isEqualTo(2);
      assertThat(store.counters().records()).isEqualTo(3);
    }
  }

  @Test
  void identityAndBatches_belongToTheDirectory() throws IOException {
    UUID id;
    Path older;
    try (StoreUser user = kind.user(directory())) {
      assertThat(user.open().newlyCreated()).isTrue();
      id = user.store().storeId();
      user.write("a", "w", 1, "x");
      older = copy("older");
      user.write("a", "w", 2, "y");
    }
    Path moved = Files.move(directory(), root.resolve("moved"));

    try (StoreUser atMoved = kind.user(moved);
        StoreUser atOlder = kind.user(older);
        StoreUser atEmpty = kind.user(directory())) {
      assertThat(atMoved.open().newlyCreated()).isFalse();
      assertThat(atMoved.store().storeId()).isEqualTo(id);
      assertThat(atOlder.open().storeId()).isEqualTo(id);
      assertThat(atEmpty.open().storeId()).isNotEqualTo(id);
      assertThat(List.of(atMoved.batch(), atOlder.batch(), atEmpty.batch()))
          .containsExactly(2L, 1L, 0L);
      assertThat(atOlder.write("a", "v", 2, "other")).isEqualTo(OK);
      assertThat(atOlder.recover("a")).isEqualTo("[1=x, 2=other] up to 2");
      assertThat(atMoved.recover("a")).isEqualTo("[1=x, 2=y] up to 2");
    }
  }

  /** The batch was acknowledged and reported as synced, so a hello may have told other nodes. */
  @Test
  void unreadableLastBatch_isCutOffAndRemembered_untilTheEndIsTrusted() throws IOException {
    Path torn;
    try (StoreUser user = kind.user(directory())) {
      user.write("a", "w", 1, "x");
      user.write("a", "w", 2, "the last");
      assertThat(user.batch()).isEqualTo(2);
      torn = copy("torn");
    }
    kind.damageEnd(torn, 1, "the last");

    try (ReadOnlyStore read = kind.readOnly(torn)) {
      assertThat(read.batch()).isEqualTo(1);
      assertThat(read.mayLackItsEnd()).isTrue();
      assertThat(read.problems()).map(FileProblem::damage).containsExactly(false);
    }
    try (StoreUser user = kind.user(torn)) {
      assertThat(user.open().mayLackItsEnd()).isTrue();
      assertThat(user.store().verdict().kind()).isEqualTo(Kind.SOUND);
      assertThat(user.store().verdict().detail()).contains(".log.unreadable");
      assertThat(user.batch()).isEqualTo(1);
      assertThat(user.recover("a")).isEqualTo("[1=x] up to 1");
    }
    try (StoreUser user = kind.user(torn)) {
      assertThat(user.open().mayLackItsEnd()).isTrue();
      user.store().trustEnd();
      assertThat(user.store().mayLackItsEnd()).isFalse();
    }
    try (ReadOnlyStore read = kind.readOnly(torn)) {
      assertThat(read.mayLackItsEnd()).isFalse();
    }
  }

  @Test
  void missingEnd_isNoticedOnlyIfTheMarkCoversIt() throws IOException {
    List<Path> covered = new ArrayList<>();
    Path unmarked;
    try (StoreUser user = kind.user(directory())) {
      user.write("a", "w", 1, "x");
      user.write("a", "w", 2, "y");
      unmarked = copy("unmarked");
      done(user.store().syncMark());
      covered.add(copy("asked"));
      user.write("a", "w", 3, hinted("vote", MARKED));
      covered.add(copy("hinted"));
    }

    kind.cutOffEnd(unmarked);
    try (StoreUser user = kind.user(unmarked)) {
      assertThat(user.open().mayLackItsEnd()).isFalse();
      assertThat(user.recover("a")).isEqualTo("[1=x] up to 1");
    }
    for (Path each : covered) {
      kind.cutOffEnd(each);
      assertRefused(each, Kind.LOST_WRITES);
    }
  }

  @Test
  void mark_followsByItself() throws IOException {
    Path later;
    try (StoreUser user = kind.user(directory(), "mark-interval = 50ms")) {
      user.open();
      Path mark = directory().resolve(StoreRules.MARK_FILE);
      byte[] before = Files.readAllBytes(mark);
      user.write("a", "w", 1, "the last");
      await().atMost(LONG).until(() -> !Arrays.equals(before, Files.readAllBytes(mark)));
      done(user.cleanup().forgotten("a")); // Waits until the writer has finished with the mark.
      later = copy("later");
    }
    kind.damageEnd(later, 1, "the last");

    assertRefused(later, Kind.LOST_WRITES);
  }

  @Test
  void otherDamage_refusesTheStore() throws IOException {
    Path twoBatches;
    Path noMark;
    Path noDatabase;
    try (StoreUser user = kind.user(directory())) {
      user.write("a", "w", 1, "x");
      user.write("a", "w", 2, "the last but one");
      user.write("a", "w", 3, "z");
      twoBatches = copy("two-batches");
      noMark = copy("no-mark");
      noDatabase = copy("no-database");
    }
    kind.damageEnd(twoBatches, 2, "the last but one");
    Files.delete(noMark.resolve(StoreRules.MARK_FILE));
    Files.delete(noDatabase.resolve("CURRENT"));

    for (Path each : List.of(twoBatches, noMark)) {
      try (ReadOnlyStore read = kind.readOnly(each)) {
        assertThat(read.problems()).anyMatch(FileProblem::damage);
      }
    }
    assertFails(() -> kind.readOnly(noDatabase), Reason.CORRUPTED);
    assertRefused(twoBatches, Kind.DAMAGED_FILES);
    assertRefused(noMark, Kind.MARK_LOST);
    assertRefused(noDatabase, Kind.OTHER_STORE);
  }

  @Test
  void olderCopy_isRefusedByAMarkInADirectoryOfItsOwn() throws IOException {
    String elsewhere = "mark-directory = \"" + root.resolve("mark") + '"';
    Path older;
    try (StoreUser user = kind.user(directory(), elsewhere)) {
      user.write("a", "w", 1, "x");
      older = copy("older");
      user.write("a", "w", 2, "y");
    }

    try (StoreUser user = kind.user(older, elsewhere)) {
      assertFails(user::open, Reason.CORRUPTED);
      assertThat(user.store().verdict().kind()).isEqualTo(Kind.LOST_WRITES);
    }
  }

  @Test
  void pressure_risesInStepsAndLeavesTheReserveToHintedWritesAndDeletions() {
    try (StoreUser user = kind.user(directory())) {
      assertThat(user.open().pressure()).isEqualTo(StorePressure.NONE);

      awaitPressure(user, 8 * MIB - 1, StorePressure.LOW);
      assertThat(user.write("a", "w", 1, "x")).isEqualTo(OK);

      awaitPressure(user, 4 * MIB - 1, StorePressure.RESERVED_ONLY);
      assertThat(user.write("a", "w", 2, "y")).isEqualTo("NO_SPACE");
      assertThat(user.saveSnapshot("a", 1, "state")).isEqualTo("NO_SPACE");
      assertThat(user.write("a", "w", 2, hinted("y", RESERVED))).isEqualTo(OK);
      assertThat(user.saveSnapshot("a", 2, "state")).isEqualTo(OK);
      done(user.cleanup().deleteEventsTo("a", 1));

      // Leaving a step takes an eighth of the limit more than entering it.
      awaitPressure(user, 9 * MIB - 1, StorePressure.LOW);
      awaitPressure(user, 9 * MIB, StorePressure.NONE);
      assertThat(user.recover("a")).isEqualTo("[2=y] up to 2");
    }
  }

  private void awaitPressure(StoreUser user, long freeBytes, StorePressure pressure) {
    kind.freeBytes(user, freeBytes);
    await().atMost(LONG).until(() -> user.store().pressure() == pressure);
  }

  @Test
  void fullDisk_closesTheStore_untilItOpensWithRoom() {
    try (StoreUser user =
        kind.user(directory(), "reopen-backoff-min = 10m", "reopen-backoff-max = 10m")) {
      user.write("a", "w", 1, "x");
      kind.fillUp(user);

      assertThat(user.write("a", "w", 2, hinted("y", RESERVED))).isEqualTo("WRITE_FAILED");
      assertThat(user.store().pressure()).isEqualTo(StorePressure.FULL);
      assertThat(user.store().verdict().kind()).isEqualTo(Kind.UNKNOWN);
      assertThat(user.recover("a")).isEqualTo("NO_SPACE");
      assertFails(() -> user.store().journals("a"), Reason.NO_SPACE);
      assertThat(user.batch()).isEqualTo(1);

      kind.freeBytes(user, 100 * MIB);
      assertThat(user.open().pressure()).isEqualTo(StorePressure.NONE);
      assertThat(user.recover("a")).isEqualTo("[1=x] up to 1");
    }
  }

  @Test
  void storeThatCannotOpen_keepsMeasuringItsDisk() throws IOException {
    try (StoreUser user = kind.user(directory(), "reopen-backoff-max = 200ms")) {
      user.write("a", "w", 1, "x");
      awaitPressure(user, 8 * MIB - 1, StorePressure.LOW);
      Files.move(directory(), directory().resolveSibling("elsewhere"));
      Files.createDirectory(directory());
      await().atMost(LONG).until(() -> user.store().whyUnavailable().isPresent());

      awaitPressure(user, 100 * MIB, StorePressure.NONE);
      assertThat(user.store().whyUnavailable()).isPresent();
    }
  }

  @Test
  void store_opensAgainByItself_afterAFailedWrite() {
    try (StoreUser user = kind.user(directory())) {
      RocksDbStore store = user.open();
      user.write("a", "w", 1, "x");
      kind.failNextWrite(user);

      assertThat(user.write("a", "w", 2, "y")).isEqualTo("WRITE_FAILED");
      await().atMost(LONG).until(() -> store.whyUnavailable().isEmpty());

      assertThat(user.recover("a")).isIn("[1=x] up to 1", "[1=x, 2=y] up to 2");
      assertThat(store.counters().failedBatches()).isEqualTo(1);
      assertThat(store.counters().reopens()).isEqualTo(1);
      assertThat(store.newlyCreated()).isTrue();
    }
  }

  @Test
  void lock_admitsOneWriterOrAReader() {
    assertFails(() -> kind.readOnly(directory()), Reason.DIRECTORY);
    RocksDbStore closed;
    try (StoreUser first = kind.user(directory())) {
      closed = first.open();
      assertFails(() -> kind.readOnly(directory()), Reason.LOCKED);
      try (StoreUser second = kind.user(directory())) {
        assertFails(second::open, Reason.LOCKED);
      }
    }
    assertThat(closed.whyUnavailable().orElseThrow().reason()).isEqualTo(Reason.CLOSED);

    ReadOnlyStore read = kind.readOnly(directory());
    try (StoreUser user = kind.user(directory())) {
      try (read) {
        assertFails(user::open, Reason.LOCKED);
      }
      await().atMost(LONG).until(() -> user.store().verdict().kind() == Kind.SOUND);
    }
  }

  @Test
  void readOnlyView_showsWhatWasStored() {
    UUID id;
    try (StoreUser user = kind.user(directory(), "max-queued-bytes = 64KiB")) {
      id = user.open().storeId();
      user.write("b", "w", 1, "one", "two", "three", "four");
      assertThat(user.write("b", "w", 5, "x".repeat(70_000))).isEqualTo("TOO_LARGE");
      user.deleteEvents("b", 1);
      user.saveSnapshot("a", 7, "state");
    }

    try (ReadOnlyStore read = kind.readOnly(directory())) {
      List<String> events = new ArrayList<>();
      read.events("b", 0, event -> events.add(text(event)) && events.size() < 2);

      assertThat(events).containsExactly("2=two", "3=three");
      assertThat(read.newestSnapshot("a").map(StoreContract::text)).contains("7=state");
      assertThat(read.newestSnapshot("b")).isEmpty();
      assertThat(read.persistenceIds()).containsExactly("a", "b");
      assertThat(read.storeId()).isEqualTo(id);
      assertThat(read.batch()).isEqualTo(3);
      assertThat(read.problems()).isEmpty();
      assertThat(read.verify("b")).isEmpty();
    }
  }

  private static String text(ReadOnlyStore.Serialized stored) {
    return stored.sequenceNr() + "=" + new String(stored.bytes(), UTF_8);
  }
}
