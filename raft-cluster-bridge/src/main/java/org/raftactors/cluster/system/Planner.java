package org.raftactors.cluster.system;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.raftactors.PartitionId;
import org.raftactors.cluster.NodeId;

/**
 * Decides on the next change of the {@link ClusterMap}: which node is taken in or let go, and which
 * replica moves. It goes by the map and by what is seen of the nodes at the moment, and keeps
 * nothing: whoever goes on after a crash comes to the same.
 *
 * <p>Wishes of operators come before repairs, and these before balance. No partition gets fewer
 * voters than its replication factor because a node is silent. A map that nobody has ever changed
 * needs nothing, so a release can be taken back until then.
 */
public final class Planner {

  /** View of the nodes at the moment. */
  public interface Sight {

    /** Tells whether a node can take over replicas: it was heard not long ago. */
    boolean isPresent(NodeId node);

    /** Tells whether a replica was out of order for so long that another is to take its place. */
    boolean isLost(PartitionId partition, MappedReplica replica);

    /** Tells whether some nodes do not reach a node: it gets replicas only if no other one can. */
    default boolean isSuspected(NodeId node) {
      return false;
    }
  }

  /** Most partitions of a small cluster that move at a time, so that clients notice little. */
  private static final int MOST_MOVES = 4;

  /**
   * A larger one has a further move for each so many partitions, else a node needs hours to join.
   */
  private static final int PARTITIONS_PER_MOVE = 256;

  private static final int MOST_FURTHER_MOVES = 28;

  private static final int MOST_SYSTEM_VOTERS = 5;

  /** Fewest voters that a partition may have and still move for balance. */
  private static final int SAFE_VOTERS = 3;

  private final ClusterMap map;
  private final Sight sight;

  /** Number of voters on each node that can take more. Learners stay where they were put. */
  private final Map<NodeId, Integer> loads = new HashMap<>();

  private final long moves;

  private Planner(ClusterMap map, Sight sight) {
    this.map = map;
    this.sight = sight;
    for (MappedNode node : map.nodes()) {
      if (node.standing() == NodeStanding.UP && sight.isPresent(node.id())) {
        loads.put(node.id(), 0);
      }
    }
    long open = 0;
    for (MappedPartition partition : map.partitions().all()) {
      open += partition.move().isPresent() ? 1 : 0;
      for (MappedReplica replica : partition.replicas()) {
        if (replica.role() == ReplicaRole.VOTER) {
          loads.computeIfPresent(replica.node(), (node, count) -> count + 1);
        }
      }
    }
    this.moves = open;
  }

  /** The next command, made for this map and allowed by it; empty if all is as it should be. */
  public static Optional<SystemCommand> next(ClusterMap map, Sight sight) {
    Planner planner = new Planner(map, sight);
    return Stream.<Supplier<Stream<SystemCommand>>>of(
            planner::nodes, planner::systemReplicas, planner::systemVoters, planner::partitions)
        .flatMap(Supplier::get)
        .map(planner::afterItsLevel)
        .filter(command -> after(map, command).version() > map.version())
        .findFirst();
  }

  /** The map as it is after a command that was made for it. */
  public static ClusterMap after(ClusterMap map, SystemCommand command) {
    return SystemMachine.decide(map, command).map();
  }

  /** Members in the log of a partition cannot be read by the first release. */
  private SystemCommand afterItsLevel(SystemCommand command) {
    return command instanceof SystemCommand.Assign && map.level() < ClusterMap.MEMBERS_LEVEL
        ? new SystemCommand.RaiseLevel(map.version(), ClusterMap.MEMBERS_LEVEL)
        : command;
  }

  private Stream<SystemCommand> nodes() {
    return map.nodes().stream().flatMap(node -> next(node).stream()).map(this::put);
  }

  private SystemCommand put(MappedNode node) {
    return new SystemCommand.PutNode(map.version(), node);
  }

  private Optional<MappedNode> next(MappedNode node) {
    return switch (node.standing()) {
      case JOINING ->
          map.system().replicaOn(node.id()) != null && map.system().move().isEmpty()
              ? Optional.of(node.as(NodeStanding.UP))
              : Optional.empty();
      case UP ->
          node.replaces()
              .map(map::node)
              .filter(old -> old.standing() == NodeStanding.UP)
              .map(old -> old.as(NodeStanding.LEAVING));
      // The map refuses while the node is needed, but goes by wanted roles: until a move has ended,
      // a learner of the system partition may still be a voter in its log.
      case LEAVING ->
          map.system().move().isEmpty()
              ? Optional.of(node.as(NodeStanding.GONE))
              : Optional.empty();
      case GONE -> Optional.empty();
    };
  }

