package org.raftactors.cluster.partitions;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;
import org.raftactors.PartitionId;
import org.raftactors.PartitionStatus;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.PartitionChange;
import org.raftactors.cluster.PartitionChange.Reason;
import org.raftactors.cluster.PartitionUsage;
import org.raftactors.cluster.node.NodeState;
import org.raftactors.cluster.system.ClusterMap;
import org.raftactors.cluster.system.MappedPartition;
import org.raftactors.cluster.system.MappedReplica;
import org.raftactors.cluster.system.SystemCommand;

/**
 * Finds what the map cannot know, and what would make the cluster give a plan up. It spares the
 * caller a wait; safety does not depend on it. Keeps nothing.
 *
 * @param usage tells the sizes of partitions
 * @param mergeMaxBytes the largest source of a merge
 */
public record Preflight(
    NodeState state,
    ReplicaQuestions replicas,
    Function<List<MappedPartition>, CompletionStage<Map<PartitionId, PartitionUsage>>> usage,
    long mergeMaxBytes) {

  private static final Executor LATER =
      CompletableFuture.delayedExecutor(100, TimeUnit.MILLISECONDS);

  /** Longest wait for one state machine of the partitions to start. */
  private static final Duration START = Duration.ofSeconds(10);

  /** Checks a command that the map allows. Completes with the refusal, if any. */
  CompletionStage<Optional<PartitionChange>> check(ClusterMap map, SystemCommand command) {
    long end = System.nanoTime() + START.toNanos();
    if (command instanceof SystemCommand.PlanSplit split) {
      return divisible(partitions(map, split.partition()), end);
    } else if (command instanceof SystemCommand.PlanMerge merge) {
      PartitionId source = Collections.max(List.of(merge.one(), merge.other()));
      return divisible(partitions(map, merge.one(), merge.other()), end)
          .thenCombine(
              usage.apply(partitions(map, source)),
              (refusal, sizes) -> refusal.or(() -> tooLarge(source, sizes)));
    }
    return CompletableFuture.completedStage(
        command instanceof SystemCommand.Assign assign
            ? assign
                .add()
                .map(SystemCommand.NewReplica::node)
                .filter(this::isSilent)
                .map(
                    node ->
                        new PartitionChange.Refused(
                            Reason.UNREACHABLE,
                            "node " + node + " does not answer: start it, or choose another one"))
            : Optional.empty());
  }

  private static List<MappedPartition> partitions(ClusterMap map, PartitionId... ids) {
    return Stream.of(ids).flatMap(id -> PartitionViews.find(map, id).stream()).toList();
  }

  private boolean isSilent(NodeId node) {
    return !state.presence().isPresent(node);
  }

  private CompletionStage<Optional<PartitionChange>> divisible(
      List<MappedPartition> partitions, long end) {
    return replicas
        .ask(partitions)
        .thenCompose(
            statuses -> {
              Optional<PartitionChange> refusal =
                  partitions.stream()
                      .flatMap(each -> obstacle(each, statuses).stream())
                      .findFirst();
              if (refusal.isPresent()
                  || statuses.stream().anyMatch(each -> each.divisible().isPresent())) {
                return CompletableFuture.completedStage(refusal);
              }
              return System.nanoTime() - end < 0
                  ? CompletableFuture.completedStage(partitions)
                      .thenComposeAsync(same -> divisible(same, end), LATER)
                  : CompletableFuture.completedStage(
                      refused(
                          Reason.UNREACHABLE,
                          "no replica of %s has a state machine that runs: explain tells why"
                              .formatted(partitions.get(0).id())));
            });
  }

  private Optional<PartitionChange> obstacle(
      MappedPartition partition, List<PartitionStatus> statuses) {
    for (MappedReplica replica : partition.replicas()) {
      Optional<PartitionStatus> status =
          statuses.stream()
              .filter(
                  each ->
                      each.partition().equals(partition.id())
                          && each.replica().equals(replica.id()))
              .findFirst();
      if (!status.flatMap(PartitionStatus::divisible).orElse(true)) {
        return refused(
            Reason.NOT_DIVISIBLE,
            "the state machine of %s on node %s is not divisible: implement isDivisible, split and merge, and run that on every node"
                .formatted(partition.id(), replica.node()));
      } else if (status.isEmpty() && isSilent(replica.node())) {
        return refused(
            Reason.UNREACHABLE,
            "node %s holds a replica of %s and does not answer: start it, or move that replica first"
                .formatted(replica.node(), partition.id()));
      }
    }
    return Optional.empty();
  }

  private Optional<PartitionChange> tooLarge(
      PartitionId source, Map<PartitionId, PartitionUsage> sizes) {
    return Optional.ofNullable(sizes.get(source))
        .flatMap(PartitionUsage::bytes)
        .filter(bytes -> bytes > mergeMaxBytes)
        .flatMap(
            bytes ->
                refused(
                    Reason.TOO_LARGE,
                    "%s has %d bytes in its snapshot and the log behind it, and raft-actors.reshaping.merge-max-bytes = %d: have it take a snapshot if it has shrunk, or split it and merge the parts one by one"
                        .formatted(source, bytes, mergeMaxBytes)));
  }

  private static Optional<PartitionChange> refused(Reason reason, String text) {
    return Optional.of(new PartitionChange.Refused(reason, text));
  }
}
