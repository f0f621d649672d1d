package org.raftactors.cluster.internal.map.system;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.map.system.SystemAnswer.Reason;

/** Decides on commands that concern nodes. */
final class NodeRules {

  /** Most nodes that a cluster may ever have had: those that are gone stay in the map. */
  static final int MOST_NODES = 100_000;

  /** Longest text of a node's host, store id or zone. */
  static final int LONGEST_TEXT = 255;

  private NodeRules() {}

  /** Changes a node and the replication factor, or neither. */
  static Decision put(ClusterMap map, MappedNode node, int factor) {
    Decision tuned = SettingRules.put(map, SettingRules.REPLICATION_FACTOR, String.valueOf(factor));
    Decision both = put(tuned.map(), node);
    boolean isRefused =
        tuned.answer() instanceof SystemAnswer.Refused
            || both.answer() instanceof SystemAnswer.Refused;
    if (isRefused) {
      SystemAnswer answer =
          tuned.answer() instanceof SystemAnswer.Refused ? tuned.answer() : both.answer();
      return new Decision(map, answer);
    }
    return both.map().version() == map.version()
        ? Decision.done(map, 0)
        : Decision.done(both.map().withVersion(map.version() + 1), 0);
  }

  static Decision put(ClusterMap map, MappedNode node) {
    MappedNode known = map.node(node.id());
    if (node.equals(known)) {
      return Decision.done(map, 0);
    }
    String broken = broken(node);
    if (!broken.isEmpty()) {
      return Decision.refused(map, Reason.INVALID, "node " + node.id() + ": " + broken);
    }
    return known == null ? admit(map, node) : change(map, known, node);
  }

  private static String broken(MappedNode node) {
    if (node.store().isEmpty() || node.store().length() > LONGEST_TEXT) {
      return "its store id must have 1 to " + LONGEST_TEXT + " characters";
    } else if (node.host().isEmpty() || node.host().length() > LONGEST_TEXT) {
      return "its host must have 1 to " + LONGEST_TEXT + " characters";
    } else if (node.port() < 1 || node.port() > 65_535) {
      return "its port is " + node.port() + ", and must be from 1 to 65535";
    } else if (node.zone().length() > LONGEST_TEXT) {
      return "its zone must not have more than " + LONGEST_TEXT + " characters";
    }
    return node.level() < 0 ? "its level is " + node.level() + ", and must not be negative" : "";
  }

  private static Decision admit(ClusterMap map, MappedNode node) {
    for (MappedNode other : map.nodes()) {
      if (other.store().equals(node.store())) {
        return Decision.refused(
            map,
            Reason.STORE_KNOWN,
            "the data of node %s belongs to node %s: start it %swith an empty data directory"
                .formatted(
                    node.id(),
                    other.id(),
                    other.standing() == NodeStanding.GONE
                        ? "" // nobody starts under that id again
                        : "under that id, or "));
      }
    }
    Optional<NodeId> replaced = node.replaces();
    if (replaced.isPresent() && map.node(replaced.get()) == null) {
      return Decision.refused(
          map,
          Reason.UNKNOWN,
          "node %s is to take the place of node %s, but there is no such node: there are %s"
              .formatted(
                  node.id(), replaced.get(), map.nodes().stream().map(MappedNode::id).toList()));
    }
    if (node.standing() != NodeStanding.JOINING) {
      return Decision.refused(
          map, Reason.UNKNOWN, "there is no node " + node.id() + ": it has to join first");
    } else if (node.level() < map.level()) {
      return Decision.refused(
          map,
          Reason.LEVEL_TOO_LOW,
          "the cluster writes formats of level %s, and node %s reads up to %s: install the release that the other nodes run"
              .formatted(map.level(), node.id(), node.level()));
    } else if (map.nodes().size() >= MOST_NODES) {
      return Decision.refused(
          map,
          Reason.TOO_MANY,
          "the cluster has had " + MOST_NODES + " nodes, and cannot have another one");
    }
    return Decision.done(map.with(node), 0);
  }

