package org.raftactors.cluster.internal.map.system;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.raftactors.PartitionId;
import org.raftactors.cluster.internal.map.placement.Planner;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.core.membership.Fence;

/**
 * Every order in which the steps of one plan can take effect. A controller may combine any earlier
 * map with any earlier reports, and its step may arrive at any later time, any number of times.
 */
class PlanOrdersTest {

  /** All maps so far, and all states that the committed fences of the partitions have had. */
  private record State(List<ClusterMap> maps, List<Map<PartitionId, Fence>> logs) {
    ClusterMap map() {
      return maps.get(maps.size() - 1);
    }

    Map<PartitionId, Fence> fences() {
      return logs.get(logs.size() - 1);
    }

    Fence fence(PartitionId id) {
      return fences().getOrDefault(id, Fence.INITIAL);
    }

    State after(PlanStep step) {
      if (step instanceof PlanStep.Tell tell) {
        ClusterMap next = Planner.after(map(), tell.command(map().version()));
        return next.equals(map()) ? this : new State(plus(maps, next), logs);
      } else if (step instanceof PlanStep.Append append
          && append.change().expectedGeneration() == fence(append.partition()).generation()) {
        Map<PartitionId, Fence> next = new HashMap<>(fences());
        next.put(append.partition(), append.change().fence());
        return new State(maps, plus(logs, next));
      }
      return this;
    }
  }

  private static <T> List<T> plus(List<T> some, T last) {
    List<T> all = new ArrayList<>(some);
    all.add(last);
    return all;
  }

  @ParameterizedTest
  @EnumSource(Plan.Kind.class)
  void plan_endsAsItsLogsSay_inEveryOrder(Plan.Kind kind) {
    Plans plans = new Plans();
    long id =
        switch (kind) {
          case SPLIT -> plans.split(1);
          case MERGE -> plans.merge(1, 2);
          case REMOVAL -> plans.remove(5);
        };
    PlanStep cancel = new PlanStep.Tell(plans.map.now().plan(id).orElseThrow().abandoned("late"));
    Set<Plan.Phase> ends = new HashSet<>();
    Queue<State> open =
        new ArrayDeque<>(List.of(new State(List.of(plans.map.now()), List.of(Map.of()))));
    while (!open.isEmpty()) {
      State state = open.remove();
      assertThat(state.maps()).as("no plan goes in circles").hasSizeLessThan(5);
      if (state.map().plans().isEmpty()) {
        ends.add(checkEnd(state));
      } else {
        PlanStep fresh = step(state.map(), state.fences(), Optional.empty());
        assertThat(state.after(fresh)).as("progress by %s", fresh).isNotSameAs(state);
      }
      plus(steps(state), cancel).stream()
          .map(state::after)
          .distinct()
          .filter(next -> !next.equals(state))
          .forEach(open::add);
    }
    assertThat(ends).containsExactlyInAnyOrder(Plan.Phase.DONE, Plan.Phase.DROPPED);
  }

  private static List<PlanStep> steps(State state) {
    List<PlanStep> steps = new ArrayList<>();
    for (ClusterMap map : state.maps()) {
      for (Map<PartitionId, Fence> fences : state.logs()) {
        if (!map.plans().isEmpty()) {
          steps.add(step(map, fences, Optional.empty()));
          steps.add(step(map, fences, Optional.of("late")));
        }
      }
    }
    return steps;
  }

  private static PlanStep step(
      ClusterMap map, Map<PartitionId, Fence> fences, Optional<String> giveUp) {
    Plan plan = map.plans().get(0);
    List<ReplicaReport> reports = new ArrayList<>();
    for (PartitionId id : plan.partitions()) {
      long generation = fences.getOrDefault(id, Fence.INITIAL).generation();
      for (ReplicaId replica : Plans.VOTERS) {
        reports.add(
            new ReplicaReport(
                id,
                replica,
                replica.value() == 1,
                generation,
                Plans.VOTERS,
                List.of(),
                Optional.of(true),
                generation,
                Optional.of(new SealedState(plan.id(), 1))));
      }
    }
    return PlanStep.next(map, plan, reports, giveUp);
  }

  private static Plan.Phase checkEnd(State state) {
    Plan plan = state.map().ended().get(0);
    for (MappedPartition partition : state.map().partitions().all()) {
      if (partition.genesis().origin().isEmpty()) {
        assertThat(state.fence(partition.id())).isEqualTo(new Fence(partition.generation(), false));
      }
    }
    boolean isDone = plan.phase() == Plan.Phase.DONE;
    if (plan.kind() == Plan.Kind.MERGE) {
      assertThat(state.fence(plan.source()).sealed()).isEqualTo(isDone);
    } else if (plan.kind() == Plan.Kind.SPLIT) {
      assertThat(state.logs().contains(Map.of(plan.source(), new Fence(2, false))))
          .isEqualTo(isDone);
    }
    return plan.phase();
  }
}
