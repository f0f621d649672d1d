package org.raftactors.internal.actor;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;
import org.raftactors.Leadership;
import org.raftactors.PartitionId;
import org.raftactors.RaftPartition;
import org.raftactors.ReplicaSpec;
import org.raftactors.Role;
import org.raftactors.internal.actor.machine.host.Incarnation;
import org.raftactors.internal.core.Effect;

/**
 * The replicas of an actor system that lead and serve. Each replica writes its own entry, and any
 * thread reads. Nothing is durable.
 */
final class Leaderships implements Extension {
  private static final class Id extends ExtensionId<Leaderships> {
    @Override
    public Leaderships createExtension(ActorSystem<?> system) {
      return new Leaderships();
    }
  }

  private static final Id ID = new Id();

  private final Map<PartitionId, Map<ActorRef<RaftPartition.Command>, Leadership>> led =
      new HashMap<>();
  private final List<Consumer<PartitionId>> listeners = new ArrayList<>();

  static Leaderships get(ActorSystem<?> system) {
    return ID.apply(system);
  }

  void changed(Incarnation<?, ?, ?> incarnation, Effect.LeadershipChanged change) {
    ReplicaSpec spec = incarnation.blueprint().spec();
    if (change.role() == Role.LEADER && change.published()) {
      began(incarnation.parent(), new Leadership(spec.partition(), spec.self(), change.term()));
    } else {
      ended(incarnation);
    }
  }

  private synchronized void began(ActorRef<RaftPartition.Command> replica, Leadership leadership) {
    led.computeIfAbsent(leadership.partition(), id -> new LinkedHashMap<>(2))
        .put(replica, leadership);
    listeners.forEach(listener -> listener.accept(leadership.partition()));
  }

  synchronized void ended(Incarnation<?, ?, ?> incarnation) {
    PartitionId partition = incarnation.blueprint().spec().partition();
    Map<ActorRef<RaftPartition.Command>, Leadership> leaders = led.get(partition);
    if (leaders != null && leaders.remove(incarnation.parent()) != null) {
      led.remove(partition, Map.of());
      listeners.forEach(listener -> listener.accept(partition));
    }
  }

  /** The leaders by their stable references. A system may hold several replicas of a partition. */
  synchronized Map<ActorRef<RaftPartition.Command>, Leadership> of(PartitionId partition) {
    return new LinkedHashMap<>(led.getOrDefault(partition, Map.of()));
  }

  /** Tells a listener the partitions that are led now, and each change. It must not block. */
  synchronized void listen(Consumer<PartitionId> listener) {
    listeners.add(listener);
    led.keySet().forEach(listener);
  }

  synchronized void forget(Consumer<PartitionId> listener) {
    listeners.remove(listener);
  }
}
