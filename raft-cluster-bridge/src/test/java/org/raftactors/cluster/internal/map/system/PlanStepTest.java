package org.raftactors.cluster.internal.map.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.cluster.internal.map.system.Plans.p;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.raftactors.cluster.internal.map.system.Plan.Phase;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.core.reshape.Attachment;
import org.raftactors.internal.core.reshape.FenceChange;
import org.raftactors.internal.core.reshape.Span;

/** Conditions that a plan waits for. {@link PlanOrdersTest} has the orders of its steps. */
class PlanStepTest {
  private final Plans plans = new Plans();
  private final List<ReplicaReport> reports = new ArrayList<>();
  private Optional<Boolean> divisible = Optional.of(true);
  private Optional<SealedState> held = Optional.empty();
  private Optional<String> giveUp = Optional.empty();
  private List<ReplicaId> voters = Plans.VOTERS;
  private long saved;

  /** Replaces the reports of some replicas, of which the first in the partition leads. */
  private void report(long partition, long generation, long... replicas) {
    for (long number : replicas) {
      ReplicaId id = new ReplicaId(number);
      reports.removeIf(old -> old.partition().equals(p(partition)) && old.replica().equals(id));
      reports.add(
          new ReplicaReport(
              p(partition),
              id,
              number == 1,
              generation,
              voters,
              List.of(),
              divisible,
              saved,
              held));
    }
  }

  private PlanStep next() {
    ClusterMap map = plans.map.now();
    return PlanStep.next(map, map.plans().get(0), reports, giveUp);
  }

  private void assertWaits(String reason) {
    assertThat(next())
        .isInstanceOfSatisfying(
            PlanStep.Wait.class, wait -> assertThat(wait.reason()).contains(reason));
  }

  private Plan assertEnters(Phase phase) {
    PlanStep.Tell tell = (PlanStep.Tell) next();
    assertThat(tell.plan().phase()).isEqualTo(phase);
    plans.done(tell::command);
    return tell.plan();
  }

  @Test
  void split_waitsForEveryMachineAndThenForItsChild() {
    plans.split(1);
    report(1, 1, 1, 2);
    assertWaits("p1 on node n3 has not reported");
    report(1, 1, 3);
    Attachment split =
        new Attachment.Split(
            1,
            6,
            new Span(4, 0, (1L << 61) - 1),
            new Span(4, 1L << 61, (1L << 62) - 1),
            voters,
            List.of());
    assertThat(next())
        .isEqualTo(
            new PlanStep.Append(p(1), voters.get(0), new FenceChange(1, 2, Optional.of(split))));

    report(1, 2, 2);
    giveUp = Optional.of("overdue");
    assertEnters(Phase.SWITCHED);
    report(6, 2, 2, 3);
    assertWaits("p6 has no leader");
    report(6, 2, 1);
    assertEnters(Phase.DONE);
  }

  @Test
  void merge_isAbandoned_ifOneMachineIsNotDivisible() {
    plans.merge(1, 2);
    report(2, 1, 1, 2, 3);
    divisible = Optional.of(false);
    report(1, 1, 3);

    assertThat(assertEnters(Phase.ABANDONED).failure().orElseThrow())
        .contains("p1 on node n3 is not divisible");
  }

  @Test
  void overduePlan_saysWhatItWaitedFor() {
    plans.split(1);
    voters = voters.subList(0, 2);
    report(1, 1, 1, 2, 3);
    giveUp = Optional.of("overdue");

    assertThat(assertEnters(Phase.ABANDONED).failure())
        .contains("overdue: the leader of p1 names other members than the map");
  }

  @Test
  void merge_needsAMajorityOfCopiesAndThenOfSnapshots() {
    plans.enter(plans.merge(1, 2), Phase.ABANDONED, Phase.DROPPED);
    plans.merge(1, 2);
    held = Optional.of(new SealedState(1, 50));
    report(1, 1, 1, 2);
    held = Optional.of(new SealedState(2, 90));
    report(2, 4, 1, 2, 3);
    report(1, 1, 3, 9);
    assertWaits("no majority of p1 has a copy");
    report(1, 1, 2);
    assertThat(assertEnters(Phase.DECIDED).sealed()).isEqualTo(held);

    saved = 5;
    report(1, 5, 1);
    assertEnters(Phase.SWITCHED);
    assertWaits("no majority of p1 has a snapshot");
    report(1, 5, 3);
    assertEnters(Phase.DONE);
  }

  @Test
  void removal_goesWithoutItsSeal_onceItIsOverdue() {
    plans.remove(5);
    assertWaits("p5 has no leader");
    giveUp = Optional.of("overdue");

    assertEnters(Phase.DONE);
  }
}
