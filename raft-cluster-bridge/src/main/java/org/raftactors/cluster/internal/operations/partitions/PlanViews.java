package org.raftactors.cluster.internal.operations.partitions;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.raftactors.cluster.PartitionChange;
import org.raftactors.cluster.PartitionPlan;
import org.raftactors.cluster.PartitionPlan.Stage;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.cluster.internal.map.system.MappedReplica;
import org.raftactors.cluster.internal.map.system.Plan;
import org.raftactors.cluster.internal.map.system.ReplicaRole;

/** Shows the plans of a map to applications. Pure. */
public final class PlanViews {

  private static final Comparator<PartitionPlan> BY_ID =
      Comparator.comparingLong(PartitionPlan::id);

  private PlanViews() {}

  /** Lists the open plans, moves among them, by id. */
  public static List<PartitionPlan> open(ClusterMap map) {
    return Stream.concat(
            map.plans().stream().map(PlanViews::of),
            map.partitions().moving().stream().map(each -> move(each, Stage.COPYING)))
        .sorted(BY_ID)
        .toList();
  }

  static Optional<PartitionPlan> openOf(MappedPartition partition) {
    return partition
        .plan()
        .map(PlanViews::of)
        .or(() -> partition.move().map(open -> move(partition, Stage.COPYING)));
  }

  /** The open and the last closed plans, without moves. */
  static Stream<Plan> known(ClusterMap map) {
    return Stream.concat(map.plans().stream(), map.ended().stream());
  }

  /** Finds any plan but a move that has ended: the map keeps none of those. */
  static Optional<PartitionPlan> find(ClusterMap map, long id) {
    return known(map)
        .filter(plan -> plan.id() == id)
        .findFirst()
        .map(PlanViews::of)
        .or(() -> open(map).stream().filter(plan -> plan.id() == id).findFirst())
        .or(() -> openOf(map.system()).filter(plan -> plan.id() == id));
  }

  static PartitionPlan of(Plan plan) {
    String change =
        switch (plan.kind()) {
          case SPLIT ->
              "split %s at %016x, the upper part becomes %s"
                  .formatted(
                      plan.source(),
                      plan.range().orElseThrow().first(),
                      plan.target().orElseThrow());
          case MERGE -> "merge %s into %s".formatted(plan.source(), plan.target().orElseThrow());
          case REMOVAL -> "remove " + plan.source();
        };
    Stage stage =
        switch (plan.phase()) {
          case PLANNED -> plan.kind() == Plan.Kind.MERGE ? Stage.COPYING : Stage.PREPARING;
          case DECIDED -> Stage.ABSORBING;
          case SWITCHED -> Stage.FINISHING;
          case ABANDONED -> Stage.GIVING_UP;
          case DONE -> Stage.DONE;
          case DROPPED -> Stage.GIVEN_UP;
        };
    return new PartitionPlan(
        plan.id(),
        PartitionPlan.Kind.valueOf(plan.kind().name()),
        stage,
        plan.source(),
        plan.target(),
        change + " (" + plan.reason() + ")",
        plan.failure(),
        Optional.empty());
  }

  /**
   * Tells how a move has ended, by the replicas of a later map. Replica ids are never given again.
   *
   * @param moving the partition while the move was open
   * @return empty if it is still open, or if further changes hide its end
   */
  static Optional<PartitionPlan> endOfMove(MappedPartition moving, ClusterMap later) {
    MappedPartition now = later.partitions().get(moving.id());
    if (now == null || now.move().equals(moving.move())) {
      return Optional.empty();
    }
    boolean complete = true;
    for (MappedReplica wanted : moving.replicas()) {
      MappedReplica present = now.replica(wanted.id());
      if (wanted.role() != ReplicaRole.LEAVING) {
        complete &= present != null;
      } else if (present != null) {
        return Optional.of(move(moving, Stage.GIVEN_UP));
      }
    }
    boolean onlyAdds = nodes(moving, ReplicaRole.LEAVING).isEmpty();
    return complete || onlyAdds
        ? Optional.of(move(moving, complete ? Stage.DONE : Stage.GIVEN_UP))
        : Optional.empty();
  }

  private static PartitionPlan move(MappedPartition partition, Stage stage) {
    String leaving = nodes(partition, ReplicaRole.LEAVING);
    String learners = nodes(partition, ReplicaRole.LEARNER);
    String text =
        (leaving.isEmpty()
                ? "change the replicas of " + partition.id()
                : "move " + partition.id() + " away from " + leaving)
            + ", to have voters on "
            + nodes(partition, ReplicaRole.VOTER)
            + (learners.isEmpty() ? "" : " and learners on " + learners);
    return new PartitionPlan(
        partition.move().orElseThrow().id(),
        PartitionPlan.Kind.MOVE,
        stage,
        partition.id(),
        Optional.empty(),
        text,
        stage == Stage.GIVEN_UP
            ? Optional.of(
                "it was cancelled, another replica was lost and is repaired first, or the new"
                    + " replica was damaged or its node silent, leaving or out of disk space")
            : Optional.empty(),
        Optional.empty());
  }

  private static String nodes(MappedPartition partition, ReplicaRole role) {
    return partition.replicas().stream()
        .filter(each -> each.role() == role)
        .map(each -> each.node().value())
        .sorted()
        .collect(Collectors.joining(", "));
  }

  /** The state of a request whose plan this is. */
  static PartitionChange outcome(PartitionPlan plan) {
    return switch (plan.stage()) {
      case DONE -> new PartitionChange.Done(plan.target().orElse(plan.partition()));
      case GIVEN_UP ->
          new PartitionChange.GivenUp(
              "plan %d for %s was given up: %s"
                  .formatted(plan.id(), plan.partition(), plan.failure().orElseThrow()));
      case PREPARING, COPYING, ABSORBING, FINISHING, GIVING_UP -> new PartitionChange.Begun(plan);
    };
  }
}
