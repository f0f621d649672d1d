package org.raftactors.cluster.internal.operations.reshape;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.raftactors.PartitionId;
import org.raftactors.PartitionStatus;
import org.raftactors.Role;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.fixtures.NodeConfigs;
import org.raftactors.cluster.internal.map.bootstrap.NodeRecord;
import org.raftactors.cluster.internal.map.placement.Planner;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.Plan;
import org.raftactors.cluster.internal.map.system.PlanStep;
import org.raftactors.cluster.internal.map.system.SealedState;
import org.raftactors.cluster.internal.map.system.SystemCommand;
import org.raftactors.cluster.internal.runtime.hosting.MergeWatch.Verdict;
import org.raftactors.cluster.internal.runtime.state.NodeState;
import org.raftactors.cluster.internal.support.settings.NodeSettings;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.commands.reshape.Birth;
import org.raftactors.internal.commands.snapshot.SnapshotHeader;
import org.raftactors.internal.core.membership.Configuration;
import org.raftactors.internal.support.format.FormatLevel;
import org.raftactors.internal.support.process.ProcessEnvironment;

/** Plans that meet a state machine which is out of order for a while. */
class TroubledPlansTest {

  private static final PartitionId P1 = new PartitionId(1);
  private static final PartitionId P2 = new PartitionId(2);
  private static final ReplicaId R1 = new ReplicaId(1);

  private final NodeSettings settings =
      NodeSettings.read(NodeConfigs.of("n1", List.of("n1@127.0.0.1:1"), Path.of("unused")));
  private final ClusterMap before =
      ClusterMap.initial(new NodeRecord("c", 2, Map.of("n1", "s1"), ""), settings.roster())
          .withLevel(FormatLevel.BASE);

  @Test
  void split_waits_whileAStateMachineDoesNotServe() {
    ClusterMap map =
        Planner.after(before, new SystemCommand.PlanSplit(before.version(), P1, 7, "test"));
    Plan plan = map.plans().get(0);
    PlanAttempt attempt = new PlanAttempt(0, Duration.ZERO);

    attempt.heard(settings.self(), progress("its state machine is blocked"));
    assertThat(attempt.next(map, plan, Duration.ofHours(1), 0)).isInstanceOf(PlanStep.Wait.class);
    assertThat(attempt.problems()).isEqualTo(" (node n1: p1: its state machine is blocked)");

    attempt.heard(settings.self(), progress(""));
    assertThat(attempt.next(map, plan, Duration.ofHours(1), 0)).isInstanceOf(PlanStep.Append.class);
  }

  @Test
  @SuppressWarnings("NullAway") // nothing is copied
  void refusedCopy_isOfferedAgain_onceTheMergeIsDecided() {
    ClusterMap planned =
        Planner.after(before, new SystemCommand.PlanMerge(before.version(), P1, P2, "test"));
    Plan plan = planned.plans().get(0);
    SealedState sealed = new SealedState(plan.id(), 0);
    ClusterMap decided =
        Planner.after(planned, new SystemCommand.DecideMerge(planned.version(), plan.id(), sealed));
    Staging staging =
        new Staging(
            new StagingParts(
                new NodeState(settings, ProcessEnvironment.real()),
                null,
                null,
                null,
                null,
                id -> 0),
            plan);
    SnapshotHeader header =
        new SnapshotHeader(
            "c", P2, Birth.base(Configuration.ofVoters(List.of(R1))), 0, OptionalLong.empty());
    staging.ended(Optional.of(header), Optional.empty());
    staging.judged(Verdict.REFUSES, "its disk is full");

    assertThat(staysRefused(staging, planned)).isTrue();
    assertThat(staysRefused(staging, decided)).isFalse();
    staging.judged(Verdict.READY, "");
    assertThat(staging.progress(List.of()).held()).contains(sealed);
  }

  private static boolean staysRefused(Staging staging, ClusterMap map) {
    for (int look = 0; look < 100; look++) {
      assertThat(staging.advance(map)).isEmpty();
    }
    return staging.progress(List.of()).refused();
  }

  private ClusterMap switchedMerge() {
    ClusterMap map =
        Planner.after(before, new SystemCommand.PlanMerge(before.version(), P1, P2, "test"));
    long id = map.plans().get(0).id();
    map =
        Planner.after(
            map, new SystemCommand.DecideMerge(map.version(), id, new SealedState(id, 0)));
    return Planner.after(map, new SystemCommand.SwitchPlan(map.version(), id));
  }

  @Test
  void merge_waitsLongerForReadersThanForItsDecision() {
    ClusterMap switched = switchedMerge();
    Plan plan = switched.plans().get(0);
    Duration giveUpAfter = Duration.ofSeconds(30);
    Duration forReaders = Duration.ofMinutes(10);
    PlanAttempt attempt = new PlanAttempt(0, forReaders);
    attempt.heard(settings.self(), progress(P1, "", plan.targetGeneration(), false));
    attempt.heard(new NodeId("n2"), progress(P2, "", 0, true));

    assertThat(attempt.next(switched, plan, giveUpAfter, forReaders.toNanos() - 1))
        .isInstanceOf(PlanStep.Wait.class);
    assertThat(attempt.next(switched, plan, giveUpAfter, forReaders.toNanos()))
        .isInstanceOf(PlanStep.Tell.class);
  }

  @Test
  void merge_keepsTheSourcesLog_untilItsReadersAreKnownToBeDone() {
    ClusterMap switched = switchedMerge();
    Plan plan = switched.plans().get(0);
    NodeId reader = new NodeId("n2");
    PlanAttempt attempt = new PlanAttempt(0, Duration.ZERO);
    Supplier<PlanStep> next = () -> attempt.next(switched, plan, Duration.ofHours(1), 0);

    attempt.ask(reader);
    attempt.heard(settings.self(), progress(P1, "", plan.targetGeneration(), false));
    assertThat(next.get()).as("before its answer").isInstanceOf(PlanStep.Wait.class);
    attempt.heard(reader, null);
    assertThat(next.get()).as("after a first silence").isInstanceOf(PlanStep.Wait.class);
    attempt.heard(reader, progress(P2, "", 0, true));
    attempt.heard(reader, null);
    assertThat(next.get()).as("after a late answer").isInstanceOf(PlanStep.Wait.class);
    attempt.refused("a disk was full");
    assertThat(next.get()).as("after a refusal").isInstanceOf(PlanStep.Wait.class);
    attempt.absent(reader);
    assertThat(next.get()).as("without its node").isInstanceOf(PlanStep.Tell.class);
  }

  private static PlanMessage.Progress progress(String detail) {
    return progress(P1, detail, 0, false);
  }

  private static PlanMessage.Progress progress(
      PartitionId partition, String detail, long snapshotGeneration, boolean readersBehind) {
    PartitionStatus status =
        new PartitionStatus(
            partition,
            R1,
            PartitionStatus.State.RUNNING,
            detail,
            Role.LEADER,
            1,
            Optional.of(R1),
            true,
            2,
            1,
            2,
            2,
            PartitionStatus.Snapshots.UNKNOWN,
            List.of(R1),
            List.of(),
            true,
            List.of(),
            0,
            Optional.empty(),
            false,
            1,
            false,
            1,
            false,
            Optional.of(true),
            snapshotGeneration,
            readersBehind);
    return new PlanMessage.Progress(List.of(status), Optional.empty(), Optional.empty(), false);
  }
}
