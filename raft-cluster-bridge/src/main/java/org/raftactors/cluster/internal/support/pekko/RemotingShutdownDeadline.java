package org.raftactors.cluster.internal.support.pekko;

import java.time.Duration;
import org.apache.pekko.actor.AbstractActor;
import org.apache.pekko.actor.ActorIdentity;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Identify;
import org.apache.pekko.actor.Props;
import org.apache.pekko.actor.ReceiveTimeout;
import org.apache.pekko.actor.Terminated;
import org.raftactors.internal.support.pekko.OwnActors;
import org.slf4j.LoggerFactory;

/**
 * Lets an actor system terminate although a connection of its remoting never reports its end.
 *
 * <p>When the application's actors have stopped, remoting aborts its streams, and Pekko 1 waits for
 * them without a time limit. With TLS, the abort has to pass through a separate actor for each
 * connection. Nobody watches that actor, so its stream stays open for ever if it does not answer.
 *
 * <p>After a deadline, this actor therefore stops the actor that waits. Pekko then stops all system
 * actors as usual, including the streams and their sockets. The path of the waiting actor is no
 * promise of Pekko: {@code TlsTerminationTest} fails if a version changes it.
 */
public final class RemotingShutdownDeadline extends AbstractActor {

  private static final String TERMINATOR = "/system/remoting-terminator";
  private static final String FLUSH_TIMEOUT = "pekko.remote.artery.advanced.shutdown-flush-timeout";

  /** The time that the streams get after the last messages were flushed. */
  private static final Duration GRACE = Duration.ofSeconds(5);

  private final Duration limit;

  private RemotingShutdownDeadline(ExtendedActorSystem system) {
    limit = system.settings().config().getDuration(FLUSH_TIMEOUT).plus(GRACE);
    getContext().watch(system.guardian());
  }

  /** Starts the actor if remoting uses TLS. It does nothing until the system terminates. */
  static void installIfNeeded(ExtendedActorSystem system) {
    String transport = system.settings().config().getString("pekko.remote.artery.transport");
    if (transport.equalsIgnoreCase("tls-tcp") && !system.isTerminating()) {
      system.systemActorOf(
          OwnActors.classic(
              Props.create(
                  RemotingShutdownDeadline.class, () -> new RemotingShutdownDeadline(system))),
          "raft-remoting-shutdown-deadline");
    }
  }

  @Override
  public Receive createReceive() {
    return receiveBuilder()
        .match(Terminated.class, application -> getContext().setReceiveTimeout(limit))
        .match(
            ReceiveTimeout.class,
            overdue -> getContext().actorSelection(TERMINATOR).tell(new Identify(0), getSelf()))
        .match(ActorIdentity.class, found -> found.getActorRef().ifPresent(this::stopWaiting))
        .build();
  }

  private void stopWaiting(ActorRef terminator) {
    LoggerFactory.getLogger(RemotingShutdownDeadline.class)
        .warn("Remoting has not shut down within {} s, so it is stopped now.", limit.toSeconds());
    getContext().stop(terminator);
  }
}
