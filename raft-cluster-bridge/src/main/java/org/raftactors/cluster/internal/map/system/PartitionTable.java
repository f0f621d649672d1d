package org.raftactors.cluster.internal.map.system;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.raftactors.PartitionId;

/**
 * The partitions of a cluster, found by id and by position without allocation. Immutable. The
 * ranges cover the key space: each position belongs to exactly one partition.
 */
public final class PartitionTable {

  private final MappedPartition[] partitions;

  /** Ids of the partitions, in the same order. */
  private final long[] ids;

  /** First position of each range, ascending; less 2<sup>63</sup>, so that they sort as signed. */
  private final long[] firsts;

  /** Index of the partition that holds each of these ranges. */
  private final int[] owners;

  /** Index of the partition of each name. */
  private final Map<String, Integer> names;

  private final List<MappedPartition> moving;
  private final List<Plan> plans;
  private final SortedMap<String, MappedApplication> applications;

  private PartitionTable(
      MappedPartition[] partitions,
      long[] ids,
      long[] firsts,
      int[] owners,
      Map<String, Integer> names) {
    this.partitions = partitions;
    this.ids = ids;
    this.firsts = firsts;
    this.owners = owners;
    this.names = names;
    this.applications = MappedApplication.among(partitions);
    this.moving = Arrays.stream(partitions).filter(each -> each.move().isPresent()).toList();
    this.plans =
        Arrays.stream(partitions)
            .map(MappedPartition::plan)
            .filter(Optional::isPresent)
            .map(Optional::get)
            .distinct()
            .sorted(Comparator.comparingLong(Plan::id))
            .toList();
  }

  /**
   * A table of partitions.
   *
   * @param partitions in any order
   * @throws IllegalArgumentException if an id occurs twice, or if the ranges overlap or leave a gap
   */
  @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
  public static PartitionTable of(List<MappedPartition> partitions) {
    MappedPartition[] byId = partitions.toArray(new MappedPartition[0]);
    Arrays.sort(byId, Comparator.comparing(MappedPartition::id));
    long[] ids = Arrays.stream(byId).mapToLong(partition -> partition.id().value()).toArray();
    for (int i = 1; i < ids.length; i++) {
      if (ids[i] == ids[i - 1]) {
        throw new IllegalArgumentException(byId[i].id() + " occurs twice");
      }
    }
    MappedPartition[] byRange =
        partitions.stream()
            .filter(partition -> partition.range().isPresent())
            .sorted(Comparator.comparingLong(PartitionTable::first))
            .toArray(MappedPartition[]::new);
    checkRanges(byRange);
    Map<String, Integer> names = new HashMap<>();
    for (MappedPartition each : byId) {
      each.name().ifPresent(name -> names.putIfAbsent(name, indexOf(ids, each.id())));
    }
    return new PartitionTable(
        byId,
        ids,
        Arrays.stream(byRange).mapToLong(PartitionTable::first).toArray(),
        Arrays.stream(byRange).mapToInt(owner -> indexOf(ids, owner.id())).toArray(),
        names);
  }

  private static long first(MappedPartition partition) {
    return partition.range().orElseThrow().first() + Long.MIN_VALUE;
  }

  private static void checkRanges(MappedPartition[] byRange) {
    long next = 0;
    for (int i = 0; i < byRange.length; i++) {
      PositionRange range = byRange[i].range().orElseThrow();
      if (range.first() != next || (i > 0 && next == 0)) {
        throw new IllegalArgumentException(
            "%s holds %s, but the next position without a partition is %016x"
                .formatted(byRange[i].id(), range, next));
      }
      next = range.last() + 1;
    }
    if (byRange.length == 0 || next != 0) {
      throw new IllegalArgumentException("no partition holds position %016x".formatted(next));
    }
  }

  private static int indexOf(long[] ids, PartitionId partition) {
    return Arrays.binarySearch(ids, partition.value());
  }

  /** The same table with another state of a partition, whose range and name are as before. */
  PartitionTable with(MappedPartition changed) {
    MappedPartition[] others = partitions.clone();
    others[indexOf(ids, changed.id())] = changed;
    return new PartitionTable(others, ids, firsts, owners, names);
  }

  /** The same table with more partitions. */
  PartitionTable with(List<MappedPartition> created) {
    return of(Stream.concat(all().stream(), created.stream()).toList());
  }

  /** The same table with two partitions, known or new, between which a range has passed. */
  PartitionTable reshaped(MappedPartition source, MappedPartition target) {
    Stream<MappedPartition> others =
        all().stream()
            .filter(each -> !each.id().equals(source.id()) && !each.id().equals(target.id()));
    return of(Stream.concat(others, Stream.of(source, target)).toList());
  }

  /** The same table with a plan on the partitions that carry it now, and on no others. */
  PartitionTable carrying(Plan plan) {
    List<PartitionId> carriers = plan.partitions();
    MappedPartition[] others = partitions.clone();
    for (int i = 0; i < others.length; i++) {
      if (carriers.contains(others[i].id())) {
        others[i] = others[i].planning(Optional.of(plan));
      } else if (others[i].plan().filter(open -> open.id() == plan.id()).isPresent()) {
        others[i] = others[i].planning(Optional.empty());
      }
    }
    return new PartitionTable(others, ids, firsts, owners, names);
  }

  /** The same table with one partition less. */
  PartitionTable without(PartitionId removed) {
    return of(all().stream().filter(partition -> !partition.id().equals(removed)).toList());
  }

  /** All partitions, by id. */
  @JsonValue
  public List<MappedPartition> all() {
    return Collections.unmodifiableList(Arrays.asList(partitions));
  }

  /** The partitions with an open move, by id. */
  public List<MappedPartition> moving() {
    return moving;
  }

  /** The named applications, by name. */
  public SortedMap<String, MappedApplication> applications() {
    return applications;
  }

  List<Plan> plans() {
    return plans;
  }

  /** Returns a partition; null if there is none of this id. */
  public @Nullable MappedPartition get(PartitionId partition) {
    int index = indexOf(ids, partition);
    return index < 0 ? null : partitions[index];
  }

  /** Returns the partition of a name. */
  public Optional<MappedPartition> named(String name) {
    return Optional.ofNullable(names.get(name)).map(index -> partitions[index]);
  }

  /** Returns the partition that a position of the key space belongs to. */
  public MappedPartition at(long position) {
    int index = Arrays.binarySearch(firsts, position + Long.MIN_VALUE);
    return partitions[owners[index < 0 ? -index - 2 : index]];
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof PartitionTable table && Arrays.equals(partitions, table.partitions);
  }

  @Override
  public int hashCode() {
    return Arrays.hashCode(partitions);
  }

  @Override
  public String toString() {
    return Arrays.toString(partitions);
  }
}
