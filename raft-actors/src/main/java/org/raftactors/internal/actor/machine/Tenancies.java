package org.raftactors.internal.actor.machine;

import java.nio.file.InvalidPathException;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.raftactors.PartitionSettings;
import org.raftactors.ReplicaSpec;
import org.raftactors.internal.support.process.ProcessEnvironment;

/**
 * The {@linkplain Tenancy tenancies} of all replicas of a process, in the order of their asking:
 * one of each replica is open at a time. They outlive incarnations, and actor systems too: a node
 * that is stopped and started in one process waits for the last call that the node before has left
 * in its state machine.
 */
public final class Tenancies {

  /**
   * Names the state machine of a replica.
   *
   * @param user the persistence id of the replica, or its partition and node if the replicas of
   *     that partition on the node share their storage
   * @param place of its storage: the snapshot directory; the actor system, if there is none
   */
  private record Key(String user, Object place) {}

  /** The first of each is open, the others wait. */
  private final Map<Key, ArrayDeque<Tenancy>> queues = new HashMap<>();

  private final MachineInstances instances = new MachineInstances();

  /** Those of a process that is simulated. */
  public Tenancies() {}

  /** Returns the tenancies that all actor systems of a process share. */
  public static Tenancies of(ProcessEnvironment process) {
    return process.shared(Tenancies.class, Tenancies::new);
  }

  /** Asks for the state machine of a replica, in the name of one incarnation. */
  public Tenancy request(ActorSystem<?> system, ReplicaBlueprint<?, ?, ?> blueprint) {
    return request(system, blueprint.settings(), blueprint.spec(), blueprint.node().id());
  }

  /** The same for any work on the storage of a replica's state machine. */
  public Tenancy request(
      ActorSystem<?> system, PartitionSettings settings, ReplicaSpec spec, Optional<String> node) {
    Object place = placeOf(ProcessEnvironment.of(system), settings.snapshots().directory());
    String user =
        node.map(name -> spec.clusterId() + "|" + spec.partition() + "@" + name)
            .orElse(spec.persistenceId());
    Key key = new Key(user, place == null ? system.classicSystem() : place);
    Tenancy tenancy =
        new Tenancy(
            spec.partition() + "/" + spec.self(),
            instances,
            ResultBudget.get(system).join(),
            over -> pass(key, over));
    boolean first;
    synchronized (this) {
      ArrayDeque<Tenancy> queue = queues.computeIfAbsent(key, k -> new ArrayDeque<>());
      first = queue.isEmpty();
      queue.add(tenancy);
      tenancy.queuedBehind(first ? null : queue.getFirst());
    }
    if (first) {
      tenancy.open();
    }
    return tenancy;
  }

  private static @Nullable Object placeOf(ProcessEnvironment process, String directory) {
    try {
      return directory.isBlank() ? null : process.path(directory).toAbsolutePath().normalize();
    } catch (InvalidPathException e) {
      return directory; // of a store that gives it another meaning
    }
  }

  private void pass(Key key, Tenancy over) {
    Tenancy next = null;
    synchronized (this) {
      ArrayDeque<Tenancy> queue = queues.get(key);
      if (queue != null) {
        boolean wasOpen = queue.peek() == over;
        queue.remove(over);
        next = wasOpen ? queue.peek() : null;
        if (queue.isEmpty()) {
          queues.remove(key);
        }
      }
    }
    if (next != null) {
      next.open();
    }
  }
}
