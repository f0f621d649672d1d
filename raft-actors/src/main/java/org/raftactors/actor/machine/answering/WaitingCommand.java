package org.raftactors.actor.machine.answering;

import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;

/** A command whose outcome somebody waits for, perhaps with the object that the leader decoded. */
public sealed interface WaitingCommand permits PartOfBatch, SingleCommand {

  /** The command, if it was decoded: the state machine gets this object, and nobody else. */
  @Nullable Object decoded();

  /** Gets the outcome. */
  ActorRef<?> replyTo();
}
