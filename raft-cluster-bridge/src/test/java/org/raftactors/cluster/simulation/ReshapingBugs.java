package org.raftactors.cluster.simulation;

import java.util.List;

/** Bugs for {@link PlantedClusterBugsTest} that each take one guard out of splits and merges. */
final class ReshapingBugs {

  static final List<ClusterBug> ALL =
      List.of(
          new ClusterBug(
              "child-starts-before-its-parent-has-split",
              Promise.EVERY_PLAN_ENDS,
              "hosting/HostingRules.java",
              "isHere && parentGeneration < origin.generation()",
              "false"),
          new ClusterBug(
              "snapshot-passes-an-unsettled-split",
              Promise.EVERY_PLAN_ENDS,
              ClusterBug.LIBRARY + "reshape/SplitHolds.java",
              "unseeded.isEmpty() && unsettled.isEmpty()",
              "unseeded.isEmpty()"),
          new ClusterBug(
              "split-closed-before-its-child-commits",
              Promise.EVERY_PLAN_ENDS,
              "system/PlanProgress.java",
              "leader(target()).isPresent()",
              "true"),
          new ClusterBug(
              "child-campaigns-without-its-seed",
              Promise.STATE_MACHINE_SAFETY,
              "system/MappedPartition.java",
              "if (genesis.origin().isPresent())",
              "if (false)"),
          new ClusterBug(
              "child-of-an-open-plan-taken-for-gone",
              Promise.NEEDED_REPLICAS_STAY,
              "system/ClusterMap.java",
              "partition(id) == null && isSettled(id)",
              "partition(id) == null && id.value() <= lastPartition"),
          new ClusterBug(
              "fence-counts-from-its-commit",
              Promise.ONE_OWNER,
              ClusterBug.LIBRARY + "core/Proposals.java",
              "!state.configuration().fence().admits(",
              "!state.log.configurations().at(state.commitIndex()).fence().admits("),
          new ClusterBug(
              "gathered-writes-follow-the-fence",
              Promise.ONE_OWNER,
              ClusterBug.LIBRARY + "core/Proposals.java",
              "formBatch(); // under the old fence",
              "// left for the next batch"),
          new ClusterBug(
              "older-generation-admitted",
              Promise.READS_ARE_FRESH,
              ClusterBug.LIBRARY + "core/membership/Fence.java",
              "generation == Math.max(",
              "generation >= Math.max("),
          new ClusterBug(
              "decided-merge-abandoned",
              Promise.MAP_FOLLOWS_THE_LOGS,
              "system/PhaseRules.java",
              "case ABANDONED -> now == Phase.PLANNED",
              "case ABANDONED -> now == Phase.PLANNED || now == Phase.DECIDED"),
          new ClusterBug(
              "plan-dropped-without-an-entry",
              Promise.MAP_FOLLOWS_THE_LOGS,
              "system/PlanProgress.java",
              "committed == plan.reopenedGeneration()",
              "committed != plan.fencedGeneration()"),
          new ClusterBug(
              "committed-split-taken-back",
              Promise.MAP_FOLLOWS_THE_LOGS,
              "system/PlanProgress.java",
              "isFenced && plan.kind() == Kind.SPLIT",
              "false"),
          new ClusterBug(
              "source-ends-before-the-survivor-has-saved",
              Promise.EVERY_PLAN_ENDS,
              "system/PlanProgress.java",
              "report.snapshotGeneration() >= plan.targetGeneration()",
              "true"),
          new ClusterBug(
              "last-voter-has-not-applied-the-absorption",
              Promise.CONVERGENCE,
              ClusterBug.LIBRARY + "core/ApplyPipeline.java",
              "state.generationAt(appliedIndex) == state.configuration().fence().generation()",
              "true"),
          new ClusterBug(
              "survivor-stays-below-the-seal",
              Promise.GENERATIONS_GROW,
              "system/PlanRules.java",
              "Math.max(survivor.generation(), source.generation() + 1)",
              "survivor.generation()"),
          new ClusterBug(
              "split-leaves-a-position-out",
              Promise.RANGES_TILE_THE_KEY_SPACE,
              "system/PlanEntries.java",
              "span(map, moved)",
              "span(map, new PositionRange(moved.first(), moved.last() - 1))"),
          new ClusterBug(
              "replicas-move-beside-a-plan",
              Promise.MAP_FOLLOWS_THE_LOGS,
              "system/PlanRules.java",
              "partition.isBusy()",
              "partition.plan().isPresent()"));

  private ReshapingBugs() {}
}
