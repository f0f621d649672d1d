package org.raftactors.internal.actor.machine.answering;

import org.apache.pekko.actor.typed.ActorRef;
import org.raftactors.Propose;

/**
 * A command that was proposed alone and that this replica has decoded, as who waits for its
 * outcome.
 *
 * @param propose the proposal
 * @param decoded the command
 */
public record SingleCommand(Propose propose, Object decoded) implements WaitingCommand {

  @Override
  public ActorRef<?> replyTo() {
    return propose.replyTo();
  }
}
