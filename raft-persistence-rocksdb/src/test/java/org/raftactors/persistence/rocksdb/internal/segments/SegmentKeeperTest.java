package org.raftactors.persistence.rocksdb.internal.segments;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.raftactors.persistence.rocksdb.TestSystems;
import org.raftactors.persistence.rocksdb.internal.files.OwnFiles;
import org.raftactors.persistence.rocksdb.internal.files.StoreSettings.Form;

/** The keeper of the segments after failures, with little space, and after an operator's work. */
class SegmentKeeperTest {

  private final SplittableRandom random = new SplittableRandom(5);
  private final ModelledStore store = new ModelledStore(true);

  private List<String> freed() {
    return store.files.names().stream().filter(OwnFiles.FREED_SEGMENTS::includes).toList();
  }

  private void work() throws Exception {
    store.keep(1);
    store.write(random);
  }

  private void workUntilASegmentIsFreed() throws Exception {
    while (freed().isEmpty()) {
      work();
    }
  }

  @Test
  void purge_losesNoEvent_whenItDirectlyFollowsAFailedStep() throws Exception {
    store.open(Form.AUTO);
    SegmentLog log = store.segments().log();
    while (log.generation() == 1) {
      work();
    }
    while (!log.wantsSpare()) {
      store.write(random);
    }
    UncheckedIOException full = new UncheckedIOException(new IOException("No space left"));
    store.files.observer =
        operation -> {
          throw full;
        };
    assertThatThrownBy(() -> store.keep(1)).isSameAs(full);
    store.files.observer = operation -> {};

    Throwable purge = catchThrowable(() -> store.segments().keeper().moveAll());

    assertThat(store.killed().open(Form.AUTO)).isEqualTo(store.acknowledged);
    assertThat(purge).isSameAs(full);
  }

  @Test
  void keeper_canPauseAgain_afterAnInterrupt() throws Exception {
    store.open(Form.AUTO);
    SegmentKeeper keeper = store.segments().keeper();
    Thread thread = new Thread(keeper::run);
    thread.start();
    try {
      thread.interrupt();
      await().atMost(TestSystems.CEILING).until(() -> thread.isAlive() && !thread.isInterrupted());
    } finally {
      keeper.stop();
      thread.interrupt();
      thread.join();
    }
  }

  @Test
  void spareSegment_comesBeforeTheWriterWaits_afterTheSegmentsWereMadeSmaller() throws Exception {
    store.blocks = 16 * ModelledStore.BLOCKS;
    store.open(Form.AUTO);
    ModelledStore lowered = store.killed();
    lowered.open(Form.AUTO);
    while (lowered.canWrite()) {
      lowered.write(random);
    }

    lowered.keep(1);

    assertThat(lowered.directory.generations()).containsExactly(1L, 2L);
    lowered.write(random);
    lowered.check();
  }

  @Test
  void freedSegments_areDeleted_whileTheStoreMayStillReportLowSpace() throws Exception {
    store.minFreeDisk = 64 << 20;
    store.open(Form.AUTO);

    // The pressure ends only at nine eighths of min-free-disk.
    store.files.usableBytes = store.minFreeDisk * 9 / 8 - 1;
    while (store.segments().index().releases() < 10) {
      store.write(random);
      for (int step = 0; step < 10; step++) {
        store.keep(0);
      }
      assertThat(freed()).isEmpty();
    }
    store.check();
  }

  @Test
  void writing_goesOn_afterSomebodyHasDeletedTheFreedSegments() throws Exception {
    store.open(Form.AUTO);
    workUntilASegmentIsFreed();
    long generation = store.segments().log().generation();

    while (store.segments().log().generation() < generation + 5) {
      freed().forEach(store.files::delete);
      work();
    }

    store.check();
  }

  @Test
  void purge_givesUpAndTheStoreGoesOn_whileCompactionsHaveNoRoom() throws Exception {
    store.open(Form.AUTO);
    store.starved = true;
    workUntilASegmentIsFreed();
    long usable = store.files.usableBytes;
    store.files.usableBytes = 0;

    assertThatThrownBy(() -> store.segments().keeper().moveAll())
        .hasMessageContaining("too little room");

    work();
    store.files.usableBytes = usable;
    store.starved = false;
    store.segments().keeper().moveAll();
    assertThat(store.killed().open(Form.AUTO)).isEqualTo(store.acknowledged);
  }
}
