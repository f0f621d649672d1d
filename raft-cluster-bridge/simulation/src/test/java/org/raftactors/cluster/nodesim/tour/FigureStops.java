package org.raftactors.cluster.nodesim.tour;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.raftactors.PartitionId;
import org.raftactors.PartitionStatus;
import org.raftactors.ReadLevel;
import org.raftactors.Token;
import org.raftactors.cluster.ClusterNode;
import org.raftactors.cluster.ClusterPartition;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.PartitionUsage;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.cluster.internal.map.system.MappedReplica;
import org.raftactors.cluster.internal.operations.status.ClusterReadiness;
import org.raftactors.cluster.internal.runtime.explain.Explanation;
import org.raftactors.cluster.nodesim.clients.Clients;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.machine.NodeProcess;
import org.raftactors.cluster.nodesim.network.SimulatedMembership;
import org.raftactors.internal.support.format.FormatLevel;
import org.raftactors.internal.support.monitoring.Monitor;
import org.raftactors.internal.support.monitoring.ReplicaSample;

/** The figures in the reports of a cluster without a fault: levels, roles, indexes and load. */
record FigureStops(Visit visit, Writes writes, Roles roles) {

  private static final int READS_PER_SECOND = 20;

  /** upgrading.md: a cluster reaches at least the base level without an operator. */
  void level() {
    for (NodeProcess at : visit.nodes()) {
      int level = at.node().cluster().level();
      visit.expectEqual(
          "the cluster's level", level, Math.clamp(level, FormatLevel.BASE, FormatLevel.NEWEST));
    }
  }

  /** A search for wrong figures applies only while the cluster is settled. */
  private void awaitWhileSettled(NodeProcess at, String otherwise, Supplier<List<String>> search) {
    visit.awaitNone(
        otherwise, () -> roles.isSettled(at) && hasNoRetired(at) ? search.get() : List.of());
  }

  /** The reports still count a partition that has ended, until its replicas are deleted. */
  private static boolean hasNoRetired(NodeProcess at) {
    return at.state().map().partitions().all().stream().noneMatch(MappedPartition::isRetired);
  }

  private static void compare(List<String> wrong, String what, Object actual, Object expected) {
    if (!expected.equals(actual)) {
      wrong.add(what + " is " + actual + " instead of " + expected);
    }
  }

  void explanation() {
    NodeProcess at = visit.node();
    Inquiry inquiry = new Inquiry(visit, at);
    String key = writes.anyKey();
    awaitWhileSettled(
        at,
        "an explanation is wrong",
        () -> {
          List<String> wrong = new ArrayList<>();
          Token written = writes.plain(writes.to(key));
          Explanation explained = inquiry.explain(written.partition());
          compare(wrong, "the number of partitions", explained.partitions().size(), 1);
          for (Explanation.Partition each : explained.partitions()) {
            comparePartition(wrong, each, writes.ownerOf(at, key), written);
          }
          explained.nodes().forEach(each -> compareNode(wrong, each));
          compareTheWhole(wrong, at, inquiry.explain());
          visit.world().count(Visit.counterOf("figures of explain"));
          return wrong;
        });
  }

  private void comparePartition(
      List<String> wrong, Explanation.Partition shown, ClusterPartition real, Token written) {
    Optional<NodeId> leader = roles.leaderOf(real.id());
    Map<NodeId, List<Object>> expected = new TreeMap<>();
    for (ClusterPartition.Replica each : real.replicas()) {
      String follows = Roles.voters(real).contains(each.node()) ? "follower" : "learner";
      String role = leader.equals(Optional.of(each.node())) ? "leader" : follows;
      expected.put(each.node(), List.of(role, Optional.of(0L), true));
    }
    Map<NodeId, List<Object>> replicas = new TreeMap<>();
    for (Explanation.Replica each : shown.replicas()) {
      replicas.put(each.node(), List.of(each.role(), each.lag(), each.status().isPresent()));
    }
    compare(wrong, "the role, lag and answer of each replica", replicas, expected);
    compare(
        wrong,
        "the id, leader, term and move",
        List.of(shown.id(), shown.leader(), shown.term(), shown.move()),
        List.of(real.id(), leader, written.term(), Optional.empty()));
    if (shown.commitIndex() < written.index()) {
      wrong.add("the commit index is " + shown.commitIndex() + " after " + written);
    }
  }

  private void compareNode(List<String> wrong, Explanation.Node shown) {
    String address = roles.machineOf(shown.id()).host() + ":" + Machine.PORT;
    compare(
        wrong,
        "the address, state and condition of " + shown.id(),
        List.of(shown.address(), shown.state(), shown.condition()),
        List.of(address, ClusterNode.State.UP, "running"));
    if (shown.freeBytes().orElse(0L) <= 0 || (shown.leaders() > 0 && shown.syncTime().isEmpty())) {
      wrong.add(shown + " lacks the figures of its disk");
    }
  }

  private static void compareTheWhole(List<String> wrong, NodeProcess at, Explanation whole) {
    Set<PartitionId> all = new TreeSet<>(Set.of(ClusterMap.SYSTEM));
    at.partitions().forEach(each -> all.add(each.id()));
    List<PartitionId> shown = whole.partitions().stream().map(Explanation.Partition::id).toList();
    compare(wrong, "the list of partitions", shown, List.copyOf(all));
    compare(wrong, "the node that has asked", whole.node(), at.node().id());
    String led = all.size() == 2 ? " is led by " : "%d of %<d partitions".formatted(all.size() - 1);
    String reached = " reaches %d of %<d node".formatted(Roles.up(at).size());
    if (!whole.summary().contains(led) || !whole.summary().contains(reached)) {
      wrong.add("the summary is " + whole.summary());
    }
    var times = whole.events().stream().map(Explanation.Event::time).toList();
    if (times.isEmpty()
        || !times.equals(times.stream().sorted(Comparator.reverseOrder()).toList())) {
      wrong.add("the events have the times " + times);
    }
  }

