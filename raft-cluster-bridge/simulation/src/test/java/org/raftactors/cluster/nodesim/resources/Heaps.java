package org.raftactors.cluster.nodesim.resources;

import static org.raftactors.cluster.nodesim.resources.HeavySchedules.ENTRY_BYTES;
import static org.raftactors.cluster.nodesim.resources.HeavySchedules.HEAP_BYTES;

import com.typesafe.config.Config;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.raftactors.cluster.nodesim.network.Endpoint;
import org.raftactors.cluster.nodesim.process.Heap;
import org.raftactors.cluster.nodesim.process.SimulatedProcess;
import org.raftactors.cluster.nodesim.process.World;
import org.raftactors.cluster.nodesim.schedule.Site;

/**
 * Judges what each process really holds on its heap. The bounds of the {@link Pool}s are those of
 * limits.md, {@code LargeMessages}, requests.md, {@code DiskMachine} and the settings' own
 * descriptions.
 *
 * <p>It measures the objects that a process can reach from its actor system and its timers, as a
 * garbage collector would. It takes a sample after each 2 MiB of work, and just before a large
 * batch of rows is written. It divides the bytes into pools, such as open batches, waiting rows,
 * replicas, clients, mailboxes and the queues of remoting, and holds each {@code Pool} to what
 * follows from those bounds. Everything else must fit into 1.5 MiB. A failure names the classes
 * that hold the most bytes, and the trace of a passed run ends with the peak of each pool. At the
 * end of a run, no rows may wait to be written. The files {@code planted-bugs/nodes/resources.txt}
 * of the node and the journal have seven faults that fill or hold a heap, and it finds them all.
 */
public final class Heaps implements Heap.Judge {

  /** A 32nd of the 4 MiB at which a batch ends. */
  private static final int BATCH_BYTES = 128 << 10;

  /**
   * The rows that may wait in a replica, and that its open batch takes over. Three replicas exceed
   * the bound of their node.
   */
  private static final int WAITING_BYTES = 96 << 10;

  private static final int SECONDS_FOR_WAITING_ROWS = 30;

  /** A 128th of the largest window of a client for one node. */
  private static final int WINDOW_BYTES = 256 << 10;

  /** The objects that exist without any load, which do not shrink with the heap. */
  private static final int FIXED_BYTES = 128 << 10;

  private static final int FIXED_BYTES_OF_A_PROCESS = 1536 << 10;

  /** The objects around one waiting request. */
  private static final int BYTES_OF_A_REQUEST = 768;

  /** Each asker may get one answer beyond the room, and the product counts only a sample. */
  private static final int BEYOND_THE_ROOM = 256 << 10;

  private final Site site;
  private final World world;
  private final Census census = new Census();
  private final Map<Pool, Long> allowed = new EnumMap<>(Pool.class);
  private final Map<Pool, Long> peaks = new EnumMap<>(Pool.class);
  private final Map<Pool, Long> bounds = new EnumMap<>(Pool.class);

  private final Map<SimulatedProcess, Long> owed = new HashMap<>();

  /** Scales the heaps and the fixed bounds down. No process may have started. */
  Heaps(Site site) {
    this.site = site;
    this.world = site.world();
    world.judgeHeaps(this);
    site.addPart(Heaps.class, this);
    site.network().setSocketBytes(64 << 10);
    SmallSteps steps = site.part(SmallSteps.class);
    steps.set("bytes that a batch produces", BATCH_BYTES);
    steps.set("bytes in which batches are counted", BATCH_BYTES / 32);
    steps.set("bytes of the waiting rows of a replica", WAITING_BYTES);
    steps.set("bytes in a sample of answers", 8 << 10);
    steps.set("bytes in the window of a client", WINDOW_BYTES);
    steps.set("bytes in a page of a replay of requests", BATCH_BYTES);
  }

  /** Allows what the manual leaves to the application, such as the rows of its largest command. */
  public void allow(Pool pool, long bytes) {
    allowed.merge(pool, bytes, Math::max);
  }

  /**
   * Changes the size of the results that the callers in a process have asked for and not got. Only
   * their number has a bound, so these results may be on their way through the client.
   */
  void owe(SimulatedProcess process, long bytes) {
    owed.merge(process, bytes, Long::sum);
  }

  /** Samples all processes at rest, when no late result is under way any more. */
  void sampleAtRest() {
    owed.clear();
    sampleAll();
  }

  /** Runs until no rows wait, which must be soon after the last command of a healed cluster. */
  void demandNoWaitingRows() {
    for (int seconds = 0;
        site.network().endpoints().stream().anyMatch(this::hasWaitingRows);
        seconds++) {
      if (seconds == SECONDS_FOR_WAITING_ROWS) {
        world.fail("heap", "an idle cluster has had WAITING_ROWS for " + seconds + " s");
      }
      world.runFor(Duration.ofSeconds(1));
    }
  }

