package org.raftactors.cluster.internal.support.pekko;

import java.time.Duration;
import java.util.Objects;
import javax.net.ssl.SSLHandshakeException;
import org.apache.pekko.actor.ActorCell;
import org.apache.pekko.actor.ActorContext;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.stream.impl.FanIn;
import org.apache.pekko.stream.impl.io.TLSActor;
import org.raftactors.internal.support.monitoring.ThrottledLog;
import org.raftactors.internal.support.pekko.OwnActors;
import org.raftactors.internal.support.security.PeerEngine;
import org.slf4j.LoggerFactory;
import scala.Option;

/**
 * Fails a connection of remoting whose TLS handshake does not end, so that remoting opens another.
 * A connection writes nothing while it waits for the handshake, so TCP never notices that the other
 * machine has died meanwhile.
 *
 * <p>Pekko has no setting for this. So the actor whose constructor asks for the engine is told that
 * its socket has failed. That is no promise of Pekko: {@code StalledHandshakeTest} fails if a
 * version changes it.
 */
public final class HandshakeDeadline {

  private static final String UNSUPPORTED =
      "TLS handshakes of remoting have no time limit with this version or setting of Pekko";

  private final ThrottledLog log =
      new ThrottledLog(LoggerFactory.getLogger(HandshakeDeadline.class));
  private final ActorSystem system;
  private final Duration timeout;

  public HandshakeDeadline(ActorSystem system) {
    this.system = system;
    this.timeout =
        system.settings().config().getDuration("pekko.remote.artery.advanced.handshake-timeout");
  }

  /** Called by the thread that has asked for the engine. */
  public void watch(PeerEngine engine) {
    try {
      Option<ActorContext> owner = ActorCell.contextStack().get().find(Objects::nonNull);
      if (owner.isDefined() && owner.get().props().actorClass() == TLSActor.class) {
        schedule(engine, owner.get().self());
      } else {
        log.warn(UNSUPPORTED);
      }
    } catch (LinkageError otherVersion) { // it would end the JVM
      log.warn(UNSUPPORTED, otherVersion);
    }
  }

  private void schedule(PeerEngine engine, ActorRef owner) {
    Object failure =
        new FanIn.OnError(
            TLSActor.TransportIn(),
            new SSLHandshakeException("the TLS handshake has not ended within " + timeout));
    Runnable check =
        () -> {
          if (!engine.isEstablished()) {
            owner.tell(failure, system.deadLetters());
          }
        };
    system.scheduler().scheduleOnce(timeout, check, OwnActors.executor(system));
  }
}
