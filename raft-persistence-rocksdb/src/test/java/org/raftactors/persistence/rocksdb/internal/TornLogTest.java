package org.raftactors.persistence.rocksdb.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.persistence.rocksdb.OldForm;
import org.raftactors.persistence.rocksdb.RocksDbStoreException;
import org.raftactors.persistence.rocksdb.RocksDbStoreException.Reason;
import org.raftactors.persistence.rocksdb.StoreVerdict.Kind;
import org.raftactors.persistence.rocksdb.TestSystems;
import org.raftactors.persistence.rocksdb.internal.files.TornEnds;

/**
 * Remains of the write that was under way at a power cut: a file system may have stored its length
 * but not all of its pages, which are zeros then, or what was on the disk before.
 */
@OldForm
@Tag("long")
class TornLogTest {

  private static final int PAGE = 4096;

  /** Of the events before the last; several of them are in one block of the log. */
  private static final int SMALL = 1_500;

  private static final int EVENTS = 60;

  /** Of the last event: larger than a block of the log, so that it has several fragments. */
  private static final int LARGE = 100_000;

  private static final String NO_SYNC = "raft-actors.persistence.rocksdb.store.sync = off";

  private static final Random RANDOM = new Random(11);

  /** Bytes that are found in place of what was written. */
  private enum Remains {
    ZEROS,
    RUBBISH;

    private void replace(byte[] log, int from, int to) {
      byte[] bytes = new byte[to - from];
      if (this == RUBBISH) {
        RANDOM.nextBytes(bytes);
      }
      System.arraycopy(bytes, 0, log, from, bytes.length);
    }
  }

  @TempDir Path temporary;
  private Path crashed;
  private Path marked;
  private byte[] log;

  /** Offset of the last event's record in the log. */
  private int lastAt;

  @BeforeEach
  void crash() throws IOException {
    Path directory = temporary.resolve("store");
    try (TestStore store = new TestStore(directory, TestStore.NO_MARKS)) {
      for (int i = 1; i < EVENTS; i++) {
        store.written("p", "w", i, "e".repeat(SMALL));
      }
      lastAt = (int) Files.size(TestStore.largest(directory, ".log"));
      store.written("p", "w", EVENTS, "last".repeat(LARGE / 4));
      crashed = TestStore.crashImage(directory, temporary.resolve("crashed"));
      TestSystems.await(store.engine.syncMark());
      marked = TestStore.crashImage(directory, temporary.resolve("marked"));
    }
    log = Files.readAllBytes(TestStore.largest(crashed, ".log"));
    assertThat(log.length).isGreaterThan(lastAt + LARGE);
  }

  @Test
  @DisplayName("F1: whatever pages of the last write are missing, all before it is there")
  void missingPagesOfTheLastWrite_areATornEnd() {
    int firstPage = (lastAt / PAGE + 1) * PAGE;
    for (Remains remains : Remains.values()) {
      assertOpensWithoutTheLast(remains, lastAt, log.length);
      assertOpensWithoutTheLast(remains, lastAt, firstPage);
      assertOpensWithoutTheLast(remains, lastAt + 3, firstPage);
      assertOpensWithoutTheLast(remains, firstPage, log.length);
      assertOpensWithoutTheLast(remains, firstPage + 8 * PAGE, firstPage + 9 * PAGE);
      assertOpensWithoutTheLast(remains, log.length - 10, log.length);
    }
  }

  @Test
  void tornEnd_isDamage_onceTheMarkCoversIt() throws IOException {
    Path image = changed(marked, Remains.ZEROS, lastAt + PAGE, log.length);
    TestStore.assertRefused(image, Kind.LOST_WRITES);
    // The part that was cut off is still there for those who can read it.
    Path kept = TestStore.largest(image, TornEnds.UNREADABLE);
    assertThat(Files.size(kept)).isBetween((long) log.length - lastAt, (long) log.length);
  }

  @Test
  void shortEnd_isAccepted_afterAnyCrash() throws IOException {
    for (int length : new int[] {lastAt + 3, lastAt + 50, lastAt + PAGE, log.length - 10}) {
      Path image = TestStore.crashImage(crashed, temporary.resolve("short" + length));
      Files.write(TestStore.largest(image, ".log"), Arrays.copyOf(log, length));
      try (TestStore store = new TestStore(image)) {
        assertThat(store.replay("p")).hasSize(EVENTS - 1);
        assertThat(store.engine.mayLackItsEnd()).isFalse();
      }
    }
  }

  @Test
  void damageInAcknowledgedWrites_isNoTornEnd_whenItReachesTheLastOne() {
    int earlier = lastAt - 10 * SMALL;
    for (Remains remains : Remains.values()) {
      assertDamaged(remains, earlier, lastAt + 10);
      assertDamaged(remains, earlier, lastAt + PAGE);
      assertDamaged(remains, earlier, log.length - 100);
    }
  }

