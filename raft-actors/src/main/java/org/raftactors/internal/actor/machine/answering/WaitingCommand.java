package org.raftactors.internal.actor.machine.answering;

import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;
import org.raftactors.internal.support.tracing.TracedPayloads;
import org.raftactors.internal.support.tracing.TracedPayloads.Traces;

/** A command whose outcome somebody waits for, perhaps with the object that the leader decoded. */
public sealed interface WaitingCommand permits PartOfBatch, SingleCommand {

  /** The command, if it was decoded: the state machine gets this object, and nobody else. */
  @Nullable Object decoded();

  /** Gets the outcome. */
  ActorRef<?> replyTo();

  /** Returns the traces that came with the request of a waiter of any kind. */
  static Traces tracesOf(@Nullable Object waiter) {
    if (waiter instanceof ExactlyOnceRequest hosted) {
      return TracedPayloads.tracesOf(hosted.batch().requests(), hosted.place());
    }
    return waiter instanceof BatchedCommand plain
        ? TracedPayloads.tracesOf(plain.batch().commands(), plain.place())
        : Traces.NONE;
  }
}
