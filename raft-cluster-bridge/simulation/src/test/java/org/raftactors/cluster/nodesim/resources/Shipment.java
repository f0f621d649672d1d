package org.raftactors.cluster.nodesim.resources;

import static org.raftactors.cluster.nodesim.resources.HeavySchedules.ENTRY_BYTES;
import static org.raftactors.cluster.nodesim.resources.HeavySchedules.HEAP_BYTES;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.apache.pekko.stream.javadsl.Sink;
import org.raftactors.cluster.ClusterPartition;
import org.raftactors.cluster.nodesim.resources.Freight.Order;
import org.raftactors.cluster.nodesim.resources.Shippers.Shipper;
import org.raftactors.cluster.nodesim.resources.Shippers.Way;
import org.raftactors.cluster.nodesim.schedule.Action;
import org.raftactors.cluster.nodesim.schedule.Occasion;

/** The loads of the {@link Freight}. Their callers do not wait for answers. */
enum Shipment implements Action {
  LARGE_COMMANDS,
  /** Short commands with large results, whose caller often has a narrow line. */
  LARGE_RESULTS,
  LARGE_READS,
  /** Short commands that write hundreds of times as much as they carry. */
  MANY_ROWS,
  /** An atomic batch that writes more than all open batches of a node may hold. */
  HEAVY_BATCH,
  /** More short commands at once than a client accepts. */
  BURST,
  /** Streams that read the log slowly from its start, while large commands are written. */
  SLOW_READERS;

  private static final int ROWS_BYTES = Freight.MOST_ROWS * (Freight.ROW_BYTES + 256);

  /** The choices for one load. */
  private record Load(Occasion on, Shippers shippers, Shipper by, Way way, Duration within) {

    Order order(int padding, int rows, int resultBytes) {
      return shippers.order(on.random().nextInt(Freight.KEYS), padding, rows, resultBytes);
    }

    CompletableFuture<?> write(Shipper through, int padding, int rows, int resultBytes) {
      return shippers.write(through, order(padding, rows, resultBytes), way, within);
    }

    /** Makes requests in waves that are 100 ms apart, through one caller or through all callers. */
    void send(int waves, int inAWave, Function<Shipper, CompletableFuture<?>> request) {
      List<Shipper> callers = on.random().nextInt(3) == 0 ? shippers.running() : List.of(by);
      for (int i = 0; i < waves * inAWave; i++) {
        Shipper through = callers.get(i % callers.size());
        on.site()
            .world()
            .after(
                Duration.ofMillis(100L * (i / inAWave)),
                () -> {
                  if (!through.at().isStopping()) {
                    var unused = request.apply(through);
                  }
                });
      }
      on.site().part(Heaps.class).sampleAfter(100 * waves, 100 * waves + 1_500);
    }

    /** Draws the size of the results, which fit a frame in most loads. */
    int largeResult() {
      if (on.random().nextInt(3) > 0) {
        LineFault.narrow(on, by.machine(), 64 << 10, true, false);
      }
      int bytes = on.random().nextInt(12 << 10, 40 << 10);
      on.site().part(Heaps.class).allow(Pool.OPEN_BATCH, bytes);
      return bytes;
    }
  }

  @Override
  public boolean perform(Occasion on) {
    Shippers shippers = on.site().part(Shippers.class);
    RandomGenerator random = on.random();
    Duration within = Duration.ofMillis(random.nextInt(500, 8_000));
    Way way = on.oneOf(List.of(Way.PLAIN, Way.PLAIN, Way.WITH_ID, Way.IN_SESSION));
    Load load = new Load(on, shippers, on.oneOf(shippers.running()), way, within);
    on.say(this + " through " + load.by.at().process() + ", " + way + " within " + within);
    int least = Freight.LEAST_RESULT;
    switch (this) {
      case LARGE_COMMANDS -> writeLarge(load, 20);
      case LARGE_RESULTS -> {
        int bytes = load.largeResult();
        load.send(2, 120, through -> load.write(through, 0, 0, bytes));
      }
      case LARGE_READS -> {
        int bytes = load.largeResult();
        load.send(2, 120, through -> shippers.read(through, load.order(0, 0, bytes), within));
      }
      case MANY_ROWS ->
          load.send(2, 120, through -> load.write(through, 0, Freight.MOST_ROWS, least));
      case HEAVY_BATCH -> writeHeavyBatch(load);
      case BURST -> load.send(1, 600, through -> load.write(through, 0, 0, least));
      default -> {
        load.by.at().process().execute(() -> readSlowly(load.by));
        writeLarge(load, 10);
      }
    }
    return true;
  }

  private static void writeLarge(Load load, int waves) {
    RandomGenerator random = load.on.random();
    load.send(
        waves,
        8,
        through -> load.write(through, random.nextInt(ENTRY_BYTES - 512), 0, Freight.LEAST_RESULT));
  }

  private static void writeHeavyBatch(Load load) {
    load.on.site().part(Heaps.class).allow(Pool.OPEN_BATCH, HEAP_BYTES / 8 + ROWS_BYTES);
    int key = load.on.random().nextInt(Freight.KEYS);
    List<Order> batch =
        Stream.generate(() -> load.shippers.order(key, 0, Freight.MOST_ROWS, Freight.LEAST_RESULT))
            .limit(2L * HEAP_BYTES / 8 / ROWS_BYTES)
            .toList();
    var unused = load.shippers.writeAll(load.by, batch);
  }

  /** A stream may end because its log was compacted, or its partition was split. */
  private static void readSlowly(Shipper by) {
    if (by.at().isStopping()) {
      return;
    }
    for (ClusterPartition partition : by.at().partitions()) {
      for (int reader = 0; reader < 4 && partition.range().isPresent(); reader++) {
        var unused =
            by.streams()
                .fromStart(partition.id())
                .mapAsync(1, entry -> by.at().process().timer(200_000_000).thenApply(done -> true))
                .take(40)
                .runWith(Sink.ignore(), by.at().system());
      }
    }
  }
}
