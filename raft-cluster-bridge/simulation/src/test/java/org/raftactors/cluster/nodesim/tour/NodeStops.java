package org.raftactors.cluster.nodesim.tour;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.UniqueAddress;
import org.raftactors.LeaderWork;
import org.raftactors.Leadership;
import org.raftactors.PartitionId;
import org.raftactors.PartitionStatus;
import org.raftactors.SnapshotResult;
import org.raftactors.Token;
import org.raftactors.cluster.ClusterNode;
import org.raftactors.cluster.ClusterPartition;
import org.raftactors.cluster.ClusterPartitions;
import org.raftactors.cluster.NodeHealth;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.PartitionPlan;
import org.raftactors.cluster.PartitionUsage;
import org.raftactors.cluster.RaftCluster;
import org.raftactors.cluster.RaftLeaders;
import org.raftactors.cluster.RaftNode;
import org.raftactors.cluster.internal.operations.status.ClusterReadiness;
import org.raftactors.cluster.internal.runtime.explain.Explanation;
import org.raftactors.cluster.nodesim.clients.Clients;
import org.raftactors.cluster.nodesim.clients.Remotes;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.machine.NodeProcess;
import org.raftactors.cluster.nodesim.machine.RemoteProcess;
import org.raftactors.cluster.nodesim.machine.SecondLedger;
import org.raftactors.cluster.nodesim.network.SimulatedMembership;
import org.raftactors.cluster.nodesim.schedule.Site;
import org.raftactors.internal.support.monitoring.Monitor;

/** What a node tells about itself, its cluster and the leaders. */
record NodeStops(Visit visit, Writes writes) {

  private static final PartitionId ABSENT = new PartitionId(9_999);

  /** The short answers must agree with the list of partitions, which other judges check. */
  void lookups() {
    NodeProcess at = visit.node();
    String key = visit.oneOf(Clients.KEYS);
    for (List<?> pair : visit.get(at, () -> lookups(at.node(), key))) {
      visit.expectEqual(pair.get(0) + " of " + at.process(), pair.get(1), pair.get(2));
    }
    visit.expectEqual("the cluster's id", at.node().cluster().id(), Optional.of(at.clusterId()));
    if (writes.hasFixedRanges() && visit.caller() instanceof RemoteProcess remote) {
      PartitionId owner = writes.ownerOf(remote, key).id();
      visit.expectEqual("the owner at a client", owner, writes.ownerOf(at, key).id());
      visit.expectEqual("its lookup", remote.remote().partitionFor(key), Optional.of(owner));
      visit.expectEqual("its cluster", remote.remote().clusterId(), Optional.of(at.clusterId()));
    }
  }

  /** Returns the name, the answer and the expected answer of each question. */
  private static List<List<?>> lookups(RaftNode node, String key) {
    ClusterPartitions partitions = node.cluster().partitions();
    List<ClusterPartition> all = partitions.list();
    ClusterPartition owner =
        all.stream().filter(each -> SecondLedger.holds(each, key)).findAny().orElseThrow();
    long moving =
        all.stream()
            .flatMap(each -> each.plan().stream())
            .filter(plan -> plan.kind() == PartitionPlan.Kind.MOVE)
            .count();
    return List.of(
        List.of("partitionFor", node.partitionFor(key), owner.id()),
        List.of("ownerOf", partitions.ownerOf(key), owner),
        List.of("get", partitions.get(owner.id()), Optional.of(owner)),
        List.of("get of another id", partitions.get(ABSENT), Optional.empty()),
        List.of("ids", partitions.ids(), idsOf(all, any -> true)),
        List.of("partitionIds", node.partitionIds(), idsOf(all, each -> each.range().isPresent())),
        List.of("movingPartitions", (long) node.cluster().movingPartitions(), moving));
  }

  private static List<PartitionId> idsOf(
      List<ClusterPartition> all, Predicate<ClusterPartition> wanted) {
    return all.stream().filter(wanted).map(ClusterPartition::id).sorted().toList();
  }

  /**
   * A guest in the smaller of two Pekko clusters is not ready, and asks for a restart. As the
   * remedy says, it gets the members of the larger cluster as its seed nodes.
   */
  private void restartIfOutnumbered(NodeProcess at) {
    for (Machine machine : visit.site().serving()) {
      if (machine.process() == at
          && (machine.settings().containsKey("pekko.cluster.roles") || isOneOfFewHolders(at))
          && at.state().isOutnumbered()
          && visit.nodes().stream().anyMatch(other -> nodesWith(other) > nodesWith(at))) {
        List<String> larger =
            visit.nodes().stream()
                .filter(other -> nodesWith(other) > nodesWith(at))
                .map(other -> other.endpoint().address().toString())
                .toList();
        machine
            .settings()
            .computeIfPresent(
                "pekko.cluster.seed-nodes",
                (key, seeds) -> ((List<?>) seeds).isEmpty() ? seeds : larger);
        machine.kill();
        machine.start();
        visit.need(false, machine + " was in a smaller Pekko cluster");
      }
    }
  }

