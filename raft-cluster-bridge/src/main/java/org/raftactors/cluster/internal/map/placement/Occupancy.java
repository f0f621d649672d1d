package org.raftactors.cluster.internal.map.placement;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedNode;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.cluster.internal.map.system.MappedReplica;
import org.raftactors.cluster.internal.map.system.NodeStanding;
import org.raftactors.cluster.internal.map.system.ReplicaRole;
import org.raftactors.cluster.internal.map.system.SystemCommand;
import org.raftactors.cluster.internal.support.settings.MoveLimits;

/** Voters, zones, disk room and open moves of the nodes: counted once for all rules of one plan. */
final class Occupancy {

  /** Each limit grows by one for so many partitions, else a node needs hours to join. */
  private static final int PARTITIONS_PER_MOVE = 256;

  private static final int MOST_FURTHER_MOVES = 28;

  /** A replica keeps a snapshot while it writes the next. */
  private static final int COPIES_ON_DISK = 2;

  private final ClusterMap map;
  private final Planner.Sight sight;

  /** Number of voters on each node that can take more. Learners stay where they were put. */
  private final Map<NodeId, Integer> loads = new LinkedHashMap<>();

  private final Map<NodeId, String> zones = new HashMap<>();
  private final Map<NodeId, Integer> arriving = new HashMap<>();
  private final Map<NodeId, Long> arrivingBytes = new HashMap<>();
  private final Map<NodeId, Integer> departing = new HashMap<>();
  private final Set<NodeId> staying = new HashSet<>();
  private int moves;

  Occupancy(ClusterMap map, Planner.Sight sight) {
    this.map = map;
    this.sight = sight;
    for (MappedNode node : map.nodes()) {
      if (node.standing() == NodeStanding.UP && sight.isWorking(node.id())) {
        loads.put(node.id(), 0);
      }
      if (node.standing() == NodeStanding.UP || node.standing() == NodeStanding.JOINING) {
        staying.add(node.id());
      }
      if (!node.zone().isEmpty()) {
        zones.put(node.id(), node.zone());
      }
    }
    for (MappedPartition partition : map.partitions().all()) {
      for (MappedReplica replica : partition.replicas()) {
        if (replica.role() == ReplicaRole.VOTER && !partition.isRetired()) {
          addVoter(replica.node());
        }
      }
    }
    map.partitions().moving().forEach(this::countMove);
  }

  /**
   * A move that cannot go on takes nobody's turn. The map does not say which replica is new, so a
   * mere removal may count against the node of the youngest one.
   */
  private void countMove(MappedPartition partition) {
    MappedReplica youngest = partition.replicas().get(partition.replicas().size() - 1);
    boolean arrives =
        youngest.role() != ReplicaRole.LEAVING && !partition.genesis().isFounder(youngest.id());
    if (!hasMajority(partition) || (arrives && !isWell(partition, youngest))) {
      return;
    }
    moves++;
    if (arrives) {
      arriving.merge(youngest.node(), 1, Integer::sum);
      arrivingBytes.merge(youngest.node(), bytesOnDisk(partition), Long::sum);
    }
    partition.replicas().stream()
        .filter(each -> each.role() == ReplicaRole.LEAVING && isWell(partition, each))
        .forEach(each -> departing.merge(each.node(), 1, Integer::sum));
  }

  void addVoter(NodeId node) {
    loads.computeIfPresent(node, (same, count) -> count + 1);
  }

  /** The nodes that are up and working, by id. */
  Set<NodeId> nodes() {
    return loads.keySet();
  }

  /** Number of voters on a node; higher than any other if the node can take none. */
  int load(NodeId node) {
    return loads.getOrDefault(node, Integer.MAX_VALUE);
  }

  String zone(NodeId node) {
    return zones.getOrDefault(node, "");
  }

  /** Number of other nodes among these that share the zone of a node. */
  int neighbours(NodeId node, List<NodeId> among) {
    String zone = zones.get(node);
    int count = 0;
    for (NodeId other : among) {
      count += zone != null && !other.equals(node) && zone.equals(zones.get(other)) ? 1 : 0;
    }
    return count;
  }

  /** Tells whether two of these nodes are in one zone. */
  boolean shareZones(List<NodeId> among) {
    Set<String> seen = new HashSet<>();
    for (NodeId node : among) {
      String zone = zones.get(node);
      if (zone != null && !seen.add(zone)) {
        return true;
      }
    }
    return false;
  }

  /** Orders nodes by their fitness for a voter beside others, the best first. */
  Comparator<NodeId> preference(List<NodeId> others) {
    return Comparator.comparing(sight::isSuspected)
        .thenComparingInt(node -> neighbours(node, others))
        .thenComparingInt(this::load)
        .thenComparing(Comparator.naturalOrder());
  }

  /** The same for an existing partition, which first tries the nodes where no move has failed. */
  Comparator<NodeId> preference(MappedPartition partition, List<NodeId> others) {
    return Comparator.comparingInt((NodeId node) -> sight.failures(partition.id(), node))
        .thenComparing(preference(others));
  }

  /** The nodes that can take a replica of a partition, and have none. */
  List<NodeId> without(MappedPartition partition) {
    return nodes().stream()
        .filter(node -> partition.replicaOn(node) == null && !sight.lacks(partition.id(), node))
        .toList();
  }

  boolean hasRoom(NodeId node, MappedPartition partition) {
    return sight.room(node) > roomNeeded(node, partition);
  }

  /** Bytes that a node needs for a new replica, and for those that are on their way to it. */
  long roomNeeded(NodeId node, MappedPartition partition) {
    return bytesOnDisk(partition) + arrivingBytes.getOrDefault(node, 0L);
  }

