package org.raftactors.cluster.nodesim.tour;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.raftactors.cluster.ClusterChange;
import org.raftactors.cluster.ClusterPartition;
import org.raftactors.cluster.ClusterPartitions;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.PartitionChange;
import org.raftactors.cluster.internal.operations.partitions.Placement;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.machine.NodeProcess;
import org.raftactors.cluster.nodesim.schedule.Site;

/** The promises of scaling.md about the places of replicas. */
final class PlacementStops {

  /** The time in which balancing begins a move that is due. */
  private static final Duration UNTIL_MOVED = Duration.ofSeconds(3);

  /** Balancing leaves a partition with fewer voters alone. */
  private static final int SAFE_VOTERS = 3;

  private final Visit visit;
  private final Roles roles;
  private @Nullable Machine joiner;

  PlacementStops(Visit visit, Roles roles) {
    this.visit = visit;
    this.roles = roles;
  }

  /** In the end, no move of one voter may improve the spread over the zones or over the nodes. */
  void spread() {
    NodeProcess at = visit.node();
    balance(at, true);
    if (!dueMoves(at).isEmpty()) {
      visit.world().count(Visit.counterOf("wait for a move for balance"));
    }
    visit.awaitNone("the voters are not spread", () -> dueMoves(at));
  }

  private void balance(NodeProcess at, boolean on) {
    ClusterChange answer = visit.ask(at, () -> at.node().cluster().partitions().balance(on));
    visit.need(answer instanceof ClusterChange.Accepted, "balancing is not switched: " + answer);
  }

  private List<String> dueMoves(NodeProcess at) {
    List<String> due = new ArrayList<>();
    for (ClusterPartition partition : at.partitions()) {
      partition.plan().ifPresent(plan -> due.add(plan + " is open"));
      for (NodeId to : targetsOf(at, partition)) {
        Roles.voters(partition).stream()
            .filter(from -> improves(at, partition, from, to))
            .forEach(from -> due.add(partition + " should move from " + from + " to " + to));
      }
    }
    return due;
  }

  /** Returns the nodes to which balancing may move a voter. */
  private List<NodeId> targetsOf(NodeProcess at, ClusterPartition partition) {
    return Roles.isWhole(at, partition) && partition.replicationFactor() >= SAFE_VOTERS
        ? Roles.up(at).stream()
            .filter(node -> !Roles.holds(partition, node) && !mayStillSeemSlow(node))
            .toList()
        : List.of();
  }

  private boolean mayStillSeemSlow(NodeId node) {
    return visit.site().marks(roles.machineOf(node)).contains(Site.Mark.STALLED)
        && visit.nodes().stream()
            .anyMatch(each -> each.state().presence().conditions().disk(node).isSlow());
  }

  /** Zones take priority over an even number of voters on each node. */
  private boolean improves(NodeProcess at, ClusterPartition partition, NodeId from, NodeId to) {
    List<String> staying =
        Roles.voters(partition).stream()
            .filter(each -> !each.equals(from))
            .map(roles::zoneOf)
            .toList();
    int relief =
        Collections.frequency(staying, roles.zoneOf(from))
            - Collections.frequency(staying, roles.zoneOf(to));
    return relief > 0 || (relief == 0 && votersOn(at, from) - votersOn(at, to) > 1);
  }

  private static long votersOn(NodeProcess at, NodeId node) {
    return at.partitions().stream().filter(each -> Roles.voters(each).contains(node)).count();
  }

  /** A replica stays where the operator has put it, even on the node with the most voters. */
  void manualMove() {
    NodeProcess at = visit.node();
    List<ClusterPartition> movable =
        at.partitions().stream().filter(each -> !targetsOf(at, each).isEmpty()).toList();
    if (movable.isEmpty() || !roles.isSettled(at)) {
      return;
    }
    List<NodeProcess> running = visit.nodes();
    ClusterPartition moved = visit.oneOf(movable);
    Comparator<NodeId> byVoters = Comparator.comparingLong(node -> votersOn(at, node));
    NodeId from = Collections.min(Roles.voters(moved), byVoters);
    NodeId to = Collections.max(targetsOf(at, moved), byVoters);
    ClusterPartitions partitions = at.node().cluster().partitions();
    PartitionChange end =
        visit.ask(
            at, () -> partitions.move(moved.id(), from, to).thenCompose(partitions::whenDone));
    visit.need(end instanceof PartitionChange.Done, "a move ends as " + end);
    visit.world().runFor(UNTIL_MOVED);
    visit.need(visit.nodes().equals(running), "a node has ended");
    ClusterPartition now = partitions.get(moved.id()).orElseThrow();
    visit.expect(
        Roles.voters(now).contains(to) && !Roles.holds(now, from) && now.plan().isEmpty(),
        "%s was moved from %s to %s, and is now %s".formatted(moved.id(), from, to, now));
    visit.world().count(Visit.counterOf("replica stays after a manual move"));
  }

  /**
   * A node that joins while balancing is off gets no replica, and the coming moves are listed. The
   * stop {@link #spread} must follow, which switches balancing on again.
   */
  void newcomer() {
    NodeProcess at = visit.node();
    // A replacement that waits for another node goes on, even if balancing is off.
    List<NodeId> up = Roles.up(at);
    boolean isReplacing =
        Roles.members(at).stream().flatMap(each -> each.replaces().stream()).anyMatch(up::contains);
    if (joiner == null && !isReplacing && roles.isSettled(at)) {
      joinWithoutBalancing(at);
    }
    if (joiner != null) {
      NodeId node = new NodeId(joiner.nodeId());
      visit.await(node + " is up", () -> Roles.up(at).contains(node));
      Placement coming = visit.ask(at, () -> at.node().cluster().partitions().placement());
      List<String> due = dueMoves(at);
      visit.need(due.isEmpty() || !coming.steps().isEmpty(), coming + " lacks " + due);
    }
  }

  /**
   * A node that has ended meanwhile may have caused a repair, for which balancing is not needed.
   */
  private void joinWithoutBalancing(NodeProcess at) {
    List<NodeProcess> running = visit.nodes();
    int factor = at.node().cluster().replicationFactor();
    balance(at, false);
    Machine machine = join();
    NodeId node = new NodeId(machine.nodeId());
    visit.await(node + " starts", () -> visit.site().serving().contains(machine));
    visit.world().runFor(UNTIL_MOVED);
    visit.need(visit.nodes().containsAll(running), "a node has ended");
    visit.expectEqual("the replication factor", at.node().cluster().replicationFactor(), factor);
    visit.expect(
        at.partitions().stream().noneMatch(each -> Roles.holds(each, node)),
        node + " gets replicas although balancing is off: " + at.partitions());
    visit.world().count(Visit.counterOf("join while balancing is off"));
  }

  private Machine join() {
    Site site = visit.site();
    List<String> contacts = site.serving().stream().map(Machine::rosterEntry).toList();
    joiner = site.addMachine();
    joiner.settings().put("raft-actors.node.join", true);
    joiner.settings().put("raft-actors.node.initial-nodes", contacts);
    site.marks(joiner).add(Site.Mark.JOINER);
    joiner.start();
    return joiner;
  }
}
