package org.raftactors;

import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.annotation.InternalApi;
import org.raftactors.internal.core.log.Payload;
import org.raftactors.internal.core.membership.Fence;
import org.raftactors.internal.support.codec.bounded.CodecCalls;

/**
 * Asks a partition's state machine. A linearizable read is served by the leader; a follower obtains
 * the read index from its leader and then serves it too.
 *
 * @param query the encoded query
 * @param level required freshness of the answer
 * @param resultEncoded true if the reader wants the answer as the bytes of the result codec instead
 *     of as an object
 * @param replyTo gets exactly one answer; an {@code ActorRef<ReadResult<R>>}, or {@code <byte[]>}
 *     if the result is encoded
 * @param generation of the key range that the sender goes by, see {@link #fenced}; 0 for none,
 *     which a partition takes only in its first generation
 */
public record Read(
    Payload query, ReadLevel level, boolean resultEncoded, ActorRef<?> replyTo, long generation)
    implements RaftPartition.Command {

  /**
   * Refuses a negative generation.
   *
   * @param query the encoded query
   * @param level required freshness of the answer
   * @param resultEncoded true for the answer as bytes
   * @param replyTo gets the answer
   * @param generation at least 0
   */
  public Read {
    Fence.checkRequested(generation);
  }

  /**
   * A request that names no generation.
   *
   * @param query the encoded query
   * @param level required freshness of the answer
   * @param resultEncoded true for the answer as bytes
   * @param replyTo gets the answer
   */
  @InternalApi
  public Read(Payload query, ReadLevel level, boolean resultEncoded, ActorRef<?> replyTo) {
    this(query, level, resultEncoded, replyTo, Fence.UNFENCED);
  }

  /**
   * Encodes the query on the caller's thread.
   *
   * @param codec of queries
   * @param query the query
   * @param level required freshness of the answer
   * @param replyTo gets the answer as an object; if it is on another node, Pekko's serialization
   *     must know the answer's class
   * @param <Q> queries
   * @param <R> results
   * @return the message
   */
  public static <Q, R> Read of(
      Codec<Q> codec, Q query, ReadLevel level, ActorRef<? super ReadResult<R>> replyTo) {
    return new Read(Payload.of(CodecCalls.encode(codec, query)), level, false, replyTo);
  }

  /**
   * For a query that is encoded already, from a reader that decodes the answer itself.
   *
   * @param query not to be changed afterwards
   * @param level required freshness of the answer
   * @param replyTo gets the answer as encoded by the partition's result codec
   * @return the message
   */
  public static Read encoded(
      byte[] query, ReadLevel level, ActorRef<? super ReadResult<byte[]>> replyTo) {
    return new Read(Payload.of(query), level, true, replyTo);
  }

  /**
   * Binds the request to one key range of the partition.
   *
   * @param routedBy the generation of that range
   * @param answerTo gets the usual answer, or one {@link WrongGeneration} instead
   * @return the fenced request
   */
  public Read fenced(long routedBy, ActorRef<Object> answerTo) {
    return new Read(query, level, resultEncoded, answerTo, routedBy);
  }
}
