package org.raftactors.cluster.internal.operations.status;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.raftactors.PartitionId;
import org.raftactors.PartitionStatus;
import org.raftactors.RaftPartition;
import org.raftactors.Role;
import org.raftactors.cluster.ClusterNode;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.client.routing.DirectAsk;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedNode;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.cluster.internal.map.system.MappedReplica;
import org.raftactors.cluster.internal.map.system.NodeStanding;
import org.raftactors.cluster.internal.runtime.explain.Overview;
import org.raftactors.cluster.internal.runtime.explain.Survey;
import org.raftactors.cluster.internal.runtime.state.Addresses;
import org.raftactors.cluster.internal.runtime.state.NodeCommand;
import org.raftactors.cluster.internal.runtime.state.NodeCommand.Report;
import org.raftactors.cluster.internal.runtime.state.NodeCommand.ReportRequest;
import org.raftactors.cluster.internal.runtime.state.NodeState;
import org.raftactors.cluster.internal.runtime.state.RollCall;
import org.raftactors.cluster.internal.support.settings.RosterNode;
import org.raftactors.internal.support.pekko.OwnActors;
import org.raftactors.internal.support.process.ProcessEnvironment;

/** Asks all nodes how their replicas are, and answers that for this one. Keeps nothing. */
public final class ClusterReports {

  private static final Duration PATIENCE = Duration.ofSeconds(3);

  private final ActorSystem<?> system;
  private final NodeState state;
  private final Addresses addresses;

  /** For one node. */
  public ClusterReports(ActorSystem<?> system, NodeState state, Addresses addresses) {
    this.system = system;
    this.state = state;
    this.addresses = addresses;
  }

  /** All nodes by id. */
  public CompletionStage<List<ClusterNode>> nodes() {
    ClusterMap map = state.map();
    Map<NodeId, Integer> replicas = new HashMap<>();
    for (MappedPartition partition : map.partitions().all()) {
      for (MappedReplica replica : partition.replicas()) {
        replicas.merge(replica.node(), 1, Integer::sum);
      }
    }
    return RollCall.ofPresent(state, map)
        .ask(this::report)
        .thenApply(
            reports ->
                map.nodes().stream()
                    .map(
                        node ->
                            describe(
                                node,
                                replicas.getOrDefault(node.id(), 0),
                                Optional.ofNullable(reports.get(node.id()))
                                    .map(own -> complete(node.id(), own, reports.values()))))
                    .collect(Collectors.toList()));
  }

  /** A follower counts only entries that it has: its leaders know how many it lacks. */
  private static ClusterNode.Report complete(NodeId node, Report own, Collection<Report> all) {
    long missing =
        all.stream()
            .mapToLong(each -> each.missing().orElse(Map.of()).getOrDefault(node.value(), 0L))
            .sum();
    return new ClusterNode.Report(
        own.replicas(), own.leaders(), own.caughtUp(), own.entriesBehind() + missing);
  }

  /** The majorities of all partitions, not counting the replicas on some nodes. */
  public CompletionStage<ClusterReadiness> readiness(Set<NodeId> without) {
    return new MajoritySurvey(system, state, addresses, without).run();
  }

  /** Asks all nodes for their facts, about one partition or all, and explains them. */
  public CompletionStage<Overview> explain(Optional<PartitionId> only) {
    return survey(only).thenApplyAsync(all -> Overview.of(all, only), OwnActors.executor(system));
  }

  /** Asks all nodes for their facts, about one partition or all. */
  public CompletionStage<Survey> survey(Optional<PartitionId> only) {
    NodeId self = state.presence().self();
    List<MappedNode> nodes = toAsk(self);
    return new RollCall(state, nodes)
        .ask(node -> new FactsInquiry(system, state, addresses, node, only).ask())
        .thenApply(
            answers ->
                new Survey(
                    self,
                    ProcessEnvironment.of(system).now(),
                    state.map(),
                    nodes,
                    answers,
                    state.presence().announcements().all()));
  }

  /** The nodes of the map, and this one, which is not in it while it asks to join. */
  private List<MappedNode> toAsk(NodeId self) {
    ClusterMap map = state.map();
    List<MappedNode> nodes = new ArrayList<>(map.nodes());
    nodes.removeIf(node -> node.standing() == NodeStanding.GONE);
    if (map.node(self) == null) {
      RosterNode own = addresses.self(self);
      nodes.add(
          new MappedNode(self, "", own.host(), own.port(), "", 0, true, NodeStanding.JOINING));
      nodes.sort(Comparator.comparing(MappedNode::id));
    }
    return nodes;
  }

  private ClusterNode describe(MappedNode node, int replicas, Optional<ClusterNode.Report> report) {
    RosterNode address = addresses.locate(node);
    Duration silence =
        state.presence().isPresent(node.id()) ? Duration.ZERO : state.presence().silence(node.id());
    return new ClusterNode(
        node.id(),
        address.host(),
        address.port(),
        ClusterNode.State.valueOf(node.standing().name()),
        node.mayLead(),
        state.levels().level(node),
        node.replaces(),
        replicas,
        silence,
        report,
        Optional.of(node.zone()).filter(zone -> !zone.isEmpty()));
  }

  private CompletionStage<Report> report(MappedNode node) {
    return DirectAsk.<NodeCommand, Report>detached(
        addresses.service(node, Addresses.NODE),
        replyTo -> new ReportRequest(NodeCommand.VERSION, replyTo),
        PATIENCE,
        system);
  }

  /** Answers for this node. */
  public void answer(ReportRequest request) {
    var unused = own().thenAccept(request.replyTo()::tell);
  }

  private CompletionStage<Report> own() {
    List<CompletableFuture<Optional<PartitionStatus>>> asked = new ArrayList<>();
    for (Map.Entry<PartitionId, ActorRef<RaftPartition.Command>> each :
        state.partitions().entrySet()) {
      asked.add(
          ReplicaStatuses.one(system, state, each.getKey(), each.getValue(), PATIENCE.dividedBy(2))
              .handle((status, failure) -> Optional.ofNullable(status))
              .toCompletableFuture());
    }
    return CompletableFuture.allOf(asked.toArray(CompletableFuture[]::new))
        .thenApply(
            done -> {
              int leaders = 0;
              int caughtUp = 0;
              long behind = 0;
              Map<String, Long> missing = new HashMap<>();
              for (CompletableFuture<Optional<PartitionStatus>> each : asked) {
                Optional<PartitionStatus> status = each.join();
                status.ifPresent(one -> countMissing(one, missing));
                leaders += status.filter(one -> one.role() == Role.LEADER).isPresent() ? 1 : 0;
                caughtUp +=
                    status.filter(one -> one.caughtUp() || one.deferred()).isPresent() ? 1 : 0;
                behind +=
                    status
                        .map(one -> Math.max(0, one.commitIndex() - one.appliedIndex()))
                        .orElse(0L);
              }
              return new Report(
                  NodeCommand.VERSION,
                  asked.size(),
                  leaders,
                  caughtUp,
                  behind,
                  Optional.of(missing));
            });
  }

  private void countMissing(PartitionStatus leader, Map<String, Long> byNode) {
    MappedPartition partition = state.map().partition(leader.partition());
    for (PartitionStatus.Peer peer : leader.peers()) {
      MappedReplica replica = partition == null ? null : partition.replica(peer.replica());
      if (replica != null && peer.matchIndex() < leader.commitIndex()) {
        byNode.merge(replica.node().value(), leader.commitIndex() - peer.matchIndex(), Long::sum);
      }
    }
  }
}
