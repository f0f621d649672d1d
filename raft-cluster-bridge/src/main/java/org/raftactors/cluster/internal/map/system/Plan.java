package org.raftactors.cluster.internal.map.system;

import java.util.List;
import java.util.Optional;
import org.raftactors.PartitionId;

/**
 * A split, merge or removal in the {@link ClusterMap}. It fixes all generations beforehand, so the
 * committed generation of a partition tells how far the plan has come in that partition's log.
 *
 * @param id never given again in the cluster, to a move neither
 * @param kind of the change
 * @param phase progress as far as the map knows
 * @param source the partition that is split, merged into the target, or removed
 * @param target the child of a split or the survivor of a merge; empty for a removal
 * @param range positions that pass from the source to the target; empty for a removal
 * @param sourceGeneration generation of the source when the plan was made
 * @param targetGeneration generation in which the target owns the range; 0 for a removal
 * @param sealed the state that the survivor of a merge absorbs, once that is decided
 * @param reason for the plan, in words
 * @param failure reason for abandoning it, in words
 */
public record Plan(
    long id,
    Kind kind,
    Phase phase,
    PartitionId source,
    Optional<PartitionId> target,
    Optional<PositionRange> range,
    long sourceGeneration,
    long targetGeneration,
    Optional<SealedState> sealed,
    String reason,
    Optional<String> failure) {

  /** Kinds of plans. */
  public enum Kind {
    /** The upper part of the source's range becomes a new partition. */
    SPLIT,
    /** A neighbour takes over the source's range and state. */
    MERGE,
    /** A named partition is sealed and then deleted. */
    REMOVAL
  }

  /** Progress of a plan. */
  public enum Phase {
    /** The source is to be split or sealed. The plan can still be abandoned. */
    PLANNED,
    /** The survivor of a merge is to absorb the source. There is no way back. */
    DECIDED,
    /** The target owns the range. The source keeps the means to make its state again. */
    SWITCHED,
    /** The source is to go on as before, unless its log has the split already. */
    ABANDONED,
    /** Closed after it was carried out. */
    DONE,
    /** Closed without an effect on any range. */
    DROPPED
  }

  /** Generation of the source from its split or seal on. */
  public long fencedGeneration() {
    return sourceGeneration + 1;
  }

  /** Generation of the source after the plan was abandoned. It keeps a late split or seal out. */
  public long reopenedGeneration() {
    return sourceGeneration + 2;
  }

  /** The partitions that carry the plan in its present phase, the source first. */
  public List<PartitionId> partitions() {
    return switch (phase) {
      case PLANNED -> kind == Kind.MERGE ? List.of(source, target.orElseThrow()) : List.of(source);
      case DECIDED, SWITCHED -> List.of(source, target.orElseThrow());
      case ABANDONED -> List.of(source);
      case DONE, DROPPED -> List.of();
    };
  }

  Plan decided(SealedState state) {
    return with(Phase.DECIDED, Optional.of(state), Optional.empty());
  }

  Plan abandoned(String why) {
    return with(Phase.ABANDONED, sealed, Optional.of(why));
  }

  Plan in(Phase next) {
    return with(next, sealed, next == Phase.DROPPED ? failure : Optional.empty());
  }

  private Plan with(Phase next, Optional<SealedState> state, Optional<String> why) {
    return new Plan(
        id,
        kind,
        next,
        source,
        target,
        range,
        sourceGeneration,
        targetGeneration,
        state,
        reason,
        why);
  }

  /** Names the plan for people, such as "plan 7 (merge of p4 into p1)". */
  public String title() {
    String change =
        switch (kind) {
          case SPLIT -> "split of %s from %s".formatted(target.orElseThrow(), source);
          case MERGE -> "merge of %s into %s".formatted(source, target.orElseThrow());
          case REMOVAL -> "removal of " + source;
        };
    return "plan %s (%s)".formatted(id, change);
  }
}