  /** The manual tells the operator to restart such a node, because it never gives way by itself. */
  private static boolean isOneOfFewHolders(NodeProcess at) {
    List<NodeId> holders =
        at.partitions().stream().flatMap(each -> Roles.voters(each).stream()).distinct().toList();
    return holders.size() <= 2 && holders.contains(at.node().id());
  }

  /** Counts the serving nodes in a node's Pekko cluster, without trusting the node's own count. */
  private long nodesWith(NodeProcess at) {
    return visit.nodes().stream().filter(each -> lists(at, each) && lists(each, at)).count();
  }

  /** A member that the others have removed may go on listing them. */
  private static boolean lists(NodeProcess at, NodeProcess other) {
    UniqueAddress address = SimulatedMembership.of(other.endpoint()).selfMember().uniqueAddress();
    return SimulatedMembership.of(at.endpoint()).members().stream()
        .anyMatch(it -> it.uniqueAddress().equals(address));
  }

  void members() {
    for (NodeProcess each : visit.nodes()) {
      restartIfOutnumbered(each);
      visit.await(each.process() + " is ready", () -> visit.ask(each, each.node()::ready));
      visit.expect(visit.ask(each, each.node()::live), each.process() + " is ready, but not live");
    }
    NodeProcess at = visit.node();
    RaftCluster cluster = at.node().cluster();

    Map<NodeId, String> zones = new TreeMap<>();
    List<String> addresses = new ArrayList<>();
    for (Machine machine : visit.site().serving()) {
      addresses.add(Remotes.entryOf(machine));
      Optional.ofNullable((String) machine.settings().get("raft-actors.node.zone"))
          .ifPresent(zone -> zones.put(new NodeId(machine.nodeId()), zone));
    }
    List<String> listed = new ArrayList<>();
    for (ClusterNode node : visit.ask(at, cluster::nodes)) {
      if (node.state() != ClusterNode.State.GONE) {
        listed.add("%s@%s:%d".formatted(node.node(), node.host(), node.port()));
      }
    }
    visit.need(
        Set.copyOf(listed).equals(Set.copyOf(addresses)),
        "the nodes are listed as " + listed + " instead of " + addresses);
    visit.await("the zones are listed as " + zones, () -> zones.equals(cluster.zones()));
    visit.expect(
        visit.site().anyHas(Site.Mark.DIVERGED) || at.node().alarms().stateDifferences() == 0,
        at.process() + " has the alarms " + at.node().alarms());
  }

  /** Two writes in one term show who has led between them. */
  void leaders() {
    String key = visit.oneOf(Clients.KEYS);
    NodeProcess at = visit.node();
    RaftNode node = at.node();
    Token before = writes.plain(writes.to(key));
    PartitionId id = before.partition();
    Leadership leader = visit.ask(at, () -> node.leaders().whenLed(id, Visit.WITHIN));
    Leadership stable =
        visit.ask(at, () -> node.leaders().whenStablyLed(id, Duration.ofMillis(50), Visit.WITHIN));
    Explanation explained = visit.ask(at, () -> node.cluster().explain(id));
    ClusterReadiness readiness = visit.ask(at, () -> node.cluster().readiness(Set.of()));
    List<NodeId> leading =
        visit.nodes().stream()
            .filter(each -> Monitor.get(each.system()).leads(id))
            .map(each -> each.node().id())
            .toList();
    Token after = writes.plain(writes.to(key));
    visit.need(
        after.partition().equals(id) && after.term() == before.term() && leading.size() == 1,
        "the leader has changed");

    Optional<NodeId> real = Optional.of(leading.get(0));
    visit.expectEqual("the leader's term", leader.fencingToken(), before.term());
    visit.expectEqual("the stable leader", stable, leader);
    visit.need(node.nodeOf(id, leader.replica()).equals(real), leader + " is not on " + real);
    visit.need(real.get().equals(readiness.leaders().get(id)), readiness + " lacks " + real);
    visit.need(
        explained.partitions().stream()
            .anyMatch(it -> it.id().equals(id) && it.leader().equals(real)),
        "explain does not name the leader " + real);
    Class<?> wrong = IllegalArgumentException.class;
    visit.expectFailure(
        "no partition", wrong, at, () -> node.leaders().whenLed(ABSENT, Visit.WITHIN));
    visit.expectFailure("no partition", wrong, at, () -> node.cluster().explain(ABSENT));
  }

