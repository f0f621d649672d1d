package org.raftactors.journal.internal.pekko;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.stream.Stream;
import org.apache.pekko.actor.AbstractActor;
import org.apache.pekko.actor.ActorCell;
import org.apache.pekko.actor.ActorIdentity;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorRefWithCell;
import org.apache.pekko.actor.Cell;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Props;
import org.apache.pekko.actor.RepointableActorRef;
import org.apache.pekko.cluster.singleton.ClusterSingletonProxy;
import org.raftactors.internal.support.pekko.OwnActors;
import scala.jdk.javaapi.CollectionConverters;

/**
 * Tells the proxies of one member about a singleton that has restarted after the loss of its lease.
 * Pekko's proxy looks for its singleton only when the oldest member changes. Pekko keeps no list of
 * proxies, so this actor searches the tree of actors, which is internal to Pekko.
 *
 * <p>It gets the new singleton from a {@code SingletonAnnouncer}, and answers with its own address.
 */
public final class SingletonProxies extends AbstractActor {

  public static final String NAME = "raft-singleton-proxies";

  private final ExtendedActorSystem system = (ExtendedActorSystem) getContext().getSystem();

  /** Starts the actor, which a member needs even if it has only proxies and takes no lease. */
  public static void start(ExtendedActorSystem system) {
    Props props = Props.create(SingletonProxies.class, SingletonProxies::new);
    system.systemActorOf(OwnActors.classic(props), NAME);
  }

  @Override
  public Receive createReceive() {
    return receiveBuilder().match(ActorIdentity.class, this::onRestart).build();
  }

  private void onRestart(ActorIdentity singleton) {
    Deque<ActorRef> left = new ArrayDeque<>(List.of(system.guardian(), system.systemGuardian()));
    while (!left.isEmpty()) {
      if (left.pop() instanceof ActorRefWithCell actor && cellOf(actor) instanceof ActorCell cell) {
        CollectionConverters.asJava(actor.children()).forEach(left::push);
        if (cell.actor() instanceof ClusterSingletonProxy proxy
            && proxy.membersByAge() != null // It is null while the proxy is being made.
            && singleton.getActorRef().filter(found -> looksFor(proxy, found)).isPresent()) {
          actor.tell(singleton, ActorRef.noSender());
        }
      }
    }
    getSender().tell(system.provider().getDefaultAddress(), getSelf());
  }

  /** A top-level actor already runs while its {@code underlying} cell is still a placeholder. */
  private static Cell cellOf(ActorRefWithCell actor) {
    return actor instanceof RepointableActorRef topLevel ? topLevel.lookup() : actor.underlying();
  }

  // Singletons of other roles or data centers may have the same path on other members. The fields
  // that are read here hold values that never change.
  private boolean looksFor(ClusterSingletonProxy proxy, ActorRef singleton) {
    String path = singleton.path().toStringWithAddress(system.provider().getDefaultAddress());
    var elements = Stream.of(proxy.singletonPath()).filter(name -> !name.isEmpty()).toList();
    var members = proxy.membersByAge();
    return members.nonEmpty()
        && path.equals(members.head().address() + "/" + String.join("/", elements));
  }
}
