package org.raftactors.cluster.internal.map.system;

import java.util.Optional;
import org.raftactors.PartitionId;
import org.raftactors.internal.core.reshape.Attachment;
import org.raftactors.internal.core.reshape.FenceChange;
import org.raftactors.internal.core.reshape.Span;

/**
 * The entries that a {@link Plan} puts into the logs of its partitions. Each states all that a
 * replica needs to apply it, since the map of its node may be older or newer by then.
 */
final class PlanEntries {

  private PlanEntries() {}

  static FenceChange split(ClusterMap map, Plan plan) {
    MappedPartition parent = PlanRules.known(map, plan.source());
    PositionRange moved = plan.range().orElseThrow();
    Genesis members = Genesis.of(parent.replicas());
    return fence(
        plan,
        new Attachment.Split(
            plan.id(),
            plan.target().orElseThrow().value(),
            span(map, parent.range().orElseThrow().below(moved)),
            span(map, moved),
            members.voters(),
            members.learners()));
  }

  static FenceChange seal(Plan plan) {
    long survivor = plan.target().map(PartitionId::value).orElse(Attachment.Seal.REMOVAL);
    return fence(plan, new Attachment.Seal(plan.id(), survivor));
  }

  static FenceChange absorb(ClusterMap map, Plan plan) {
    Attachment absorb =
        new Attachment.Absorb(
            plan.id(),
            plan.source().value(),
            plan.fencedGeneration(),
            span(map, plan.range().orElseThrow()),
            plan.sealed().orElseThrow().time());
    long present = PlanRules.known(map, plan.target().orElseThrow()).generation();
    return new FenceChange(present, plan.targetGeneration(), Optional.of(absorb));
  }

  static FenceChange reopen(Plan plan, boolean isSealed) {
    long present = isSealed ? plan.fencedGeneration() : plan.sourceGeneration();
    return new FenceChange(present, plan.reopenedGeneration(), Optional.empty());
  }

  private static FenceChange fence(Plan plan, Attachment attachment) {
    return new FenceChange(
        plan.sourceGeneration(), plan.fencedGeneration(), Optional.of(attachment));
  }

  private static Span span(ClusterMap map, PositionRange range) {
    return new Span(map.initialPartitions(), range.first(), range.last());
  }
}
