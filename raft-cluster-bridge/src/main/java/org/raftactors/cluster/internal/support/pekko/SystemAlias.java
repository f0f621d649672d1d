package org.raftactors.cluster.internal.support.pekko;

import java.util.function.Predicate;
import org.apache.pekko.actor.ActorPath;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorRefProvider;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.InternalActorRef;
import org.apache.pekko.actor.VirtualPathContainer;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.dispatch.sysmsg.SystemMessage;
import org.apache.pekko.event.NoMarkerLogging$;
import org.jspecify.annotations.Nullable;
import scala.collection.Iterator;

/**
 * Makes {@code /temp/NAME} stand for {@code /system}.
 *
 * <p>Remoting caches the reference that a path has led to, even after that actor has stopped. So
 * for an actor that may be spawned again under its name, the alias gives a reference that follows
 * the name. That reference passes each message on in the sender's thread.
 */
public final class SystemAlias extends VirtualPathContainer {

  private static final long serialVersionUID = 1L;

  private final transient Predicate<String> isSpawnedAgain;

  private SystemAlias(ActorRefProvider provider, ActorPath path, Predicate<String> isSpawnedAgain) {
    super(provider, path, provider.tempContainer(), NoMarkerLogging$.MODULE$);
    this.isSpawnedAgain = isSpawnedAgain;
  }

  /**
   * Registers an alias for as long as the actor system lasts, unless it exists already.
   *
   * @param isSpawnedAgain tells by an actor's name whether another actor may get that name later
   */
  public static synchronized void register(
      ActorSystem<?> system, String name, Predicate<String> isSpawnedAgain) {
    ActorRefProvider provider = ((ExtendedActorSystem) system.classicSystem()).provider();
    ActorPath path = provider.tempContainer().path().child(name);
    if (!(provider.resolveActorRef(path) instanceof SystemAlias)) {
      provider.registerTempActor(new SystemAlias(provider, path, isSpawnedAgain), path);
    }
  }

  @Override
  public InternalActorRef getChild(Iterator<String> below) {
    InternalActorRef actor = provider().systemGuardian().getChild(below);
    return isSpawnedAgain.test(actor.path().name()) ? new ByName(actor) : actor;
  }

  /** Has the path of the first actor, because remoting chooses an inbound lane by its uid. */
  private static final class ByName extends VirtualPathContainer {
    private static final long serialVersionUID = 1L;

    private transient volatile InternalActorRef actor;

    ByName(InternalActorRef first) {
      super(first.provider(), first.path(), first.getParent(), NoMarkerLogging$.MODULE$);
      this.actor = first;
    }

    private InternalActorRef current() {
      InternalActorRef known = actor;
      if (known.isTerminated()) {
        InternalActorRef next = getParent().getChild(Iterator.single(path().name()));
        if (next.path().equals(path())) {
          actor = next;
          return next;
        }
      }
      return known;
    }

    @Override
    public void $bang(Object message, @Nullable ActorRef sender) {
      current().tell(message, sender);
    }

    @Override
    public void sendSystemMessage(SystemMessage message) {
      current().sendSystemMessage(message);
    }
  }
}
