package org.raftactors.cluster.node;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.raftactors.Describe;
import org.raftactors.PartitionId;
import org.raftactors.PartitionStatus;
import org.raftactors.RaftPartition;
import org.raftactors.cluster.ClusterNode;
import org.raftactors.cluster.ClusterReadiness;
import org.raftactors.cluster.Explanation;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.explain.Diagnosis;
import org.raftactors.cluster.explain.NodeAnswer;
import org.raftactors.cluster.explain.Survey;
import org.raftactors.cluster.node.NodeCommand.Report;
import org.raftactors.cluster.node.NodeCommand.ReportRequest;
import org.raftactors.cluster.settings.RosterNode;
import org.raftactors.cluster.system.ClusterMap;
import org.raftactors.cluster.system.MappedNode;
import org.raftactors.cluster.system.MappedPartition;
import org.raftactors.cluster.system.MappedReplica;
import org.raftactors.cluster.system.NodeStanding;
import org.raftactors.core.Role;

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
    List<CompletableFuture<ClusterNode>> all = new ArrayList<>();
    for (MappedNode node : map.nodes()) {
      int held = replicas.getOrDefault(node.id(), 0);
      all.add(report(node).thenApply(report -> describe(node, held, report)).toCompletableFuture());
    }
    return CompletableFuture.allOf(all.toArray(CompletableFuture[]::new))
        .thenApply(done -> all.stream().map(CompletableFuture::join).toList());
  }

  /** The majorities of all partitions, not counting the replicas on some nodes. */
  public CompletionStage<ClusterReadiness> readiness(Set<NodeId> without) {
    return new MajoritySurvey(system, state, addresses, without).run();
  }

  /** Asks all nodes for their facts, about one partition or all, and explains them. */
  public CompletionStage<Explanation> explain(Optional<PartitionId> only) {
    NodeId self = state.presence().self();
    List<MappedNode> nodes = toAsk(self);
    Map<NodeId, CompletableFuture<NodeAnswer>> asked = new HashMap<>();
    for (MappedNode node : nodes) {
      asked.put(node.id(), new FactsInquiry(system, state, addresses, node, only).ask());
    }
    return CompletableFuture.allOf(asked.values().toArray(CompletableFuture[]::new))
        .thenApplyAsync(
            done -> {
              Map<NodeId, NodeAnswer> answers = new HashMap<>();
              asked.forEach((node, answer) -> answers.put(node, answer.join()));
              return Diagnosis.of(
                  new Survey(self, Instant.now(), state.map(), nodes, answers), only);
            },
            system.executionContext());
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

  private ClusterNode describe(MappedNode node, int replicas, Optional<Report> report) {
    RosterNode address = addresses.locate(node);
    Duration silence =
        state.presence().isPresent(node.id()) ? Duration.ZERO : state.presence().silence(node.id());
    return new ClusterNode(
        node.id(),
        address.host(),
        address.port(),
        ClusterNode.State.valueOf(node.standing().name()),
        node.mayLead(),
        state.releases().level(node),
        node.replaces(),
        replicas,
        silence,
        report.map(
            said ->
                new ClusterNode.Report(
                    said.replicas(), said.leaders(), said.caughtUp(), said.entriesBehind())));
  }

  /** Does not wait for a node that has been silent, has left, or cannot read the question. */
  private CompletionStage<Optional<Report>> report(MappedNode node) {
    if (node.standing() == NodeStanding.GONE
        || !state.presence().isPresent(node.id())
        || state.releases().isFirstRelease(node.id())) {
      return CompletableFuture.completedStage(Optional.empty());
    }
    ActorRef<NodeCommand> actor = addresses.actor(addresses.locate(node));
    return AskPattern.<NodeCommand, Report>ask(
            actor,
            replyTo -> new ReportRequest(NodeCommand.VERSION, replyTo),
            PATIENCE,
            system.scheduler())
        .handle((report, failure) -> Optional.ofNullable(report));
  }

  /** Answers for this node. */
  void answer(ReportRequest request) {
    var unused = own().thenAccept(request.replyTo()::tell);
  }

  private CompletionStage<Report> own() {
    List<CompletableFuture<Optional<PartitionStatus>>> asked = new ArrayList<>();
    for (Map.Entry<PartitionId, ActorRef<RaftPartition.Command>> each :
        state.partitions().entrySet()) {
      asked.add(
          AskPattern.<RaftPartition.Command, PartitionStatus>ask(
                  each.getValue(), Describe::new, PATIENCE.dividedBy(2), system.scheduler())
              .handle((status, failure) -> Optional.ofNullable(status))
              .toCompletableFuture());
    }
    return CompletableFuture.allOf(asked.toArray(CompletableFuture[]::new))
        .thenApply(
            done -> {
              int leaders = 0;
              int caughtUp = 0;
              long behind = 0;
              for (CompletableFuture<Optional<PartitionStatus>> each : asked) {
                Optional<PartitionStatus> status = each.join();
                leaders += status.filter(one -> one.role() == Role.LEADER).isPresent() ? 1 : 0;
                caughtUp += status.filter(PartitionStatus::caughtUp).isPresent() ? 1 : 0;
                behind +=
                    status
                        .map(one -> Math.max(0, one.commitIndex() - one.appliedIndex()))
                        .orElse(0L);
              }
              return new Report(NodeCommand.VERSION, asked.size(), leaders, caughtUp, behind);
            });
  }
}
