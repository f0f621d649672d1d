package org.raftactors.cluster.internal.operations.partitions;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.raftactors.PartitionId;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.cluster.internal.map.system.MergeCopies;
import org.raftactors.cluster.internal.map.system.SystemAnswer;
import org.raftactors.cluster.internal.map.system.SystemCommand;
import org.raftactors.cluster.internal.runtime.state.MapChanges;
import org.raftactors.cluster.internal.runtime.state.NodeState;
import org.raftactors.internal.support.process.ProcessEnvironment;

/**
 * Gives the survivor of a merge as many voters as the source has, before the merge begins. No
 * replica can move once the plan is open, and the end of the plan deletes the source's replicas.
 * Only the higher replication factor is durable, which the merge would give the survivor anyway.
 */
record SurvivorGrowth(
    ProcessEnvironment process,
    NodeState state,
    MapChanges changes,
    PartitionId source,
    PartitionId survivor) {

  private static final Duration PAUSE = Duration.ofMillis(50);

  /** Part of the request's time that is kept for proposing the merge. */
  private static final Duration RESERVE = Duration.ofSeconds(5);

  /** Completes with {@code Done} when the merge may be proposed, and else with a refusal. */
  CompletionStage<SystemAnswer> run(Duration within) {
    ClusterMap map = state.map();
    if (fewerCopies(map).isEmpty()) {
      return CompletableFuture.completedStage(new SystemAnswer.Done(map.version(), 0));
    }
    long end = process.nanoTime() + within.minus(RESERVE).toNanos();
    return changes
        .change(this::higherFactor, within)
        .thenCompose(
            answer ->
                answer instanceof SystemAnswer.Done
                    ? awaitVoters(end)
                    : CompletableFuture.completedStage(answer));
  }

  private Optional<SystemCommand> higherFactor(ClusterMap map) {
    MappedPartition from = map.partition(source);
    MappedPartition to = map.partition(survivor);
    return from != null && to != null && map.factorOf(from) > map.factorOf(to)
        ? Optional.of(new SystemCommand.Tune(map.version(), survivor, from.factor(), to.eager()))
        : Optional.empty();
  }

  private CompletionStage<SystemAnswer> awaitVoters(long end) {
    ClusterMap map = state.map();
    MappedPartition growing = map.partition(survivor);
    if (growing == null || (fewerCopies(map).isEmpty() && growing.move().isEmpty())) {
      return CompletableFuture.completedStage(new SystemAnswer.Done(map.version(), 0));
    } else if (process.nanoTime() - end < 0) {
      return CompletableFuture.completedStage(end)
          .thenComposeAsync(this::awaitVoters, process.delayed(PAUSE));
    }
    return CompletableFuture.completedStage(
        new SystemAnswer.Refused(
            SystemAnswer.Reason.BUSY,
            "%s gets as many voters as %s first, so that no key loses a copy, and has the replication factor %d now: ask again when its replicas have moved, or use explain if they do not"
                .formatted(survivor, source, map.factorOf(growing))));
  }

  private Optional<String> fewerCopies(ClusterMap map) {
    MappedPartition from = map.partition(source);
    MappedPartition to = map.partition(survivor);
    return from == null || to == null ? Optional.empty() : MergeCopies.fewerCopies(from, to);
  }
}
