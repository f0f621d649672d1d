package org.raftactors.internal.commands.post;

import static java.util.stream.Collectors.toSet;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;
import org.raftactors.internal.core.post.Letter;

/**
 * Finds the busy pairs of a node whose letters are nearly all caused by other letters. If such
 * pairs form a ring, their letters probably go round without end. Thread-safe; nothing is durable.
 *
 * <p>A ring is found only if each of its pairs passes on about one letter a second, and at most a
 * tenth of its letters come from callers. A node watches about 1,500 pairs. The pairs of an {@code
 * Outbox} are not watched, and cannot be held.
 */
public final class Forwarding {

  /** A pair, and the partition of its sender. */
  public record Pair(long partition, String from, String to) {}

  private static final long PERIOD = Duration.ofSeconds(10).toNanos();
  private static final int LEAST_IN_A_PERIOD = 10;
  private static final int LEAST_IN_ALL = 50;
  private static final long MOST_WEIGHT = 256 << 10;

  /** The forwarded letters of a pair. Its other letters show as gaps in their numbers. */
  private record Run(Letter first, long last, long count, long recent) {
    boolean isSteady() {
      return 10 * count >= 9 * (last - first.number());
    }
  }

  private final LongSupplier nanos;
  private final Map<Pair, Run> runs = new LinkedHashMap<>();
  private long weight;
  private long sweptAt;

  Forwarding(LongSupplier nanos) {
    this.nanos = nanos;
    this.sweptAt = nanos.getAsLong();
  }

  /** Counts the marks of a batch. A new pair is left out while the table is full. */
  public synchronized void count(long partition, List<Letter> marks) {
    sweep();
    for (Letter mark : marks) {
      Pair pair = new Pair(partition, mark.from(), mark.to());
      Run run = runs.get(pair);
      if (run != null) {
        runs.put(pair, new Run(run.first, mark.number(), run.count + 1, run.recent + 1));
      } else if (weight < MOST_WEIGHT) {
        runs.put(pair, new Run(mark, mark.number(), 1, 1));
        weight += mark.weight();
      }
    }
  }

  private void sweep() {
    long periods = (nanos.getAsLong() - sweptAt) / PERIOD;
    if (periods > 0) {
      sweptAt += periods * PERIOD;
      runs.values()
          .removeIf(run -> periods > 1 || run.recent < LEAST_IN_A_PERIOD || !run.isSteady());
      runs.replaceAll((pair, run) -> new Run(run.first, run.last, run.count, 0));
      weight = runs.values().stream().mapToLong(run -> run.first.weight()).sum();
    }
  }

  /** Lists the busy pairs. A pair stays in the list for up to 20 s after its last letter. */
  public synchronized List<Pair> busy() {
    sweep();
    return runs.entrySet().stream()
        .filter(each -> each.getValue().count >= LEAST_IN_ALL && each.getValue().isSteady())
        .map(Map.Entry::getKey)
        .toList();
  }

  /** Takes the busy pairs of all nodes, and keeps those on rings or between rings. */
  public static List<Pair> inCycles(List<Pair> busy) {
    List<Pair> left = new ArrayList<>(busy);
    while (true) {
      Set<String> senders = left.stream().map(Pair::from).collect(toSet());
      Set<String> targets = left.stream().map(Pair::to).collect(toSet());
      if (!left.removeIf(pair -> !targets.contains(pair.from) || !senders.contains(pair.to))) {
        return left;
      }
    }
  }
}
