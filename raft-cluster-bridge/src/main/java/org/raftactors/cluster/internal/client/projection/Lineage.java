package org.raftactors.cluster.internal.client.projection;

import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.raftactors.PartitionId;
import org.raftactors.Token;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.Genesis;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.cluster.internal.map.system.Plan;
import org.raftactors.internal.commands.reshape.Birth;
import org.raftactors.internal.commands.stream.LogFeed;

/**
 * What the cluster's map means for an offset. The map may be older than the offset. Pure.
 *
 * @param map the map of the whole cluster
 * @param covers selects the partitions that the projection follows
 * @param isMain true if the projection follows all partitions of the main application
 */
public record Lineage(ClusterMap map, Predicate<MappedPartition> covers, boolean isMain) {

  /**
   * Adds the partitions that have begun without a parent since the offset was last compared with a
   * map. Those that are gone already are added too, so that their loss is noticed.
   */
  Offset withNewRoots(Offset offset) {
    if (map.lastPartition() <= offset.lastPartition()) {
      return offset;
    }
    Stream<PartitionId> present =
        unknownTo(offset)
            .filter(each -> isRoot(each) && !(each.isRetired() && offset.equals(Offset.NONE)))
            .map(MappedPartition::id);
    SortedMap<PartitionId, Token> tokens = new TreeMap<>(offset.tokens());
    Stream.concat(present, isMain ? formerRoots(offset) : Stream.empty())
        .filter(id -> id.value() > offset.lastPartition())
        .forEach(id -> tokens.putIfAbsent(id, LogFeed.start(id)));
    return new Offset(
        map.lastPartition(), tokens, offset.unread(), offset.clusters(), offset.rows());
  }

  /** A partition that was removed before the projection's first run is not owed to it. */
  private Stream<PartitionId> formerRoots(Offset offset) {
    return offset.equals(Offset.NONE)
        ? LongStream.rangeClosed(1, map.initialPartitions()).mapToObj(PartitionId::new)
        : done().filter(plan -> plan.kind() == Plan.Kind.REMOVAL).map(Plan::source);
  }

  /**
   * Returns the offset with which a rebuild begins. The ranges of one map cover each key once, so
   * states that are read in these generations do so, too.
   */
  Offset beforeRebuild() {
    SortedMap<PartitionId, Long> unread = new TreeMap<>();
    covered().forEach(each -> unread.put(each.id(), each.generation()));
    return new Offset(map.lastPartition(), new TreeMap<>(), unread, List.of(), null);
  }

  /** Tells whether an offset comes from a later map, or else from before a restore. */
  boolean isBehind(Offset offset) {
    return offset.lastPartition() > map.lastPartition()
        || offset.unread().entrySet().stream().anyMatch(at -> lacks(at.getKey(), at.getValue()))
        || offset.tokens().values().stream().anyMatch(at -> lacks(at.partition(), at.generation()));
  }

  private boolean lacks(PartitionId id, long generation) {
    MappedPartition partition = map.partition(id);
    return partition == null ? !map.isGone(id) : partition.generation() < generation;
  }

  /** Tells whether a merge or removal has ended a partition. */
  boolean hasEnded(PartitionId id) {
    MappedPartition partition = map.partition(id);
    return partition == null || partition.isRetired();
  }

  /** Tells whether a partition still has the keys that it had in a generation. */
  boolean isIn(PartitionId id, long generation) {
    MappedPartition partition = map.partition(id);
    return partition != null && !partition.isRetired() && partition.generation() == generation;
  }

  /**
   * Returns the merge or removal that has ended a partition, if a token has reached its seal. The
   * result is empty if commands may follow the token, or if the map has forgotten the plan.
   */
  Optional<Plan> endReachedBy(Token token) {
    return done().filter(plan -> isSealReached(plan, token)).findFirst();
  }

  /**
   * Returns the position from which each log is still needed. That includes the logs of children
   * whose split the projection has yet to reach, and of partitions that are newer than the offset.
   * A runner that could not load its offset yet has the empty offset, and may need every log.
   */
  SortedMap<PartitionId, Token> needed(Offset offset) {
    SortedMap<PartitionId, Token> needed = new TreeMap<>(offset.tokens());
    unknownTo(offset)
        .filter(each -> isRoot(each) || offset.equals(Offset.NONE))
        .forEach(each -> needed.putIfAbsent(each.id(), LogFeed.start(each.id())));
    // A child has a higher id than its parent, so one pass in the order of ids finds all.
    for (MappedPartition partition : map.partitions().all()) {
      Genesis.Origin origin = partition.genesis().origin().orElse(null);
      Token parent = origin == null ? null : needed.get(origin.parent());
      if (origin != null && parent != null && parent.generation() < origin.generation()) {
        needed.put(
            partition.id(),
            new Token(partition.id(), origin.generation(), Birth.SEED.term(), Birth.SEED.index()));
      }
    }
    for (Plan plan : map.plans()) {
      needed.computeIfPresent(plan.source(), (id, at) -> isSealReached(plan, at) ? null : at);
    }
    // Loading a state can take long, and its token is stored only afterwards.
    offset.unread().keySet().stream()
        .filter(id -> !isBeingRemoved(id))
        .forEach(id -> needed.putIfAbsent(id, LogFeed.start(id)));
    return needed;
  }

  /**
   * A sealed partition answers no reads, so a rebuild can go on only when the removal has ended. If
   * it held that log, each of the two would wait for the other.
   */
  private boolean isBeingRemoved(PartitionId id) {
    return map.plans().stream()
        .anyMatch(plan -> plan.kind() == Plan.Kind.REMOVAL && plan.source().equals(id));
  }

  /** Returns the followed partitions whose logs an open merge or removal will delete. */
  Stream<PartitionId> ending() {
    return map.plans().stream()
        .filter(plan -> plan.kind() != Plan.Kind.SPLIT)
        .flatMap(plan -> Stream.ofNullable(map.partition(plan.source())))
        .filter(covers)
        .map(MappedPartition::id);
  }

  private static boolean isSealReached(Plan plan, Token token) {
    return plan.kind() != Plan.Kind.SPLIT
        && plan.source().equals(token.partition())
        && plan.fencedGeneration() == token.generation();
  }

  /** Includes the retired partitions, whose logs are kept while a reader holds them. */
  private Stream<MappedPartition> unknownTo(Offset offset) {
    return map.partitions().all().stream()
        .filter(each -> each.id().value() > offset.lastPartition())
        .filter(covers);
  }

  private static boolean isRoot(MappedPartition partition) {
    return partition.genesis().origin().isEmpty();
  }

  private Stream<MappedPartition> covered() {
    return map.partitions().all().stream().filter(each -> !each.isRetired()).filter(covers);
  }

  private Stream<Plan> done() {
    return map.ended().stream().filter(plan -> plan.phase() == Plan.Phase.DONE);
  }
}
