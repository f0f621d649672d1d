package org.raftactors.cluster.internal.map.system;

import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import org.raftactors.cluster.internal.map.system.Plan.Kind;
import org.raftactors.cluster.internal.map.system.Plan.Phase;
import org.raftactors.cluster.internal.map.system.SystemAnswer.Reason;

/**
 * Decides on commands that take an open {@link Plan} to its next phase. A merge is decided or
 * abandoned here, whichever comes first. All other commands state facts of a partition's own log,
 * so ranges and generations in the map are never ahead of those that are committed there.
 */
final class PhaseRules {

  private PhaseRules() {}

  static Decision decide(ClusterMap map, long id, SealedState sealed) {
    if (sealed.plan() != id) {
      return Decision.refused(
          map,
          Reason.INVALID,
          "plan %s cannot absorb the state that plan %s has sealed".formatted(id, sealed.plan()));
    }
    return enter(map, id, Phase.DECIDED, plan -> map.with(plan.decided(sealed), map.partitions()));
  }

  static Decision abandon(ClusterMap map, long id, String why) {
    String kept = SettingRules.shortened(why, PlanRules.LONGEST_REASON);
    return enter(
        map, id, Phase.ABANDONED, plan -> map.with(plan.abandoned(kept), map.partitions()));
  }

  static Decision switchOver(ClusterMap map, long id) {
    return enter(
        map,
        id,
        Phase.SWITCHED,
        plan ->
            map.with(
                plan.in(Phase.SWITCHED),
                plan.kind() == Kind.SPLIT ? split(map, plan) : merged(map, plan)));
  }

  static Decision finish(ClusterMap map, long id) {
    PartitionTable table = map.partitions();
    return enter(
        map,
        id,
        Phase.DONE,
        plan ->
            map.with(
                plan.in(Phase.DONE),
                plan.kind() == Kind.SPLIT ? table : table.without(plan.source())));
  }

  static Decision drop(ClusterMap map, long id) {
    return enter(
        map, id, Phase.DROPPED, plan -> map.with(plan.in(Phase.DROPPED), reopened(map, plan)));
  }

  private static Decision enter(
      ClusterMap map, long id, Phase next, Function<Plan, ClusterMap> change) {
    Optional<Plan> known =
        map.plan(id).or(() -> map.ended().stream().filter(each -> each.id() == id).findFirst());
    if (known.isEmpty()) {
      return Decision.refused(
          map, Reason.UNKNOWN, "there is no open split, merge or removal with number " + id);
    }
    Plan plan = known.get();
    if (plan.phase() == next) {
      return Decision.done(map, id);
    }
    return mayEnter(plan, next)
        ? Decision.done(change.apply(plan), id)
        : Decision.refused(
            map,
            Reason.OUTDATED,
            "%s is %s, and cannot be %s now"
                .formatted(plan.title(), word(plan.phase()), word(next)));
  }

  private static boolean mayEnter(Plan plan, Phase next) {
    Phase now = plan.phase();
    return switch (next) {
      case PLANNED -> false;
      case DECIDED -> now == Phase.PLANNED && plan.kind() == Kind.MERGE;
      case ABANDONED -> now == Phase.PLANNED;
      case SWITCHED ->
          plan.kind() == Kind.SPLIT
              ? now == Phase.PLANNED || now == Phase.ABANDONED
              : now == Phase.DECIDED;
      case DONE -> now == (plan.kind() == Kind.REMOVAL ? Phase.PLANNED : Phase.SWITCHED);
      case DROPPED -> now == Phase.ABANDONED;
    };
  }

  private static String word(Phase phase) {
    return phase.name().toLowerCase(Locale.ROOT);
  }

  /** The child has a replica beside each one of the parent, with the same id and role. */
  private static PartitionTable split(ClusterMap map, Plan plan) {
    MappedPartition parent = PlanRules.known(map, plan.source());
    PositionRange kept = parent.range().orElseThrow().below(plan.range().orElseThrow());
    Genesis members = Genesis.of(parent.replicas());
    Genesis.Origin origin = new Genesis.Origin(parent.id(), plan.fencedGeneration());
    MappedPartition child =
        new MappedPartition(
                plan.target().orElseThrow(),
                plan.range(),
                Optional.empty(),
                plan.targetGeneration(),
                new Genesis(members.voters(), members.learners(), Optional.of(origin)),
                parent.replicas(),
                parent.lastReplica())
            .tuned(parent.factor(), parent.eager());
    return map.partitions()
        .reshaped(parent.reshaped(Optional.of(kept), plan.fencedGeneration()), child);
  }

  /** The survivor takes the higher replication factor, so that no key has fewer copies for good. */
  private static PartitionTable merged(ClusterMap map, Plan plan) {
    MappedPartition source = PlanRules.known(map, plan.source());
    MappedPartition survivor = PlanRules.known(map, plan.target().orElseThrow());
    PositionRange both = survivor.range().orElseThrow().union(plan.range().orElseThrow());
    MappedPartition safer = map.factorOf(source) > map.factorOf(survivor) ? source : survivor;
    return map.partitions()
        .reshaped(
            source.reshaped(Optional.empty(), plan.fencedGeneration()),
            survivor
                .reshaped(Optional.of(both), plan.targetGeneration())
                .tuned(safer.factor(), source.eager() || survivor.eager()));
  }

  private static PartitionTable reopened(ClusterMap map, Plan plan) {
    MappedPartition source = PlanRules.known(map, plan.source());
    return map.partitions().with(source.reshaped(source.range(), plan.reopenedGeneration()));
  }
}
