package org.raftactors.cluster.simulation;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.raftactors.PartitionId;
import org.raftactors.cluster.system.ClusterMap;
import org.raftactors.cluster.system.MappedPartition;
import org.raftactors.cluster.system.PositionRange;
import org.raftactors.core.membership.Fence;
import org.raftactors.core.reshape.Attachment;

/**
 * Owner and history of each key, by the logs alone. An entry counts from the moment in which any
 * replica applies it first.
 */
final class KeyChecks {

  private record Shape(PartitionId partition, long generation) {}

  private final Timeline time;
  private final Map<PartitionId, PositionRange> owners = new TreeMap<>();
  private final Map<PartitionId, Fence> fences = new HashMap<>();
  private final Map<Shape, PositionRange> shapes = new HashMap<>();
  private final Map<Long, Long> applied = new HashMap<>();
  private final Map<Long, Long> acknowledged = new HashMap<>();
  private final Set<PartitionId> absorbed = new HashSet<>();

  KeyChecks(Timeline time, ClusterMap initial) {
    this.time = time;
    initial.partitions().all().forEach(each -> owners.put(each.id(), each.range().orElseThrow()));
  }

  void mapped(ClusterMap map) {
    Map<PartitionId, PositionRange> ranges = new TreeMap<>();
    for (MappedPartition partition : map.partitions().all()) {
      partition
          .range()
          .ifPresent(
              range -> {
                ranges.put(partition.id(), range);
                agree(new Shape(partition.id(), partition.generation()), range);
              });
    }
    checkTiles(ranges);
  }

  /** Requests name a generation only, so it must mean the same range in all maps and logs. */
  private void agree(Shape shape, PositionRange range) {
    PositionRange first = shapes.computeIfAbsent(shape, any -> range);
    Promise.MAP_FOLLOWS_THE_LOGS.check(
        first.equals(range), () -> shape + " means " + first + " and " + range);
  }

  private static void checkTiles(Map<PartitionId, PositionRange> ranges) {
    List<PositionRange> sorted = new ArrayList<>(ranges.values());
    sorted.sort(Comparator.comparing(PositionRange::first, Long::compareUnsigned));
    long next = 0;
    for (int i = 0; i < sorted.size(); i++) {
      PositionRange range = sorted.get(i);
      boolean isLast = i == sorted.size() - 1;
      Promise.RANGES_TILE_THE_KEY_SPACE.check(
          range.first() == next && isLast == (range.last() == -1), ranges::toString);
      next = range.last() + 1;
    }
  }

  void fenced(PartitionId id, Fence fence, @Nullable Attachment attachment) {
    time.note(id + " applies " + fence + (attachment == null ? " and reopens" : " " + attachment));
    Promise.ONE_OWNER.check(!absorbed.contains(id), () -> id + " goes on after it was absorbed");
    advance(id, id, fence);
    if (attachment instanceof Attachment.Split split) {
      PartitionId child = new PartitionId(split.child());
      owners.put(id, Keys.range(split.kept()));
      owners.put(child, Keys.range(split.moved()));
      fences.put(child, fence);
    } else if (attachment instanceof Attachment.Absorb absorb) {
      PartitionId source = new PartitionId(absorb.source());
      Promise.ONE_OWNER.check(
          fence(source).equals(new Fence(absorb.sealGeneration(), true)) && absorbed.add(source),
          () -> id + " absorbs " + source + ", which has " + fence(source));
      advance(source, id, fence);
      owners.remove(source);
      owners.merge(id, Keys.range(absorb.absorbed()), PositionRange::union);
    }
    checkTiles(owners);
    owners.forEach((each, range) -> agree(new Shape(each, fence(each).generation()), range));
  }

  private void advance(PartitionId from, PartitionId to, Fence next) {
    Promise.GENERATIONS_GROW.check(
        next.generation() > fence(from).generation(),
        () -> "keys pass from %s with %s to %s with %s".formatted(from, fence(from), to, next));
    fences.put(to, next);
  }

  private Fence fence(PartitionId id) {
    return fences.getOrDefault(id, Fence.INITIAL);
  }

  void written(PartitionId id, long key, long count) {
    PositionRange range = owners.get(id);
    Promise.ONE_OWNER.check(
        range != null && range.contains(key) && !fence(id).sealed(),
        () -> "%s with %s and %s writes %016x".formatted(id, range, fence(id), key));
    long expected = applied.merge(key, 1L, Long::sum);
    Promise.ACKNOWLEDGED_WRITES_STAY.check(
        count == expected,
        () -> "%s counts %d of %d writes of %016x".formatted(id, count, expected, key));
  }

  void acknowledge(long key, long count) {
    acknowledged.merge(key, count, Math::max);
  }

  /** The highest count of a key that any client was told. */
  long acknowledged(long key) {
    return acknowledged.getOrDefault(key, 0L);
  }
}
