package org.raftactors.cluster.internal.operations.partitions;

import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.raftactors.PartitionId;
import org.raftactors.PartitionStatus;
import org.raftactors.Role;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.PartitionChange;
import org.raftactors.cluster.PartitionChange.Reason;
import org.raftactors.cluster.internal.map.placement.Intent;
import org.raftactors.cluster.internal.map.placement.Reports;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedNode;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.cluster.internal.map.system.MappedReplica;
import org.raftactors.cluster.internal.map.system.NodeStanding;
import org.raftactors.cluster.internal.map.system.ReplicaRole;
import org.raftactors.cluster.internal.map.system.SystemCommand;
import org.raftactors.cluster.internal.operations.moves.ReportPolls;
import org.raftactors.cluster.internal.runtime.state.NodeState;
import org.raftactors.internal.support.process.ProcessEnvironment;

/**
 * Finds what the map cannot know, and what would make the cluster give a plan up. It spares the
 * caller a wait; safety does not depend on it. Keeps nothing.
 *
 * @param reports tell the sizes of partitions and the room of nodes
 * @param mergeMaxBytes the largest source of a merge
 */
public record Preflight(
    ProcessEnvironment process,
    NodeState state,
    ReplicaQuestions replicas,
    ReportPolls reports,
    long mergeMaxBytes) {

  private static final Duration PAUSE = Duration.ofMillis(100);

  /** Longest wait for one state machine of the partitions to start, or for a leader. */
  private static final Duration START = Duration.ofSeconds(10);

  /** Checks a command that the map allows. Completes with the refusal, if any. */
  CompletionStage<Optional<PartitionChange>> check(ClusterMap map, SystemCommand command) {
    if (command instanceof SystemCommand.PlanSplit split) {
      return checkReshaping(map, command, split.partition());
    } else if (command instanceof SystemCommand.PlanMerge merge) {
      return checkReshaping(map, command, merge.one(), merge.other());
    } else if (command instanceof SystemCommand.Assign move) {
      return reports
          .refresh(List.of(move.partition()))
          .thenApply(fresh -> silentTarget(move).or(() -> objection(map, command)));
    } else if (command instanceof SystemCommand.Remove remove) {
      MappedPartition partition = PartitionViews.find(map, remove.partition()).orElseThrow();
      return partition.part().isPresent()
          ? CompletableFuture.completedStage(stillRun(map, partition))
          : awaitsItsPlan(partition);
    }
    return CompletableFuture.completedStage(Optional.empty());
  }

  private CompletionStage<Optional<PartitionChange>> checkReshaping(
      ClusterMap map, SystemCommand command, PartitionId... ids) {
    return divisible(partitions(map, ids), process.nanoTime() + START.toNanos())
        .thenCombine(
            reports.refresh(List.of(ids)),
            (refusal, fresh) ->
                refusal.or(() -> tooLarge(map, command, fresh)).or(() -> objection(map, command)));
  }

  private Optional<PartitionChange> objection(ClusterMap map, SystemCommand command) {
    return reports
        .placement()
        .objections(map)
        .to(command)
        .flatMap(
            found ->
                refused(
                    found.obstacle() == Intent.Obstacle.NO_ROOM ? Reason.OTHER : Reason.UNREACHABLE,
                    found.text()));
  }

  private Optional<PartitionChange> silentTarget(SystemCommand.Assign move) {
    return move.add()
        .map(SystemCommand.NewReplica::node)
        .filter(this::isSilent)
        .flatMap(
            node ->
                refused(
                    Reason.UNREACHABLE,
                    "node " + node + " does not answer: start it, or choose another one"));
  }

  /** Watches the open plan. No status shows the work on a snapshot, so the nodes are asked, too. */
  private CompletionStage<Optional<PartitionChange>> awaitsItsPlan(MappedPartition partition) {
    long end = process.nanoTime() + START.toNanos();
    if (partition.move().isEmpty()) {
      return stillAdvances(partition, List.of(), end);
    }
    CompletionStage<Reports> before = reports.efforts(List.of(partition));
    return stillAdvances(partition, List.of(), end)
        .thenCompose(
            refusal ->
                refusal.isPresent()
                    ? CompletableFuture.completedStage(refusal)
                    : before.thenCombine(
                        reports.efforts(List.of(partition)),
                        (first, last) ->
                            Optional.of(Wishes.busy(partition))
                                .filter(busy -> worksOnASnapshot(partition, first, last))));
  }

  private static boolean worksOnASnapshot(MappedPartition partition, Reports first, Reports last) {
    return partition.replicas().stream()
        .map(MappedReplica::node)
        .anyMatch(
            node ->
                first
                    .effort(partition.id(), node)
                    .flatMap(
                        before ->
                            last.effort(partition.id(), node)
                                .filter(after -> after.parts() > before.parts()))
                    .isPresent());
  }

  /**
   * A plan that advances will end, and the partition can then be sealed before it is removed. A
   * plan that stands still gives way to the removal. A partition whose nodes are heard gets time to
   * start and to elect a leader.
   *
   * @param first the first {@link #position} of the plan under a leader; empty until there is a
   *     leader
   */
  private CompletionStage<Optional<PartitionChange>> stillAdvances(
      MappedPartition partition, List<Long> first, long end) {
    long silent = partition.replicas().stream().filter(each -> isSilent(each.node())).count();
    return replicas
        .ask(List.of(partition))
        .thenCompose(
            statuses -> {
              List<Long> now = position(partition, statuses);
              if (!first.isEmpty()
                  && IntStream.range(0, now.size()).anyMatch(i -> now.get(i) > first.get(i))) {
                return CompletableFuture.completedStage(Optional.of(Wishes.busy(partition)));
              }
              boolean mayAdvance = !now.isEmpty() || 2 * silent < partition.replicas().size();
              return mayAdvance && process.nanoTime() - end < 0
                  ? CompletableFuture.completedStage(first.isEmpty() ? now : first)
                      .thenComposeAsync(
                          known -> stillAdvances(partition, known, end), process.delayed(PAUSE))
                  : CompletableFuture.completedStage(Optional.empty());
            });
  }

  /** Returns figures that grow as a plan advances, or no figures if there is no leader. */
  private static List<Long> position(MappedPartition partition, List<PartitionStatus> statuses) {
    PartitionStatus leader =
        statuses.stream()
            .filter(status -> status.role() == Role.LEADER)
            .max(Comparator.comparingLong(PartitionStatus::term))
            .orElse(null);
    if (leader == null) {
      return List.of();
    }
    long stored = 0;
    long received = 0;
    for (PartitionStatus status : statuses) {
      MappedReplica wanted = partition.replica(status.replica());
      if (wanted != null
          && wanted.role() == ReplicaRole.VOTER
          && !leader.voters().contains(wanted.id())) {
        stored += status.durableIndex();
        received += status.snapshots().receivedBytes();
      }
    }
    return List.of(leader.membersIndex(), stored, received);
  }

  /** Nodes that run a named application would create it again as soon as it is removed. */
  private Optional<PartitionChange> stillRun(ClusterMap map, MappedPartition partition) {
    String name = partition.application().orElse("");
    var announcements = state.presence().announcements();
    List<NodeId> running =
        map.nodes().stream()
            .filter(node -> node.standing() != NodeStanding.GONE)
            .map(MappedNode::id)
            .filter(node -> !isSilent(node))
            .filter(node -> announcements.of(node).map(its -> its.containsKey(name)).orElse(true))
            .toList();
    return running.isEmpty()
        ? Optional.empty()
        : refused(
            Reason.INVALID,
            "nodes %s still run the application '%s': start them without it, and then remove it"
                .formatted(running, name));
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
              return process.nanoTime() - end < 0
                  ? CompletableFuture.completedStage(partitions)
                      .thenComposeAsync(same -> divisible(same, end), process.delayed(PAUSE))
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

  private Optional<PartitionChange> tooLarge(ClusterMap map, SystemCommand command, Reports sizes) {
    if (!(command instanceof SystemCommand.PlanMerge merge)) {
      return Optional.empty();
    }
    PartitionId source = Collections.max(List.of(merge.one(), merge.other()));
    return PartitionViews.find(map, source)
        .flatMap(partition -> sizes.usage(partition).bytes())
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