  /** The log alone does not tell then which batch was before it. */
  @Test
  void damageFromTheBeginningOfALog_isNoTornEnd() throws IOException {
    Path image;
    int last;
    try (TestStore store = new TestStore(temporary.resolve("other"), TestStore.NO_MARKS)) {
      store.written("p", "w", 1, "in a data file");
      store.flush();
      store.written("p", "w", 2, "acknowledged");
      last = (int) Files.size(TestStore.largest(store.engine.directory(), ".log"));
      store.written("p", "w", 3, "last".repeat(LARGE / 4));
      image = TestStore.crashImage(store.engine.directory(), temporary.resolve("begun"));
    }
    Path file = TestStore.largest(image, ".log");
    byte[] bytes = Files.readAllBytes(file);
    Remains.ZEROS.replace(bytes, 0, last + 10);
    Files.write(file, bytes);
    TestStore.assertRefused(image, Kind.LOST_WRITES);
    TestStore.assertRefused(image, Kind.LOST_WRITES);
  }

  @Test
  void endOfABatch_provesLoss_whenTheNextOneIsUnreadable() {
    // One byte of an acknowledged event, and all of the last one.
    byte[] original = log;
    log = log.clone();
    log[lastAt - SMALL / 2] ^= 1;
    for (Remains remains : Remains.values()) {
      assertDamaged(remains, lastAt, log.length);
    }
    log = original;
  }

  @Test
  @DisplayName("F5: nothing acknowledged is taken for a torn end")
  void missingPagesBeforeTheLastWrite_areDamage() {
    int secondToLast = lastAt - SMALL;
    for (Remains remains : Remains.values()) {
      assertDamaged(remains, 3 * PAGE, 4 * PAGE);
      assertDamaged(remains, 0, PAGE);
      assertDamaged(remains, 32 << 10, 64 << 10);
      assertDamaged(remains, secondToLast, secondToLast + 10);
      assertDamaged(remains, secondToLast, lastAt);
    }
  }

  /** A power cut may have stored later pages before earlier ones then. */
  @Test
  void gap_losesTheLatestWritesOnly_withoutSyncs() throws IOException {
    Path directory = temporary.resolve("unsynced");
    try (TestStore store = new TestStore(directory, NO_SYNC)) {
      for (int i = 1; i <= EVENTS; i++) {
        store.written("p", "w", i, "e".repeat(SMALL));
      }
      crashed = TestStore.crashImage(directory, temporary.resolve("unsynced-image"));
    }
    log = Files.readAllBytes(TestStore.largest(crashed, ".log"));
    for (Remains remains : Remains.values()) {
      Path image = changed(crashed, remains, 8 * PAGE, 9 * PAGE);
      int before;
      try (TestStore store = new TestStore(image, NO_SYNC)) {
        before = store.replay("p").size();
        assertThat(before).isBetween(10, 8 * PAGE / SMALL);
        assertThat(store.engine.mayLackItsEnd()).isTrue();
        store.written("p", "new", before + 1L, "instead");
      }
      try (TestStore store = new TestStore(image, NO_SYNC)) {
        assertThat(store.replay("p")).hasSize(before + 1).last().isEqualTo("instead");
      }
    }
  }

  @Test
  void syncedWrites_areNotGivenUp_afterSyncsWereSwitchedOff() {
    Path image = changed(crashed, Remains.ZEROS, 3 * PAGE, 4 * PAGE);
    try (TestStore store = new TestStore(image, NO_SYNC)) {
      assertThatThrownBy(store.engine::awaitOpen).hasMessageContaining("Nothing was changed");
    }
  }

  private void assertOpensWithoutTheLast(Remains remains, int from, int to) {
    Path image = changed(crashed, remains, from, to);
    try (TestStore store = new TestStore(image)) {
      assertThat(store.replay("p")).as("%s from %d to %d", remains, from, to).hasSize(EVENTS - 1);
      store.written("p", "new", EVENTS, "instead");
    }
    try (TestStore store = new TestStore(image)) {
      assertThat(store.replay("p")).hasSize(EVENTS).last().isEqualTo("instead");
      assertToldUntilTrusted(store, image);
    }
    try (TestStore store = new TestStore(image)) {
      store.engine.awaitOpen();
      assertThat(store.engine.mayLackItsEnd()).isFalse();
    }
  }

  private static void assertToldUntilTrusted(TestStore store, Path image) {
    assertThat(store.engine.mayLackItsEnd()).isTrue();
    assertThat(store.engine.verdict().damaged()).isFalse();
    assertThat(store.engine.verdict().detail()).contains(TornEnds.UNREADABLE);
    store.engine.trustEnd();
    assertThat(store.engine.mayLackItsEnd()).isFalse();
    assertThat(store.engine.verdict().detail()).isEmpty();
    try (Stream<Path> files = Files.list(image)) {
      assertThat(files).noneMatch(file -> file.toString().endsWith(TornEnds.UNREADABLE));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void assertDamaged(Remains remains, int from, int to) {
    Path image = changed(crashed, remains, from, to);
    try (TestStore store = new TestStore(image)) {
      assertThatThrownBy(store.engine::awaitOpen)
          .as("%s from %d to %d", remains, from, to)
          .isInstanceOfSatisfying(
              RocksDbStoreException.class, e -> assertThat(e.reason()).isEqualTo(Reason.CORRUPTED))
          .hasMessageContaining("Nothing was changed");
    }
  }

  /** A copy of an image with a part of its log replaced. */
  private Path changed(Path image, Remains remains, int from, int to) {
    byte[] bytes = Arrays.copyOf(log, log.length);
    remains.replace(bytes, from, to);
    try {
      Path copy = TestStore.crashImage(image, Files.createTempDirectory(temporary, "changed"));
      Files.write(TestStore.largest(copy, ".log"), bytes);
      return copy;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
