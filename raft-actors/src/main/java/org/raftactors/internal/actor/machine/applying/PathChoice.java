package org.raftactors.internal.actor.machine.applying;

import java.util.function.BooleanSupplier;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;

/**
 * Lets the test tools turn messages into letters although they could be applied in the entries of
 * their senders. The replicas of an actor system share one instance. Thread-safe.
 */
public final class PathChoice implements Extension {

  private static final ExtensionId<PathChoice> ID =
      new ExtensionId<>() {
        @Override
        public PathChoice createExtension(ActorSystem<?> system) {
          return new PathChoice();
        }
      };

  private volatile BooleanSupplier choice = () -> true;

  public static PathChoice get(ActorSystem<?> system) {
    return ID.apply(system);
  }

  /** Sets who tells for each message whether it may take the direct path. */
  public void set(BooleanSupplier isDirect) {
    choice = isDirect;
  }

  public boolean isDirect() {
    return choice.getAsBoolean();
  }
}
