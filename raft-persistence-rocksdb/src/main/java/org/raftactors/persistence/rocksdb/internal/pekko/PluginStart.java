package org.raftactors.persistence.rocksdb.internal.pekko;

import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.apache.pekko.actor.AbstractActor;
import org.apache.pekko.actor.ActorContext;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.japi.pf.ReceiveBuilder;
import org.apache.pekko.persistence.JournalProtocol;
import org.apache.pekko.persistence.SnapshotProtocol;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks the versions of Pekko and Scala before the store or one of its plugins starts. This module
 * needs no Jackson, and so little of Pekko that Pekko 1.0 gets only a warning.
 */
public final class PluginStart {

  private static final Logger LOG = LoggerFactory.getLogger(PluginStart.class);
  private static final AtomicBoolean HAS_WARNED = new AtomicBoolean();

  private PluginStart() {}

  /** Throws an {@code IllegalStateException} that names the supported and the found versions. */
  public static void requireVersions() {
    FoundPekko pekko = FoundPekko.HERE;
    Optional<String> reason = pekko.refusal();
    if (reason.isPresent()) {
      throw new IllegalStateException(reason.get());
    } else if (pekko.isBefore(FoundPekko.LOWEST_MINOR) && !HAS_WARNED.getAndSet(true)) {
      LOG.warn(pekko.unsupported("Raft Actors", FoundPekko.LOWEST_MINOR));
    }
  }

  /**
   * Opens the store for a plugin's actor, or makes that actor refuse every recovery. Call it in the
   * actor's constructor.
   *
   * <p>Pekko starts a plugin when the first persistent actor needs it. If the constructor threw,
   * that persistent actor would learn only that its recovery has timed out. A refusing actor also
   * never calls the plugin's methods, which have other signatures in Pekko 2.
   *
   * @return gives the opened store
   */
  public static <T> Supplier<T> open(ActorContext context, Supplier<T> opening) {
    try {
      requireVersions();
    } catch (IllegalStateException refusal) {
      LOG.error(refusal.getMessage());
      context.become(refusing(context, refusal).onMessage());
      return () -> {
        throw refusal;
      };
    }
    T opened = opening.get();
    return () -> opened;
  }

  /** A persistent actor sends nothing else before it has recovered, even with recovery disabled. */
  private static AbstractActor.Receive refusing(ActorContext context, Exception refusal) {
    ActorRef self = context.self();
    return ReceiveBuilder.create()
        .match(
            JournalProtocol.ReplayMessages.class,
            replay ->
                replay
                    .persistentActor()
                    .tell(new JournalProtocol.ReplayMessagesFailure(refusal), self))
        .match(
            SnapshotProtocol.LoadSnapshot.class,
            load -> context.sender().tell(new SnapshotProtocol.LoadSnapshotFailed(refusal), self))
        .build();
  }
}
