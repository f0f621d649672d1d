package org.raftactors.cluster.internal.map.placement;

import static org.raftactors.cluster.internal.map.placement.Occupancy.voters;
import static org.raftactors.cluster.internal.map.placement.Occupancy.votersBeside;
import static org.raftactors.cluster.internal.map.system.ReplicaRole.VOTER;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.raftactors.PartitionId;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.map.placement.Intent.Obstacle;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedNode;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.cluster.internal.map.system.MappedReplica;
import org.raftactors.cluster.internal.support.settings.MoveLimits;

/**
 * Plans the moves that nothing forces: over zones first, then towards even numbers of voters. Each
 * spreads a partition further, or keeps its spread and evens out two nodes; so they come to an end.
 *
 * <p>A voter moves if one zone has two more voters of the partition than another zone, or if one
 * node has two more voters than another node. Voters are counted, and their size is ignored. A
 * partition is left alone while it has a {@link Holds hold}, a damaged voter or fewer than three
 * voters, and while the target node or the node of a voter is starting or silent.
 */
final class Rebalancing {

  /** Fewest voters of a partition that moves: with fewer, its quorum would need the newcomer. */
  private static final int SAFE_VOTERS = 3;

  private record Way(NodeId from, NodeId to) {}

  private record Hindrance(Obstacle obstacle, String cause) {}

  private final ClusterMap map;
  private final Planner.Sight sight;
  private final MoveLimits limits;
  private final Occupancy nodes;
  private final List<MappedPartition> movable;
  private final Set<PartitionId> held;

  Rebalancing(
      ClusterMap map,
      Planner.Sight sight,
      MoveLimits limits,
      Occupancy nodes,
      List<MappedPartition> whole) {
    this.map = map;
    this.sight = sight;
    this.limits = limits;
    this.nodes = nodes;
    this.movable = whole.stream().filter(each -> !each.isBusy()).toList();
    this.held = Holds.of(map, sight.now());
  }

  /** The first step, if there is one, behind the waits that were met on the way to it. */
  Stream<Intent> intents() {
    List<Intent> intents = new ArrayList<>();
    if (!nodes.shareZones(map.nodes().stream().map(MappedNode::id).toList())
        || !collect(movable, this::spread, intents)) {
      collect(unevenPairs(), this::evenOut, intents);
    }
    return intents.stream();
  }

  /** Ends at a move that can begin now or soon: a lesser one might have to be taken back. */
  private static <T> boolean collect(
      List<T> candidates, Function<T, Optional<Intent>> rule, List<Intent> intents) {
    for (T candidate : candidates) {
      Optional<Intent> intent = rule.apply(candidate);
      intent.ifPresent(intents::add);
      if (intent.filter(Intent::isImminent).isPresent()) {
        return true;
      }
    }
    return false;
  }

  private Optional<Intent> spread(MappedPartition partition) {
    List<NodeId> voters = votersBeside(partition, null);
    if (!nodes.shareZones(voters)) {
      return Optional.empty();
    }
    NodeId from =
        Collections.max(
            voters,
            Comparator.comparingInt((NodeId node) -> nodes.neighbours(node, voters))
                .thenComparingInt(nodes::load));
    int neighbours = nodes.neighbours(from, voters);

    return nodes.without(partition).stream()
        .filter(node -> !sight.isSuspected(node) && nodes.neighbours(node, voters) < neighbours)
        .min(
            Comparator.comparing((NodeId node) -> !nodes.hasRoom(node, partition))
                .thenComparing(nodes.preference(voters)))
        .map(
            to ->
                move(
                    partition,
                    new Way(from, to),
                    (neighbours + 1) + " of its voters are in zone " + nodes.zone(from)));
  }

  /** Pairs of nodes whose numbers differ by more than one, the widest gap first. */
  private List<Way> unevenPairs() {
    List<Way> ways = new ArrayList<>();
    for (NodeId from : nodes.nodes()) {
      for (NodeId to : nodes.nodes()) {
        if (nodes.load(from) - nodes.load(to) > 1 && !sight.isSuspected(to)) {
          ways.add(new Way(from, to));
        }
      }
    }
    ways.sort(
        Comparator.comparingInt((Way way) -> nodes.load(way.to()) - nodes.load(way.from()))
            .thenComparing(way -> nodes.limit(limits, false, way.from(), way.to()).isPresent())
            .thenComparing(Way::from, Comparator.reverseOrder()));
    return ways;
  }

  private Optional<Intent> evenOut(Way way) {
    String reason =
        "%s has %d voters and %s has %d"
            .formatted(way.from(), nodes.load(way.from()), way.to(), nodes.load(way.to()));
    Intent first = null;
    for (MappedPartition partition : movable) {
      if (fits(partition, way)) {
        Intent intent = move(partition, way, reason);
        if (intent.isImminent()) {
          return Optional.of(intent);
        }
        first = first == null ? intent : first;
      }
    }
    return Optional.ofNullable(first);
  }

  private boolean fits(MappedPartition partition, Way way) {
    MappedReplica old = partition.replicaOn(way.from());
    if (old == null
        || old.role() != VOTER
        || partition.replicaOn(way.to()) != null
        || sight.lacks(partition.id(), way.to())) {
      return false;
    }
    int crowding = 0;
    for (MappedReplica other : partition.replicas()) {
      if (other.role() == VOTER && !other.id().equals(old.id())) {
        String zone = nodes.zone(other.node());
        crowding += !zone.isEmpty() && zone.equals(nodes.zone(way.to())) ? 1 : 0;
        crowding -= !zone.isEmpty() && zone.equals(nodes.zone(way.from())) ? 1 : 0;
      }
    }
    return crowding <= 0;
  }

  private Intent move(MappedPartition partition, Way way, String reason) {
    Hindrance found = hindrance(partition, way);
    return found == null
        ? nodes.move(partition, way.to(), VOTER, partition.replicaOn(way.from()), reason)
        : new Intent.Wait(
            partition.id(),
            "is to move from " + way.from() + " to " + way.to(),
            reason,
            found.obstacle(),
            found.cause());
  }

  private @Nullable Hindrance hindrance(MappedPartition partition, Way way) {
    if (!map.isBalancing()) {
      return new Hindrance(Obstacle.OPERATOR, "balancing is switched off");
    } else if (held.contains(partition.id())) {
      return new Hindrance(Obstacle.OPERATOR, "an operator has moved it a short while ago");
    } else if (map.factorOf(partition) < SAFE_VOTERS) {
      return new Hindrance(
          Obstacle.FEW_VOTERS,
          "with fewer than three voters, a failure during the move could stop it");
    } else if (!nodes.hasRoom(way.to(), partition)) {
      return new Hindrance(Obstacle.NO_ROOM, "the disk of " + way.to() + " has no room for it");
    }
    List<NodeId> involved = votersBeside(partition, null);
    involved.add(way.to());
    return sight
        .unsettled(partition.id(), involved)
        .map(cause -> new Hindrance(Obstacle.UNSETTLED, cause))
        .or(
            () ->
                nodes
                    .limit(limits, false, way.from(), way.to())
                    .map(cause -> new Hindrance(Obstacle.TURN, cause)))
        .orElse(null);
  }
}
