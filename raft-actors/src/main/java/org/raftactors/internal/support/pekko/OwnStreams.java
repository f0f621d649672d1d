package org.raftactors.internal.support.pekko;

import org.apache.pekko.actor.AbstractExtensionId;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Extension;
import org.apache.pekko.stream.Materializer;
import org.jspecify.annotations.Nullable;

/**
 * Runs the library's streams on its own threads. An attribute for the dispatcher is not enough,
 * because a stream begins only after the supervisor of its materializer has run, and that of the
 * actor system uses the application's default dispatcher. Any thread may use this.
 */
public final class OwnStreams implements Extension {

  private static final AbstractExtensionId<OwnStreams> ID =
      new AbstractExtensionId<>() {
        @Override
        public OwnStreams createExtension(ExtendedActorSystem system) {
          return new OwnStreams();
        }
      };

  /** Is made at its first use, because Pekko would remember a failure of the constructor. */
  private @Nullable Materializer materializer;

  private OwnStreams() {}

  /** Returns the materializer of a system. The first call waits for one of Pekko's own actors. */
  public static Materializer of(ClassicActorSystemProvider system) {
    return ID.get(system).materializer(system.classicSystem());
  }

  @SuppressWarnings("deprecation") // In Pekko 1.1, no other call sets the supervisor's dispatcher.
  private synchronized Materializer materializer(ActorSystem system) {
    if (materializer == null) {
      var settings = org.apache.pekko.stream.ActorMaterializerSettings.create(system);
      materializer =
          org.apache.pekko.stream.ActorMaterializer.create(
              settings.withDispatcher(OwnActors.DISPATCHER), system, "raft-actors");
    }
    return materializer;
  }
}
