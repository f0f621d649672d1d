package org.raftactors.internal.support.requests;

import java.util.List;
import org.apache.pekko.actor.typed.ActorRef;
import org.raftactors.RaftPartition;
import org.raftactors.internal.core.log.Payload;
import org.raftactors.internal.core.membership.Fence;
import org.raftactors.internal.support.tracing.TracedPayloads;

/**
 * Asks a partition to replicate and apply commands that come in one message, which costs less than
 * a {@link org.raftactors.Propose} for each. Each of them becomes an entry of its own and has an
 * outcome of its own: a batch is no transaction. They are applied in their order, with others
 * between them. From the first one on that is rejected for a reason that may pass, all of the batch
 * are, so that none of it overtakes one that is proposed again; one that is {@link
 * org.raftactors.RejectReason#TOO_LARGE} is rejected alone. So is a command that is rejected as
 * {@link org.raftactors.RejectCause#MESSAGE_BACKLOG_FULL} or for a call to another system, because
 * that is decided only when the command is applied.
 *
 * <p>The answers come in one or more {@link BatchResults}, as the outcomes become known, together
 * exactly one for each command.
 *
 * @param id chosen by the proposer, and told in the answers
 * @param commands the encoded commands, at least one; to fit a frame of remoting they should take,
 *     with 32 bytes for each, no more than {@code raft-actors.partition.max-append-bytes}
 * @param replyTo gets the results as encoded by the partition's result codec
 * @param generation of the key range that the sender goes by, see {@link #fenced}; 0 for none,
 *     which a partition takes only in its first generation
 */
public record ProposeBatch(
    long id, List<Payload> commands, ActorRef<BatchResults> replyTo, long generation)
    implements RaftPartition.Command {

  /**
   * A request that names no generation.
   *
   * @param id chosen by the proposer
   * @param commands the encoded commands
   * @param replyTo gets the results
   */
  public ProposeBatch(long id, List<Payload> commands, ActorRef<BatchResults> replyTo) {
    this(id, commands, replyTo, Fence.UNFENCED);
  }

  /**
   * A copy of the list.
   *
   * @param id chosen by the proposer
   * @param commands the encoded commands
   * @param replyTo gets the results
   * @param generation at least 0
   * @throws IllegalArgumentException if there is no command
   */
  public ProposeBatch {
    Fence.checkRequested(generation);
    commands = TracedPayloads.copyOf(commands);
    if (commands.isEmpty()) {
      throw new IllegalArgumentException("a batch must have at least one command");
    }
  }

  /**
   * Binds the request to one key range of the partition.
   *
   * @param routedBy the generation of that range
   * @param answerTo gets the usual answers, or one {@link org.raftactors.WrongGeneration} instead
   * @return the fenced request
   */
  public ProposeBatch fenced(long routedBy, ActorRef<Object> answerTo) {
    return new ProposeBatch(id, commands, answerTo.narrow(), routedBy);
  }
}
