package org.raftactors.cluster.internal.operations.calls;

import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorSystem;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.NodeStanding;
import org.raftactors.cluster.internal.map.system.SystemAnswer;
import org.raftactors.cluster.internal.operations.partitions.ChangeOutcomes;
import org.raftactors.cluster.internal.runtime.state.MapChanges;
import org.raftactors.cluster.internal.runtime.state.NodeState;
import org.raftactors.internal.commands.calls.attempts.Attempts;
import org.raftactors.internal.support.monitoring.Monitor;
import org.raftactors.internal.support.pekko.OwnActors;

/**
 * Tells a node's attempts whether they are held, which kinds are paused, and how many nodes share a
 * rate. Thread-safe; nothing is durable.
 */
public final class NodeCalls {

  private final ActorSystem<?> system;
  private final NodeState state;
  private final Supplier<Optional<MapChanges>> changes;
  private final AtomicBoolean isAsking = new AtomicBoolean();
  private final AtomicBoolean hasCaughtUp = new AtomicBoolean();

  public NodeCalls(ActorSystem<?> system, NodeState state, Supplier<Optional<MapChanges>> changes) {
    this.system = system;
    this.state = state;
    this.changes = changes;
  }

  public void install() {
    Attempts.get(system).followCluster(kind -> state.routingMap().pausesCalls(kind), this::nodes);
    Attempts.get(system).holdNodeWhile(() -> !knowsTheMap() || state.holdsCalls());
  }

  /** After a start, a node goes by older maps at first, which may lack a pause or some nodes. */
  private boolean knowsTheMap() {
    if (hasCaughtUp.get()) {
      return true;
    } else if (state.routingMap().version() > state.map().version() && !isAsking.getAndSet(true)) {
      OwnActors.executor(system).execute(this::confirmBorrowedMap);
    }
    var own = Monitor.get(system).replica(ClusterMap.SYSTEM);
    hasCaughtUp.compareAndSet(false, own.filter(it -> it.status().caughtUp()).isPresent());
    return hasCaughtUp.get();
  }

  /** A damaged replica is replaced only after minutes, so another node's map must count, too. */
  private void confirmBorrowedMap() {
    var answer = changes.get().orElseThrow().compare(state.routingMap(), ChangeOutcomes.PATIENCE);
    var isPresent = answer.thenApply(it -> it.orElse(null) instanceof SystemAnswer.Done);
    var unused = isPresent.whenComplete((yes, failure) -> isAsking.set(false));
    var unusedEnd = isPresent.thenAccept(yes -> hasCaughtUp.compareAndSet(false, yes));
  }

  private int nodes() {
    var all = state.routingMap().nodes().stream();
    return (int) Math.max(1, all.filter(node -> node.standing() != NodeStanding.GONE).count());
  }
}
