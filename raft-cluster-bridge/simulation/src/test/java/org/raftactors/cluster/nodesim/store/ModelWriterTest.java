package org.raftactors.cluster.nodesim.store;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import java.util.stream.LongStream;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.fixtures.files.SimulatedDisk;
import org.raftactors.internal.support.process.ProcessEnvironment;
import org.raftactors.persistence.rocksdb.RocksDbStoreException;
import org.raftactors.persistence.rocksdb.RocksDbStoreException.Reason;
import org.raftactors.persistence.rocksdb.RocksDbStores;
import org.raftactors.persistence.rocksdb.internal.StoreRules;

/** The modelled store on one thread, in virtual time and on the simulated file system. */
class ModelWriterTest {

  private static final Config CONFIG =
      ConfigFactory.parseString(RocksDbStores.DEFAULT_STORE_PATH + ".directory = /store")
          .withFallback(ConfigFactory.load());

  @Test
  @Tag("long")
  void acknowledgedWrites_surviveAllFaults_unlessAPowerCutReportsThemLost() {
    List<String> traces = LongStream.range(0, 60).mapToObj(seed -> new Run(seed).run()).toList();

    assertThat(String.join(" ", traces)).contains("lost", "cut at SYNC", "lacks end true");
  }

  @Test
  void sameSeed_givesTheSameRun() {
    assertThat(new Run(1).run()).isEqualTo(new Run(1).run()).isNotEqualTo(new Run(2).run());
  }

  /** Several starts of a process that writes without a pause until its machine loses power. */
  private static final class Run {
    private final RandomGenerator random;
    private final SimulatedDisk disk = new SimulatedDisk("machine", () -> 0);
    private final SimulatedStores stores = new SimulatedStores();
    private final StoreDevice device = stores.newDevice();
    private final StringBuilder trace = new StringBuilder();
    private long acknowledged;
    private long observed;
    private boolean cut;

    private Run(long seed) {
      random = new SplittableRandom(seed);
      device.onDurable(batch -> observed = batch.contents().highestSequenceNr("a"));
    }

    private String run() {
      for (int start = 0; start < 10; start++) {
        live(new VirtualProcess(random));
      }
      return trace.toString();
    }

    private void live(VirtualProcess process) {
      Path directory = disk.newProcess().getPath("/store");
      ModelWriter writer =
          new ModelWriter(
              device,
              process,
              new StoreRules(CONFIG, RocksDbStores.DEFAULT_STORE_PATH),
              directory,
              new StoreFiles(stores, directory, directory));
      cut = false;
      long cutAt = random.nextLong(TimeUnit.SECONDS.toNanos(3));
      boolean withinAnAccess = random.nextBoolean();
      disk.intercept(
          (operation, path) -> {
            if (!cut && withinAnAccess && process.nanoTime() > cutAt && random.nextBoolean()) {
              cutPower(writer, operation.name());
            }
          });
      writer.start();
      write(process, writer);
      while (!cut) {
        process.runNext();
        if (!cut && !withinAnAccess && process.nanoTime() > cutAt) {
          cutPower(writer, "rest");
        }
      }
    }

    private void cutPower(ModelWriter writer, String place) {
      cut = true;
      trace.append(" cut at %s, lacks end %s".formatted(place, writer.lacksEnd()));
      if (writer.crash(List.of(LastBatch.values()).get(random.nextInt(3))).isPresent()) {
        trace.append(" lost ").append(acknowledged);
        observed--;
        acknowledged = Math.min(acknowledged, observed);
      }
      disk.powerCut(random);
    }

    /** Writes the next event as a new incarnation does, and then continues after a short pause. */
    private void write(VirtualProcess process, ModelWriter writer) {
      if (random.nextInt(500) == 0) {
        device.failNextWrites(1);
      }
      boolean marked = random.nextInt(10) == 0;
      Operation<Long> next =
          new Operation<>(
              1,
              session -> {
                long highest = session.beginRecovery("a");
                assertThat(highest).isGreaterThanOrEqualTo(acknowledged).isEqualTo(observed);
                String name = Long.toString(random.nextLong());
                session.append(
                    "a", List.of(new Stored(highest + 1, 0, name, "", null, null)), marked, false);
                return contents -> highest + 1;
              });
      CompletableFuture<Long> answer = writer.submit(next);
      var unused =
          answer.whenCompleteAsync(
              (written, failure) -> {
                acknowledged = failure == null ? written : acknowledged;
                process.after(random.nextLong(5_000_000), () -> write(process, writer));
              },
              process.executor());
      RocksDbStoreException closed = writer.whyNotOpen();
      if (closed != null) {
        assertThat(closed).hasFieldOrPropertyWithValue("reason", Reason.UNAVAILABLE);
      }
    }
  }

  /** A process with the little that the writer of a store uses: time, tasks and randomness. */
  private static final class VirtualProcess extends ProcessEnvironment {
    private final NavigableMap<Long, Queue<Runnable>> tasks = new TreeMap<>();
    private final RandomGenerator random;
    private long now;

    private VirtualProcess(RandomGenerator random) {
      this.random = random;
    }

    private void after(long nanos, Runnable task) {
      tasks.computeIfAbsent(now + nanos, time -> new ArrayDeque<>()).add(task);
    }

    private void runNext() {
      Map.Entry<Long, Queue<Runnable>> due = tasks.firstEntry();
      now = due.getKey();
      Runnable task = due.getValue().remove();
      if (due.getValue().isEmpty()) {
        tasks.remove(now);
      }
      task.run();
    }

    @Override
    public long nanoTime() {
      return now;
    }

    @Override
    public long currentTimeMillis() {
      return TimeUnit.NANOSECONDS.toMillis(now);
    }

    @Override
    public RandomGenerator random() {
      return random;
    }

    @Override
    public RandomGenerator secureRandom() {
      return random;
    }

    @Override
    public CompletableFuture<Void> timer(long delayNanos) {
      CompletableFuture<Done> due = new CompletableFuture<>();
      after(delayNanos, () -> due.complete(Done.getInstance()));
      return due.thenRun(() -> {});
    }

    @Override
    public Runnable startThread(String name, Runnable work) {
      throw new UnsupportedOperationException();
    }

    @Override
    public Executor executor() {
      return task -> after(0, task);
    }

    @Override
    protected void block(CompletableFuture<?> future) {
      throw new UnsupportedOperationException();
    }

    @Override
    public Path path(String path) {
      throw new UnsupportedOperationException();
    }

    @Override
    public long maxHeapBytes() {
      throw new UnsupportedOperationException();
    }

    @Override
    public ActorSystem<Void> newActorSystem(String name, Config config) {
      throw new UnsupportedOperationException();
    }
  }
}
