package org.raftactors.cluster.internal.operations.reshape;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.raftactors.PartitionId;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.fixtures.NodeConfigs;
import org.raftactors.cluster.internal.map.bootstrap.NodeRecord;
import org.raftactors.cluster.internal.map.placement.Planner;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.Plan;
import org.raftactors.cluster.internal.map.system.PlanStep;
import org.raftactors.cluster.internal.map.system.SealedState;
import org.raftactors.cluster.internal.map.system.SystemCommand;
import org.raftactors.cluster.internal.runtime.hosting.HostingRules;
import org.raftactors.cluster.internal.support.settings.NodeSettings;
import org.raftactors.cluster.internal.support.storage.StagedCopy;
import org.raftactors.internal.commands.reshape.MergeSource;
import org.raftactors.internal.support.format.FormatLevel;

/** Decisions of the controller and of a survivor's node about the merge of p2 into p1. */
class OpenMergeTest {

  private static final NodeId N1 = new NodeId("n1");
  private static final PartitionId SURVIVOR = new PartitionId(1);
  private static final PartitionId SOURCE = new PartitionId(2);
  private static final Duration LIMIT = Duration.ofSeconds(30);

  private final ClusterMap before =
      ClusterMap.initial(
              new NodeRecord("c", 2, Map.of("n1", "s1"), ""),
              NodeSettings.read(NodeConfigs.of("n1", List.of("n1@127.0.0.1:1"), Path.of("unused")))
                  .roster())
          .withLevel(FormatLevel.BASE);
  private final ClusterMap planned =
      after(before, version -> new SystemCommand.PlanMerge(version, SURVIVOR, SOURCE, "test"));
  private final Plan plan = planned.plans().get(0);
  private final StagedCopy copy =
      new StagedCopy(plan.id(), new MergeSource(SOURCE, 2), SURVIVOR, plan.targetGeneration());
  private final PlanAttempt attempt = new PlanAttempt(0, Duration.ZERO);

  private static ClusterMap after(ClusterMap map, Function<Long, SystemCommand> command) {
    return Planner.after(map, command.apply(map.version()));
  }

  private Optional<String> failureAt(Duration time) {
    return attempt.next(planned, plan, LIMIT, time.toNanos()) instanceof PlanStep.Tell tell
        ? tell.plan().failure()
        : Optional.empty();
  }

  private void hear(String problem, boolean refused) {
    attempt.heard(
        N1, new PlanMessage.Progress(List.of(), Optional.empty(), Optional.of(problem), refused));
  }

  @Test
  void merge_isGivenUpWithItsReason_onceItIsOverdue() {
    hear("no room", false);
    assertThat(failureAt(LIMIT.minusMillis(1))).isEmpty();
    assertThat(failureAt(LIMIT).orElseThrow())
        .contains("raft-actors.reshaping.give-up-after = 30000 ms", "node n1: no room");
  }

  @Test
  void merge_isGivenUpAtOnce_ifASurvivorRefuses() {
    hear("it cannot restore it", true);
    assertThat(failureAt(Duration.ZERO).orElseThrow())
        .contains("node n1 refuses: it cannot restore it");
  }

  @Test
  void step_isRepeated_inTheRoundAfterItsAnswer() {
    PlanStep step = new PlanStep.Tell(plan);
    assertThat(attempt.take(step)).isTrue();
    attempt.beginRound();
    attempt.answered(step);
    assertThat(attempt.take(step)).isFalse();
    attempt.beginRound();
    assertThat(attempt.take(step)).isTrue();
  }

  @Test
  void copy_stays_untilTheMergeIsClosedAndSavedHere() {
    ClusterMap decided =
        after(
            planned,
            version ->
                new SystemCommand.DecideMerge(version, plan.id(), new SealedState(plan.id(), 0)));
    ClusterMap switched =
        after(decided, version -> new SystemCommand.SwitchPlan(version, plan.id()));
    ClusterMap closed =
        after(switched, version -> new SystemCommand.FinishPlan(version, plan.id()));

    assertThat(List.of(before, planned, decided, switched, closed))
        .allMatch(map -> HostingRules.keeps(map, N1, copy, copy.absorbedIn() - 1));
    assertThat(HostingRules.keeps(closed, N1, copy, copy.absorbedIn())).isFalse();
    assertThat(HostingRules.keeps(closed, new NodeId("n2"), copy, 0)).isFalse();
  }

  @Test
  void copy_goes_onceTheMergeIsAbandoned() {
    ClusterMap abandoned =
        after(planned, version -> new SystemCommand.AbandonPlan(version, plan.id(), "test"));
    ClusterMap dropped =
        after(abandoned, version -> new SystemCommand.DropPlan(version, plan.id()));
    assertThat(List.of(abandoned, dropped)).noneMatch(map -> HostingRules.keeps(map, N1, copy, 0));
  }
}
