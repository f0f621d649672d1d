package org.raftactors.internal.commands.snapshot;

import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;

/**
 * Lets a node purge its state store, whose module it does not know.
 *
 * @param beginner is set by the state store, and begins a purge. Each call of that purge blocks,
 *     and gives what it still waits for, or an empty text at the end. It throws if it has failed
 */
public record StateStorePurges(AtomicReference<Supplier<Supplier<String>>> beginner)
    implements Extension {

  private static final ExtensionId<StateStorePurges> ID =
      new ExtensionId<>() {
        @Override
        public StateStorePurges createExtension(ActorSystem<?> system) {
          return new StateStorePurges(new AtomicReference<>());
        }
      };

  /** Returns the instance of an actor system. */
  public static StateStorePurges get(ActorSystem<?> system) {
    return ID.apply(system);
  }
}
