package org.raftactors.internal.actor;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.raftactors.PartitionSettings;
import org.raftactors.ReplicaContext;
import org.raftactors.ReplicaSpec;
import org.raftactors.StateMachineFactory;
import org.raftactors.internal.actor.machine.StateMachineFailure;
import org.raftactors.internal.actor.machine.Tenancies;
import org.raftactors.internal.actor.machine.Tenancy;
import org.raftactors.internal.commands.snapshot.SnapshotLimits;
import org.raftactors.internal.support.monitoring.ApplicationFailures;
import org.raftactors.internal.support.monitoring.FailureCode;
import org.raftactors.internal.support.process.ProcessEnvironment;
import org.raftactors.internal.support.util.KeySpace;

/**
 * Has the application delete the storage of a replica that has ended. It takes a {@link Tenancy},
 * so it runs after the replica's last state machine is closed, and before a replica that starts
 * later makes its first. Nothing is durable: the caller retries until it has succeeded.
 */
public final class StorageDiscard {

  private StorageDiscard() {}

  /**
   * Ends a replica, and then discards its storage. A call of the application that hangs fails the
   * result after {@code apply-stall-timeout}, so that the caller can delete other replicas.
   *
   * @param system actor system that the replica belongs to
   * @param settings of the partition
   * @param spec the replica, whose actor has stopped
   * @param factory deletes the storage
   * @param node as in the replica's {@link org.raftactors.internal.actor.lookup.ReplicaNode#id()}
   * @param end ends the journal first, so that no crash leaves a live replica with half its storage
   * @return completed when the storage is gone
   */
  public static CompletionStage<Done> after(
      ActorSystem<?> system,
      PartitionSettings settings,
      ReplicaSpec spec,
      StateMachineFactory<?, ?, ?> factory,
      Optional<String> node,
      Supplier<CompletionStage<Done>> end) {
    CompletionStage<Done> ended = end.get();
    ProcessEnvironment process = ProcessEnvironment.of(system);
    Tenancy turn = Tenancies.of(process).request(system, settings, spec, node);
    return ended
        .thenCompose(
            done ->
                orStalled(
                    process,
                    turn.opened()
                        .thenApplyAsync(
                            open -> turn.within(Tenancy.Use.DISCARDING, () -> call(factory, spec)),
                            SnapshotLimits.get(system).blocking()),
                    turn,
                    settings.core().applyStallTimeout()))
        .whenComplete((done, failure) -> turn.leave());
  }

  private static CompletionStage<Done> orStalled(
      ProcessEnvironment process, CompletionStage<Done> work, Tenancy turn, long nanos) {
    return process
        .completeOnTimeout(
            work.thenApply(Optional::of).toCompletableFuture(),
            Optional.empty(),
            Duration.ofNanos(nanos))
        .thenCompose(
            done -> done.isPresent() ? work : CompletableFuture.failedStage(stalled(turn)));
  }

  private static StateMachineFailure stalled(Tenancy turn) {
    String before = turn.waitsFor();
    return new StateMachineFailure(
        FailureCode.DISCARD_FAILED,
        (before == null
                ? "StateMachineFactory.discard has not returned"
                : "its state machine " + before)
            + " after raft-actors.partition.apply-stall-timeout");
  }

  private static Done call(StateMachineFactory<?, ?, ?> factory, ReplicaSpec spec) {
    try {
      factory.discard(ReplicaContext.of(spec, new KeySpace(1)));
      return Done.getInstance();
    } catch (Throwable e) {
      ApplicationFailures.rethrowIfFatal(e);
      throw StateMachineFailure.redacted(
          FailureCode.DISCARD_FAILED, "StateMachineFactory.discard threw", e);
    }
  }
}