  void snapshots() {
    Token written = writes.plain(writes.to(visit.oneOf(Clients.KEYS)));
    PartitionId id = written.partition();
    NodeProcess at =
        visit.oneOf(
            visit.nodes().stream().filter(it -> it.node().partition(id).isPresent()).toList());
    visit.await(
        "a replica applies a write", () -> statusOf(at, id).appliedIndex() >= written.index());
    SnapshotResult result = visit.ask(at, () -> at.node().takeSnapshot(id, Visit.WITHIN));
    visit.need(!(result instanceof SnapshotResult.NotTaken), "a snapshot ends as " + result);
    SnapshotResult.Stored stored =
        result instanceof SnapshotResult.Taken taken
            ? taken.snapshot()
            : ((SnapshotResult.NothingNew) result).snapshot();
    visit.expect(stored.index() >= written.index(), result + " lacks the applied " + written);
    visit.expect(
        at.node().partition(id).isEmpty()
            || statusOf(at, id).snapshots().newestIndex() >= stored.index(),
        "the replica does not have " + stored);
    PartitionUsage usage = visit.ask(at, () -> at.node().cluster().partitions().usage()).get(id);
    visit.need(usage != null && usage.bytes().orElse(0L) > 0, id + " has the usage " + usage);
  }

  private PartitionStatus statusOf(NodeProcess at, PartitionId id) {
    return visit.oneOf(
        visit.ask(at, at.node()::partitions).stream()
            .filter(it -> it.partition().equals(id))
            .toList());
  }

  /** The work runs exactly where the partitions of the main application are led. */
  void work() {
    String name = "work-" + visit.newNumber();
    List<String> running = new ArrayList<>();
    Map<NodeProcess, RaftLeaders.Registration> registered = new LinkedHashMap<>();
    for (NodeProcess at : visit.nodes()) {
      LeaderWork work =
          leadership -> noting(running, at.node().id() + " " + leadership.partition());
      registered.put(at, visit.get(at, () -> at.node().leaders().run(name, work)));
    }
    visit.await("the work runs at the leaders", () -> isAtTheLeaders(running));
    NodeProcess at = visit.node();
    ClusterPartition moved = writes.ownerOf(at, visit.oneOf(Clients.KEYS));
    NodeId to = visit.oneOf(moved.replicas()).node();
    visit.ask(at, () -> at.node().leaders().transfer(moved.id(), to));
    visit.await("the work follows the leaders", () -> isAtTheLeaders(running));
    registered.forEach((node, registration) -> visit.ask(node, registration::stop));
    visit.expect(running.isEmpty(), "the stopped work runs at " + running);
  }

  private static Behavior<Void> noting(List<String> running, String place) {
    return Behaviors.setup(
        context -> {
          running.add(place);
          return Behaviors.receive(Void.class)
              .onSignal(
                  PostStop.class,
                  signal -> {
                    running.remove(place);
                    return Behaviors.same();
                  })
              .build();
        });
  }

  private boolean isAtTheLeaders(List<String> running) {
    List<String> leaders = new ArrayList<>();
    for (NodeProcess node : visit.nodes()) {
      node.partitions().stream()
          .filter(each -> !each.name().orElse("").startsWith("raft-actors.app/"))
          .filter(each -> Monitor.get(node.system()).leads(each.id()))
          .forEach(each -> leaders.add(node.node().id() + " " + each.id()));
    }
    return !leaders.isEmpty() && leaders.size() == running.size() && running.containsAll(leaders);
  }

  /** This stop leaves a node cut off and stopped, so it must be the last. */
  void farewell() {
    Machine machine = visit.oneOf(visit.site().serving());
    NodeProcess at = machine.process();
    boolean needsOthers =
        at.partitions().stream()
            .filter(each -> each.range().isPresent() && each.plan().isEmpty())
            .map(each -> each.replicas().stream().map(ClusterPartition.Replica::node).toList())
            .anyMatch(nodes -> nodes.size() > 2 && nodes.contains(at.node().id()));
    if (needsOthers) {
      var unusedEnd = visit.cutOff(machine);
      visit.await("a node that is cut off is not ready", () -> !visit.ask(at, at.node()::ready));
      visit.await(
          "a node that is cut off leaves the load balancer",
          () -> !visit.ask(at, at.node()::healthIgnoringLeaderless).ready());
      NodeHealth cutOff = visit.ask(at, at.node()::health);
      visit.expect(
          cutOff.live() && cutOff.ready() == cutOff.problems().isEmpty(),
          "a node that is cut off has " + cutOff);
    }
    var health = visit.send(at, () -> at.node().stop().thenCompose(done -> at.node().health()));
    machine.stop();
    visit.need(visit.world().runUntil(health::isDone, Visit.WITHIN), "a node does not stop");
    NodeHealth last = health.join();
    visit.expect(!last.live() && !last.ready(), "a stopped node has " + last);
  }
}
