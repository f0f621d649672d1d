package org.raftactors.cluster.internal.map.placement;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.raftactors.PartitionId;
import org.raftactors.PartitionStatus;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedNode;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.cluster.internal.map.system.MappedReplica;
import org.raftactors.cluster.internal.map.system.Move;
import org.raftactors.cluster.internal.map.system.NodeStanding;
import org.raftactors.cluster.internal.map.system.ReplicaRole;
import org.raftactors.cluster.internal.map.system.SystemCommand;
import org.raftactors.cluster.internal.map.system.SystemMachine;
import org.raftactors.cluster.internal.support.disk.DiskVerdict;
import org.raftactors.cluster.internal.support.settings.MoveLimits;

/**
 * Decides on the next change of the {@link ClusterMap}: which node is taken in or let go, and which
 * replica moves. It goes by the map and by what is seen of the nodes at the moment, and keeps
 * nothing: whoever goes on after a crash comes to the same.
 *
 * <p>The order is: nodes, {@link SystemPlacement}, {@link Repairs}, {@link Rebalancing}. A map that
 * nobody has ever changed needs nothing, so a release can be taken back until then.
 */
public final class Planner {

  /** View of the nodes at the moment. */
  public interface Sight {

    /** Tells whether a node was heard not long ago. */
    boolean isPresent(NodeId node);

    /** Tells whether a replica was out of order for so long that another is to take its place. */
    boolean isLost(PartitionId partition, MappedReplica replica);

    /**
     * Tells whether some nodes do not reach a node, or its disk is slow. Such a node gets replicas
     * only if no other node can take them.
     */
    default boolean isSuspected(NodeId node) {
      return false;
    }

    /** Tells whether nothing is known against the network between two nodes. */
    default boolean areConnected(NodeId one, NodeId other) {
      return true;
    }

    /** Returns the verdict of a node on its disk. */
    default DiskVerdict disk(NodeId node) {
      return DiskVerdict.GOOD;
    }

    /** Tells whether a node's disk has been full for so long that its voters should move. */
    default boolean staysFull(NodeId node) {
      return false;
    }

    /** Tells whether a node's disk has hung for so short a time that it may only be busy. */
    default boolean hangsBriefly(NodeId node) {
      return false;
    }

    /** Tells whether a node has begun to stop. */
    default boolean isStopping(NodeId node) {
      return false;
    }

    /** Tells whether a node is heard, goes on running, and has a disk that is not broken. */
    default boolean isWorking(NodeId node) {
      return isPresent(node) && !isStopping(node) && !disk(node).isBroken();
    }

    /** Tells whether a node has answered the last poll, or is not expected to. */
    default boolean hasReported(NodeId node) {
      return true;
    }

    /** Tells how the open move of a partition gets on, given the latest status of its leader. */
    default MoveProgress progress(MappedPartition partition, PartitionStatus leader) {
      return MoveProgress.atFirstSight(leader);
    }

    /** Returns how often a new voter of a partition has made no progress on a node. */
    default int failures(PartitionId partition, NodeId node) {
      return 0;
    }

    /** Tells whether a replica is out of order, for however short a time. */
    default boolean isDamaged(PartitionId partition, NodeId node) {
      return false;
    }

    /** Tells whether a node was started without the named application of a partition. */
    default boolean lacks(PartitionId partition, NodeId node) {
      return false;
    }

    /** Tells whether a replica takes part in its partition, as far as is known. */
    default boolean works(PartitionId partition, MappedReplica replica) {
      return isWorking(replica.node())
          && !isDamaged(partition, replica.node())
          && !lacks(partition, replica.node())
          && !isLost(partition, replica);
    }

    /** Tells whether a node has run out of room for a voter that it is to have after a move. */
    default boolean hasRunOutOfRoom(Move move, NodeId node) {
      return false;
    }

    /** Tells whether the nodes have been asked for their room since a move began. */
    default boolean wasPolledDuring(Move move) {
      return true;
    }

    /** Tells whether a node is known to have finished its start. */
    default boolean hasStarted(NodeId node) {
      return true;
    }

    /**
     * Tells whether the planning node has stored that a node is leaving. Until then, the planning
     * node would wait for an answer from that node at its next start, so that node must not end.
     */
    default boolean isNotedAsLeaving(NodeId node) {
      return true;
    }

    /** Bytes that a node's disk can still take; the highest value if that is unknown. */
    default long room(NodeId node) {
      return Long.MAX_VALUE;
    }

    /** Bytes that a new replica of a partition would receive, as far as they are known. */
    default long bytes(MappedPartition partition) {
      return 0;
    }

    /** Bytes that a replica's state machine keeps on disk, beside its snapshots and its log. */
    default long storedBytes(MappedPartition partition) {
      return 0;
    }

    /** The time by which {@link Holds} end. */
    default Instant now() {
      return Instant.EPOCH;
    }

