package org.raftactors.persistence.rocksdb.internal.segments;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.persistence.rocksdb.internal.database.ReadOnlySegments;
import org.raftactors.persistence.rocksdb.internal.files.FileProblem;
import org.raftactors.persistence.rocksdb.internal.files.StoreSettings.Form;
import org.raftactors.persistence.rocksdb.internal.format.DamagedRecordException;
import org.raftactors.persistence.rocksdb.internal.format.MetaRows;
import org.raftactors.persistence.rocksdb.internal.segments.ModelFiles.Fate;
import org.rocksdb.RocksDBException;

/**
 * Cuts the power after every operation on the segments and on RocksDB, and at every block that is
 * not synced then. The writer also writes in the middle of the keeper's work. Some of the openings
 * after a cut are cut themselves. {@code -Dsegments.seeds=N} plays more histories.
 */
@Tag("long")
class SegmentPowerCutTest {

  /** One opening in so many is cut, too. */
  private static final int CUT_AGAIN = 150;

  private SplittableRandom random = new SplittableRandom(1);
  private final Set<String> seen = new TreeSet<>();
  private int cuts;

  @Test
  @DisplayName(
      "F1, F2, F15: a power cut at any block of segments loses nothing that was acknowledged")
  void powerCut_losesNothingAcknowledged_atAnyBlock() throws Exception {
    play(1, true);
    assertThat(seen).contains("recycling", "move", "growth", "doubtful end", "second cut");
    assertThat(cuts).isGreaterThan(2_000);
  }

  @Test
  void powerCut_losesNothingAcknowledged_inMoreHistories() throws Exception {
    for (int seed = 2; seed < 2 + Integer.getInteger("segments.seeds", 6); seed++) {
      play(seed, true);
    }
  }

  @Test
  void powerCut_leavesAnEarlierState_withoutSyncs() throws Exception {
    play(0, false);
    assertThat(seen).contains("recycling", "loss");
  }

  @Test
  void changeOfTheForm_losesNothing_atAnyPowerCut() throws Exception {
    ModelledStore store = new ModelledStore(false);
    store.open(Form.AUTO);
    work(store, 5);
    for (Form form : List.of(Form.SEGMENTS, Form.ROCKSDB, Form.SEGMENTS)) {
      store = store.killed();
      watch(store, true);
      store.open(form);
      assertThat(MetaRows.hasSegments(store.rows)).isEqualTo(form == Form.SEGMENTS);
      assertThat(store.files.names().isEmpty()).isEqualTo(form == Form.ROCKSDB);
      store.files.observer = operation -> {};
      store.rows.observer = operation -> {};
      work(store, 30);
    }
    assertThat(seen).contains("move");
  }

  private void play(long seed, boolean sync) throws Exception {
    random = new SplittableRandom(seed);
    ModelledStore store = new ModelledStore(true);
    store.sync = sync;
    watch(store, true);
    store.open(Form.AUTO);
    work(store, sync ? 40 : 20);
    store.segments().keeper().moveAll();
    work(store, sync ? 25 : 15);
    store.keep(61);
    store.keep(61);
    work(store, 3);
    store.segments().keeper().settle();
  }

  private void work(ModelledStore store, int batches) throws Exception {
    for (int i = 0; i < batches; i++) {
      do {
        if (random.nextInt(3) > 0) {
          store.keep(1);
        }
      } while (MetaRows.hasSegments(store.rows) && !store.canWrite());
      store.write(random);
      store.check();
    }
  }

  private void watch(ModelledStore store, boolean isFirst) {
    Consumer<String> observer =
        operation -> {
          try {
            observe(store, operation, isFirst);
          } catch (RocksDBException | DamagedRecordException | RuntimeException e) {
            throw new AssertionError("after " + operation, e);
          }
        };
    store.files.observer = observer;
    store.rows.observer = observer;
  }

  private void observe(ModelledStore store, String operation, boolean isFirst)
      throws RocksDBException, DamagedRecordException {
    if (operation.startsWith("naming 0") && operation.contains(".trash as 0")) {
      seen.add("recycling");
    } else if (operation.equals("getting")) {
      seen.add("move");
    } else if (store.canWrite()
        && store.segments().log().size() > ModelledStore.BLOCKS * Stamp.BLOCK) {
      seen.add("growth");
    }
    if (!operation.equals("reading") && !operation.equals("getting")) {
      cutEverywhere(store, isFirst);
    }
    if (isFirst && !operation.equals("reading") && store.canWrite() && random.nextInt(8) == 0) {
      store.write(random);
    }
  }

  private <T> T anyOf(T[] choices) {
    return choices[random.nextInt(choices.length)];
  }

  private void cutEverywhere(ModelledStore store, boolean isFirst)
      throws RocksDBException, DamagedRecordException {
    List<IntFunction<Fate>> outcomes = new ArrayList<>();
    outcomes.add(block -> Fate.LOST);
    outcomes.add(block -> anyOf(Fate.values()));
    for (int i = isFirst ? store.files.unsyncedBlocks() - 1 : -1; i >= 0; i--) {
      int at = i;
      outcomes.add(block -> block <= at ? Fate.STORED : Fate.LOST);
      outcomes.add(block -> block == at ? Fate.LOST : Fate.STORED);
      outcomes.add(block -> block == at ? Fate.STORED : Fate.LOST);
      outcomes.add(block -> block < at ? Fate.STORED : block == at ? Fate.TORN : Fate.LOST);
    }
    int writes = store.rows.unflushedWrites();
    for (var fates : outcomes) {
      int flushed = List.of(0, writes, random.nextInt(writes + 1)).get(random.nextInt(3));
      restart(
          store.on(store.files.afterPowerCut(fates, random), store.rows.afterCrash(flushed)),
          isFirst);
    }
    ModelledStore killed =
        store.on(store.files.copy(), store.rows.afterCrash(random.nextInt(writes + 1)));
    assertThat(restart(killed, isFirst))
        .as("a doubtful end after a kill")
        .matches(doubt -> !doubt || !isFirst);
  }

  /**
   * Opens the store, writes to it, and cuts the power again. Tells whether the end was doubtful.
   */
  private boolean restart(ModelledStore store, boolean isFirst)
      throws RocksDBException, DamagedRecordException {
    cuts++;
    int acknowledged = store.acknowledged;
    ReadOnlySegments view = store.checkReadOnly();
    if (isFirst && random.nextInt(CUT_AGAIN) == 0) {
      seen.add("second cut");
      watch(store, false);
    }
    int batch = store.open(anyOf(Form.values()));
    assertThat(view.end().position().batch()).isEqualTo(batch);
    if (store.sync) {
      assertThat(batch).isGreaterThanOrEqualTo(acknowledged);
      assertThat(view.problems()).noneMatch(FileProblem::damage);
    } else if (batch < acknowledged) {
      seen.add("loss");
    }
    boolean isDoubtful =
        store.files.names().stream().anyMatch(name -> name.endsWith(".log.unreadable"));
    if (view.mayLackItsEnd()) {
      seen.add("doubtful end");
      assertThat(isDoubtful).isTrue();
    }
    store.write(random);
    ModelledStore again =
        store.on(store.files.afterPowerCut(block -> Fate.LOST, random), store.rows.afterCrash(0));
    assertThat(again.open(Form.AUTO)).isBetween(store.sync ? batch + 1 : batch, batch + 1);
    assertThat(again.files.names().stream().anyMatch(name -> name.endsWith(".log.unreadable")))
        .isEqualTo(isDoubtful);
    return isDoubtful;
  }
}
