package org.raftactors.examples.chaos;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * Something that must level off, with the rule for it. The first third of a series is the warm-up.
 * The median of the last third may exceed that of the second third by a share plus a fixed amount.
 * Medians ignore the peaks of snapshots and restarts. Steady growth from zero shows as 67 %.
 *
 * <p>The wallet's disks are compared by rank, because the node that runs the log archiver takes
 * more snapshots and keeps less log, and that role moves. The rule finds a leak of about 90 MiB an
 * hour on all nodes, but a leak on one node may need three times that rate. Below 600 seconds, ids
 * do not expire, so such a run judges only the heap, the threads and the files.
 */
enum Measure {
  HEAP(5, 1 << 20),

  /** Shards and projections come and go with the faults of other members, and take some MiB. */
  SHARDED_HEAP(5, 4 << 20),

  RESIDENT(5, 0),
  THREADS(0, 8),
  FILES(0, 12),
  DISK(15, 0),

  /** RocksDB's own logs and manifests take days to reach their limits, so only those count. */
  BOOKKEEPING(0, 56 << 20),

  /** The size of a backup, which has all live rows and none of the garbage in the files. */
  STATE(10, 0),

  OBJECTS(15, 5),
  BUCKET(20, 0),

  /**
   * The time until a node is ready, in percent of its <i>launch</i>, which is the time until its
   * actor system exists. The launch reads no data, so it shows how fast the machine is at that
   * moment. Other processes that take more and more processor time slow both, and are not found.
   */
  START(25, 0);

  static final int LEAST_SAMPLES = 9;

  /** Pools and caches still fill during a short run, so only a gross leak shows. */
  private static final int SHORT_RUN_FACTOR = 6;

  private final int percent;
  private final long amount;

  Measure(int percent, long amount) {
    this.percent = percent;
    this.amount = amount;
  }

  String label() {
    return name().toLowerCase(Locale.ROOT);
  }

  /** Returns the samples of one start, of which only {@link #START} is judged. */
  static Map<String, Long> ofStart(long readyMillis, long launchMillis) {
    long percent = 100 * readyMillis / launchMillis;
    return Map.of(
        START.label(), percent, "start/millis", readyMillis, "launch/millis", launchMillis);
  }

  /** Judges a series. A run that is not full ends before its stored data can level off. */
  void judge(String name, List<Long> series, boolean isFullRun, Findings findings) {
    if (!isFullRun && this != HEAP && this != THREADS && this != FILES) {
      return;
    }
    if (series.size() < LEAST_SAMPLES) {
      findings.doubt(
          "%s has %d samples, but needs %d".formatted(name, series.size(), LEAST_SAMPLES));
      return;
    }
    long before = median(series, 1);
    long after = median(series, 2);
    long most =
        this == BOOKKEEPING
            ? amount
            : before + (before * percent / 100 + amount) * (isFullRun ? 1 : SHORT_RUN_FACTOR);
    if (after > most) {
      findings.violation(
          "%s does not level off: its median rose from %d to %d, but may reach only %d"
              .formatted(name, before, after, most));
    }
  }

  /**
   * Turns the series of the nodes into one series for each rank, from the smallest value of each
   * round to the largest. A role that moves to another node changes none of these series.
   */
  static List<List<Long>> byRank(List<List<Long>> nodes) {
    int rounds = nodes.stream().mapToInt(List::size).min().orElse(0);
    List<List<Long>> sorted =
        IntStream.range(0, rounds)
            .mapToObj(round -> nodes.stream().map(node -> node.get(round)).sorted().toList())
            .toList();
    return IntStream.range(0, nodes.size())
        .mapToObj(rank -> sorted.stream().map(round -> round.get(rank)).toList())
        .toList();
  }

  /** Adds the medians of the second and the last third to the last line of a run. */
  static void report(String name, List<Long> series, ObjectNode levels) {
    if (series.size() >= LEAST_SAMPLES) {
      levels.putArray(name).add(median(series, 1)).add(median(series, 2));
    }
  }

  /** Returns the median of the third 0, 1 or 2 of a series with at least three samples. */
  static long median(List<Long> series, int third) {
    List<Long> part = series.subList(third * series.size() / 3, (third + 1) * series.size() / 3);
    return part.stream().sorted().toList().get(part.size() / 2);
  }
}
