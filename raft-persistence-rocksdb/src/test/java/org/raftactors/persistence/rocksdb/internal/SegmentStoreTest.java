package org.raftactors.persistence.rocksdb.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.persistence.rocksdb.RocksDbCleanup;
import org.raftactors.persistence.rocksdb.StoreVerdict;
import org.raftactors.persistence.rocksdb.TestSystems;
import org.raftactors.persistence.rocksdb.internal.files.FileProblem;
import org.raftactors.persistence.rocksdb.internal.format.Change;
import org.raftactors.persistence.rocksdb.internal.format.Rows.Family;
import org.raftactors.persistence.rocksdb.internal.format.StoreKeys;
import org.raftactors.persistence.rocksdb.internal.segments.SegmentDirectory;

/** A real store with segments: its files, its forms, and the readers of its directory. */
class SegmentStoreTest {

  private static final String STORE = "raft-actors.persistence.rocksdb.store.";

  /** Segments of 64 KiB. */
  private static final String SMALL =
      STORE + "max-wal-size = 1 MiB\n" + STORE + "reclaim-after = 256 KiB";

  @TempDir Path root;

  private Path directory() {
    return root.resolve("store");
  }

  private static List<Path> segments(Path directory) {
    try (Stream<Path> files = Files.list(directory)) {
      return files
          .filter(file -> file.getFileName().toString().contains(".segment"))
          .sorted()
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static long segmentBytes(Path directory) {
    return segments(directory).stream().mapToLong(file -> file.toFile().length()).sum();
  }

  private static String event(long number) {
    return "event-" + number + ":" + "x".repeat(3_500);
  }

  private static void write(TestStore store, String id, long from, long to) {
    LongStream.rangeClosed(from, to).forEach(i -> store.written(id, "w", i, event(i)));
  }

  private static void assertHolds(TestStore store, String id, long from, long to) {
    assertThat(store.replay(id))
        .isEqualTo(LongStream.rangeClosed(from, to).mapToObj(SegmentStoreTest::event).toList());
  }

  @Test
  void newStore_isSmallAndWritesNoEventToRocksDb() {
    try (TestStore store = new TestStore(directory())) {
      store.written("p", "w", 1, "first");
      long before = store.engine.read("its sequence", db -> db.rocks().getLatestSequenceNumber());
      write(store, "p", 2, 20);

      assertThat(
              store.engine.<Long>read("its sequence", db -> db.rocks().getLatestSequenceNumber()))
          .isEqualTo(before);
      assertThat(segmentBytes(directory())).isEqualTo(256 << 10);
    }
  }

  @Test
  void form_changesOnlyIfTheSettingSaysSo() {
    long events = 0;
    for (String step :
        List.of("rocksdb:no", "auto:no", "segments:yes", "auto:yes", "rocksdb:no", "auto:no")) {
      try (TestStore store =
          new TestStore(directory(), SMALL, STORE + "log-form = " + step.split(":", -1)[0])) {
        assertHolds(store, "p", 1, events);
        write(store, "p", events + 1, events += 25);
        assertThat(!segments(directory()).isEmpty()).as(step).isEqualTo(step.endsWith("yes"));
        assertThat(store.engine.verdict().kind()).isEqualTo(StoreVerdict.Kind.SOUND);
        assertThat(store.engine.syncedBatch()).hasValue(events);
      }
    }
  }

  @Test
  void crashedStore_showsTheSameToAReaderAndToAStart() {
    Path image;
    try (TestStore store = new TestStore(directory())) {
      write(store, "p", 1, 5);
      write(store, "gone", 1, 2);
      store.checkpoint();
      write(store, "p", 6, 9);
      write(store, "q", 1, 1);
      RocksDbCleanup cleanup = new RocksDbCleanup(store.system);
      TestSystems.await(cleanup.deleteEventsTo("p", 3));
      TestSystems.await(cleanup.forget("gone"));
      image = store.image(root.resolve("image"));
    }

    try (ReadOnlyStore read = ReadOnlyStore.open(image, image)) {
      List<Long> events = new ArrayList<>();
      read.events("p", 1, event -> events.add(event.sequenceNr()));
      assertThat(events).containsExactly(4L, 5L, 6L, 7L, 8L, 9L);
      assertThat(read.persistenceIds()).containsExactly("p", "q");
      assertThat(read.problems()).isEmpty();
      assertThat(read.verifyFiles()).isEmpty();
      assertThat(read.fileOf("p", 5)).hasFileName(SegmentDirectory.name(1));
      assertThat(read.fileOf("p", 6)).hasFileName(SegmentDirectory.name(2));
    }
    try (TestStore store = new TestStore(image)) {
      assertHolds(store, "p", 4, 9);
      assertHolds(store, "q", 1, 1);
      assertThat(store.engine.journals("")).containsExactly("p", "q");
    }
  }

  @Test
  @DisplayName("F7: damage in a full segment is found and named, also after its events were moved")
  void damageInAFullSegment_isFoundByReadersAndTheScrub() {
    try (TestStore store = new TestStore(directory())) {
      write(store, "p", 1, 9);
      write(store, "q", 1, 2);
    }
    Path file = segments(directory()).get(0);
    TestStore.flipBitBehind(file, "event-7:");

    try (ReadOnlyStore read = ReadOnlyStore.open(directory(), directory())) {
      assertThat(read.verifyFiles()).extracting(FileProblem::file).containsExactly(file);
      assertThat(read.verify("p").orElseThrow().sequenceNr()).isEqualTo(7);
      assertThat(read.fileOf("p", 7)).isEqualTo(file);
    }
    for (String form : List.of("auto", "rocksdb")) {
      try (TestStore store = new TestStore(directory(), STORE + "log-form = " + form)) {
        assertThat(TestSystems.await(store.engine.scrub()).damages()).containsOnlyKeys("p");
        assertThatThrownBy(() -> store.replay("p")).hasMessageContaining("sequence number 7");
        assertHolds(store, "q", 1, 2);
      }
    }
  }

  @Test
  void segmentThatVanishes_closesTheStoreAndIsNamed() throws IOException {
    try (TestStore store = new TestStore(directory())) {
      write(store, "p", 1, 3);
      store.checkpoint();
      Path file = segments(directory()).get(0);
      Files.delete(file);

      assertThatThrownBy(() -> store.replay("p")).hasMessageContaining(file.toString());
      await().atMost(TestSystems.CEILING).until(() -> store.engine.verdict().damaged());
      assertThat(store.engine.verdict().detail()).contains(file.getFileName() + " is missing");
    }
  }

  @Test
  @Tag("long")
  void activeSegmentThatVanishes_closesTheStore_withoutARead() throws IOException {
    try (TestStore store = new TestStore(directory())) {
      write(store, "p", 1, 3);
      Path file = segments(directory()).get(0);
      Files.delete(file);

      await().atMost(TestSystems.CEILING).until(() -> store.engine.verdict().damaged());
      assertThat(store.engine.verdict().detail()).contains(file.getFileName() + " is missing");
    }
  }

  @Test
  @DisplayName("F9: a full segment of another store is refused, even if its events would fit")
  void fullSegmentOfAnotherStore_isRefused() throws IOException {
    Path other = root.resolve("other");
    new TestStore(directory()).closeAfter(store -> store.written("p", "w", 1, "pay 100"));
    new TestStore(other).closeAfter(store -> store.written("p", "w", 1, "pay 900"));
    String name = SegmentDirectory.name(1);
    Files.write(directory().resolve(name), Files.readAllBytes(other.resolve(name)));

    try (TestStore store = new TestStore(directory())) {
      assertThatThrownBy(() -> assertThat(store.replay("p")).isEmpty())
          .hasMessageContaining(name + " has no block of this store");
      assertThat(store.engine.verdict().damaged()).isTrue();
    }
  }

  @Test
  @Tag("long")
  void dataFiles_stayFew_whenManySparseSegmentsAreMoved() {
    try (TestStore store = new TestStore(directory(), SMALL)) {
      for (int i = 1; i <= 40; i++) {
        store.written("order-" + i, "w", 1, "placed");
        byte[] snapshot = StoreKeys.of(i, 1);
        store.change(
            db -> {
              db.rows().write(List.of(Change.put(Family.SNAPSHOTS, snapshot, new byte[1])));
              Objects.requireNonNull(db.segments()).keeper().moveAll();
              return true;
            });
      }

      await()
          .atMost(TestSystems.CEILING)
          .untilAsserted(
              () ->
                  assertThat(
                          store.engine.<Integer>read(
                              "its files", db -> db.rocks().getLiveFilesMetaData().size()))
                      .isLessThan(30));
      assertThat(store.replay("order-1")).containsExactly("placed");
    }
  }

  @Test
  void doubtfulEnd_isRemembered_acrossAChangeOfTheForm() {
    Path image;
    try (TestStore store = new TestStore(directory(), TestStore.NO_MARKS)) {
      write(store, "p", 1, 3);
      image = store.image(root.resolve("image"));
    }
    TestStore.flipBitBehind(segments(image).get(0), "event-3:");

    for (String form : List.of("auto", "rocksdb", "auto")) {
      try (TestStore store = new TestStore(image, STORE + "log-form = " + form)) {
        assertHolds(store, "p", 1, 2);
        assertThat(store.engine.mayLackItsEnd()).isTrue();
        assertThat(store.engine.verdict().detail()).contains(".log.unreadable");
      }
    }
  }

  @Test
  void purge_leavesNoDeletedEventInAnySegment() throws IOException {
    try (TestStore store = new TestStore(directory(), SMALL, STORE + "compression = none")) {
      store.written("sleeper", "w", 1, "kept");
      RocksDbCleanup cleanup = new RocksDbCleanup(store.system);
      for (int i = 1; i <= 200; i++) {
        store.written("p", "w", i, "secret".repeat(500));
        if (i % 20 == 0) {
          TestSystems.await(cleanup.deleteEventsTo("p", i));
        }
      }
      store.written("person", "w", 1, "secret");
      TestSystems.await(cleanup.forget("person"));

      Supplier<String> purge = cleanup.purge();
      await().atMost(TestSystems.CEILING).until(() -> purge.get().isEmpty());

      assertThat(TestStore.filesWith(directory(), "secret")).isEmpty();
      assertThat(store.replay("sleeper")).containsExactly("kept");
    }
  }

  @Test
  void quietStore_givesItsSegmentsBack() {
    try (TestStore store = new TestStore(directory())) {
      for (int i = 1; i <= 40; i++) {
        store.written("p", "w", i, "x".repeat(200_000));
      }
      TestSystems.await(new RocksDbCleanup(store.system).deleteEventsTo("p", 39));
      assertThat(segmentBytes(directory())).isGreaterThan(1 << 20);

      store.letMinutesPass();

      assertThat(segmentBytes(directory())).isEqualTo(256 << 10);
      assertThat(store.replay("p")).hasSize(1);
    }
  }

  /** {@code -Dsegments.scale=100} makes it a test of the bounds, with 4,000 persistence ids. */
  @Test
  @Tag("long")
  void diskUse_staysBounded_whileSomeJournalsSleepAndOthersChurn() {
    int scale = Integer.getInteger("segments.scale", 1);
    int ids = 40 * scale;
    String settings =
        STORE
            + "max-wal-size = "
            + 2 * scale
            + " MiB\n"
            + STORE
            + "reclaim-after = "
            + 256 * scale
            + " KiB";
    int rounds = 60;
    long peak = 0;
    try (TestStore store = new TestStore(directory(), settings)) {
      for (int round = 1; round <= rounds; round++) {
        List<CompletableFuture<?>> writes = new ArrayList<>();
        Map<String, Long> deletions = new HashMap<>();
        for (int id = 0; id < ids; id++) {
          // Every second journal falls asleep, each at its own time.
          if (id % 2 == 0 || round <= 1 + id % rounds) {
            writes.add(store.write("p" + id, "w", round, event(round)));
            deletions.put("p" + id, round - 3L);
          }
        }
        writes.forEach(TestSystems::await);
        store.deleteEventsTo(deletions);
        assertHolds(store, "p1", 1, Math.min(round, 2));
        assertHolds(store, "p" + 2 * (round % 20), Math.max(1, round - 2), round);
        await()
            .pollDelay(Duration.ZERO)
            .atMost(TestSystems.CEILING)
            .until(() -> segmentBytes(directory()) < (3L << 20) * scale);
        peak = Math.max(peak, segments(directory()).size());
      }
      assertThat(store.engine.counters().bytes()).isGreaterThan((5L << 20) * scale);
      assertThat(peak).isLessThan(60);
      assertThat(TestSystems.await(store.engine.scrub()).damages()).isEmpty();
      store.image(root.resolve("image"));
    }
    try (TestStore store = new TestStore(root.resolve("image"), settings)) {
      for (int id = 0; id < ids; id++) {
        long last = id % 2 == 0 ? rounds : 1 + id % rounds;
        assertHolds(store, "p" + id, Math.max(1, last - 2), last);
      }
    }
  }
}
