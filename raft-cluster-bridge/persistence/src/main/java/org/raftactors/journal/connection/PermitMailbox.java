package org.raftactors.journal.connection;

import com.typesafe.config.Config;
import org.apache.pekko.actor.AbstractActor;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Props;
import org.apache.pekko.actor.Terminated;
import org.apache.pekko.dispatch.Envelope;
import org.apache.pekko.dispatch.MailboxType;
import org.apache.pekko.dispatch.MessageQueue;
import org.apache.pekko.dispatch.NodeMessageQueue;
import org.apache.pekko.dispatch.ProducesMessageQueue;
import org.jspecify.annotations.Nullable;
import org.raftactors.internal.support.pekko.OwnActors;
import org.raftactors.journal.internal.connection.RecoveryPermits;
import org.raftactors.journal.internal.pekko.Internals;
import scala.Option;

/**
 * The mailbox of Pekko's actor that grants the permits for recoveries. It diverts the requests to
 * {@link RecoveryPermits}, since Pekko has no other way to exempt an actor from its queue.
 */
public final class PermitMailbox implements MailboxType, ProducesMessageQueue<MessageQueue> {

  /** Pekko makes the mailbox, and demands these parameters. */
  public PermitMailbox(ActorSystem.Settings settings, Config config) {}

  @Override
  public MessageQueue create(Option<ActorRef> owner, Option<ActorSystem> system) {
    // A deployment also applies to an actor of the application with the same name.
    if (owner.isEmpty() || !owner.get().path().parent().name().equals("system")) {
      return new NodeMessageQueue();
    }
    Props props = OwnActors.classic(Props.create(Permitter.class, Permitter::new));
    return new Diversion(((ExtendedActorSystem) system.get()).systemActorOf(props, "raft-permits"));
  }

  /**
   * The library's actors must not wait for entities that wait for the node, and have a limit of
   * their own. A shard stops if the store of its remembered entities does not recover in seconds.
   */
  private static boolean isExempt(ActorRef actor) {
    return OwnActors.isOwn(actor) || actor.path().name().equals(Internals.STORE_OF_A_SHARD);
  }

  private static final class Permitter extends AbstractActor {
    private final RecoveryPermits permits = RecoveryPermits.of(getContext().getSystem());

    @Override
    public Receive createReceive() {
      return receiveBuilder()
          .matchEquals(Internals.REQUEST_PERMIT, request -> onRequest(getSender()))
          .matchEquals(
              Internals.RETURN_PERMIT,
              returned -> permits.release(getContext().unwatch(getSender())))
          .match(Terminated.class, ended -> permits.release(ended.actor()))
          .build();
    }

    private void onRequest(ActorRef actor) {
      Runnable grant = () -> actor.tell(Internals.GRANT_PERMIT, ActorRef.noSender());
      if (isExempt(actor)) {
        grant.run();
      } else {
        permits.request(getContext().watch(actor), grant);
      }
    }
  }

  /** A queue that is always empty. */
  private record Diversion(ActorRef target) implements MessageQueue {
    @Override
    public void enqueue(ActorRef receiver, Envelope envelope) {
      target.tell(envelope.message(), envelope.sender());
    }

    @Override
    public @Nullable Envelope dequeue() {
      return null;
    }

    @Override
    public int numberOfMessages() {
      return 0;
    }

    @Override
    public boolean hasMessages() {
      return false;
    }

    @Override
    public void cleanUp(ActorRef owner, MessageQueue deadLetters) {}
  }
}
