package org.raftactors.cluster.scenarios.partitions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.cluster.fixtures.ManualControl.soon;
import static org.raftactors.cluster.fixtures.RealCluster.LONG;
import static org.raftactors.cluster.scenarios.partitions.ReshapedCluster.ALL;
import static org.raftactors.cluster.scenarios.partitions.ReshapedCluster.FOUNDERS;
import static org.raftactors.fixtures.Await.done;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.PartitionId;
import org.raftactors.SnapshotResult;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.PartitionPlan;
import org.raftactors.cluster.fixtures.GatedRegisters;
import org.raftactors.cluster.fixtures.GatedRegisters.Gate;
import org.raftactors.cluster.internal.map.placement.MoveStep;
import org.raftactors.cluster.internal.map.system.Plan;
import org.raftactors.cluster.internal.map.system.Plan.Phase;
import org.raftactors.cluster.internal.map.system.PlanStep;

/**
 * Stops a split, a merge and a move at each of their steps, each in partitions of its own, and then
 * crashes all nodes. With {@code -Dreshape.victims=n1} only that node crashes.
 */
@Tag("long")
class ReshapeCrashesTest {

  private static final List<String> VICTIMS =
      List.of(System.getProperty("reshape.victims", String.join(",", ALL)).split(",", -1));

  private static final NodeId FROM = new NodeId("n1");
  private static final NodeId TO = new NodeId("n4");

  private enum SplitRow {
    PLANNED,
    COMMITTED,
    SEED_HALF_WRITTEN,
    SEED_DURABLE,
    ONE_FOUNDER,
    CHILD_HAS_COMMITTED,
    CLOSED_BEFORE_A_SNAPSHOT
  }

  private enum MergeRow {
    PLANNED,
    SEALED,
    SAVED,
    STAGED,
    ABANDONED,
    DECIDED,
    ABSORB_COMMITTED,
    ABSORBED,
    SURVIVOR_SAVED,
    CLOSED_WITH_ONE_BEHIND
  }

  private enum MoveRow {
    ASSIGNED,
    LEARNER,
    EXCHANGED,
    SETTLED
  }

  private ReshapedCluster cluster;
  private long used;
  private final Map<Long, Phase> ends = new HashMap<>();

