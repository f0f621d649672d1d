package org.raftactors.cluster.internal.operations.moves;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorSystem;
import org.raftactors.PartitionId;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.client.routing.DirectAsk;
import org.raftactors.cluster.internal.map.placement.NodeReport;
import org.raftactors.cluster.internal.map.placement.Reports;
import org.raftactors.cluster.internal.map.placement.Usage;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedNode;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.cluster.internal.operations.status.FactsActor;
import org.raftactors.cluster.internal.operations.status.FactsMessage;
import org.raftactors.cluster.internal.runtime.state.Addresses;
import org.raftactors.cluster.internal.runtime.state.NodeState;
import org.raftactors.cluster.internal.runtime.state.RollCall;
import org.raftactors.internal.core.step.StepBound;
import org.raftactors.internal.support.pekko.OwnActors;

/** Asks the nodes that are heard for their reports. Keeps nothing, and its stages never fail. */
public record ReportPolls(
    ActorSystem<?> system, NodeState state, Addresses addresses, NodePlacement placement) {

  private static final Duration PATIENCE = Duration.ofSeconds(2);

  private static final StepBound PAGE =
      new StepBound("partitions in a page of a poll", NodeReport.MOST_ASKED, 2);

  /** Gives this node's {@link NodePlacement} new reports. */
  public CompletionStage<Reports> refresh() {
    return refresh(List.of());
  }

  /** The same with figures of certain partitions. */
  public CompletionStage<Reports> refresh(List<PartitionId> partitions) {
    ClusterMap asked = state.map();
    return poll(present(), partitions, true)
        .thenApply(
            reports -> {
              placement.reported(reports, asked);
              return reports;
            });
  }

  /** Asks the nodes of some partitions for the work of their replicas on snapshots. */
  public CompletionStage<Reports> efforts(List<MappedPartition> partitions) {
    return poll(
        present()
            .only(node -> partitions.stream().anyMatch(each -> each.replicaOn(node.id()) != null)),
        partitions.stream().map(MappedPartition::id).toList(),
        false);
  }

  /** Load and size of some partitions. Wakes none. */
  public CompletionStage<Map<PartitionId, Usage>> usage(List<MappedPartition> partitions) {
    return usage(present(), partitions, new HashMap<>());
  }

  /** A node that misses one page is not waited for again. */
  private CompletionStage<Map<PartitionId, Usage>> usage(
      RollCall nodes, List<MappedPartition> rest, Map<PartitionId, Usage> found) {
    if (rest.isEmpty()) {
      return CompletableFuture.completedStage(found);
    }
    List<MappedPartition> page = rest.subList(0, Math.min(rest.size(), PAGE.get()));
    return poll(nodes, page.stream().map(MappedPartition::id).toList(), false)
        .thenComposeAsync(
            reports -> {
              page.forEach(each -> found.put(each.id(), reports.usage(each)));
              return usage(
                  nodes.only(node -> reports.of(node.id()).isPresent()),
                  rest.subList(page.size(), rest.size()),
                  found);
            },
            OwnActors.executor(system));
  }

  private RollCall present() {
    return RollCall.ofPresent(state, state.map());
  }

  private CompletionStage<Reports> poll(
      RollCall nodes, List<PartitionId> partitions, boolean outstanding) {
    return nodes
        .ask(node -> ask(node, partitions, outstanding), this::noteCondition)
        .thenApply(answers -> answers.values().stream().flatMap(Optional::stream).toList())
        .thenApply(reports -> new Reports(reports, reports.size() >= present().nodes().size()));
  }

  private CompletionStage<Optional<NodeReport>> ask(
      MappedNode node, List<PartitionId> partitions, boolean outstanding) {
    return DirectAsk.<FactsMessage.Poll, FactsMessage.Polled>detached(
            addresses.service(node, FactsActor.NAME),
            replyTo -> new FactsMessage.Poll(partitions, outstanding, replyTo),
            PATIENCE,
            system)
        .thenApply(
            polled ->
                Optional.of(polled.report()).filter(report -> report.node().equals(node.id())));
  }

  /** A report can tell of a bad disk before the next hello does. */
  private void noteCondition(NodeId node, Optional<NodeReport> answer) {
    answer.ifPresent(report -> state.presence().conditions().heard(node, report.condition()));
  }
}
