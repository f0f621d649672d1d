package org.raftactors;

import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.annotation.InternalApi;
import org.raftactors.internal.core.log.Payload;
import org.raftactors.internal.core.membership.Fence;

/**
 * Asks a partition to replicate and apply a command. Send it to the leader's {@link RaftPartition};
 * any other replica rejects it and names the leader.
 *
 * <p>Commands that one sender proposes to one partition are applied in the order sent, until the
 * first {@link ProposalResult.Rejected} or {@link ProposalResult.Unknown}.
 *
 * <p>Messages to a replica wait in its mailbox, where the bounds of a client do not apply, so the
 * sender must limit their number. A message that you send to another actor system yourself, whether
 * a proposal or a {@link Read}, must fit into one frame of Pekko's remoting.
 *
 * @param command the encoded command
 * @param resultEncoded true if the proposer wants the result as the bytes of the result codec
 *     instead of as an object
 * @param replyTo gets exactly one answer; an {@code ActorRef<ProposalResult<R>>}, or {@code
 *     <byte[]>} if the result is encoded
 * @param generation of the key range that the sender goes by, see {@link #fenced}; 0 for none,
 *     which a partition takes only in its first generation
 */
public record Propose(Payload command, boolean resultEncoded, ActorRef<?> replyTo, long generation)
    implements RaftPartition.Command {

  /**
   * Refuses a negative generation.
   *
   * @param command the encoded command
   * @param resultEncoded true for the result as bytes
   * @param replyTo gets the answer
   * @param generation at least 0
   */
  public Propose {
    Fence.checkRequested(generation);
  }

  /**
   * A request that names no generation.
   *
   * @param command the encoded command
   * @param resultEncoded true for the result as bytes
   * @param replyTo gets the answer
   */
  @InternalApi
  public Propose(Payload command, boolean resultEncoded, ActorRef<?> replyTo) {
    this(command, resultEncoded, replyTo, Fence.UNFENCED);
  }

  /**
   * Encodes the command on the caller's thread, and reads it back.
   *
   * <p>Between actor systems, the result's class needs a Pekko serializer. Without a serializer,
   * the command is applied, but its sender gets no answer. {@link #encoded} needs none.
   *
   * @param codec of commands
   * @param command the command
   * @param replyTo gets the result as an object; if it is on another node, Pekko's serialization
   *     must know the result's class
   * @param <C> commands
   * @param <R> results
   * @return the message
   * @throws IllegalArgumentException if the codec does not read what it has written
   */
  public static <C, R> Propose of(
      Codec<C> codec, C command, ActorRef<? super ProposalResult<R>> replyTo) {
    return new Propose(Payload.of(ReadBack.encode(codec, command)), false, replyTo);
  }

  /**
   * For a command that is encoded already, from a proposer that decodes the result itself.
   *
   * @param command not to be changed afterwards
   * @param replyTo gets the result as encoded by the partition's result codec
   * @return the message
   */
  public static Propose encoded(byte[] command, ActorRef<? super ProposalResult<byte[]>> replyTo) {
    return new Propose(Payload.of(command), true, replyTo);
  }

  /**
   * Binds the request to one key range of the partition.
   *
   * @param routedBy the generation of that range
   * @param answerTo gets the usual answer, or one {@link WrongGeneration} instead
   * @return the fenced request
   */
  public Propose fenced(long routedBy, ActorRef<Object> answerTo) {
    return new Propose(command, resultEncoded, answerTo, routedBy);
  }
}
