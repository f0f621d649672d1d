package org.raftactors.cluster.internal.map.placement;

import static org.raftactors.cluster.internal.map.placement.Occupancy.voters;
import static org.raftactors.cluster.internal.map.placement.Occupancy.votersBeside;
import static org.raftactors.cluster.internal.map.system.ReplicaRole.LEARNER;
import static org.raftactors.cluster.internal.map.system.ReplicaRole.VOTER;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.map.placement.Intent.Obstacle;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedNode;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.cluster.internal.map.system.MappedReplica;
import org.raftactors.cluster.internal.support.settings.MoveLimits;

/**
 * Plans the moves that give each partition as many voters as its replication factor says, on nodes
 * that stay. None gets fewer than that because a node is silent.
 *
 * <p>The most urgent move replaces a replica that has been damaged, whose node has been silent, or
 * whose disk has hung or failed, for {@code repair-after}. Next come a missing voter, a voter on a
 * node that is leaving, and a surplus voter. Last comes a voter whose disk has been full for {@code
 * repair-after}. A learner that the application has added is promoted only if the partition lacks a
 * voter and no other node can take one.
 */
final class Repairs {

  /** Needs of a partition, the most urgent first. */
  private enum Need {
    LOST,
    MISSING,
    LEAVING,
    SURPLUS,
    FULL,
    NONE
  }

  private final ClusterMap map;
  private final Planner.Sight sight;
  private final MoveLimits limits;
  private final Occupancy nodes;
  private final List<MappedPartition> whole = new ArrayList<>();
  private final List<MappedPartition> needy = new ArrayList<>();

  Repairs(ClusterMap map, Planner.Sight sight, MoveLimits limits, Occupancy nodes) {
    this.map = map;
    this.sight = sight;
    this.limits = limits;
    this.nodes = nodes;
    map.partitions().all().stream()
        .filter(each -> each.move().isEmpty() && !each.isRetired())
        .collect(Collectors.groupingBy(this::need, TreeMap::new, Collectors.toList()))
        .forEach((need, partitions) -> (need == Need.NONE ? whole : needy).addAll(partitions));
  }

  Stream<Intent> intents() {
    return needy.stream().flatMap(each -> repair(each).stream());
  }

  /** The partitions that do not move, and have all that they need. */
  List<MappedPartition> whole() {
    return whole;
  }

  private Need need(MappedPartition partition) {
    int surplus = -map.factorOf(partition);
    boolean leaves = false;
    for (MappedReplica replica : partition.replicas()) {
      surplus += replica.role() == VOTER ? 1 : 0;
      if (nodes.mustLeave(partition, replica)) {
        if (!nodes.isWell(partition, replica)) {
          return Need.LOST;
        }
        leaves = true;
      }
    }
    if (surplus < 0) {
      return Need.MISSING;
    } else if (leaves || surplus > 0) {
      return leaves ? Need.LEAVING : Need.SURPLUS;
    }
    return offAFullDisk(partition).isPresent() ? Need.FULL : Need.NONE;
  }

  /** A voter on a full disk still votes and keeps its data, so it moves only to a free node. */
  private Optional<Intent> offAFullDisk(MappedPartition partition) {
    for (MappedReplica replica : partition.replicas()) {
      if (replica.role() == VOTER && sight.staysFull(replica.node())) {
        return toFreeNode(
            partition,
            replica,
            replica.node() + " has had a full disk for longer than repair-after");
      }
    }
    return Optional.empty();
  }

  /** The first step that can be taken, else the first wait. */
  private Optional<Intent> repair(MappedPartition partition) {
    List<Intent> intents = new ArrayList<>();
    partition.replicas().stream()
        .filter(replica -> nodes.mustLeave(partition, replica))
        .sorted(
            Comparator.comparing((MappedReplica replica) -> nodes.isWell(partition, replica))
                // Of two voters that do not work, the operator waits for the leaving voter.
                .thenComparing(replica -> !nodes.isLeaving(replica.node())))
        .forEach(replica -> intents.add(replace(partition, replica)));
    int voters = voters(partition).size();
    int factor = map.factorOf(partition);
    String reason =
        "its replication factor is "
            + factor
            + " and it has "
            + voters
            + (voters == 1 ? " voter" : " voters");
    if (voters < factor) {
      intents.add(
          toFreeNode(partition, null, reason)
              .or(() -> toLearner(partition, null, reason))
              .orElseGet(() -> noTarget(partition, null, reason)));
    } else if (voters > factor && intents.isEmpty()) {
      intents.add(move(partition, null, surplus(partition), reason));
    } else if (intents.isEmpty()) {
      return offAFullDisk(partition);
    }
    return intents.stream().min(Comparator.comparing(Intent.Wait.class::isInstance));
  }