  /** Each node has a replica of the system partition: it gets the map by that. */
  private Stream<SystemCommand> systemReplicas() {
    MappedPartition system = map.system();
    if (system.move().isPresent()) {
      return Stream.empty();
    }
    return map.nodes().stream()
        .flatMap(
            node -> {
              MappedReplica replica = system.replicaOn(node.id());
              boolean present = sight.isPresent(node.id());
              if (node.standing() == NodeStanding.GONE) {
                // One that is still there has to hear first that it has left.
                return replica == null || present
                    ? Stream.empty()
                    : Stream.of(assign(system, null, replica));
              }
              if (replica != null
                  && replica.role() == ReplicaRole.LEARNER
                  && present
                  && sight.isLost(system.id(), replica)) {
                return Stream.of(assign(system, add(node.id(), ReplicaRole.LEARNER), replica));
              }
              return replica == null && (present || node.standing() == NodeStanding.JOINING)
                  ? Stream.of(assign(system, add(node.id(), ReplicaRole.LEARNER), null))
                  : Stream.empty();
            });
  }

  private Stream<SystemCommand> systemVoters() {
    MappedPartition system = map.system();
    if (system.move().isPresent()) {
      return Stream.empty();
    }
    List<MappedReplica> voters = voters(system);
    Optional<NodeId> next =
        system.replicas().stream()
            .filter(replica -> replica.role() == ReplicaRole.LEARNER)
            .filter(replica -> !sight.isLost(system.id(), replica))
            .map(MappedReplica::node)
            .filter(loads::containsKey)
            .findFirst();
    int wanted = systemVoters(stayingNodes());
    List<MappedReplica> unfit = voters.stream().filter(voter -> mustLeave(system, voter)).toList();
    int fit = voters.size() - unfit.size();
    long alive =
        voters.stream()
            .filter(voter -> sight.isPresent(voter.node()) && !sight.isLost(system.id(), voter))
            .count();
    if (2 * alive <= voters.size()) {
      return Stream.empty(); // they cannot decide on anything
    }
    for (MappedReplica voter : unfit) {
      if (sight.isLost(system.id(), voter) || !sight.isPresent(voter.node())) {
        return next.isPresent() || voters.size() > wanted
            ? Stream.of(
                assign(system, next.map(node -> add(node, ReplicaRole.VOTER)).orElse(null), voter))
            : renew(system, voter).stream();
      }
    }
    if (next.isPresent() && fit < wanted) {
      return Stream.of(assign(system, add(next.get(), ReplicaRole.VOTER), null));
    }
    // A node that is there goes on to learn: else it would hear of no new map.
    return !unfit.isEmpty() && fit >= wanted
        ? Stream.of(assign(system, add(unfit.get(0).node(), ReplicaRole.LEARNER), null))
        : Stream.empty();
  }

  /** Nodes that are up, without replaced ones: those only wait for their turn to leave. */
  private long stayingNodes() {
    List<MappedNode> up =
        map.nodes().stream().filter(node -> node.standing() == NodeStanding.UP).toList();
    List<NodeId> replaced = up.stream().flatMap(node -> node.replaces().stream()).toList();
    return up.stream().filter(node -> !replaced.contains(node.id())).count();
  }

  /** An odd number: one more would make the loss of as many nodes no easier to bear. */
  private static int systemVoters(long nodes) {
    long most = Math.min(nodes, MOST_SYSTEM_VOTERS);
    return (int) (most % 2 == 0 ? Math.max(1, most - 1) : most);
  }

  private Stream<SystemCommand> partitions() {
    int further = Math.min(MOST_FURTHER_MOVES, map.partitions().all().size() / PARTITIONS_PER_MOVE);
    if (moves >= MOST_MOVES + further) {
      return Stream.empty();
    }
    List<MappedPartition> still =
        map.partitions().all().stream().filter(each -> each.move().isEmpty()).toList();
    Stream<SystemCommand> repairs = still.stream().flatMap(each -> repair(each).stream());
    return moves <= further
        ? Stream.<Supplier<Stream<SystemCommand>>>of(() -> repairs, () -> balance(still))
            .flatMap(Supplier::get)
        : repairs;
  }