  private long bytesOnDisk(MappedPartition partition) {
    return COPIES_ON_DISK * sight.bytes(partition) + sight.storedBytes(partition);
  }

  /**
   * Names the limit that another move would exceed.
   *
   * @param urgent true for repairs and departures, which have twice the limits
   */
  Optional<String> limit(
      MoveLimits limits, boolean urgent, @Nullable NodeId from, @Nullable NodeId to) {
    int further = Math.min(MOST_FURTHER_MOVES, map.partitions().all().size() / PARTITIONS_PER_MOVE);
    long factor = urgent ? 2 : 1;
    if (moves >= factor * limits.inCluster() + further) {
      return Optional.of("the moves under way are at the limit for the cluster, " + moves);
    } else if (arriving.getOrDefault(to, 0) >= factor * limits.intoNode() + further) {
      return Optional.of("the moves to " + to + " are at their limit, " + arriving.get(to));
    }
    return departing.getOrDefault(from, 0) >= factor * limits.outOfNode() + further
        ? Optional.of("the moves from " + from + " are at their limit, " + departing.get(from))
        : Optional.empty();
  }

  boolean isWell(MappedPartition partition, MappedReplica replica) {
    return sight.isWorking(replica.node())
        && !sight.lacks(partition.id(), replica.node())
        && !sight.isLost(partition.id(), replica);
  }

  boolean hasMajority(MappedPartition partition) {
    int margin = 0;
    for (MappedReplica replica : partition.replicas()) {
      if (replica.role() != ReplicaRole.LEARNER) {
        margin += isWell(partition, replica) ? 1 : -1;
      }
    }
    return margin > 0;
  }

  /** The nodes of the voters that do not work, not counting one voter. */
  List<NodeId> failingVoters(MappedPartition partition, @Nullable MappedReplica old) {
    return voters(partition).stream()
        .filter(voter -> !voter.equals(old) && !sight.works(partition.id(), voter))
        .map(MappedReplica::node)
        .toList();
  }

  /** Tells whether a majority of the voters works without one voter. A leader insists on that. */
  boolean keepsMajority(MappedPartition partition, @Nullable MappedReplica old) {
    return 2 * failingVoters(partition, old).size() < votersBeside(partition, old).size();
  }

  /** The wait of a change that takes a voter away, and would leave no working majority. */
  Intent.Wait awaitMajority(MappedPartition partition, MappedReplica old, String reason) {
    return new Intent.Wait(
        partition.id(),
        "is to give up its voter on " + old.node(),
        reason,
        Intent.Obstacle.NO_MAJORITY,
        "the other voters would be no majority while those on %s do not work%s"
            .formatted(
                failingVoters(partition, old),
                sight
                    .unsettled(partition.id(), failingVoters(partition, old))
                    .map(" (%s)"::formatted)
                    .orElse("")));
  }

  boolean mustLeave(MappedPartition partition, MappedReplica replica) {
    return isLeaving(replica.node()) || sight.isLost(partition.id(), replica);
  }

  /** The reason why a replica {@link #mustLeave}. */
  String whyLeaving(MappedPartition partition, MappedReplica replica) {
    if (isLeaving(replica.node())) {
      return replica.node() + " leaves the cluster";
    } else if (sight.lacks(partition.id(), replica.node())) {
      return replica.node() + " has lacked its application for longer than repair-after";
    } else if (sight.isPresent(replica.node()) && sight.disk(replica.node()).isBroken()) {
      return replica.node() + " " + sight.disk(replica.node()).text();
    }
    return sight.isPresent(replica.node())
        ? "its replica on " + replica.node() + " is damaged"
        : replica.node() + " has been silent for longer than repair-after";
  }

  boolean isLeaving(NodeId id) {
    return !staying.contains(id);
  }

  /**
   * Tells whether a damaged replica can be replaced on its own node. It stops at once, and may be
   * needed again after a repair if the others cannot go on alone.
   */
  boolean canRenew(MappedPartition partition, MappedReplica old) {
    List<MappedReplica> voters = voters(partition);
    long others =
        voters.stream()
            .filter(voter -> !voter.equals(old) && loads.containsKey(voter.node()))
            .filter(voter -> !mustLeave(partition, voter))
            .filter(voter -> Ability.of(partition.id(), voter, sight).stores())
            .count();
    return loads.containsKey(old.node())
        && !sight.lacks(partition.id(), old.node())
        && others > voters.size() / 2;
  }

  /** A move that gives a node a role in a partition, removes a replica, or both. */
  Intent.Step move(
      MappedPartition partition,
      @Nullable NodeId to,
      ReplicaRole role,
      @Nullable MappedReplica removed,
      String reason) {
    return new Intent.Step(
        new SystemCommand.Assign(
            map.version(),
            partition.id(),
            Optional.ofNullable(to).map(node -> new SystemCommand.NewReplica(node, role)),
            Optional.ofNullable(removed).map(MappedReplica::id)),
        reason);
  }

  static List<MappedReplica> voters(MappedPartition partition) {
    return partition.replicas().stream().filter(each -> each.role() == ReplicaRole.VOTER).toList();
  }

  /** The nodes of all voters but one. */
  static List<NodeId> votersBeside(MappedPartition partition, @Nullable MappedReplica old) {
    List<NodeId> nodes = new ArrayList<>();
    for (MappedReplica replica : partition.replicas()) {
      if (replica.role() == ReplicaRole.VOTER && !replica.equals(old)) {
        nodes.add(replica.node());
      }
    }
    return nodes;
  }
}
