package org.raftactors.cluster.internal.runtime.explain;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.raftactors.PartitionId;
import org.raftactors.PartitionStatus;
import org.raftactors.Role;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.map.bootstrap.NodeRecord;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.support.settings.Roster;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.core.MachineCondition;
import org.raftactors.internal.support.monitoring.LastingProblems;
import org.raftactors.internal.support.monitoring.Setbacks;

/**
 * Answers of three nodes, as n1 got them. All is well, and n1 leads, until a test says otherwise.
 */
final class Scene {

  /** The named applications that the nodes have announced. */
  final Map<NodeId, Map<String, Integer>> applications = new TreeMap<>();

  /** One node, whose replicas are all alike. */
  static final class Node {
    NodeAnswer.Kind kind = NodeAnswer.Kind.TOLD;
    Role role = Role.FOLLOWER;
    int leader = 1;
    boolean hearsLeader = true;
    long leaderlessMillis;
    long term = 2;
    long last = 100;
    long notDurable;
    long commit = 100;
    long applied = 100;
    List<Integer> voters = List.of(1, 2, 3);
    List<Integer> outgoing = List.of();
    Optional<ReplicaFacts.Voters> uncommitted = Optional.empty();
    boolean cautious;
    boolean hasReplicas = true;

    /** The id of its replicas, or 0 for the number of the node. */
    int replica;

    PartitionStatus.Snapshots snapshots = PartitionStatus.Snapshots.UNKNOWN;
    Optional<ReplicaFacts.Earlier> earlier = Optional.empty();
    MachineCondition machine = MachineCondition.SERVING;
    PartitionStatus.State state = PartitionStatus.State.RUNNING;
    String detail = "";
    Optional<String> failure = Optional.empty();
    Optional<Setbacks> setbacks = Optional.empty();
    NodeFacts.Life life = NodeFacts.Life.of(true, false, "", false, 0, 0, 0);
    Optional<NodeFacts.Disk> disk = Optional.empty();
    Optional<NodeFacts.StateStore> stateStore = Optional.empty();
    NodeFacts.Tls tls = NodeFacts.Tls.NONE;
    long clockAheadMillis;
    Optional<List<LastingProblems.Problem>> lasting = Optional.empty();
    Optional<CallFacts> calls = Optional.empty();
    Optional<NodeFacts.Tables> tables = Optional.empty();
    Optional<PlacementFacts> placement = Optional.empty();
    Optional<NodeFacts.Formation> formation = Optional.empty();
    final List<NodeFacts.Ignored> ignored = new ArrayList<>();
    final Map<Integer, String> objections = new HashMap<>();
    final Map<Integer, Long> silenceMillis = new HashMap<>();

    long durable() {
      return last - notDurable;
    }
  }

  private static final List<Integer> ALL = List.of(1, 2, 3);

  final List<Node> nodes = List.of(new Node(), new Node(), new Node());
  ClusterMap map;

  Scene(int partitions) {
    map =
        ClusterMap.initial(
            new NodeRecord("c", partitions, Map.of("n1", "s1", "n2", "s2", "n3", "s3"), ""),
            Roster.parse("nodes", List.of("n1@a:1", "n2@b:1", "n3@c:1")));
    node(1).role = Role.LEADER;
  }

  Node node(int number) {
    return nodes.get(number - 1);
  }

  void withoutLeader() {
    for (Node node : nodes) {
      node.role = Role.PRE_CANDIDATE;
      node.leader = 0;
    }
  }

  Explanation explain(Optional<PartitionId> only) {
    Map<NodeId, NodeAnswer> answers = new HashMap<>();
    ALL.forEach(number -> answers.put(id(number), answer(number)));
    return Diagnosis.of(
        new Survey(id(1), Instant.EPOCH, map, map.nodes(), answers, applications), only);
  }

  NodeAnswer answer(int number) {
    Node node = node(number);
    if (node.kind != NodeAnswer.Kind.TOLD) {
      return NodeAnswer.without(node.kind, "host:1", id(number));
    }
    List<NodeFacts.Peer> peers = new ArrayList<>();
    node.silenceMillis.forEach(
        (other, millis) ->
            peers.add(
                new NodeFacts.Peer(
                    id(other),
                    true,
                    millis > 3_000,
                    millis,
                    node.objections.getOrDefault(other, ""))));
    List<ReplicaFacts> replicas =
        LongStream.rangeClosed(0, map.initialPartitions())
            .filter(id -> node.hasReplicas)
            .mapToObj(id -> replica(number, new PartitionId(id)))
            .toList();
    return new NodeAnswer(
        node.kind,
        "host:1",
        new NodeFacts(
            id(number),
            node.life,
            peers,
            node.disk,
            node.tls,
            replicas,
            List.of(),
            node.tables,
            node.placement,
            Optional.of(new NodeFacts.Belonging("c", node.ignored)),
            node.formation,
            Optional.empty(),
            node.stateStore,
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            node.lasting,
            node.calls),
        node.clockAheadMillis);
  }

  private ReplicaFacts replica(int number, PartitionId partition) {
    Node node = node(number);
    List<PartitionStatus.Peer> peers =
        ALL.stream()
            .filter(other -> node.role == Role.LEADER && other != number)
            .map(
                other ->
                    new PartitionStatus.Peer(
                        new ReplicaId(other), "REPLICATE", node(other).durable(), 0))
            .toList();
    PartitionStatus status =
        new PartitionStatus(
            partition,
            new ReplicaId(node.replica == 0 ? number : node.replica),
            node.state,
            node.detail,
            node.role,
            node.term,
            Optional.of(node.leader).filter(leader -> leader > 0).map(ReplicaId::new),
            true,
            node.commit,
            node.applied,
            node.durable(),
            node.last,
            node.snapshots,
            ids(node.voters),
            List.of(),
            true,
            peers,
            0,
            Optional.of(ids(node.outgoing)).filter(old -> !old.isEmpty()),
            false,
            3,
            false);
    return new ReplicaFacts(
        status,
        node.earlier,
        Optional.of(
            new ReplicaFacts.Inner(
                node.machine.name(),
                node.cautious,
                node.hearsLeader,
                node.leaderlessMillis,
                0,
                1,
                node.setbacks,
                node.uncommitted,
                node.failure)));
  }

  static List<ReplicaId> ids(List<Integer> numbers) {
    return numbers.stream().map(ReplicaId::new).toList();
  }

  private static NodeId id(int number) {
    return new NodeId("n" + number);
  }
}
