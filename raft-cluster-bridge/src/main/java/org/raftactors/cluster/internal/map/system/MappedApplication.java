package org.raftactors.cluster.internal.map.system;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.raftactors.internal.support.util.KeySpace;

/**
 * A named application in the {@link ClusterMap}.
 *
 * @param count number of partitions that it was created with
 * @param partitions in the order of their indexes; fewer than the count only after the restore of a
 *     backup during which the application was removed
 */
public record MappedApplication(String name, int count, List<MappedPartition> partitions) {

  /** Finds the applications among partitions that are sorted by id. */
  static SortedMap<String, MappedApplication> among(MappedPartition[] partitions) {
    Map<String, List<MappedPartition>> parts = new TreeMap<>();
    for (MappedPartition each : partitions) {
      each.application()
          .ifPresent(name -> parts.computeIfAbsent(name, any -> new ArrayList<>()).add(each));
    }
    SortedMap<String, MappedApplication> all = new TreeMap<>();
    parts.forEach(
        (name, own) ->
            all.put(
                name,
                new MappedApplication(
                    name, own.get(0).part().orElseThrow().count(), List.copyOf(own))));
    return Collections.unmodifiableSortedMap(all);
  }

  /** Tells whether the application has all its partitions, so that it can serve. */
  public boolean isWhole() {
    return partitions.size() == count;
  }

  /** Returns the partition that holds a key; empty unless the application {@link #isWhole}. */
  public Optional<MappedPartition> ownerOf(String key) {
    KeySpace keys = new KeySpace(count);
    int index = (int) keys.initialPartition(keys.position(key)).value();
    return isWhole() ? Optional.of(partitions.get(index - 1)) : Optional.empty();
  }

  /**
   * Returns a map as the clients of this application see it: its partitions divide the key space
   * among them, and there are no others. Only for an application that {@link #isWhole}.
   */
  public ClusterMap asOnlyOneOf(ClusterMap map) {
    List<MappedPartition> keyed =
        partitions.stream().map(each -> keyed(each, each.part().orElseThrow().range())).toList();
    return holding(map, keyed);
  }

  /** Returns a map that has only these partitions, which divide the key space evenly. */
  public static ClusterMap holding(ClusterMap map, List<MappedPartition> keyed) {
    return new ClusterMap(
        map.version(),
        keyed.size(),
        map.level(),
        map.nodes(),
        map.system(),
        PartitionTable.of(keyed),
        map.lastPartition(),
        map.lastPlan(),
        map.settings(),
        Optional.empty());
  }

  private static MappedPartition keyed(MappedPartition partition, PositionRange range) {
    return new MappedPartition(
        partition.id(),
        Optional.of(range),
        Optional.empty(),
        partition.generation(),
        partition.genesis(),
        partition.replicas(),
        partition.lastReplica(),
        partition.settledIndex(),
        partition.move(),
        partition.factor(),
        partition.eager(),
        partition.plan(),
        Optional.empty());
  }
}
