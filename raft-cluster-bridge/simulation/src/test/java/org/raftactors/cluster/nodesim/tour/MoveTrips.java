package org.raftactors.cluster.nodesim.tour;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.raftactors.PartitionId;
import org.raftactors.cluster.ClusterChange;
import org.raftactors.cluster.ClusterPartition;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.PartitionChange;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.cluster.internal.map.system.MappedReplica;
import org.raftactors.cluster.internal.map.system.ReplicaRole;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.machine.NodeProcess;

/** The excursions that check how many replicas move at once, and when they move. */
record MoveTrips(Trip trip) {

  private static final List<String> LIMITS =
      List.of("max-moves", "max-moves-into-node", "max-moves-out-of-node");

  /** Two nodes join, and get their shares within one limit that is lowered to a single move. */
  void limits() {
    String limit = LIMITS.get(trip.variant % LIMITS.size());
    trip.set("placement." + limit, 1).prepare(3, 0, 6).start();
    NodeProcess at = trip.first();
    balance(false);
    trip.addJoiner();
    trip.addJoiner();
    trip.start();
    trip.await(
        "the system partition has five voters",
        30,
        () -> votersOf(at.state().map().system()).size() == 5);
    Map<PartitionId, List<NodeId>> resting = new TreeMap<>();
    at.partitions().forEach(each -> resting.put(each.id(), Roles.voters(each)));
    at.state().listen(Runnable::run, (old, map) -> countMoves(map, resting, limit));
    balance(true);
    trip.await(
        "each node has three voters",
        60,
        () ->
            Roles.up(at).stream()
                .allMatch(
                    node ->
                        resting.values().stream().filter(it -> it.contains(node)).count() >= 3));
  }

  private void balance(boolean on) {
    ClusterChange answer = trip.change(trip.first(), partitions -> partitions.balance(on));
    trip.demand(answer instanceof ClusterChange.Accepted, "balancing is not switched: " + answer);
  }

  private static List<NodeId> votersOf(MappedPartition partition) {
    return partition.replicas().stream()
        .filter(each -> each.role() == ReplicaRole.VOTER)
        .map(MappedReplica::node)
        .toList();
  }

  /** The roles of a moving partition are those that the move wants. */
  private void countMoves(ClusterMap map, Map<PartitionId, List<NodeId>> resting, String limit) {
    List<String> counted = new ArrayList<>();
    for (MappedPartition partition : map.partitions().all()) {
      List<NodeId> before = resting.get(partition.id());
      List<NodeId> wanted = votersOf(partition);
      if (partition.move().isEmpty()) {
        resting.put(partition.id(), wanted);
      } else {
        counted.add(LIMITS.get(0));
        wanted.stream()
            .filter(it -> !before.contains(it))
            .forEach(it -> counted.add(LIMITS.get(1) + " " + it));
        before.stream()
            .filter(it -> !wanted.contains(it))
            .forEach(it -> counted.add(LIMITS.get(2) + " " + it));
      }
    }
    counted.removeIf(each -> !each.split(" ", 2)[0].equals(limit));
    if (new HashSet<>(counted).size() < counted.size()) {
      trip.world.fail(Visit.JUDGE, "the open moves exceed a limit of 1: " + counted);
    }
  }

  /** The zones are mended when the hold of a manual move ends, and when a node changes its zone. */
  void hold() {
    trip.set("placement.manual-move-hold", "8s").prepare(4, 3, 1).start();
    NodeProcess at = trip.first();
    ClusterChange answer = trip.visit().ask(at, () -> at.node().cluster().replicate(3));
    trip.demand(answer instanceof ClusterChange.Accepted, "the factor is not set: " + answer);
    awaitThreeZones();
    ClusterPartition partition = at.partitions().get(0);
    NodeId free = new NodeId(Roles.holds(partition, new NodeId("n1")) ? "n4" : "n1");
    long begin = trip.world.now();
    PartitionChange end =
        trip.change(
            at, all -> all.move(partition.id(), new NodeId("n2"), free).thenCompose(all::whenDone));
    trip.demand(end instanceof PartitionChange.Done, "a move ends as " + end);
    trip.keep("the moved replica stays", 7 - trip.since(begin), () -> !hasThreeZones());
    awaitThreeZones();
    Machine moved =
        trip.machines().get(Roles.holds(at.partitions().get(0), new NodeId("n1")) ? 0 : 3);
    moved.settings().put("raft-actors.node.zone", "z2");
    moved.kill();
    trip.start();
    awaitThreeZones();
  }

  private void awaitThreeZones() {
    trip.await("the voters are in three zones", 30, this::hasThreeZones);
  }

  private boolean hasThreeZones() {
    ClusterPartition partition = trip.first().partitions().get(0);
    return partition.plan().isEmpty()
        && partition.replicas().size() == 3
        && Roles.voters(partition).stream().map(trip.roles()::zoneOf).distinct().count() == 3;
  }
}
