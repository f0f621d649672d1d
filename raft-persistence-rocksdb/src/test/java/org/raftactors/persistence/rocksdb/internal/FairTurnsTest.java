package org.raftactors.persistence.rocksdb.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.persistence.query.EventEnvelope;
import org.apache.pekko.stream.Attributes;
import org.apache.pekko.stream.javadsl.Sink;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.raftactors.persistence.rocksdb.TestSystems;

/** Counts the turns that busy logs get while a quiet log waits, in both forms of the store. */
@Tag("long")
class FairTurnsTest {
  private static final String STORE = "raft-actors.persistence.rocksdb.store.";
  private static final int CHUNK = 10;

  @TempDir private Path directory = Path.of("");

  /** Two busy writes fill a batch. Like a replica, each busy log has one write under way. */
  @ParameterizedTest
  @CsvSource({"segments, 1", "segments, 6", "rocksdb, 1", "rocksdb, 6"})
  void quietWrite_waitsForOneWriteOfEachBusyLog(String form, int busyLogs) {
    try (TestStore store =
        new TestStore(
            directory, STORE + "log-form = " + form, STORE + "max-batch-bytes = 64 KiB")) {
      store.engine.awaitOpen();
      AtomicInteger batches = new AtomicInteger();
      AtomicInteger waitedBatches = new AtomicInteger();
      CompletableFuture<CompletableFuture<?>> quiet = new CompletableFuture<>();
      store.engine.committer(
          (database, batch) -> {
            if (batches.incrementAndGet() == 5) {
              quiet.complete(store.write("quiet", "w", 1, "event"));
            } else if (quiet.isDone() && !quiet.join().isDone()) {
              waitedBatches.incrementAndGet();
            }
            database.commit(batch);
          });

      IntStream.range(0, busyLogs)
          .mapToObj(log -> keepWriting(store, "busy" + log, 1))
          .toList()
          .forEach(TestSystems::await);

      TestSystems.await(TestSystems.await(quiet));
      assertThat(waitedBatches).hasValueBetween(1, 1 + busyLogs / 2);
    }
  }

  private static CompletableFuture<?> keepWriting(TestStore store, String id, long number) {
    CompletableFuture<?> write = store.write(id, "w", number, "x".repeat(32 << 10));
    return number == 20 ? write : write.thenCompose(done -> keepWriting(store, id, number + 1));
  }

  @ParameterizedTest
  @ValueSource(strings = {"segments", "rocksdb"})
  void quietRead_waitsForOneChunkOfALongRead(String form) {
    try (TestStore store = withALongLog(form)) {
      AtomicInteger busyEvents = new AtomicInteger();
      CompletableFuture<Integer> eventsBeforeQuiet = new CompletableFuture<>();

      store.replay(
          "busy",
          event -> {
            if (busyEvents.incrementAndGet() == 1) {
              readQuietLog(store, () -> eventsBeforeQuiet.complete(busyEvents.get()));
            }
          });

      assertThat(TestSystems.await(eventsBeforeQuiet)).isEqualTo(CHUNK);
      assertThat(busyEvents).hasValue(100 * CHUNK);
    }
  }

  /** A lagging follower and a stream are served by such queries. */
  @ParameterizedTest
  @ValueSource(strings = {"segments", "rocksdb"})
  void quietRead_doesNotWaitForTheConsumerOfALongQuery(String form) {
    try (TestStore store = withALongLog(form)) {
      var queries =
          new QueryOperations(
              (ExtendedActorSystem) store.system,
              store.system.settings().config().getConfig("raft-actors.persistence.rocksdb.query"));
      var busy =
          queries
              .events("busy", 1, Long.MAX_VALUE)
              .runWith(
                  Sink.<EventEnvelope>queue().withAttributes(Attributes.inputBuffer(1, 1)),
                  store.system);
      TestSystems.await(busy.pull());

      assertThat(store.replay("quiet")).containsExactly("event");

      assertThat(store.engine.counters().replayedRecords()).isLessThanOrEqualTo(2 * CHUNK + 1);
      busy.cancel();
    }
  }

  private TestStore withALongLog(String form) {
    TestStore store =
        new TestStore(
            directory,
            STORE + "log-form = " + form,
            STORE + "read-chunk-records = " + CHUNK,
            "raft-actors.persistence.rocksdb.read-dispatcher.thread-pool-executor.fixed-pool-size ="
                + " 1");
    store.written("busy", "w", 1, IntStream.range(0, 100 * CHUNK).boxed().toArray());
    store.written("quiet", "w", 1, "event");
    return store;
  }

  /** Returns when the read waits for a thread. The writer locates it, and answers in order. */
  private static void readQuietLog(TestStore store, Runnable onEvent) {
    var unused = store.journal.replay("quiet", 1, 1, 1, event -> onEvent.run());
    store.highest("quiet");
  }
}
