package org.raftactors.cluster.internal.map.system;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.function.LongFunction;
import org.raftactors.PartitionId;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.support.format.FormatLevel;

/** Shorthand for tests of plans, over a map of three nodes with ranges p1 to p4 and named p5. */
public final class Plans {
  static final List<ReplicaId> VOTERS =
      List.of(new ReplicaId(1), new ReplicaId(2), new ReplicaId(3));

  public final TestMap map = TestMap.founded();

  public Plans() {
    for (int number = 1; number <= 3; number++) {
      MappedNode node = TestMap.node(number, NodeStanding.UP, FormatLevel.BASE);
      done(version -> new SystemCommand.PutNode(version, node));
    }
    done(version -> new SystemCommand.RaiseLevel(version, FormatLevel.BASE));
    List<SystemCommand.NewReplica> founders =
        map.now().nodes().stream()
            .map(node -> new SystemCommand.NewReplica(node.id(), ReplicaRole.VOTER))
            .toList();
    done(
        version ->
            new SystemCommand.Create(
                version, List.of(new SystemCommand.NewPartition("jobs", founders, 0, false))));
  }

  static PartitionId p(long id) {
    return new PartitionId(id);
  }

  /** Applies a command that must be accepted; returns the id that it was given. */
  long done(LongFunction<SystemCommand> command) {
    SystemAnswer answer = map.apply(command.apply(map.version()));
    assertThat(answer).isInstanceOf(SystemAnswer.Done.class);
    assertThat(map.restored().now()).isEqualTo(map.now());
    return ((SystemAnswer.Done) answer).id();
  }

  /** Applies a command that must be refused; returns the text. */
  String refused(SystemAnswer.Reason reason, LongFunction<SystemCommand> command) {
    ClusterMap before = map.now();
    SystemAnswer answer = map.apply(command.apply(map.version()));
    assertThat(answer)
        .isInstanceOfSatisfying(
            SystemAnswer.Refused.class, refused -> assertThat(refused.reason()).isEqualTo(reason));
    assertThat(map.now()).isSameAs(before);
    return ((SystemAnswer.Refused) answer).text();
  }

  PositionRange range(long partition) {
    return map.partition(partition).range().orElseThrow();
  }

  long split(long partition) {
    return done(
        version ->
            new SystemCommand.PlanSplit(version, p(partition), range(partition).middle(), "hot"));
  }

  long merge(long one, long other) {
    return done(version -> new SystemCommand.PlanMerge(version, p(one), p(other), "cold"));
  }

  public long remove(long partition) {
    return done(version -> new SystemCommand.PlanRemoval(version, p(partition), "unused"));
  }

  void enter(long plan, Plan.Phase... phases) {
    for (Plan.Phase phase : phases) {
      done(command(plan, phase));
    }
  }

  static LongFunction<SystemCommand> command(long plan, Plan.Phase phase) {
    return version ->
        switch (phase) {
          case PLANNED -> throw new IllegalArgumentException("no command leads back");
          case DECIDED -> new SystemCommand.DecideMerge(version, plan, new SealedState(plan, 77));
          case SWITCHED -> new SystemCommand.SwitchPlan(version, plan);
          case ABANDONED -> new SystemCommand.AbandonPlan(version, plan, "overdue");
          case DONE -> new SystemCommand.FinishPlan(version, plan);
          case DROPPED -> new SystemCommand.DropPlan(version, plan);
        };
  }
}
