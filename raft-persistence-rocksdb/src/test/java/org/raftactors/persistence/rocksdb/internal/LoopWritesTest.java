package org.raftactors.persistence.rocksdb.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.persistence.rocksdb.RocksDbStoreException.Reason;
import org.raftactors.persistence.rocksdb.TestSystems;
import org.rocksdb.RocksDBException;

/** The test's threads play the loops. */
class LoopWritesTest {

  private static final Duration CEILING = Duration.ofMinutes(2);

  @TempDir private Path directory = Path.of("");

  private final StoreQueue queue = new StoreQueue(10, 1000);
  private final AtomicBoolean isIdle = new AtomicBoolean(true);
  private final AtomicBoolean isFree = new AtomicBoolean(true);
  private final List<Runnable> afterRound = new ArrayList<>();
  private final LoopWrites loops =
      new LoopWrites(queue, () -> isFree.get() && queue.poll() != null);

  @Test
  void loop_writesItself_whenItIsIdleAndTheWriterIsFastAndFree() throws InterruptedException {
    loops.use(afterRound::add, isIdle::get);
    assertThat(loopWrites()).as("before any batch").isFalse();
    learnSpeed(loops);
    assertThat(loopWrites()).isTrue();

    isIdle.set(false);
    assertThat(loopWrites()).as("a busy loop").isFalse();
    isIdle.set(true);
    isFree.set(false);
    assertThat(loopWrites()).as("while another thread writes").isFalse();
    isFree.set(true);
    loops.took(Duration.ofMillis(20).toNanos());
    assertThat(loopWrites()).as("after a slow batch").isFalse();
    learnSpeed(loops);
    assertThat(loopWrites()).isTrue();
  }

  @Test
  void storesThread_getsALargeBatch() throws InterruptedException {
    loops.use(afterRound::add, isIdle::get);
    learnSpeed(loops);
    assertThat(loopWrites(new byte[60 << 10])).isTrue();
    assertThat(loopWrites(new byte[70 << 10])).isFalse();
  }

  @Test
  void store_learnsTheSpeedFromItsBatches() {
    try (TestStore store = new TestStore(directory)) {
      store.engine.awaitOpen();
      AtomicInteger looks = new AtomicInteger();
      store.engine.writeOnLoops(LoopWritesTest::runAtOnce, () -> looks.incrementAndGet() < 0);
      store.engine.committer(
          (database, batch) -> {
            long began = System.nanoTime();
            while (System.nanoTime() - began < Duration.ofMillis(20).toNanos()) {
              Thread.onSpinWait(); // a slow disk
            }
            database.commit(batch);
          });
      long next = 0;
      while (looks.get() == 0 && next < 1000) { // until the store's thread is not just woken
        learnSpeed(store.engine.loops());
        store.written("p", "w", ++next, "event");
      }

      for (int i = 0; i < 3; i++) {
        store.written("p", "w", ++next, "event");
      }
      assertThat(looks).as("the rounds that took the disk for fast").hasValue(1);
    }
  }

  @Test
  void loop_doesNotWait_whileAnotherThreadHangsInTheDisk() throws InterruptedException {
    try (TestStore store = new TestStore(directory)) {
      store.engine.awaitOpen();
      CompletableFuture<Boolean> hangs = new CompletableFuture<>();
      CompletableFuture<Boolean> gate = new CompletableFuture<>();
      store.engine.committer(
          (database, batch) -> {
            hangs.complete(true);
            gate.join();
            database.commit(batch);
          });
      List<CompletableFuture<?>> writes =
          new ArrayList<>(List.of(store.write("a", "w", 1, "event")));
      TestSystems.await(hangs);
      store.engine.writeOnLoops(LoopWritesTest::runAtOnce, () -> true);
      learnSpeed(store.engine.loops());
      try {
        store.engine.queue().await(0); // A pending wake-up would keep the loop from trying.
        TestSystems.await(
            CompletableFuture.runAsync(
                () -> writes.add(store.write("b", "w", 1, "event")),
                task -> new Thread(task).start()));
      } finally {
        gate.complete(true);
      }
      writes.forEach(TestSystems::await);
      assertThat(store.replay("b")).containsExactly("event");
    }
  }

  @Test
  void storesThread_isWokenAtOnce_forOtherTasksAndOtherCallers() throws InterruptedException {
    loops.queued(write());
    assertThat(queue.isWoken()).as("for a caller on no loop").isTrue();
    queue.await(0);

    loops.use(afterRound::add, isIdle::get);
    loops.queued(new Barrier());
    assertThat(queue.isWoken()).isTrue();
    assertThat(afterRound).isEmpty();
  }

  @Test
  void writesOfSeveralLoops_areAllStored_inTheirOrder() {
    try (TestStore store = new TestStore(directory)) {
      store.engine.awaitOpen();
      store.engine.writeOnLoops(LoopWritesTest::runAtOnce, () -> true);
      List<CompletableFuture<Void>> writers = new ArrayList<>();
      for (String id : List.of("a", "b", "c")) {
        writers.add(
            CompletableFuture.runAsync(() -> write(store, id), task -> new Thread(task).start()));
      }
      writers.forEach(TestSystems::await);
      List<Integer> all = IntStream.rangeClosed(1, 100).boxed().toList();
      assertThat(List.of("a", "b", "c")).map(store::replay).allMatch(all::equals);
    }
  }

  @Test
  void store_opensAgain_afterAWriteHasFailedOnALoop() {
    try (TestStore store = new TestStore(directory)) {
      store.engine.awaitOpen();
      store.engine.writeOnLoops(LoopWritesTest::runAtOnce, () -> true);
      Thread loop = Thread.currentThread();
      store.engine.committer(
          (database, batch) -> {
            if (Thread.currentThread().equals(loop)) {
              throw new RocksDBException("planted");
            }
            database.commit(batch);
          });
      CompletableFuture<?> last = CompletableFuture.completedFuture(null);
      long next = 0;
      while (!last.isCompletedExceptionally() && next < 1000) { // until the loop has the lock
        TestSystems.await(last);
        learnSpeed(store.engine.loops());
        last = store.write("p", "w", ++next, "event");
      }
      WriteOrderTest.assertRefused(last, Reason.WRITE_FAILED);

      await().atMost(CEILING).until(() -> store.engine.whyUnavailable().isEmpty());
      assertThat(store.highest("p")).isEqualTo(next - 1);
    }
  }

  private static void write(TestStore store, String id) {
    for (int number = 1; number <= 100; number++) {
      learnSpeed(store.engine.loops());
      store.written(id, "w", number, number);
    }
  }

  private static JournalWrite write(byte[]... records) {
    return new JournalWrite("p", "w", 1, List.of(records), WriteHints.NONE, List.of());
  }

  private static boolean runAtOnce(Runnable task) {
    task.run();
    return true;
  }

  private static void learnSpeed(LoopWrites of) {
    IntStream.range(0, 100).forEach(any -> of.took(0));
  }

  /** Plays a round with one write. Returns false if the store's thread was woken for the write. */
  private boolean loopWrites(byte[]... records) throws InterruptedException {
    JournalWrite write = write(records);
    assertThat(queue.offer(write)).isTrue();
    loops.queued(write);
    assertThat(queue.isWoken()).as("before the end of the round").isFalse();
    afterRound.remove(0).run();
    boolean written = queue.isEmpty();
    assertThat(queue.isWoken()).isNotEqualTo(written);
    queue.await(0);
    assertThat(queue.poll() == null).isEqualTo(written);
    return written;
  }
}
