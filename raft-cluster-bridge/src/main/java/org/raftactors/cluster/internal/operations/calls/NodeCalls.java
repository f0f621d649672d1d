package org.raftactors.cluster.internal.operations.calls;

import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorSystem;
import org.raftactors.PartitionId;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.NodeStanding;
import org.raftactors.cluster.internal.map.system.SystemAnswer;
import org.raftactors.cluster.internal.operations.partitions.ChangeOutcomes;
import org.raftactors.cluster.internal.runtime.state.MapChanges;
import org.raftactors.cluster.internal.runtime.state.NodeState;
import org.raftactors.internal.commands.calls.attempts.Attempts;
import org.raftactors.internal.support.format.FormatLevel;
import org.raftactors.internal.support.monitoring.Monitor;
import org.raftactors.internal.support.pekko.OwnActors;

/**
 * Tells a node's attempts whether they are held, which kinds are paused, and which part of a rate
 * it has. Thread-safe; nothing is durable.
 */
public final class NodeCalls {

  /** A greater share is the whole rate, apart from rounding. */
  private static final double ALL = 0.999_999;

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
    Attempts.get(system).followCluster(kind -> state.routingMap().pausesCalls(kind), this::share);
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

  /**
   * Each application that has the kind, and each partition that was created by name, has all keys.
   * A node of release 0.8.0 takes an Nth of the rate as soon as it leads any of them.
   */
  private double share(double led, Set<Long> partitions) {
    ClusterMap map = state.routingMap();
    Set<Optional<String>> applications = new HashSet<>();
    for (long id : partitions) {
      Optional.ofNullable(map.partition(new PartitionId(id)))
          .ifPresent(partition -> applications.add(partition.application()));
    }
    long named =
        applications.contains(Optional.empty())
            ? map.partitions().all().stream()
                .filter(each -> each.application().isEmpty() && each.name().isPresent())
                .count()
            : 0;
    double share = led / Math.max(1, applications.size() + named);
    long nodes = map.nodes().stream().filter(it -> it.standing() != NodeStanding.GONE).count();
    return share > ALL || map.level() >= FormatLevel.NEWEST
        ? share
        : Math.min(share, 1.0 / Math.max(1, nodes));
  }
}
