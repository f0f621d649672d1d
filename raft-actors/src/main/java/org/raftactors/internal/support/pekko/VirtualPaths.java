package org.raftactors.internal.support.pekko;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import org.apache.pekko.actor.ActorPath;
import org.apache.pekko.actor.ActorRefProvider;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.InternalActorRef;
import org.apache.pekko.actor.VirtualPathContainer;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.event.NoMarkerLogging$;
import org.jspecify.annotations.Nullable;
import scala.collection.Iterator;

/**
 * Makes every path below {@code /temp/NAME} a valid address without an actor. The sender's thread
 * passes each message to one function, together with the names of its path below that root.
 */
public final class VirtualPaths {

  private final ActorRefProvider provider;
  private final ActorPath root;
  private final BiConsumer<List<String>, Object> receiver;

  public VirtualPaths(
      ActorSystem<?> system, String name, BiConsumer<List<String>, Object> receiver) {
    this.provider = ((ExtendedActorSystem) system.classicSystem()).provider();
    this.root = provider.tempContainer().path().child(name);
    this.receiver = receiver;
  }

  /** Lets other processes reach the paths, for as long as the actor system lasts. */
  public void register() {
    provider.registerTempActor(new Entrance(List.of()), root);
  }

  /** Gives the reference of a path below the root. */
  public <T> ActorRef<T> at(List<String> names) {
    return Adapter.toTyped(new Entrance(names));
  }

  /** Reverses {@link #at} for a path of any process. The path of a real actor gives no names. */
  public static List<String> namesOf(ActorPath path) {
    List<String> all = new ArrayList<>();
    path.getElements().forEach(all::add);
    return all.size() > 2 && all.get(0).equals("temp") ? all.subList(2, all.size()) : List.of();
  }

  /** One of the paths. Remoting resolves a path by asking the root for its descendant. */
  private final class Entrance extends VirtualPathContainer {
    private static final long serialVersionUID = 1L;

    private final transient List<String> names;

    Entrance(List<String> names) {
      super(provider, root.descendant(names), provider.tempContainer(), NoMarkerLogging$.MODULE$);
      this.names = names;
    }

    @Override
    public InternalActorRef getChild(Iterator<String> below) {
      List<String> all = new ArrayList<>(names);
      while (below.hasNext()) {
        all.add(below.next());
      }
      return new Entrance(all);
    }

    @Override
    public void $bang(Object message, org.apache.pekko.actor.@Nullable ActorRef sender) {
      receiver.accept(names, message);
    }
  }
}
