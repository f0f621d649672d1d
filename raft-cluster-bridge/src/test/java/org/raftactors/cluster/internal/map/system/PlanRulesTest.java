package org.raftactors.cluster.internal.map.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.cluster.internal.map.system.Plans.command;
import static org.raftactors.cluster.internal.map.system.Plans.p;

import java.util.List;
import java.util.Optional;
import java.util.function.LongFunction;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.raftactors.cluster.internal.map.system.Plan.Phase;
import org.raftactors.cluster.internal.map.system.SystemAnswer.Reason;
import org.raftactors.cluster.internal.map.system.SystemCommand.PlanMerge;
import org.raftactors.cluster.internal.map.system.SystemCommand.PlanRemoval;
import org.raftactors.cluster.internal.map.system.SystemCommand.PlanSplit;
import org.raftactors.core.membership.ReplicaId;

/** Splits, merges and removals as the map sees them. */
class PlanRulesTest {
  private final Plans plans = new Plans();
  private final TestMap map = plans.map;

  private static LongFunction<SystemCommand> move(long partition) {
    return version ->
        new SystemCommand.Assign(
            version, p(partition), Optional.empty(), Optional.of(new ReplicaId(3)));
  }

  @Test
  void split_passesTheUpperPart_onceItIsSwitched() {
    plans.done(version -> new SystemCommand.Tune(version, p(4), 2, true));
    long plan = plans.split(4);

    assertThat(map.now().partitions().at(-1).id()).isEqualTo(p(4));
    assertThat(map.now().isGone(p(6))).isFalse();
    plans.enter(plan, Phase.SWITCHED);

    MappedPartition child = map.now().partitions().at(-1);
    assertThat(plans.range(4)).hasToString("c000000000000000-dfffffffffffffff");
    assertThat(plans.range(6)).hasToString("e000000000000000-ffffffffffffffff");
    assertThat(List.of(map.partition(4), child))
        .allMatch(
            each -> each.generation() == 2 && each.factor() == 2 && each.eager() && each.isBusy());
    assertThat(child.replicas()).isEqualTo(map.partition(4).replicas());
    assertThat(child.genesis().origin()).contains(new Genesis.Origin(p(4), 2));
    assertThat(map.now().isSettled(p(6))).isFalse();
    plans.enter(plan, Phase.DONE);

    assertThat(map.now().isSettled(p(6))).isTrue();
    assertThat(map.now().isSettled(p(7))).isFalse();
    assertThat(map.now().partitions().all()).noneMatch(MappedPartition::isBusy);
    assertThat(map.now().ended()).extracting(Plan::reason).containsExactly("hot");
  }

  @Test
  void droppedSplit_usesUpItsGenerationsAndItsId() {
    plans.enter(plans.split(1), Phase.ABANDONED, Phase.DROPPED);

    assertThat(map.partition(1).generation()).isEqualTo(3);
    assertThat(map.now().isGone(p(6))).isTrue();
    assertThat(map.now().ended().get(0).failure()).contains("overdue");
    long next = plans.split(1);
    assertThat(map.now().plan(next).flatMap(Plan::target)).contains(p(7));
  }

  @Test
  void merge_keepsTheSource_untilItIsFinished() {
    plans.enter(plans.split(2), Phase.SWITCHED, Phase.DONE);
    plans.done(version -> new SystemCommand.Tune(version, p(6), 5, true));
    long plan = plans.merge(6, 3);
    plans.enter(plan, Phase.DECIDED, Phase.SWITCHED);

    assertThat(plans.range(3)).hasToString("6000000000000000-bfffffffffffffff");
    assertThat(map.partition(6).isRetired()).isTrue();
    assertThat(map.now().system().isRetired()).isFalse();
    assertThat(map.partition(3).generation()).isGreaterThan(map.partition(6).generation());
    assertThat(map.partition(3)).matches(each -> each.factor() == 5 && each.eager());
    plans.refused(Reason.BUSY, version -> new SystemCommand.Remove(version, p(6)));
    plans.enter(plan, Phase.DONE, Phase.DONE);

    assertThat(map.now().isGone(p(6))).isTrue();
    assertThat(map.now().plans()).isEmpty();
  }

