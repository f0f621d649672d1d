package org.raftactors.internal.commands.recording;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;

/** Shows a purge the replicas whose state machines run, by their persistence ids. Thread-safe. */
public record Recordings(Map<String, Replica> replicas) implements Extension {

  /** Tells whether the application has asked for recording, and how long ids stay in rows. */
  public record Replica(boolean records, LongSupplier idRowsMillis) {}

  private static final ExtensionId<Recordings> ID =
      new ExtensionId<>() {
        @Override
        public Recordings createExtension(ActorSystem<?> system) {
          return new Recordings(new ConcurrentHashMap<>());
        }
      };

  public static Recordings get(ActorSystem<?> system) {
    return ID.apply(system);
  }
}
