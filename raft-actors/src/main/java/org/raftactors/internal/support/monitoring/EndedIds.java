package org.raftactors.internal.support.monitoring;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;

/**
 * The persistence ids of the replicas that have ended on a node for good. The node adds them, also
 * those of earlier processes, and the state store deletes their rows. Thread-safe; nothing is
 * durable here.
 */
public final class EndedIds implements Extension {

  private static final ExtensionId<EndedIds> ID =
      new ExtensionId<>() {
        @Override
        public EndedIds createExtension(ActorSystem<?> system) {
          return new EndedIds();
        }
      };

  private final Set<String> ids = ConcurrentHashMap.newKeySet();

  private EndedIds() {}

  /** Returns the ids of an actor system. */
  public static EndedIds get(ActorSystem<?> system) {
    return ID.apply(system);
  }

  /** Adds a replica whose end is durable in its journal. */
  public void add(String persistenceId) {
    ids.add(persistenceId);
  }

  /** Tells whether a replica has been added. */
  public boolean contains(String persistenceId) {
    return ids.contains(persistenceId);
  }
}