  private boolean hasWaitingRows(Endpoint endpoint) {
    return endpoint.isServed()
        && census.count(List.of(endpoint.system())).containsKey(Pool.WAITING_ROWS);
  }

  /** Samples all processes after some delays, at which a load is expected to have its peak. */
  public void sampleAfter(int... millis) {
    for (int delay : millis) {
      world.after(Duration.ofMillis(delay), this::sampleAll);
    }
  }

  private void sampleAll() {
    site.network().endpoints().forEach(this::judge);
  }

  @Override
  public long heapBytes() {
    return HEAP_BYTES;
  }

  @Override
  public void sample(SimulatedProcess process) {
    site.network().endpoints().stream()
        .filter(each -> each.process().equals(process))
        .forEach(this::judge);
  }

  private void judge(Endpoint endpoint) {
    if (!endpoint.isServed()) {
      return;
    }
    world.count("sample of a heap");
    SimulatedProcess process = endpoint.process();
    List<Object> roots = new ArrayList<>(List.of(endpoint.system()));
    roots.addAll(process.heap().timerTasks());
    Map<Pool, Long> held = census.count(roots);
    Map<String, Long> queued = endpoint.waitingBytes();
    queued.forEach((kind, bytes) -> held.merge(Pool.ofQueued(kind), bytes, Long::sum));
    for (Pool pool : held.keySet()) {
      long bytes = held.get(pool);
      long bound = boundOf(pool, endpoint);
      peaks.merge(pool, bytes, Math::max);
      if (bytes > bound) {
        String what =
            "%s holds %d KiB in %s, whose bound is %d KiB"
                .formatted(process, bytes >> 10, pool, bound >> 10);
        String where = ". The queues of remoting have %s. The largest owners on the heap are:%s";
        world.fail("heap", what + where.formatted(queued, Census.largestOwners(roots)));
      } else if (bytes > bound / 4) {
        world.count(counterOf(pool));
      }
    }
  }

  /** Returns the name of the counter of the samples in which a pool has a quarter of its bound. */
  public static String counterOf(Pool pool) {
    return "pressure on " + pool;
  }

  private long boundOf(Pool pool, Endpoint at) {
    long bound =
        bounds.computeIfAbsent(pool, any -> boundOf(pool, at.system().settings().config()));
    // A retry or a second replica may bring a second copy of a result.
    int copies = pool == Pool.CLIENT || pool == Pool.MAILBOXES ? 2 : 0;
    return bound + allowed.getOrDefault(pool, 0L) + copies * owed.getOrDefault(at.process(), 0L);
  }

  private long boundOf(Pool pool, Config config) {
    Config partition = config.getConfig("raft-actors.partition");
    Config client = config.getConfig("raft-actors.node.client");
    // A client has a reserve of another quarter.
    long requests =
        (client.getBytes("max-in-flight-bytes")
                + BYTES_OF_A_REQUEST * client.getLong("max-in-flight"))
            * 5
            / 4;
    long inflight = partition.getBytes("max-inflight-bytes") + ENTRY_BYTES;
    long backlog = partition.getBytes("max-apply-backlog-bytes") + ENTRY_BYTES;
    int nodes = site.machines().size();
    return switch (pool) {
      case KEPT_RESULTS -> 2 * HEAP_BYTES / 8;
      case TABLES -> HEAP_BYTES / 4;
      case OPEN_BATCH -> BATCH_BYTES * 3 / 2 + WAITING_BYTES;
      case WAITING_ROWS -> HEAP_BYTES / 32;
      case ROW_CACHE -> HEAP_BYTES * 5 / 128 + FIXED_BYTES / 8;
      case REPLICA ->
          FIXED_BYTES
              + partition.getBytes("tail-bytes")
              + partition.getBytes("max-uncommitted-bytes")
              + partition.getBytes("log-state-every-bytes")
              + backlog
              + 3 * ENTRY_BYTES;
      case CLIENT -> FIXED_BYTES + requests;
      case PARTS -> HEAP_BYTES / 8 + ENTRY_BYTES;
      case QUERIES -> FIXED_BYTES;
      case MAILBOXES -> FIXED_BYTES + requests + 2 * (inflight + backlog);
      case LARGE_ANSWERS -> FIXED_BYTES + HEAP_BYTES / 8;
      case QUEUED_ANSWERS_TO_READS -> HEAP_BYTES / 16 + BEYOND_THE_ROOM;
      case QUEUED_RESULTS -> HEAP_BYTES / 4 + BEYOND_THE_ROOM;
      case OTHER_QUEUED_MESSAGES ->
          FIXED_BYTES + HEAP_BYTES / 8 + nodes * (WINDOW_BYTES + inflight);
      case REST -> FIXED_BYTES_OF_A_PROCESS;
    };
  }

  /** Writes the largest size of each pool to the trace. */
  void tracePeaks() {
    peaks.forEach(
        (pool, bytes) ->
            world.trace().remark("heap", pool + " had up to " + (bytes >> 10) + " KiB"));
  }
}