    /** Names a reason, at one of these nodes, to put off a change that nothing forces. */
    default Optional<String> unsettled(PartitionId partition, List<NodeId> nodes) {
      for (NodeId node : nodes) {
        if (!isPresent(node)) {
          return Optional.of(node + " is silent");
        } else if (!isWorking(node)) {
          return Optional.of(node + " " + (isStopping(node) ? "is stopping" : disk(node).text()));
        } else if (isDamaged(partition, node)) {
          return Optional.of("its replica on " + node + " is damaged");
        } else if (lacks(partition, node)) {
          return Optional.of(node + " was started without its application");
        } else if (!hasStarted(node)) {
          return Optional.of(node + " has not reported that it has started");
        }
      }
      return Optional.empty();
    }
  }

  /**
   * Most changes that are passed over since it is not their turn. Theirs comes before that of the
   * rest.
   */
  private static final int MOST_PASSED = 256;

  private final ClusterMap map;

  private Planner(ClusterMap map) {
    this.map = map;
  }

  /** The command of the next step, if any number of replicas may move at a time. */
  public static Optional<SystemCommand> next(ClusterMap map, Sight sight) {
    return step(map, sight, MoveLimits.NONE).map(Intent.Step::command);
  }

  /** The next step, made for this map and allowed by it; empty if none can be taken now. */
  public static Optional<Intent.Step> step(ClusterMap map, Sight sight, MoveLimits limits) {
    return intents(map, sight, limits)
        .filter(Intent::isImminent)
        .filter(
            each ->
                !(each instanceof Intent.Step step)
                    || after(map, step.command()).version() > map.version())
        .limit(MOST_PASSED)
        .filter(Intent.Step.class::isInstance)
        .map(Intent.Step.class::cast)
        .findFirst();
  }

  /** Lists the changes that cannot begin, the most urgent first. */
  public static List<Intent.Wait> waits(ClusterMap map, Sight sight, MoveLimits limits) {
    return intents(map, sight, limits)
        .filter(Intent.Wait.class::isInstance)
        .map(Intent.Wait.class::cast)
        .toList();
  }

  /**
   * Chooses the first voters of new partitions.
   *
   * @param partitions their number
   * @param factor 0 for that of the cluster
   * @return for each of them; fewer than the factor if too few nodes are up and have room
   */
  public static List<List<SystemCommand.NewReplica>> founders(
      ClusterMap map, Sight sight, int partitions, int factor) {
    Occupancy nodes = new Occupancy(map, sight);
    List<NodeId> able = nodes.nodes().stream().filter(node -> sight.room(node) > 0).toList();
    int voters = Math.min(able.size(), factor == 0 ? map.replicationFactor() : factor);
    List<List<SystemCommand.NewReplica>> all = new ArrayList<>();
    while (all.size() < partitions) {
      List<NodeId> chosen = new ArrayList<>();
      while (chosen.size() < voters) {
        chosen.add(
            able.stream()
                .filter(node -> !chosen.contains(node))
                .min(nodes.preference(chosen))
                .orElseThrow());
      }
      chosen.forEach(nodes::addVoter);
      all.add(
          chosen.stream()
              .sorted()
              .map(node -> new SystemCommand.NewReplica(node, ReplicaRole.VOTER))
              .toList());
    }
    return all;
  }

  /** The map as it is after a command that was made for it. */
  public static ClusterMap after(ClusterMap map, SystemCommand command) {
    return SystemMachine.decide(map, command).map();
  }

  private static Stream<Intent> intents(ClusterMap map, Sight sight, MoveLimits limits) {
    Planner planner = new Planner(map);
    Occupancy nodes = new Occupancy(map, sight);
    Repairs repairs = new Repairs(map, sight, limits, nodes);
    return Stream.<Supplier<Stream<Intent>>>of(
            () -> planner.nodes(sight),
            new SystemPlacement(map, sight, nodes)::intents,
            repairs::intents,
            () -> new Rebalancing(map, sight, limits, nodes, repairs.whole()).intents())
        .flatMap(Supplier::get);
  }

  private Stream<Intent> nodes(Sight sight) {
    return map.nodes().stream().flatMap(node -> next(node, sight).stream()).map(this::put);
  }

  private Intent put(MappedNode node) {
    String reason =
        node.standing() == NodeStanding.UP
            ? "it follows the map"
            : node.standing() == NodeStanding.GONE
                ? "no partition needs it"
                : "another node takes its place";
    return new Intent.Step(new SystemCommand.PutNode(map.version(), node), reason);
  }

  private Optional<MappedNode> next(MappedNode node, Sight sight) {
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
          map.system().move().isEmpty() && sight.isNotedAsLeaving(node.id())
              ? Optional.of(node.as(NodeStanding.GONE))
              : Optional.empty();
      case GONE -> Optional.empty();
    };
  }
}