  @BeforeEach
  void start(@TempDir Path directory) {
    int partitions =
        SplitRow.values().length + 2 * MergeRow.values().length + MoveRow.values().length;
    cluster = new ReshapedCluster(directory, partitions, "");
    cluster.start();
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  @Test
  @DisplayName("106, 111, L-3: a plan is resumed after a crash at each step")
  void plans_endAndLoseNoKey_afterACrashAtEachStep() throws IOException {
    cluster.control.suspendControllers();
    Stream.of(SplitRow.values()).forEach(this::splitUpTo);
    Map<MergeRow, Long> merges = new EnumMap<>(MergeRow.class);
    Stream.of(MergeRow.values()).forEach(row -> merges.put(row, mergeUpTo(row)));
    List<PartitionId> moved = Stream.of(MoveRow.values()).map(this::moveUpTo).toList();
    soon("all gates are reached")
        .until(() -> ALL.stream().map(cluster::gates).allMatch(GatedRegisters::areAllReached));

    cluster.crash(VICTIMS);
    for (String victim : VICTIMS) {
      damageCopy(victim, Objects.requireNonNull(merges.get(MergeRow.SAVED)));
    }
    // The source of the first is still there. For the second, only the survivor's other replicas
    // are.
    damageCopy(VICTIMS.get(0), Objects.requireNonNull(merges.get(MergeRow.ABSORBED)));
    damageCopy(VICTIMS.get(0), Objects.requireNonNull(merges.get(MergeRow.CLOSED_WITH_ONE_BEHIND)));
    ALL.forEach(id -> cluster.gates(id).open());
    cluster.control.resumeControllers();
    VICTIMS.forEach(cluster::up);

    cluster.awaitSettled();
    assertThat(
            cluster.control.map().ended().stream().collect(Collectors.toMap(Plan::id, Plan::phase)))
        .isEqualTo(ends);
    assertThat(moved)
        .map(cluster.control::partition)
        .allMatch(each -> each.replicaOn(FROM) == null && each.replicaOn(TO) != null);
    cluster.write(id -> true);
    cluster.awaitSettled();
  }

  private void splitUpTo(SplitRow row) {
    PartitionId parent = new PartitionId(++used);
    PartitionPlan plan = cluster.begin(map -> map.split(parent));
    PartitionId child = plan.target().orElseThrow();
    ends.put(plan.id(), Phase.DONE);
    switch (row) {
      case PLANNED -> {}
      case COMMITTED, SEED_HALF_WRITTEN -> {
        close(FOUNDERS, parent, row == SplitRow.COMMITTED ? Gate.SPLIT : Gate.SEED);
        stopBefore(plan, Phase.SWITCHED);
      }
      case SEED_DURABLE -> {
        stopBefore(plan, Phase.SWITCHED);
        FOUNDERS.forEach(
            id -> soon("the seed").until(() -> !cluster.snapshots(id, child).isEmpty()));
        // A snapshot behind the split would keep the parent from founding the child after the
        // crash.
        FOUNDERS.forEach(
            id ->
                assertThat(done(cluster.nodes.get(id).node().takeSnapshot(parent, LONG)))
                    .isInstanceOf(SnapshotResult.NotTaken.class));
      }
      case ONE_FOUNDER -> {
        close(List.of("n2", "n3"), parent, Gate.SEED);
        stopIn(plan, Phase.SWITCHED);
        soon("the founder")
            .until(() -> cluster.nodes.get("n1").node().partition(child).isPresent());
      }
      case CHILD_HAS_COMMITTED -> {
        stopBefore(plan, Phase.DONE);
        cluster.write(Set.of(parent, child)::contains);
      }
      case CLOSED_BEFORE_A_SNAPSHOT -> {
        close(FOUNDERS, parent, Gate.SNAPSHOT);
        stopIn(plan, Phase.DONE);
        cluster.write(Set.of(parent, child)::contains);
      }
      default -> throw new AssertionError(row);
    }
  }

  private long mergeUpTo(MergeRow row) {
    PartitionId survivor = new PartitionId(++used);
    PartitionId source = new PartitionId(++used);
    PartitionPlan plan = cluster.begin(map -> map.merge(survivor, source));
    ends.put(plan.id(), row == MergeRow.ABANDONED ? Phase.DROPPED : Phase.DONE);
    switch (row) {
      case PLANNED -> {}
      case SEALED, SAVED -> {
        close(FOUNDERS, source, row == MergeRow.SEALED ? Gate.SNAPSHOT : Gate.RESTORE);
        cluster.control.advancePlan(plan.id(), any -> cluster.nodes.status("n1", source).sealed());
      }
      case STAGED -> stopBefore(plan, Phase.DECIDED);
      case ABANDONED -> {
        stopBefore(plan, Phase.DECIDED);
        cluster.begin(map -> map.cancel(plan.id()));
      }
      case DECIDED -> stopIn(plan, Phase.DECIDED);
      case ABSORB_COMMITTED -> {
        close(FOUNDERS, survivor, Gate.MERGE);
        stopBefore(plan, Phase.SWITCHED);
      }
      case ABSORBED -> {
        awaitAllCopies(plan);
        close(FOUNDERS, survivor, Gate.SNAPSHOT);
        stopIn(plan, Phase.SWITCHED);
        cluster.write(survivor::equals);
      }
      case SURVIVOR_SAVED -> stopBefore(plan, Phase.DONE);
      case CLOSED_WITH_ONE_BEHIND -> {
        awaitAllCopies(plan);
        close(List.of("n1"), survivor, Gate.SNAPSHOT);
        stopIn(plan, Phase.DONE);
        cluster.write(survivor::equals);
      }
      default -> throw new AssertionError(row);
    }
    return plan.id();
  }

  private PartitionId moveUpTo(MoveRow row) {
    PartitionId partition = new PartitionId(++used);
    cluster.begin(map -> map.move(partition, FROM, TO));
    cluster.control.advanceMove(
        partition,
        step ->
            switch (row) {
              case ASSIGNED -> true;
              case LEARNER -> step instanceof MoveStep.Change change && change.learners().isEmpty();
              case EXCHANGED -> step instanceof MoveStep.Settle;
              case SETTLED -> false;
            });
    return partition;
  }

  private void close(List<String> nodes, PartitionId partition, Gate gate) {
    nodes.forEach(id -> cluster.gates(id).close(partition, gate));
  }

  private void stopBefore(PartitionPlan plan, Phase phase) {
    cluster.control.advancePlan(
        plan.id(), step -> step instanceof PlanStep.Tell tell && tell.plan().phase() == phase);
  }

  private void stopIn(PartitionPlan plan, Phase phase) {
    cluster.control.advancePlan(
        plan.id(),
        any -> cluster.control.map().plan(plan.id()).map(Plan::phase).orElse(Phase.DONE) == phase);
  }

  private void awaitAllCopies(PartitionPlan plan) {
    stopBefore(plan, Phase.DECIDED);
    FOUNDERS.forEach(id -> soon("the copy").until(() -> copy(id, plan.id()).isPresent()));
  }

  private Optional<Path> copy(String node, long plan) throws IOException {
    return cluster.stagedFiles(node).stream()
        .filter(file -> file.toFile().getName().matches(plan + "-.*\\.snapshot"))
        .findAny();
  }

  private void damageCopy(String node, long plan) throws IOException {
    Optional<Path> file = copy(node, plan);
    if (file.isPresent()) {
      byte[] bytes = Files.readAllBytes(file.get());
      bytes[bytes.length / 2] ^= 1;
      Files.write(file.get(), bytes);
    }
  }
}