  @Test
  void merge_isDecidedOrAbandonedOnce() {
    long decided = plans.merge(1, 2);
    long abandoned = plans.merge(3, 4);
    plans.refused(Reason.OUTDATED, command(decided, Phase.SWITCHED));
    plans.refused(
        Reason.INVALID,
        version -> new SystemCommand.DecideMerge(version, decided, new SealedState(abandoned, 1)));
    plans.enter(decided, Phase.DECIDED);
    plans.enter(abandoned, Phase.ABANDONED);

    assertThat(plans.refused(Reason.OUTDATED, command(decided, Phase.ABANDONED)))
        .isEqualTo("plan 1 (merge of p2 into p1) is decided, and cannot be abandoned now");
    plans.refused(Reason.OUTDATED, command(decided, Phase.DONE));
    plans.refused(Reason.OUTDATED, command(abandoned, Phase.DECIDED));
    plans.refused(Reason.OUTDATED, command(abandoned, Phase.SWITCHED));
    plans.refused(Reason.UNKNOWN, command(9, Phase.DONE));
  }

  @Test
  void abandonedMerge_freesItsSurvivorAtOnce() {
    long merge = plans.merge(1, 2);
    plans.enter(merge, Phase.ABANDONED);
    long split = plans.split(1);
    plans.refused(Reason.BUSY, move(2));
    plans.enter(merge, Phase.DROPPED);

    assertThat(map.now().plans()).extracting(Plan::id).containsExactly(split);
  }

  @Test
  @DisplayName("112: no replica moves while its partition merges")
  void partition_hasOnePlanOrMove() {
    plans.done(move(1));
    plans.merge(3, 4);

    plans.refused(Reason.BUSY, version -> new PlanSplit(version, p(1), 1, ""));
    plans.refused(Reason.BUSY, version -> new PlanMerge(version, p(2), p(3), ""));
    plans.refused(Reason.BUSY, move(3));
    assertThat(plans.refused(Reason.BUSY, move(4))).contains("p4 has an open plan, number 2");
  }

  @Test
  void impossiblePlans_areRefused() {
    plans.refused(Reason.INVALID, version -> new PlanSplit(version, p(1), 0, ""));
    plans.refused(Reason.INVALID, version -> new PlanSplit(version, p(1), -1, ""));
    plans.refused(Reason.INVALID, version -> new PlanSplit(version, p(5), 1, ""));
    plans.refused(Reason.UNKNOWN, version -> new PlanSplit(version, p(0), 1, ""));
    for (long other : List.of(1L, 3L, 4L, 5L)) {
      plans.refused(Reason.INVALID, version -> new PlanMerge(version, p(1), p(other), ""));
    }
    plans.refused(Reason.IN_USE, version -> new PlanRemoval(version, p(1), ""));
  }

  @Test
  void newCommands_areRefused_beforeTheirLevel() {
    TestMap older = TestMap.founded();

    assertThat(
            List.of(
                new PlanSplit(1, p(1), 1, ""),
                new PlanMerge(1, p(1), p(2), ""),
                new SystemCommand.PutSetting(1, ClusterMap.BALANCE, "off"),
                new SystemCommand.PutSetting(1, ClusterMap.HELD, "1")))
        .extracting(command -> ((SystemAnswer.Refused) older.apply(command)).reason())
        .containsOnly(Reason.LEVEL_TOO_LOW);
  }

  @Test
  void plainRemove_closesAnOpenRemoval() {
    plans.remove(5);
    plans.done(version -> new SystemCommand.Remove(version, p(5)));

    assertThat(map.now().isGone(p(5))).isTrue();
    assertThat(map.now().ended()).extracting(Plan::phase).containsExactly(Phase.DONE);
  }

  @Test
  void history_isBounded() {
    for (long plan = 1; plan <= ClusterMap.KEPT_PLANS + 2; plan++) {
      map.apply(new PlanSplit(map.version(), p(1), 1, "x".repeat(2_000)));
      map.apply(command(plan, Phase.ABANDONED).apply(map.version()));
      map.apply(command(plan, Phase.DROPPED).apply(map.version()));
    }
    plans.done(move(2));

    assertThat(map.now().withVersion(1).ended()).hasSize(ClusterMap.KEPT_PLANS);
    assertThat(map.now().ended().get(0).id()).isEqualTo(3);
    assertThat(map.now().ended().get(0).reason()).hasSize(PlanRules.LONGEST_REASON + 3);
  }

  @Test
  void middle_halvesAnyRange() {
    assertThat(new PositionRange(0, -1).middle()).isEqualTo(Long.MIN_VALUE);
    assertThat(new PositionRange(-2, -1).middle()).isEqualTo(-1);
    assertThat(new PositionRange(7, 7).middle()).isEqualTo(7);
  }
}
