package org.raftactors.examples.benchmark;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongPredicate;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;
import org.raftactors.PartitionId;
import org.raftactors.PartitionStatus;
import org.raftactors.ProposalResult;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.RaftNode;

/** Writes to chosen partitions in turn, through the client of one node. Used by one thread. */
final class PartitionWriter {

  private static final Duration DEADLINE = Duration.ofMinutes(1);
  private static final int PAYLOAD = 256;

  /** Committed writes with their rate and latency, and the number of the others. */
  record Outcome(long committed, long errors, long perSecond, long p50Micros, long p99Micros) {

    static Outcome parse(List<String> words) {
      long[] all = words.stream().skip(1).mapToLong(Long::parseLong).toArray();
      return new Outcome(all[0], all[1], all[2], all[3], all[4]);
    }

    String line() {
      return "written "
          + committed
          + " "
          + errors
          + " "
          + perSecond
          + " "
          + p50Micros
          + " "
          + p99Micros;
    }
  }

  /** The state of this node's replica of the partitions that are written to. */
  enum Among {
    ALL,
    DEFERRED,
    ASLEEP;

    boolean includes(PartitionStatus status) {
      return switch (this) {
        case ALL -> true;
        case DEFERRED -> status.deferred();
        case ASLEEP -> status.asleep();
      };
    }
  }

  private final RaftNode node;
  private final RaftClient<Sample, Long, Long> client;
  private final Map<PartitionId, String> keys = new HashMap<>();
  private long triedKeys;

  PartitionWriter(RaftNode node, RaftClient<Sample, Long, Long> client) {
    this.node = node;
    this.client = client;
  }

  /**
   * Writes to the last partitions of a kind, which the background starts last.
   *
   * @param seconds 0 for one write to each
   */
  Outcome write(List<PartitionStatus> all, Among among, int count, int window, int seconds)
      throws InterruptedException {
    List<PartitionStatus> found = all.stream().filter(among::includes).toList();
    List<String> chosen =
        found.stream()
            .skip(Math.max(0, found.size() - count))
            .map(status -> keyOf(status.partition()))
            .toList();
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
    return write(chosen, window, sent -> sent < chosen.size() || System.nanoTime() - end < 0);
  }

  private Outcome write(List<String> chosen, int window, LongPredicate more)
      throws InterruptedException {
    Histogram micros = new ConcurrentHistogram(2);
    AtomicLong errors = new AtomicLong();
    Semaphore free = new Semaphore(window);
    Sample sample = Sample.over(new byte[PAYLOAD]);
    long start = System.nanoTime();
    for (long sent = 0; more.test(sent); sent++) {
      free.acquire();
      long since = System.nanoTime();
      var unused =
          client
              .propose(chosen.get((int) (sent % chosen.size())), sample.next(sent), DEADLINE)
              .whenComplete(
                  (result, failure) -> {
                    if (result instanceof ProposalResult.Committed) {
                      micros.recordValue((System.nanoTime() - since) / 1000);
                    } else {
                      errors.incrementAndGet();
                    }
                    free.release();
                  });
    }
    free.acquire(window);
    long committed = micros.getTotalCount();
    return new Outcome(
        committed,
        errors.get(),
        Math.round(committed * 1e9 / (System.nanoTime() - start)),
        micros.getValueAtPercentile(50),
        micros.getValueAtPercentile(99));
  }

  private String keyOf(PartitionId partition) {
    while (!keys.containsKey(partition)) {
      String key = "key" + triedKeys++;
      keys.putIfAbsent(node.partitionFor(key), key);
    }
    return keys.get(partition);
  }
}
