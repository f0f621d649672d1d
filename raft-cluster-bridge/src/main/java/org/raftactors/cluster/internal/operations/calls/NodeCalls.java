package org.raftactors.cluster.internal.operations.calls;

import org.apache.pekko.actor.typed.ActorSystem;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.NodeStanding;
import org.raftactors.cluster.internal.runtime.state.NodeState;
import org.raftactors.internal.commands.calls.attempts.Attempts;
import org.raftactors.monitoring.Monitor;

/**
 * Tells a node's attempts whether they are held, which kinds are paused, and how many nodes share a
 * rate. Thread-safe; nothing is durable.
 */
public final class NodeCalls {

  private final NodeState state;
  private final Monitor monitor;
  private volatile boolean hasCaughtUp;

  private NodeCalls(NodeState state, Monitor monitor) {
    this.state = state;
    this.monitor = monitor;
  }

  public static void install(ActorSystem<?> system, NodeState state) {
    NodeCalls calls = new NodeCalls(state, Monitor.get(system));
    Attempts.get(system).followCluster(kind -> state.routingMap().pausesCalls(kind), calls::nodes);
    Attempts.get(system).holdNodeWhile(() -> !calls.knowsTheMap() || state.holdsCalls());
  }

  /** After a start, a node goes by older maps at first, which may lack a pause or some nodes. */
  private boolean knowsTheMap() {
    if (!hasCaughtUp
        && monitor.replica(ClusterMap.SYSTEM).filter(own -> own.status().caughtUp()).isPresent()) {
      hasCaughtUp = true;
    }
    return hasCaughtUp;
  }

  private int nodes() {
    var all = state.routingMap().nodes().stream();
    return (int) Math.max(1, all.filter(node -> node.standing() != NodeStanding.GONE).count());
  }
}
