package org.raftactors.cluster.internal.map.system;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import org.raftactors.PartitionId;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.support.settings.RosterNode;

/**
 * The small part of the {@link ClusterMap} by which a node finds the others, and the system
 * partition, before it has the map itself. Each node keeps the newest one durably: so a cluster of
 * which all nodes have been stopped finds itself again, also if none of its first nodes is left.
 *
 * @param version of the map
 * @param nodes by id, those that are gone among them
 * @param system the system partition
 * @param holders the nodes that hold voters of other partitions, by id
 * @param level of the cluster; 0 where an earlier release wrote this
 * @param applications the named applications, if there are any. A recovery needs them if the system
 *     partition is lost, since a log does not say which state machine it is for
 * @param inMoves the other nodes that may hold voters, if there are any. During a move, a map says
 *     which roles are wanted, but not which replicas vote
 */
public record Whereabouts(
    long version,
    List<MappedNode> nodes,
    MappedPartition system,
    List<NodeId> holders,
    int level,
    Optional<List<Application>> applications,
    Optional<List<NodeId>> inMoves) {

  /** A named application, whose partitions have consecutive ids. */
  public record Application(String name, int count, long firstPartition) {

    /** Lists the applications of a map that have all their partitions. */
    public static List<Application> in(ClusterMap map) {
      return map.partitions().applications().values().stream()
          .filter(MappedApplication::isWhole)
          .map(
              each ->
                  new Application(each.name(), each.count(), each.partitions().get(0).id().value()))
          .toList();
    }

    /** Tells whether a partition belongs to this application. */
    public boolean has(PartitionId partition) {
      return partition.value() >= firstPartition && partition.value() < firstPartition + count;
    }
  }

  /** Copies the lists. */
  public Whereabouts {
    nodes = List.copyOf(nodes);
    holders = List.copyOf(holders);
  }

  /** Those of a map. */
  public static Whereabouts of(ClusterMap map) {
    List<NodeId> holders = holders(map);
    List<NodeId> inMoves =
        new ArrayList<>(nodesWith(map, (partition, any) -> partition.move().isPresent()));
    inMoves.removeAll(holders);
    return new Whereabouts(
        map.version(),
        map.nodes(),
        map.system(),
        holders,
        map.level(),
        Optional.of(Application.in(map)).filter(all -> !all.isEmpty()),
        Optional.of(List.copyOf(inMoves)).filter(all -> !all.isEmpty()));
  }

  /**
   * The nodes that hold voters, by id. Learners do not count, and neither does a replica that an
   * open move may have added, which begins as a learner. Nodes that leave do not count: a dead one
   * that is being replaced would, beside its successor, and so be missed twice.
   */
  public static List<NodeId> holders(ClusterMap map) {
    return nodesWith(
        map,
        (partition, replica) ->
            replica.role() != ReplicaRole.LEARNER && !mayBeNew(partition, replica));
  }

  private static List<NodeId> nodesWith(
      ClusterMap map, BiPredicate<MappedPartition, MappedReplica> counts) {
    Set<NodeId> holders = new TreeSet<>();
    for (MappedPartition partition : map.partitions().all()) {
      partition.replicas().stream()
          .filter(replica -> counts.test(partition, replica))
          .forEach(replica -> holders.add(replica.node()));
    }
    holders.removeIf(
        holder -> {
          MappedNode node = map.node(holder);
          return node == null || node.standing() != NodeStanding.UP;
        });
    return List.copyOf(holders);
  }

  /** Tells whether an open move may have added a replica, which then begins as a learner. */
  public static boolean mayBeNew(MappedPartition partition, MappedReplica replica) {
    return partition.move().isPresent()
        && replica.id().value() == partition.lastReplica()
        && !partition.genesis().voters().contains(replica.id());
  }

  /** The address of a node; empty if it never belonged to the cluster. */
  Optional<RosterNode> address(NodeId node) {
    return nodes.stream()
        .filter(each -> each.id().equals(node))
        .findFirst()
        .map(each -> new RosterNode(each.id(), each.host(), each.port()));
  }

  /** Returns a copy in which one node has another address. */
  public Whereabouts with(RosterNode moved) {
    List<MappedNode> changed =
        nodes.stream()
            .map(
                each ->
                    each.id().equals(moved.id())
                        ? each.at(moved.host(), moved.port(), each.level())
                        : each)
            .toList();
    return new Whereabouts(version, changed, system, holders, level, applications, inMoves);
  }

  /** Tells whether these name the same, perhaps as of another version. */
  public boolean saysAsMuchAs(Whereabouts other) {
    return level == other.level
        && nodes.equals(other.nodes)
        && system.equals(other.system)
        && holders.equals(other.holders)
        && inMoves.equals(other.inMoves)
        && applications.equals(other.applications);
  }
}
