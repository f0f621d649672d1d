package org.raftactors.internal.support.pekko;

import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.InternalActorRef;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.dispatch.sysmsg.DeathWatchNotification;

/** Lets an actor stop without a child whose thread hangs, which Pekko's API does not offer. */
public final class Children {

  private Children() {}

  /**
   * Tells the parent that the child has ended. The parent ignores the real notice, if one comes.
   */
  public static void disown(ActorRef<?> parent, ActorRef<?> child) {
    if (Adapter.toClassic(parent) instanceof InternalActorRef waiting) {
      waiting.sendSystemMessage(new DeathWatchNotification(Adapter.toClassic(child), true, false));
    }
  }

  /** Tells whether the actor system ends, with or without a coordinated shutdown. */
  public static boolean areAllStopping(ActorSystem<?> system) {
    return ((ExtendedActorSystem) system.classicSystem()).isTerminating()
        || CoordinatedShutdown.get(system).getShutdownReason().isPresent();
  }
}
