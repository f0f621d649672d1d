package org.raftactors.cluster.internal.operations.partitions;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.raftactors.PartitionStatus;
import org.raftactors.Role;
import org.raftactors.cluster.PartitionChange;
import org.raftactors.cluster.PartitionChange.Reason;
import org.raftactors.cluster.PartitionPlan;
import org.raftactors.cluster.internal.map.placement.MoveStep;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.cluster.internal.operations.moves.NodePlacement;
import org.raftactors.cluster.internal.runtime.state.MapChanges;
import org.raftactors.cluster.internal.runtime.state.NodeState;
import org.raftactors.internal.support.process.ProcessEnvironment;

/**
 * One request to give up a move. The map has no command for that, so the node that took the request
 * has the partition's leader take the new replica out, and the controller of moves then tells the
 * map. Nothing of it is durable: after a crash the move has been given up, or it goes on.
 */
public final class MoveCancellation {

  private static final Duration PAUSE = Duration.ofMillis(50);

  private final ProcessEnvironment process;
  private final NodeState state;
  private final NodePlacement placement;
  private final MapChanges changes;
  private final ReplicaQuestions replicas;
  private final PlanWatch plans;
  private final PartitionPlan move;
  private final long end;
  private volatile boolean mayBeDone;

  /** Makes a request whose time begins now. */
  public MoveCancellation(
      NodeState state,
      NodePlacement placement,
      MapChanges changes,
      ReplicaQuestions replicas,
      PlanWatch plans,
      PartitionPlan move,
      Duration within) {
    this.process = ProcessEnvironment.of(replicas.system());
    this.state = state;
    this.placement = placement;
    this.changes = changes;
    this.replicas = replicas;
    this.plans = plans;
    this.move = move;
    this.end = process.nanoTime() + within.toNanos();
  }

  /** Runs it, once. The hold keeps balancing from beginning the same move again. */
  public CompletionStage<PartitionChange> run() {
    return changes
        .change(map -> placement.hold(map, move.partition()), left())
        .thenCompose(held -> attempt())
        .exceptionally(failure -> unfinished("the system partition"));
  }

  private CompletionStage<PartitionChange> attempt() {
    MappedPartition partition = state.map().partition(move.partition());
    if (partition == null || partition.move().filter(open -> open.id() == move.id()).isEmpty()) {
      return plans.look(move.id()).thenApply(Optional::orElseThrow);
    } else if (left().isNegative()) {
      return CompletableFuture.completedStage(unfinished("the leader of " + move.partition()));
    }
    return replicas
        .ask(List.of(partition))
        .thenCompose(
            statuses ->
                statuses.stream()
                    .filter(status -> status.role() == Role.LEADER)
                    .max(Comparator.comparingLong(PartitionStatus::term))
                    .map(leader -> step(partition, leader))
                    .orElseGet(this::again));
  }

  private CompletionStage<PartitionChange> step(MappedPartition partition, PartitionStatus leader) {
    MoveStep step = MoveStep.cancel(partition, leader).orElse(null);
    if (step == null) {
      return CompletableFuture.completedStage(
          new PartitionChange.Refused(
              Reason.INVALID,
              "plan %d has no new voter that still learns, so it cannot be cancelled: ask for the opposite change when it has ended"
                  .formatted(move.id())));
    } else if (step instanceof MoveStep.Change change) {
      return changes
          .latest(left())
          .thenCompose(
              (ClusterMap present) -> {
                if (MoveStep.isStillOpen(present, partition)) {
                  mayBeDone = true;
                  replicas.change(leader, change);
                }
                return again();
              });
    }
    return step instanceof MoveStep.Settle
        ? CompletableFuture.completedStage(new PartitionChange.Begun(move))
        : again();
  }

  private CompletionStage<PartitionChange> again() {
    return CompletableFuture.completedStage(this)
        .thenComposeAsync(MoveCancellation::attempt, process.delayed(PAUSE));
  }

  private PartitionChange unfinished(String silent) {
    String cause = silent + " has not answered in time, ";
    return mayBeDone
        ? new PartitionChange.Unknown(
            cause + "and plan %d may still be given up: ask again".formatted(move.id()))
        : new PartitionChange.Refused(
            Reason.UNREACHABLE,
            cause + "and plan %d goes on: explain tells what is missing".formatted(move.id()));
  }

  private Duration left() {
    return Duration.ofNanos(end - process.nanoTime());
  }
}