  /** The calms try only whether a yes is true, so they would accept a constant no. */
  void readiness() {
    NodeProcess at = visit.node();
    NodeId other = visit.node().node().id();
    Set<NodeId> all = new TreeSet<>();
    Roles.members(at).forEach(each -> all.add(each.id()));
    visit.expect(!readiness(at, all).ready(), "the cluster is ready without " + all);
    visit.expectFailure(
        "the readiness without an unknown node",
        IllegalArgumentException.class,
        at,
        () -> at.node().cluster().readiness(Set.of(new NodeId("unknown"))));
    for (Set<NodeId> without : List.of(Set.<NodeId>of(), Set.of(other))) {
      awaitWhileSettled(at, "readiness is wrong", () -> wrongReadiness(at, without));
    }
  }

  private ClusterReadiness readiness(NodeProcess at, Set<NodeId> without) {
    return visit.ask(at, () -> at.node().cluster().readiness(without));
  }

  private List<String> wrongReadiness(NodeProcess at, Set<NodeId> without) {
    MappedPartition system = at.state().map().system();
    List<NodeId> voters = system.replicas().stream().map(MappedReplica::node).toList();
    if (system.move().isPresent()
        || !Roles.up(at).containsAll(voters)
        || !voters.stream().allMatch(this::runsTheSystemPartition)) {
      return List.of();
    }
    boolean canSpare =
        Stream.concat(Stream.of(voters), at.partitions().stream().map(Roles::voters))
            .allMatch(
                each ->
                    2 * each.stream().filter(it -> !without.contains(it)).count() > each.size());
    ClusterReadiness answer = readiness(at, without);
    visit.world().count(Visit.counterOf("readiness must say " + (canSpare ? "yes" : "no")));
    return answer.ready() == canSpare ? List.of() : List.of(answer + " without " + without);
  }

  private boolean runsTheSystemPartition(NodeId node) {
    return Monitor.get(roles.machineOf(node).process().system())
        .replica(ClusterMap.SYSTEM)
        .map(ReplicaSample::status)
        .filter(it -> it.state() == PartitionStatus.State.RUNNING && it.caughtUp())
        .filter(it -> it.detail().isEmpty() && it.learners().isEmpty())
        .isPresent();
  }

  /** Checks the parts of the lists of nodes that no other stop looks at. */
  void nodes() {
    NodeProcess at = visit.node();

    awaitWhileSettled(at, "a list of nodes is wrong", () -> wrongNodes(at));
  }

  private List<String> wrongNodes(NodeProcess at) {
    List<String> wrong = new ArrayList<>();
    for (ClusterNode node : visit.ask(at, () -> at.node().cluster().nodes())) {
      if (node.state() != ClusterNode.State.GONE) {
        Machine machine = roles.machineOf(node.node());
        Object zone = machine.settings().get("raft-actors.node.zone");
        Optional<Long> behind = node.report().map(ClusterNode.Report::entriesBehind);
        compare(
            wrong,
            "the level, zone, silence and lag of " + machine,
            List.of(node.level(), node.zone(), node.silence(), behind),
            List.of(FormatLevel.NEWEST, Optional.ofNullable(zone), Duration.ZERO, Optional.of(0L)));
        compareMember(wrong, at, machine);
      }
    }
    return wrong;
  }

  private static void compareMember(List<String> wrong, NodeProcess at, Machine machine) {
    boolean isMember =
        SimulatedMembership.of(at.endpoint()).members().stream()
            .anyMatch(it -> it.address().equals(machine.process().endpoint().address()));
    compare(
        wrong,
        "the host and the Pekko membership of " + machine,
        at.node().nodes().stream()
            .filter(it -> it.node().value().equals(machine.nodeId()))
            .map(it -> List.<Object>of(it.host(), it.member()))
            .toList(),
        List.of(List.of(machine.host(), isMember)));
  }

  /** The load is an estimate, and its interval may have begun before the reads. */
  void load() {
    NodeProcess at = visit.node();
    String key = visit.oneOf(Clients.KEYS);
    awaitWhileSettled(
        at,
        "the load is not about " + READS_PER_SECOND + " requests a second",
        () -> {
          readForASecond(at, key, READS_PER_SECOND);
          PartitionId id = writes.ownerOf(at, key).id();
          var usage = visit.ask(at, () -> at.node().cluster().partitions().usage());
          long load =
              Optional.ofNullable(usage.get(id))
                  .flatMap(PartitionUsage::requestsPerSecond)
                  .orElse(0L);
          boolean fits = load >= READS_PER_SECOND / 4 && load <= READS_PER_SECOND * 4;
          return fits ? List.of() : List.of(id + " in " + usage);
        });
  }

  /** No boundary divides the requests for one key, so an automatic split would not help. */
  void hotKey() {
    NodeProcess at = visit.node();
    String key = visit.oneOf(Clients.KEYS);
    if (Roles.up(at).size() < Roles.members(at).size()
        || !at.partitions().stream().allMatch(each -> Roles.isWhole(at, each))) {
      return;
    }
    new Inquiry(visit, at)
        .awaitDuring(
            () -> readForASecond(at, key, 2 * READS_PER_SECOND), Inquiry.Due.of("hot-key"));
  }

  private void readForASecond(NodeProcess at, String key, int reads) {
    for (int i = 0; i < reads; i++) {
      var unused = visit.send(at, () -> at.client().read(key, key, ReadLevel.stale(Visit.WITHIN)));
      visit.world().runFor(Duration.ofSeconds(1).dividedBy(reads));
    }
  }
}
