package org.raftactors.cluster.pekko;

import java.net.InetSocketAddress;
import java.time.Duration;
import org.apache.pekko.Done;
import org.apache.pekko.actor.ActorIdentity;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorRefWithCell;
import org.apache.pekko.actor.Identify;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.io.Tcp;
import org.apache.pekko.io.TcpMessage;

/**
 * Resets remoting's connections to one node. Remoting takes that for a fault of the network, looks
 * the name up and connects again.
 *
 * <p>Pekko has no call for this. So the actors of its TCP connections are found by their path, and
 * told apart by the request that made them. Neither is a promise of Pekko: {@code DnsNamesIT} fails
 * if a version changes them.
 */
public final class ConnectionReset {

  private static final String CONNECTIONS = "/system/IO-TCP/selectors/*/*";

  /** Time after the last answer of a connection until no more are expected. */
  private static final Duration PATIENCE = Duration.ofSeconds(30);

  private ConnectionReset() {}

  /** An actor that does it once, and stops. */
  public static Behavior<Object> of(String host, int port) {
    InetSocketAddress address = InetSocketAddress.createUnresolved(host, port);
    return Behaviors.setup(
        context -> {
          ActorRef self = Adapter.toClassic(context.getSelf());
          context
              .getSystem()
              .classicSystem()
              .actorSelection(CONNECTIONS)
              .tell(new Identify(0), self);
          context.setReceiveTimeout(PATIENCE, Done.getInstance());
          return Behaviors.receive(Object.class)
              .onMessage(
                  ActorIdentity.class,
                  found -> {
                    found
                        .getActorRef()
                        .filter(connection -> leadsTo(connection, address))
                        .ifPresent(connection -> connection.tell(TcpMessage.abort(), self));
                    return Behaviors.same();
                  })
              .onMessage(Tcp.ConnectionClosed.class, closed -> Behaviors.same())
              .onMessage(Done.class, over -> Behaviors.stopped())
              .build();
        });
  }

  private static boolean leadsTo(ActorRef connection, InetSocketAddress address) {
    return connection instanceof ActorRefWithCell local
        && local
            .underlying()
            .props()
            .args()
            .exists(
                each -> each instanceof Tcp.Connect made && made.remoteAddress().equals(address));
  }
}
