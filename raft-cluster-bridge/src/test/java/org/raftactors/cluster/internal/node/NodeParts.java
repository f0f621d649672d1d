package org.raftactors.cluster.internal.node;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.fixtures.NodeConfigs;
import org.raftactors.cluster.internal.map.placement.Planner;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedNode;
import org.raftactors.cluster.internal.map.system.SystemCommand;
import org.raftactors.cluster.internal.map.system.Whereabouts;
import org.raftactors.cluster.internal.runtime.state.NodeCommand;
import org.raftactors.cluster.internal.runtime.state.NodeState;
import org.raftactors.cluster.internal.support.settings.NodeSettings;
import org.raftactors.internal.support.process.ProcessEnvironment;

/** The parts of one run of a node that need no actor, opened to the simulation of a cluster. */
public final class NodeParts {

  /** Milliseconds between two ticks. */
  public static final long INTERVAL = 500;

  private static final Map<NodeId, NodeSettings> SETTINGS = new ConcurrentHashMap<>();

  private final NodeState state;

  public NodeParts(NodeId self) {
    state =
        new NodeState(
            SETTINGS.computeIfAbsent(self, NodeParts::settings), ProcessEnvironment.real());
  }

  private static NodeSettings settings(NodeId id) {
    String interval = "raft-actors.node.hello-interval = " + INTERVAL + "ms";
    return NodeSettings.read(
        NodeConfigs.of(id.value(), List.of(id + "@127.0.0.1:1"), Path.of("unused"), interval));
  }

  /** The next command on the way of a node into the map; empty if it is there. */
  public static Optional<SystemCommand> admission(ClusterMap map, MappedNode node) {
    return Admissions.next(
        map,
        new NodeCommand.JoinRequest(
            NodeCommand.VERSION,
            node.id().value(),
            node.store(),
            node.host(),
            node.port(),
            node.level(),
            node.replaces().map(NodeId::value).orElse(""),
            Optional.empty(),
            Optional.empty()));
  }

  public ClusterMap map() {
    return state.map();
  }

  public void follow(ClusterMap map) {
    state.follow(map);
  }

  public void follow(Whereabouts whereabouts) {
    state.follow(whereabouts);
  }

  public void tick() {
    state.presence().tick();
  }

  public void heard(NodeId node, List<Long> damaged) {
    state.presence().heard(node, damaged);
  }

  public Planner.Sight sight(Duration repairAfter) {
    return state.presence().sight(repairAfter);
  }
}
