package org.raftactors;

import java.time.Duration;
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
 * @param deadline how long the reader waits, see {@link #withDeadline}
 * @param queueTime how long the read may wait behind other queries, up to {@code max-queue-time}
 */
public record Read(
    Payload query,
    ReadLevel level,
    boolean resultEncoded,
    ActorRef<?> replyTo,
    long generation,
    Duration deadline,
    Duration queueTime)
    implements RaftPartition.Command {

  private static final Duration UNLIMITED = Duration.ofNanos(Long.MAX_VALUE);

  /**
   * Refuses a negative generation or time.
   *
   * @param query the encoded query
   * @param level required freshness of the answer
   * @param resultEncoded true for the answer as bytes
   * @param replyTo gets the answer
   * @param generation at least 0
   * @param deadline at least zero
   * @param queueTime at least zero
   */
  public Read {
    Fence.checkRequested(generation);
    if (deadline.isNegative() || queueTime.isNegative()) {
      throw new IllegalArgumentException(
          "deadline = " + deadline + ", queueTime = " + queueTime + ": must not be negative");
    }
  }

  /**
   * A request without a deadline.
   *
   * @param query the encoded query
   * @param level required freshness of the answer
   * @param resultEncoded true for the answer as bytes
   * @param replyTo gets the answer
   * @param generation at least 0
   */
  @InternalApi
  public Read(
      Payload query, ReadLevel level, boolean resultEncoded, ActorRef<?> replyTo, long generation) {
    this(query, level, resultEncoded, replyTo, generation, UNLIMITED, UNLIMITED);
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
    return new Read(query, level, resultEncoded, answerTo, routedBy, deadline, queueTime);
  }

  /**
   * Tells the replica how long the reader waits. The replica rejects the read with {@code
   * OVERLOADED} instead of beginning its query later, or after other queries have delayed it for
   * half of that time.
   *
   * @param within counts from the arrival at the replica
   * @return the request with that deadline
   */
  public Read withDeadline(Duration within) {
    return new Read(query, level, resultEncoded, replyTo, generation, within, within.dividedBy(2));
  }

  /** {@return true if the read limits its deadline or its queue time} */
  @InternalApi
  public boolean isTimed() {
    return !deadline.equals(UNLIMITED) || !queueTime.equals(UNLIMITED);
  }
}
