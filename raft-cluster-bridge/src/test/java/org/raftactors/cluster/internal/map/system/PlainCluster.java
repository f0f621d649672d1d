package org.raftactors.cluster.internal.map.system;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.raftactors.cluster.NodeId;

/** The rules of nodes, names and settings once more, on plain collections. */
final class PlainCluster {

  /** Effect that a command is to have. */
  enum Effect {
    CHANGE,
    NONE,
    REFUSAL
  }

  final Map<NodeId, MappedNode> nodes = new HashMap<>();
  final Map<Long, String> named = new HashMap<>();
  private final Map<String, String> settings = new HashMap<>();
  private final int ranges;
  private long lastPartition;
  private int level;

  PlainCluster(ClusterMap founded) {
    founded.nodes().forEach(node -> nodes.put(node.id(), node));
    ranges = founded.initialPartitions();
    lastPartition = ranges;
  }

  /**
   * Applies a command of the present version.
   *
   * @param holders nodes that partitions count on
   * @param voters most voters that a partition is to have
   */
  Effect apply(SystemCommand command, Set<NodeId> holders, int voters) {
    if (command instanceof SystemCommand.PutNode put) {
      return put(put.node(), holders, voters);
    } else if (command instanceof SystemCommand.RaiseLevel raise) {
      return raise(raise.level());
    } else if (command instanceof SystemCommand.Create create) {
      return create(create);
    } else if (command instanceof SystemCommand.Remove remove) {
      long id = remove.partition().value();
      if (id <= ranges || id > lastPartition) {
        return Effect.REFUSAL;
      }
      return named.remove(id) == null ? Effect.NONE : Effect.CHANGE;
    } else if (command instanceof SystemCommand.PutSetting put) {
      String before = settings.put(put.key(), put.value());
      return put.value().equals(before == null ? "" : before) ? Effect.NONE : Effect.CHANGE;
    }
    throw new IllegalArgumentException("not modelled: " + command);
  }

  private Effect put(MappedNode node, Set<NodeId> holders, int voters) {
    MappedNode known = nodes.get(node.id());
    boolean allowed;
    if (node.equals(known)) {
      return Effect.NONE;
    } else if (known == null) {
      allowed =
          nodes.values().stream().noneMatch(other -> other.store().equals(node.store()))
              && node.standing() == NodeStanding.JOINING
              && node.level() >= level;
    } else {
      boolean othersLeave =
          nodes.values().stream()
              .anyMatch(
                  other ->
                      other.standing() == NodeStanding.LEAVING && !other.id().equals(node.id()));
      long othersUp =
          nodes.values().stream()
              .filter(other -> other.standing() == NodeStanding.UP && !other.id().equals(node.id()))
              .count();
      boolean begins =
          node.standing() == NodeStanding.LEAVING && known.standing() != NodeStanding.LEAVING;
      allowed =
          !(begins && othersUp < voters)
              && known.store().equals(node.store())
              && known.standing() != NodeStanding.GONE
              && (node.standing() != NodeStanding.JOINING
                  || known.standing() == NodeStanding.JOINING)
              && !(node.standing() == NodeStanding.LEAVING && othersLeave)
              && !(node.standing() == NodeStanding.GONE && holders.contains(node.id()));
    }
    if (allowed) {
      nodes.put(node.id(), node);
    }
    return allowed ? Effect.CHANGE : Effect.REFUSAL;
  }

  private Effect raise(int wanted) {
    if (wanted <= level) {
      return Effect.NONE;
    }
    boolean known =
        nodes.values().stream()
            .allMatch(node -> node.standing() == NodeStanding.GONE || node.level() >= wanted);
    level = known ? wanted : level;
    return known ? Effect.CHANGE : Effect.REFUSAL;
  }

  private Effect create(SystemCommand.Create create) {
    Set<String> names = new HashSet<>(named.values());
    for (SystemCommand.NewPartition partition : create.partitions()) {
      Set<NodeId> seats = new HashSet<>();
      for (SystemCommand.NewReplica replica : partition.replicas()) {
        MappedNode node = nodes.get(replica.node());
        if (node == null || node.standing() != NodeStanding.UP || !seats.add(node.id())) {
          return Effect.REFUSAL;
        }
      }
      if (!names.add(partition.name())) {
        return Effect.REFUSAL;
      }
    }
    create.partitions().forEach(partition -> named.put(++lastPartition, partition.name()));
    return Effect.CHANGE;
  }
}
