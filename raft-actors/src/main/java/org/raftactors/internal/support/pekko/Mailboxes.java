package org.raftactors.internal.support.pekko;

import org.apache.pekko.actor.ActorCell;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.dispatch.UnboundedMessageQueueSemantics;

/** Looks into an actor's own mailbox, which Pekko's API does not offer. */
public final class Mailboxes {

  private Mailboxes() {}

  /** Tells whether the mailbox of the calling actor never drops a message. */
  public static boolean isUnbounded(ActorContext<?> context) {
    return Adapter.toClassic(context) instanceof ActorCell cell
        && cell.mailbox().messageQueue() instanceof UnboundedMessageQueueSemantics;
  }

  /** Tells whether no message waits for the calling actor. */
  public static boolean isEmpty(ActorContext<?> context) {
    return Adapter.toClassic(context) instanceof ActorCell cell && !cell.hasMessages();
  }
}
