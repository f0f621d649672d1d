package org.raftactors.persistence.rocksdb.internal.segments;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.raftactors.persistence.rocksdb.RocksDbStoreException;
import org.raftactors.persistence.rocksdb.RocksDbStoreException.Reason;
import org.raftactors.persistence.rocksdb.internal.files.FileProblem;
import org.raftactors.persistence.rocksdb.internal.files.StoreSettings.Form;
import org.raftactors.persistence.rocksdb.internal.format.MetaRows;

/** Damaged, missing and outdated segments, which must be noticed even without a high-water mark. */
class SegmentDamageTest {

  private final SplittableRandom random = new SplittableRandom(3);
  private final ModelledStore store = new ModelledStore(true);

  /** The store after each batch. */
  private final List<ModelledStore> past = new ArrayList<>();

  private void work(ModelledStore on, int batches) throws Exception {
    for (int i = 0; i < batches; i++) {
      on.keep(1);
      on.write(random);
      past.add(on.killed());
    }
  }

  private static void assertRefused(ModelledStore damaged, String file) throws Exception {
    List<String> names = damaged.files.names();
    assertThat(damaged.checkReadOnly().problems()).anyMatch(FileProblem::damage);
    assertThatThrownBy(() -> damaged.open(Form.AUTO))
        .isInstanceOfSatisfying(
            RocksDbStoreException.class,
            e -> assertThat(e.verdict().orElseThrow().damaged()).isTrue())
        .hasMessageContaining(file);
    assertThat(damaged.files.names()).isEqualTo(names);
    assertThat(damaged.rows.unflushedWrites()).isZero();
  }

  @Test
  @DisplayName("F5: a damaged frame is refused, or is a doubtful end if it is the last frame")
  void damagedFrame_isNeverLostInSilence() throws Exception {
    store.open(Form.AUTO);
    int refused = 0;
    for (int round = 0; round < 30; round++) {
      work(store, 1);
      String name = SegmentDirectory.name(store.segments().log().generation());
      for (int block = 0; block < store.segments().log().usedBytes() / Stamp.BLOCK; block++) {
        for (int at : new int[] {-1, 3, Stamp.LENGTH + 70, Stamp.BLOCK - 1}) {
          ModelledStore damaged = store.killed();
          byte[] bytes = damaged.files.bytes(name);
          long batch = ByteBuffer.wrap(bytes).getLong(block * Stamp.BLOCK + Long.BYTES);
          if (at < 0) {
            Arrays.fill(bytes, block * Stamp.BLOCK, (block + 1) * Stamp.BLOCK, (byte) 0);
          } else {
            bytes[block * Stamp.BLOCK + at] ^= 1;
          }
          damaged.files.put(name, bytes);
          if (batch < store.acknowledged) {
            assertRefused(damaged, name);
            refused++;
          } else {
            assertThat(damaged.checkReadOnly().mayLackItsEnd()).isTrue();
            assertThat(damaged.open(Form.AUTO)).isEqualTo(batch - 1);
            assertThat(damaged.files.names()).anyMatch(file -> file.endsWith(".log.unreadable"));
          }
        }
      }
    }
    assertThat(refused).isGreaterThan(100);
  }

  @Test
  @DisplayName("F9: a missing, shortened or older segment is refused")
  void segment_isRefused_whenMissingShortenedOrOlder() throws Exception {
    store.open(Form.AUTO);
    work(store, 25);
    store.keep(1);
    List<IndexRows.Sealed> full = List.copyOf(store.segments().index().sealed());
    assertThat(full).isNotEmpty();
    Map<Long, Long> used =
        new TreeMap<>(
            Map.of(store.segments().log().generation(), store.segments().log().usedBytes()));
    full.forEach(each -> used.put(each.generation(), each.blocks() * Stamp.BLOCK));
    for (Map.Entry<Long, Long> segment : used.entrySet()) {
      String name = SegmentDirectory.name(segment.getKey());
      ModelledStore damaged = store.killed();
      damaged.files.delete(name);
      assertRefused(damaged, name + " is missing");
      for (int size = 0;
          size < Math.min(segment.getValue(), ModelledStore.BLOCKS * Stamp.BLOCK);
          size += 2048) {
        damaged = store.killed();
        damaged.files.put(name, Arrays.copyOf(store.files.bytes(name), size));
        assertRefused(damaged, name + " was shortened");
      }
    }
    int older = 0;
    for (IndexRows.Sealed segment : full) {
      String name = SegmentDirectory.name(segment.generation());
      for (ModelledStore then : past) {
        if (then.files.names().contains(name)
            && !Arrays.equals(then.files.bytes(name), store.files.bytes(name))) {
          ModelledStore damaged = store.killed();
          damaged.files.put(name, then.files.bytes(name));
          assertRefused(damaged, name);
          older++;
        }
      }
    }
    assertThat(older).isPositive();
  }

  @Test
  @DisplayName("F18: a database and segments of different ages never give a shorter or mixed log")
  void databaseAndSegmentsOfDifferentAges_areRefusedOrWhole() throws Exception {
    ModelledStore old = new ModelledStore(false);
    old.open(Form.AUTO);
    work(old, 3);
    old.open(Form.SEGMENTS);
    work(old, 40);
    int refused = 0;
    for (ModelledStore database : past) {
      // Only the mark can tell an empty directory of segments from an older store.
      for (ModelledStore segments : past.subList(3, past.size())) {
        ModelledStore mixed = old.on(segments.files.copy(), database.rows.afterCrash(0));
        long known = MetaRows.history(mixed.rows).position().batch();
        try {
          assertThat(mixed.open(Form.AUTO))
              .isGreaterThanOrEqualTo((int) Math.max(known, segments.acknowledged));
        } catch (RocksDbStoreException e) {
          assertThat(e.reason()).isEqualTo(Reason.CORRUPTED);
          assertThat(database).isNotSameAs(segments);
          refused++;
        }
      }
    }
    assertThat(refused).isGreaterThan(1000);
  }

  @Test
  void framesOfAnotherHistory_areRefused() throws Exception {
    store.open(Form.AUTO);
    ModelledStore other = new ModelledStore(true);
    other.open(Form.AUTO);
    for (ModelledStore each : List.of(store, other)) {
      each.write(random);
      each.segments().keeper().moveAll();
      each.write(random);
    }
    assertRefused(store.on(other.files.copy(), store.rows.afterCrash(0)), "another history");
  }

  @Test
  void reader_findsItsEvents_whenTheirSegmentIsRecycledDuringTheRead() throws Exception {
    store.open(Form.AUTO);
    while (store.segments().events().get(1, 1) == null) {
      work(store, 1);
    }
    long before = store.segments().index().releases();
    List<String> read = new ArrayList<>();
    List<String> expected = new ArrayList<>();
    store
        .segments()
        .events()
        .forward(1, 1, 1, 0, cursor -> expected.add(Arrays.toString(cursor.value())));
    Path file = store.segments().events().segmentOf(1, 1).orElseThrow();
    store.files.observer =
        operation -> {
          store.files.observer = later -> {};
          try {
            do {
              work(store, 40);
              store.keep(61);
            } while (store.files.names().stream()
                .anyMatch(name -> name.startsWith(file.getFileName().toString())));
          } catch (Exception e) {
            throw new AssertionError(e);
          }
        };

    store
        .segments()
        .events()
        .forward(1, 1, 1, 0, cursor -> read.add(Arrays.toString(cursor.value())));

    assertThat(store.segments().index().releases()).isGreaterThan(before);
    assertThat(read).hasSize(1).isEqualTo(expected);
  }
}
