package org.raftactors.cluster.internal.map.placement;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.map.system.ApplicationPart;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedNode;
import org.raftactors.cluster.internal.map.system.NodeStanding;
import org.raftactors.cluster.internal.map.system.SystemAnswer;
import org.raftactors.cluster.internal.map.system.SystemCommand;
import org.raftactors.cluster.internal.map.system.SystemMachine;
import org.raftactors.internal.support.format.FormatLevel;

/**
 * Decides whether the partitions of a named application can be created, and where. Their number can
 * never change, so all nodes that are up must have announced the application with the same number.
 * Pure.
 *
 * @param map lacks the application
 * @param announced gives the applications of a node; empty if they are not known
 */
public record ApplicationCreation(
    ClusterMap map,
    Planner.Sight sight,
    Function<NodeId, Optional<Map<String, Integer>>> announced,
    String name,
    int count) {

  /** Returns the reason why the application cannot be created now, as a clause. */
  public Optional<String> obstacle() {
    List<NodeId> up =
        map.nodes().stream()
            .filter(node -> node.standing() == NodeStanding.UP)
            .map(MappedNode::id)
            .toList();
    List<NodeId> unheard = up.stream().filter(node -> announced.apply(node).isEmpty()).toList();
    Map<NodeId, Integer> counts = new TreeMap<>();
    for (NodeId node : up) {
      announced.apply(node).ifPresent(its -> counts.put(node, its.getOrDefault(name, 0)));
    }
    List<NodeId> lacking =
        counts.keySet().stream().filter(node -> counts.getOrDefault(node, 0) == 0).toList();
    if (name.equals(ApplicationPart.VIEWS)) {
      if (map.level() < FormatLevel.NEWEST) {
        return Optional.of("views need format level 9, which raft-admin raise-level 9 sets");
      }
    } else if (!lacking.isEmpty()) {
      return Optional.of("nodes %s were started without it".formatted(lacking));
    } else if (!unheard.isEmpty()) {
      return Optional.of("nodes %s have not been heard".formatted(unheard));
    } else if (counts.values().stream().anyMatch(each -> each != count)) {
      return Optional.of("the nodes ask for different numbers of partitions, " + counts);
    }
    SystemCommand.Create command = command();
    int voters = command.partitions().get(0).replicas().size();
    int wanted = Math.min(up.size(), map.replicationFactor());
    // With fewer, an acknowledged write would be on fewer disks than the factor promises.
    if (voters == 0 || voters / 2 < wanted / 2) {
      return Optional.of(
          "its partitions are to have %d voters, and only %d nodes can take one"
              .formatted(wanted, voters));
    }
    return SystemMachine.answer(map, command) instanceof SystemAnswer.Refused refused
        ? Optional.of("the cluster refuses it (" + refused.text() + ")")
        : Optional.empty();
  }

  /** Returns the one command that creates all partitions. */
  public SystemCommand.Create command() {
    List<SystemCommand.NewPartition> partitions = new ArrayList<>();
    for (List<SystemCommand.NewReplica> founders : Planner.founders(map, sight, count, 0)) {
      ApplicationPart part = new ApplicationPart(name, partitions.size() + 1, count);
      partitions.add(
          new SystemCommand.NewPartition(
              part.partitionName(), founders, 0, false, Optional.of(part)));
    }
    return new SystemCommand.Create(map.version(), partitions);
  }
}