  /** The least able voter goes first: without another voter, the rest might be no majority. */
  private MappedReplica surplus(MappedPartition partition) {
    List<NodeId> all = votersBeside(partition, null);
    return Collections.max(
        voters(partition),
        Comparator.comparing((MappedReplica voter) -> !sight.isPresent(voter.node()))
            .thenComparing(voter -> sight.lacks(partition.id(), voter.node()))
            .thenComparing(voter -> sight.isDamaged(partition.id(), voter.node()))
            .thenComparing(
                voter -> Ability.of(partition.id(), voter, sight), Comparator.reverseOrder())
            .thenComparingInt(voter -> nodes.neighbours(voter.node(), all))
            .thenComparingInt(voter -> nodes.load(voter.node())));
  }

  private Intent replace(MappedPartition partition, MappedReplica old) {
    String reason = nodes.whyLeaving(partition, old);
    if (old.role() == LEARNER
        && nodes.nodes().contains(old.node())
        && !sight.lacks(partition.id(), old.node())) {
      // It is wanted on that node.
      return renew(partition, old, reason)
          .orElseGet(
              () -> waits(partition, old, reason, Obstacle.TURN, "its voters are replaced first"));
    }
    // A voter that is not needed would only wait for a copy on a node that is unfit for it.
    boolean isSurplus =
        voters(partition).size() > map.factorOf(partition) && nodes.keepsMajority(partition, old);
    Optional<Intent> moved =
        isSurplus
                && old.role() == VOTER
                && nodes.without(partition).stream().allMatch(sight::isSuspected)
            ? Optional.empty()
            : toFreeNode(partition, old, reason);
    if (moved.isPresent()) {
      return moved.get();
    } else if (old.role() == LEARNER || voters(partition).size() > map.factorOf(partition)) {
      return move(partition, null, old, reason);
    }
    return renew(partition, old, reason)
        .or(() -> toLearner(partition, old, reason))
        .orElseGet(() -> noTarget(partition, old, reason));
  }

  private Optional<Intent> renew(MappedPartition partition, MappedReplica old, String reason) {
    return nodes.canRenew(partition, old)
        ? Optional.of(move(partition, old.node(), old, reason))
        : Optional.empty();
  }

  private Optional<Intent> toFreeNode(
      MappedPartition partition, @Nullable MappedReplica old, String reason) {
    return nodes.without(partition).stream()
        .filter(node -> nodes.hasRoom(node, partition))
        .min(nodes.preference(partition, votersBeside(partition, old)))
        .map(node -> move(partition, node, old, reason));
  }

  /** The last resort. As a voter, the replica still does all that it was put there for. */
  private Optional<Intent> toLearner(
      MappedPartition partition, @Nullable MappedReplica old, String reason) {
    return partition.replicas().stream()
        .filter(each -> each.role() == LEARNER && nodes.isWell(partition, each))
        .map(MappedReplica::node)
        .filter(node -> nodes.nodes().contains(node) && sight.room(node) > 0)
        .min(nodes.preference(partition, votersBeside(partition, old)))
        .map(
            node ->
                move(
                    partition,
                    node,
                    old,
                    reason + ", and only the learner on " + node + " can become a voter"));
  }

  private Intent noTarget(MappedPartition partition, @Nullable MappedReplica old, String reason) {
    List<NodeId> full = nodes.without(partition);
    String none =
        partition
            .application()
            .map("no other node that runs the application '%s' is up"::formatted)
            .orElse("no other node is up to take one");
    String broken =
        map.nodes().stream()
            .map(MappedNode::id)
            .filter(
                node ->
                    partition.replicaOn(node) == null
                        && sight.isPresent(node)
                        && sight.disk(node).isBroken())
            .map(node -> " (%s %s)".formatted(node, sight.disk(node).text()))
            .findFirst()
            .orElse("");
    return full.isEmpty()
        ? waits(partition, old, reason, Obstacle.NO_NODE, none + broken)
        : waits(
            partition, old, reason, Obstacle.NO_ROOM, "no disk of " + full + " has room for it");
  }

  private Intent move(
      MappedPartition partition, @Nullable NodeId to, @Nullable MappedReplica old, String reason) {
    if (!nodes.hasMajority(partition)) {
      return waits(
          partition,
          old,
          reason,
          Obstacle.NO_MAJORITY,
          "too few of its voters work to change its members");
    } else if (to == null
        && old != null
        && old.role() == VOTER
        && !nodes.keepsMajority(partition, old)) {
      return nodes.awaitMajority(partition, old, reason);
    }
    return partition
        .plan()
        .map(plan -> plan.title() + " is open")
        .or(() -> nodes.limit(limits, true, old == null ? null : old.node(), to))
        .map(cause -> waits(partition, old, reason, Obstacle.TURN, cause))
        .orElseGet(() -> nodes.move(partition, to, old == null ? VOTER : old.role(), old, reason));
  }

  private static Intent waits(
      MappedPartition partition,
      @Nullable MappedReplica old,
      String reason,
      Obstacle obstacle,
      String cause) {
    String wish =
        old == null ? "is to get another voter" : "is to give up its replica on " + old.node();
    return new Intent.Wait(partition.id(), wish, reason, obstacle, cause);
  }
}
