package org.raftactors.cluster.internal.map.placement;

import static java.util.Objects.requireNonNull;

import java.util.List;
import java.util.Optional;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.raftactors.PartitionId;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.map.placement.Intent.Obstacle;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedNode;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.cluster.internal.map.system.MappedReplica;
import org.raftactors.cluster.internal.map.system.NodeStanding;
import org.raftactors.cluster.internal.map.system.SystemCommand;

/**
 * Finds reasons to refuse an operator's request although the map allows it: the plan could not end,
 * or would leave keys with fewer copies. These checks come before the proposal, so they may use
 * what one node sees, and they do not affect how the entries of the system partition are applied.
 *
 * @param map allows the command
 * @param sight of the node that took the request
 */
public record Objections(ClusterMap map, Planner.Sight sight) {

  /**
   * A reason to refuse.
   *
   * @param text the problem and its remedy
   */
  public record Objection(Obstacle obstacle, String text) {}

  /** Checks a split, a merge or a move. Other commands meet no objection. */
  public Optional<Objection> to(SystemCommand command) {
    if (command instanceof SystemCommand.PlanSplit split) {
      MappedPartition parent = partition(split.partition());
      return lackOfRoom(
          "the split of " + parent.id(), nodesOf(parent), node -> sight.bytes(parent));
    } else if (command instanceof SystemCommand.PlanMerge merge) {
      List<PartitionId> ids = Stream.of(merge.one(), merge.other()).sorted().toList();
      return toMerge(partition(ids.get(1)), partition(ids.get(0)));
    }
    return command instanceof SystemCommand.Assign assign ? toMove(assign) : Optional.empty();
  }

  private Optional<Objection> toMerge(MappedPartition source, MappedPartition survivor) {
    // The source takes a snapshot. The survivor copies and restores it, and takes a snapshot of
    // both states.
    ToLongFunction<NodeId> needed =
        node ->
            (source.replicaOn(node) == null ? 0 : sight.bytes(source))
                + (survivor.replicaOn(node) == null
                    ? 0
                    : 2 * sight.bytes(source) + sight.storedBytes(source) + sight.bytes(survivor));
    return lackOfRoom(
        "the merge of %s into %s".formatted(source.id(), survivor.id()),
        Stream.concat(nodesOf(survivor), nodesOf(source)),
        needed);
  }

  private Optional<Objection> toMove(SystemCommand.Assign move) {
    MappedPartition partition = partition(move.partition());
    Optional<NodeId> lacking =
        move.add()
            .map(SystemCommand.NewReplica::node)
            .filter(node -> sight.lacks(partition.id(), node));
    if (lacking.isPresent()) {
      return objection(
          Obstacle.NO_NODE,
          "node %s was started without the application '%s' of %s: start it with that application, or choose another node"
              .formatted(lacking.get(), partition.application().orElse(""), partition.id()));
    }
    Occupancy nodes = new Occupancy(map, sight);
    List<NodeId> failing = nodes.failingVoters(partition, null);
    if (!nodes.keepsMajority(partition, null)) {
      return objection(
          Obstacle.NO_MAJORITY,
          "%s cannot change its members without a majority, and its voters on %s are silent, stopping or damaged, or their disks do not work: bring them back, or %s"
              .formatted(
                  partition.id(),
                  failing,
                  partition.part().isPresent()
                      ? "remove its application"
                      : partition.name().isPresent()
                          ? "remove the partition"
                          : "recover the cluster"));
    }
    Optional<MappedReplica> lost =
        Occupancy.voters(partition).stream()
            .filter(voter -> sight.isLost(partition.id(), voter))
            .findFirst();
    if (lost.isPresent()
        && move.remove()
            .map(partition::replica)
            .filter(old -> sight.works(partition.id(), old))
            .isPresent()) {
      return objection(
          Obstacle.UNSETTLED,
          "%s has lost its replica on %s, and the repair goes first: move that replica instead"
              .formatted(partition.id(), lost.get().node()));
    }
    return lackOfRoom(
        "a replica of " + partition.id(),
        move.add().map(SystemCommand.NewReplica::node).stream(),
        node -> nodes.roomNeeded(node, partition));
  }

  /**
   * Checks that a node can leave. Its replicas are given up only if a majority of the remaining
   * voters works, so a node that runs must wait while too many other nodes are silent.
   *
   * @return the problem and its remedy; empty if there is none
   */
  public Optional<String> toLeaving(NodeId leaving) {
    List<NodeId> others =
        map.nodes().stream()
            .filter(node -> node.standing() == NodeStanding.UP && !node.id().equals(leaving))
            .map(MappedNode::id)
            .toList();
    List<NodeId> silent = others.stream().filter(node -> !sight.isPresent(node)).toList();
    MappedNode known = map.node(leaving);
    boolean counts = known != null && known.standing() == NodeStanding.UP;
    return !counts
            || !sight.isPresent(leaving)
            || silent.isEmpty()
            || 2 * silent.size() < others.size()
        ? Optional.empty()
        : Optional.of(
            "node %s runs, and without it only %d of %d nodes would answer, which is no majority: first start or replace the silent nodes %s, or let those leave"
                .formatted(leaving, others.size() - silent.size(), others.size(), silent));
  }

  private Optional<Objection> lackOfRoom(
      String purpose, Stream<NodeId> nodes, ToLongFunction<NodeId> needed) {
    return nodes
        .filter(node -> sight.room(node) <= needed.applyAsLong(node))
        .findFirst()
        .flatMap(
            node ->
                objection(
                    Obstacle.NO_ROOM,
                    "node %s has no room for %s, which needs up to %d bytes there: %d are left beyond min-free-disk and snapshot-min-free-disk. Free disk space there, or use nodes with more room"
                        .formatted(node, purpose, needed.applyAsLong(node), sight.room(node))));
  }

  private static Optional<Objection> objection(Obstacle obstacle, String text) {
    return Optional.of(new Objection(obstacle, text));
  }

  private static Stream<NodeId> nodesOf(MappedPartition partition) {
    return partition.replicas().stream().map(MappedReplica::node);
  }

  private MappedPartition partition(PartitionId id) {
    return requireNonNull(map.partition(id));
  }
}