  private Optional<SystemCommand> repair(MappedPartition partition) {
    for (MappedReplica replica : partition.replicas()) {
      Optional<SystemCommand> next =
          mustLeave(partition, replica) ? replace(partition, replica) : Optional.empty();
      if (next.isPresent()) {
        return next;
      }
    }
    List<MappedReplica> voters = voters(partition);
    int factor = map.factorOf(partition);
    if (voters.size() < factor) {
      return target(partition).map(node -> assign(partition, add(node, ReplicaRole.VOTER), null));
    }
    return voters.size() > factor
        ? voters.stream()
            // A silent one first: without another one, the rest might be no majority.
            .max(Comparator.comparing(voter -> loads.getOrDefault(voter.node(), Integer.MAX_VALUE)))
            .map(voter -> assign(partition, null, voter))
        : Optional.empty();
  }

  private Optional<SystemCommand> replace(MappedPartition partition, MappedReplica old) {
    if (old.role() == ReplicaRole.LEARNER && loads.containsKey(old.node())) {
      return renew(partition, old); // it is wanted on that node
    }
    Optional<NodeId> target = target(partition);
    if (target.isPresent()) {
      return Optional.of(assign(partition, add(target.get(), old.role()), old));
    } else if (old.role() == ReplicaRole.LEARNER
        || voters(partition).size() > map.factorOf(partition)) {
      return Optional.of(assign(partition, null, old));
    }
    return renew(partition, old);
  }

  /**
   * Replaces a damaged replica on its own node, if that is well. It stops at once, and may be
   * needed again after a repair if the others cannot go on alone.
   */
  private Optional<SystemCommand> renew(MappedPartition partition, MappedReplica old) {
    return loads.containsKey(old.node()) && canGoOnWithout(partition, old)
        ? Optional.of(assign(partition, add(old.node(), old.role()), old))
        : Optional.empty();
  }

  private boolean canGoOnWithout(MappedPartition partition, MappedReplica old) {
    List<MappedReplica> voters = voters(partition);
    long others =
        voters.stream()
            .filter(voter -> !voter.equals(old) && loads.containsKey(voter.node()))
            .filter(voter -> !mustLeave(partition, voter))
            .count();
    return others > voters.size() / 2;
  }

  private boolean mustLeave(MappedPartition partition, MappedReplica replica) {
    MappedNode node = map.node(replica.node());
    return node == null
        || node.standing() == NodeStanding.LEAVING
        || node.standing() == NodeStanding.GONE
        || sight.isLost(partition.id(), replica);
  }

  /** The node with the fewest replicas of those that can take one of this partition. */
  private Optional<NodeId> target(MappedPartition partition) {
    return loads.entrySet().stream()
        .filter(entry -> partition.replicaOn(entry.getKey()) == null)
        .min(
            Map.Entry.<NodeId, Integer>comparingByKey(Comparator.comparing(sight::isSuspected))
                .thenComparing(Map.Entry.comparingByValue())
                .thenComparing(Map.Entry.comparingByKey()))
        .map(Map.Entry::getKey);
  }

  /** From the node with the most replicas to the one with the fewest, until they are about even. */
  private Stream<SystemCommand> balance(List<MappedPartition> still) {
    Comparator<Map.Entry<NodeId, Integer>> order =
        Map.Entry.<NodeId, Integer>comparingByValue().thenComparing(Map.Entry.comparingByKey());
    Optional<Map.Entry<NodeId, Integer>> most = loads.entrySet().stream().max(order);
    Optional<Map.Entry<NodeId, Integer>> fewest =
        loads.entrySet().stream().filter(entry -> !sight.isSuspected(entry.getKey())).min(order);
    if (most.isEmpty() || fewest.isEmpty() || most.get().getValue() - fewest.get().getValue() < 2) {
      return Stream.empty();
    }
    NodeId from = most.get().getKey();
    NodeId to = fewest.get().getKey();
    return still.stream()
        .filter(
            partition -> partition.replicaOn(to) == null && voters(partition).size() >= SAFE_VOTERS)
        .flatMap(
            partition -> {
              MappedReplica old = partition.replicaOn(from);
              return old == null || old.role() != ReplicaRole.VOTER
                  ? Stream.empty()
                  : Stream.of(assign(partition, add(to, old.role()), old));
            });
  }

  private static List<MappedReplica> voters(MappedPartition partition) {
    return partition.replicas().stream()
        .filter(replica -> replica.role() == ReplicaRole.VOTER)
        .toList();
  }

  private static SystemCommand.NewReplica add(NodeId node, ReplicaRole role) {
    return new SystemCommand.NewReplica(node, role);
  }

  private SystemCommand assign(
      MappedPartition partition,
      SystemCommand.@Nullable NewReplica added,
      @Nullable MappedReplica removed) {
    return new SystemCommand.Assign(
        map.version(),
        partition.id(),
        Optional.ofNullable(added),
        Optional.ofNullable(removed).map(MappedReplica::id));
  }
}
