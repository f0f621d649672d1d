package org.raftactors.examples.chaos;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntConsumer;
import org.raftactors.internal.support.util.KeySpace;

/**
 * The ranges in all maps that nodes have shown. Each map must tile the key space, a generation of a
 * partition has one range for ever, and each answer comes from the owner of its key. Thread-safe by
 * its monitor.
 */
final class Ranges {

  /** A partition in one map, with the nodes of its replicas and its open plan in words, if any. */
  record Partition(
      int id, long generation, long first, long last, List<String> nodes, String plan) {

    static Partition of(JsonNode json) {
      return new Partition(
          json.get("id").asInt(),
          json.get("generation").asLong(),
          Long.parseUnsignedLong(json.get("first").asText(), 16),
          Long.parseUnsignedLong(json.get("last").asText(), 16),
          json.get("replicas").findValuesAsText("node"),
          json.has("plan") ? json.get("plan").toString() : "");
    }

    boolean contains(long position) {
      return Long.compareUnsigned(first, position) <= 0
          && Long.compareUnsigned(position, last) <= 0;
    }
  }

  private record Generation(long partition, long number) {}

  private final int initial;
  private final KeySpace keys;
  private final Map<Generation, Partition> seen = new HashMap<>();

  /** The last generation of each partition that is not known to be gone. */
  private final Map<Integer, Partition> present = new TreeMap<>();

  private final Set<Integer> gone = new HashSet<>();
  private final Set<String> wrong = new TreeSet<>();
  private IntConsumer listener = partition -> {};

  /** Ranges of a cluster that is created with so many partitions. */
  Ranges(int partitions) {
    this.initial = partitions;
    this.keys = new KeySpace(partitions);
  }

  /** Tells of each partition once, of those that are known at once. */
  synchronized void onEachPartition(IntConsumer told) {
    listener = told;
    present.keySet().forEach(told::accept);
  }

  /** Takes a map of any age, by position. An empty one says nothing. */
  synchronized void saw(List<Partition> map) {
    for (int i = 0; i < map.size(); i++) {
      Partition each = map.get(i);
      if (each.first() != (i == 0 ? 0 : map.get(i - 1).last() + 1)
          || !each.contains(each.first())
          || (each.last() == -1) != (i == map.size() - 1)) {
        wrong.add("a gap or an overlap in " + map);
      }
      note(each);
    }
    for (Partition old : List.copyOf(present.values())) {
      if (map.stream().noneMatch(each -> each.id() == old.id())
          && map.stream()
              .anyMatch(
                  each -> each.contains(old.first()) && each.generation() > old.generation())) {
        gone.add(old.id());
        present.remove(old.id());
      }
    }
  }

  private void note(Partition partition) {
    Partition same =
        seen.putIfAbsent(new Generation(partition.id(), partition.generation()), partition);
    if (same != null && (same.first() != partition.first() || same.last() != partition.last())) {
      wrong.add(same + " and " + partition);
    }
    Partition last = present.get(partition.id());
    if (!gone.contains(partition.id())
        && (last == null || last.generation() < partition.generation())) {
      present.put(partition.id(), partition);
      if (last == null) {
        listener.accept(partition.id());
      }
    }
  }

  /** True of a partition that was merged into another one. */
  synchronized boolean isGone(int partition) {
    return gone.contains(partition);
  }

  /** Number of partitions that maps have shown beyond the initial ones. */
  synchronized int splits() {
    return present.size() + gone.size() - initial;
  }

  /** Number of partitions that were merged into others. */
  synchronized int merges() {
    return gone.size();
  }

  /** Lists the partitions of the newest map. */
  synchronized List<Integer> partitions() {
    return List.copyOf(present.keySet());
  }

  /** Judges the maps, and the answers of all generations that a map has shown. */
  synchronized void judge(List<Placed> placed, Findings findings) {
    findings.violations("the ranges do not tile the key space", List.copyOf(wrong));
    List<String> texts = new ArrayList<>();
    for (Placed one : placed) {
      Partition owner = seen.get(new Generation(one.place().partition(), one.place().generation()));
      if (owner != null && !owner.contains(keys.position(one.input().key()))) {
        texts.add(one.toString());
      }
    }
    findings.violations("a partition has answered for a key outside its range", texts);
  }
}
