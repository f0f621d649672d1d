package org.raftactors.internal.support.pekko;

import com.typesafe.config.Config;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.dispatch.Envelope;
import org.apache.pekko.dispatch.MailboxType;
import org.apache.pekko.dispatch.MessageQueue;
import org.apache.pekko.dispatch.ProducesMessageQueue;
import org.apache.pekko.dispatch.UnboundedMailbox;
import org.apache.pekko.persistence.RecoveryPermitter;
import scala.Option;

/**
 * The mailbox of Pekko's actor that grants the permits for recoveries. It answers the library's
 * actors itself, so Pekko counts and queues only those of the application. Replicas have a limit of
 * their own, and must not wait for entities that read from another database.
 */
public final class OwnPermits
    implements MailboxType, ProducesMessageQueue<UnboundedMailbox.MessageQueue> {

  /** Pekko makes the mailbox, and demands these parameters. */
  public OwnPermits(ActorSystem.Settings settings, Config config) {}

  @Override
  public MessageQueue create(Option<ActorRef> owner, Option<ActorSystem> system) {
    return new Queue();
  }

  private static final class Queue extends UnboundedMailbox.MessageQueue {
    private static final long serialVersionUID = 1L;

    /** Runs on the sender's thread, so an actor that returns its permit has not stopped yet. */
    @Override
    public void enqueue(ActorRef receiver, Envelope envelope) {
      if (!(envelope.message() instanceof RecoveryPermitter.Request request)
          || !OwnActors.isOwn(envelope.sender())) {
        add(envelope);
      } else if (request instanceof RecoveryPermitter.RequestRecoveryPermit$) {
        envelope.sender().tell(RecoveryPermitter.RecoveryPermitGranted$.MODULE$, receiver);
      }
    }
  }
}