  private static Decision change(ClusterMap map, MappedNode known, MappedNode node) {
    if (!known.store().equals(node.store())) {
      return Decision.refused(
          map,
          Reason.NODE_ID_TAKEN,
          "node id %s belongs to another store: start this node with the data of that one, or under a new id"
              .formatted(node.id()));
    } else if (!known.standing().mayBecome(node.standing())) {
      return Decision.refused(
          map,
          Reason.INVALID,
          known.standing() == NodeStanding.GONE
              ? "node %s has left the cluster for good: let it join with an empty data directory and under a new id"
                  .formatted(node.id())
              : "node %s is %s, and cannot become %s"
                  .formatted(node.id(), known.standing(), node.standing()));
    }
    if (node.standing() == NodeStanding.LEAVING) {
      for (MappedNode other : map.nodes()) {
        if (other.standing() == NodeStanding.LEAVING && !other.id().equals(node.id())) {
          return Decision.refused(
              map,
              Reason.BUSY,
              "node %s is leaving: wait until it is gone, or cancel that, before node %s leaves"
                  .formatted(other.id(), node.id()));
        }
      }
      String shortage = known.standing() == NodeStanding.LEAVING ? "" : shortage(map, node);
      if (!shortage.isEmpty()) {
        return Decision.refused(map, Reason.IN_USE, shortage);
      }
    }
    if (known.mayLead() && !node.mayLead() && !othersMayLead(map, node)) {
      return Decision.refused(
          map,
          Reason.IN_USE,
          "no other node than %s may lead partitions: end the maintenance of another one first"
              .formatted(node.id()));
    }
    if (node.standing() == NodeStanding.GONE) {
      return dismiss(map, node);
    }
    boolean stays = known.standing() == NodeStanding.LEAVING && node.standing() == NodeStanding.UP;
    return Decision.done(stays ? map.keeping(node) : map.with(node), 0);
  }

  private static boolean othersMayLead(ClusterMap map, MappedNode node) {
    return map.nodes().stream()
        .anyMatch(
            other ->
                other.standing() == NodeStanding.UP
                    && other.mayLead()
                    && !other.id().equals(node.id()));
  }

  /**
   * A node goes when no partition counts on it any more. A learner of the system partition may be
   * left: by that, the node hears of it.
   */
  private static Decision dismiss(ClusterMap map, MappedNode node) {
    List<MappedPartition> held =
        Stream.concat(Stream.of(map.system()), map.partitions().all().stream())
            .filter(partition -> isHeld(partition, node.id()))
            .toList();
    return held.isEmpty()
        ? Decision.done(map.with(node), 0)
        : Decision.refused(
            map,
            Reason.IN_USE,
            "node %s holds replicas of %s partitions, %s among them: they have to be moved to other nodes first"
                .formatted(node.id(), held.size(), held.get(0).id()));
  }

  /** Tells whether a node may not go yet because of a partition. */
  static boolean isHeld(MappedPartition partition, NodeId node) {
    MappedReplica replica = partition.replicaOn(node);
    return replica != null
        && !(partition.id().equals(ClusterMap.SYSTEM) && replica.role() == ReplicaRole.LEARNER);
  }

  /**
   * Finds partitions that would have too few nodes for their voters without one that leaves.
   *
   * @return the problem and its remedy; empty if there is none
   */
  private static String shortage(ClusterMap map, MappedNode leaving) {
    long others =
        map.nodes().stream()
            .filter(node -> node.standing() == NodeStanding.UP && !node.id().equals(leaving.id()))
            .count();
    List<MappedPartition> lacking =
        map.partitions().all().stream()
            .filter(partition -> map.factorOf(partition) > others)
            .toList();
    if (lacking.isEmpty()) {
      return "";
    }
    String factors =
        lacking.stream()
            .map(map::factorOf)
            .distinct()
            .sorted()
            .map(String::valueOf)
            .collect(Collectors.joining(" or "));
    return "without node %s, %s partitions (%s) would have %s replicas instead of %s: let another node join first%s"
        .formatted(
            leaving.id(),
            lacking.size(),
            shown(lacking),
            others,
            factors,
            others == 0 ? "" : ", or " + lowering(lacking, others));
  }

  /** Names every change that these partitions need in order to have a lower factor. */
  private static String lowering(List<MappedPartition> partitions, long factor) {
    List<MappedPartition> own = partitions.stream().filter(each -> each.factor() > 0).toList();
    List<String> steps = new ArrayList<>();
    if (own.size() < partitions.size()) {
      steps.add("lower %s to %s".formatted(SettingRules.REPLICATION_FACTOR, factor));
    }
    if (!own.isEmpty()) {
      steps.add(
          "lower the factor of each partition that has its own (%s), as in `replication-factor %s --partition %s`. Neither the cluster's factor nor --force changes a partition's own factor"
              .formatted(shown(own), factor, own.get(0).id().value()));
    }
    return String.join(" and ", steps);
  }

  private static String shown(List<MappedPartition> partitions) {
    List<String> first = partitions.stream().limit(8).map(each -> each.id().toString()).toList();
    return String.join(", ", first) + (partitions.size() > 8 ? ", ..." : "");
  }

  static Decision raise(ClusterMap map, int level) {
    if (level <= map.level()) {
      return Decision.done(map, 0);
    }
    List<MappedNode> older =
        map.nodes().stream()
            .filter(node -> node.standing() != NodeStanding.GONE && node.level() < level)
            .toList();
    return older.isEmpty()
        ? Decision.done(map.withLevel(level), 0)
        : Decision.refused(
            map,
            Reason.LEVEL_TOO_LOW,
            "this needs formats of level %s, and node %s reads up to %s: upgrade it first, or replace it if it is gone for good. Nodes to upgrade: %s"
                .formatted(level, older.get(0).id(), older.get(0).level(), older.size()));
  }
}
