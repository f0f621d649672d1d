package org.raftactors.cluster.internal.map.system;

import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.raftactors.PartitionId;
import org.raftactors.cluster.internal.map.system.Plan.Kind;
import org.raftactors.cluster.internal.map.system.Plan.Phase;
import org.raftactors.cluster.internal.map.system.PlanStep.Append;
import org.raftactors.cluster.internal.map.system.PlanStep.Tell;
import org.raftactors.cluster.internal.map.system.PlanStep.Wait;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.core.reshape.FenceChange;

/** Compares an open plan with the reports of its replicas, and finds the next {@link PlanStep}. */
final class PlanProgress {
  private final ClusterMap map;
  private final Plan plan;
  private final List<ReplicaReport> reports;

  PlanProgress(ClusterMap map, Plan plan, List<ReplicaReport> reports) {
    this.map = map;
    this.plan = plan;
    this.reports = reports;
  }

  PlanStep next(Optional<String> giveUp) {
    return switch (plan.phase()) {
      case PLANNED -> {
        PlanStep step = prepare();
        yield step instanceof Tell || giveUp.isEmpty() ? step : giveUp(giveUp.get(), step);
      }
      case DECIDED -> absorb();
      case SWITCHED -> plan.kind() == Kind.SPLIT ? awaitChild() : awaitSnapshots();
      case ABANDONED -> reopen();
      case DONE, DROPPED -> new Wait("the plan is closed");
    };
  }

  private PlanStep prepare() {
    Optional<String> fewerCopies =
        plan.kind() == Kind.MERGE
            ? MergeCopies.fewerCopies(partition(plan.source()), partition(target()))
            : Optional.empty();
    if (fewerCopies.isPresent()) {
      return abandon(fewerCopies.get());
    }
    if (generation(plan.source()) == plan.fencedGeneration()) {
      return switch (plan.kind()) {
        case SPLIT -> enter(Phase.SWITCHED);
        case MERGE -> awaitStaging();
        case REMOVAL -> enter(Phase.DONE);
      };
    }
    PlanStep fence =
        append(
            plan.source(),
            plan.kind() == Kind.SPLIT ? PlanEntries.split(map, plan) : PlanEntries.seal(plan));
    return plan.kind() == Kind.REMOVAL ? fence : obstacle().orElse(fence);
  }

  private PlanStep giveUp(String why, PlanStep pending) {
    if (plan.kind() == Kind.REMOVAL) {
      return enter(Phase.DONE);
    }
    return abandon(pending instanceof Wait wait ? why + ": " + wait.reason() : why);
  }

  /** Finds a reason not to begin. A replica that cannot apply the entry would stop at it. */
  private Optional<PlanStep> obstacle() {
    Optional<PlanStep> waiting = Optional.empty();
    for (PartitionId id : plan.partitions()) {
      Optional<ReplicaReport> leader = leader(id);
      Genesis members = Genesis.of(partition(id).replicas());
      if (leader.isEmpty()) {
        waiting = Optional.of(noLeader(id));
      } else if (!members.equals(new Genesis(leader.get().voters(), leader.get().learners()))) {
        waiting =
            Optional.of(new Wait("the leader of " + id + " names other members than the map"));
      }
      for (MappedReplica replica : partition(id).replicas()) {
        Optional<Boolean> divisible = report(id, replica.id()).flatMap(ReplicaReport::divisible);
        String machine = "the state machine of %s on node %s".formatted(id, replica.node());
        if (divisible.isEmpty()) {
          waiting = Optional.of(new Wait(machine + " has not reported that it is divisible"));
        } else if (!divisible.get()) {
          return Optional.of(
              abandon(machine + " is not divisible: implement isDivisible, split and merge"));
        }
      }
    }
    return waiting;
  }

  /** Decides a merge once the survivor can go through with it even if the source is lost. */
  private PlanStep awaitStaging() {
    if (!isTrueOfMajority(report -> staged(report).isPresent())) {
      return new Wait(
          "no majority of %s has a copy of the state of %s yet".formatted(target(), plan.source()));
    }
    return new Tell(
        plan.decided(
            reportsOf(target())
                .flatMap(report -> staged(report).stream())
                .findFirst()
                .orElseThrow()));
  }

  private Optional<SealedState> staged(ReplicaReport report) {
    return report.held().filter(state -> state.plan() == plan.id());
  }

  private PlanStep absorb() {
    return generation(target()) == plan.targetGeneration()
        ? enter(Phase.SWITCHED)
        : append(target(), PlanEntries.absorb(map, plan));
  }

  /** Closes a split once the child has committed an entry: a majority has its state then. */
  private PlanStep awaitChild() {
    return leader(target()).isPresent() ? enter(Phase.DONE) : noLeader(target());
  }

  /** Closes a merge, which deletes the source, once no majority can need its state again. */
  private PlanStep awaitSnapshots() {
    return isTrueOfMajority(report -> report.snapshotGeneration() >= plan.targetGeneration())
        ? enter(Phase.DONE)
        : new Wait("no majority of " + target() + " has a snapshot of the merged state yet");
  }

  /** Takes a seal back. A split is never taken back: it races with this entry, and one wins. */
  private PlanStep reopen() {
    long committed = generation(plan.source());
    if (committed == plan.reopenedGeneration()) {
      return enter(Phase.DROPPED);
    }
    boolean isFenced = committed == plan.fencedGeneration();
    if (isFenced && plan.kind() == Kind.SPLIT) {
      return enter(Phase.SWITCHED);
    }
    return append(plan.source(), PlanEntries.reopen(plan, isFenced));
  }

  private PlanStep append(PartitionId id, FenceChange change) {
    return leader(id)
        .<PlanStep>map(leader -> new Append(id, leader.replica(), change))
        .orElseGet(() -> noLeader(id));
  }

  private PlanStep enter(Phase phase) {
    return new Tell(plan.in(phase));
  }

  private PlanStep abandon(String why) {
    return new Tell(plan.abandoned(why));
  }

  private static PlanStep noLeader(PartitionId id) {
    return new Wait(id + " has no leader");
  }

  /** Counts among the voters of the target. They do not change while the plan is open. */
  private boolean isTrueOfMajority(Predicate<ReplicaReport> fact) {
    List<ReplicaId> voters = Genesis.of(partition(target()).replicas()).voters();
    long count =
        voters.stream().filter(voter -> report(target(), voter).filter(fact).isPresent()).count();
    return count > voters.size() / 2;
  }

  /** The highest generation that any replica knows to be committed; 0 if none has answered. */
  private long generation(PartitionId id) {
    return reportsOf(id).mapToLong(ReplicaReport::generation).max().orElse(0);
  }

  private Optional<ReplicaReport> leader(PartitionId id) {
    return reportsOf(id).filter(ReplicaReport::leads).findFirst();
  }

  private Optional<ReplicaReport> report(PartitionId id, ReplicaId replica) {
    return reportsOf(id).filter(report -> report.replica().equals(replica)).findFirst();
  }

  private Stream<ReplicaReport> reportsOf(PartitionId id) {
    return reports.stream().filter(report -> report.partition().equals(id));
  }

  private PartitionId target() {
    return plan.target().orElseThrow();
  }

  private MappedPartition partition(PartitionId id) {
    return PlanRules.known(map, id);
  }
}
