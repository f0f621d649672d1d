package org.raftactors.cluster.internal.runtime.explain;

import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.map.placement.PlanWait;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedNode;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.internal.commands.post.Forwarding;

/**
 * Everything that one node has learned by asking all.
 *
 * @param self the node that asked
 * @param time by its clock
 * @param map that it goes by
 * @param nodes those that were asked, by id
 * @param answers by node, its own among them
 * @param applications the named applications of each node whose hello the asking node has heard
 */
public record Survey(
    NodeId self,
    Instant time,
    ClusterMap map,
    List<MappedNode> nodes,
    Map<NodeId, NodeAnswer> answers,
    Map<NodeId, Map<String, Integer>> applications) {

  /** Tells whether a node was started without the named application of a partition. */
  boolean lacks(NodeId node, MappedPartition partition) {
    Map<String, Integer> own = applications.get(node);
    return own != null
        && partition.application().filter(name -> !own.containsKey(name)).isPresent();
  }

  NodeAnswer answer(NodeId node) {
    NodeAnswer answer = answers.get(node);
    return answer == null ? NodeAnswer.without(NodeAnswer.Kind.SILENT, "", node) : answer;
  }

  NodeFacts facts(NodeId node) {
    return answer(node).facts();
  }

  /** The reasons of the node that plans. Of two that believe so, the one with the newer map. */
  PlacementFacts placement() {
    return answers.values().stream()
        .map(NodeAnswer::facts)
        .filter(facts -> facts.placement().isPresent())
        .max(Comparator.comparingLong(facts -> facts.life().mapVersion()))
        .flatMap(NodeFacts::placement)
        .orElse(PlacementFacts.of(List.of(), Map.of()));
  }

  Optional<PlanWait> waitOf(long plan) {
    return placement().waitOf(plan);
  }

  /** Tells whether a node that runs is not heard by another one. */
  boolean isLost(NodeId from, NodeId to) {
    return answer(from).runs() && facts(to).peer(from).filter(NodeFacts.Peer::absent).isPresent();
  }

  /** Tells whether messages between two nodes are lost in either direction. */
  boolean areCut(NodeId one, NodeId other) {
    return isLost(one, other) || isLost(other, one);
  }

  /** The trouble with a node's disk that delays its replicas, as a clause about the node. */
  Optional<String> diskTrouble(NodeId node) {
    NodeFacts.Disk disk = facts(node).disk().orElse(null);
    if (disk == null) {
      return Optional.empty();
    } else if (disk.full()) {
      return Optional.of(node + " has a full disk");
    } else if (!disk.failure().isEmpty()) {
      return Optional.of(node + " has a failing disk");
    }
    return disk.slow() ? Optional.of(node + " has a slow disk") : Optional.empty();
  }

  /** Says in a clause that the disk of a node hangs or fails, so that no replica can start. */
  Optional<String> brokenDisk(NodeId node) {
    return facts(node)
        .disk()
        .filter(disk -> disk.verdict().isBroken())
        .map(disk -> node + " " + disk.verdict().text());
  }

  /** Returns the pairs of keys whose messages seem to go round in a cycle. */
  public List<Forwarding.Pair> cyclingPairs() {
    return Forwarding.inCycles(pairs(NodeFacts.Messages::forwarding));
  }

  /** Returns some pairs of keys whose messages or scheduled commands are late. */
  public List<Forwarding.Pair> latePairs() {
    return pairs(NodeFacts.Messages::late);
  }

  private List<Forwarding.Pair> pairs(
      Function<NodeFacts.Messages, Optional<List<Forwarding.Pair>>> list) {
    return nodes.stream()
        .flatMap(node -> facts(node.id()).messages().flatMap(list).stream())
        .flatMap(List::stream)
        .distinct()
        .toList();
  }
}
