package org.raftactors;

import java.time.Duration;
import java.util.Optional;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.support.util.RejectionDetails;

/**
 * The outcome of a read. A read changes nothing, so one that was not answered can always be tried
 * again.
 *
 * @param <R> answers of the state machine
 */
public sealed interface ReadResult<R> {

  /**
   * {@return this interface with its type argument, for {@code ActorContext.ask} and {@code
   * messageAdapter}}
   *
   * @param <R> results of the state machine
   */
  @SuppressWarnings("unchecked") // a class literal cannot have a type argument
  static <R> Class<ReadResult<R>> messageClass() {
    return (Class<ReadResult<R>>) (Class<?>) ReadResult.class;
  }

  /**
   * Returns the answer, for callers that treat all rejections alike.
   *
   * @return what the state machine returned
   * @throws IllegalStateException if this outcome is not {@link Answered}
   */
  default R resultOrThrow() {
    if (this instanceof Answered<R> answered) {
      return answered.result();
    }
    throw new IllegalStateException("the query was not answered: " + this);
  }

  /**
   * The read was served at the demanded level.
   *
   * @param result answer of the state machine
   * @param token the log position that the answer reflects
   * @param <R> answers of the state machine
   */
  record Answered<R>(R result, Token token) implements ReadResult<R> {}

  /**
   * The read was not served. {@link #cause()} and {@link #detail()} say why.
   *
   * @param reason reason for the rejection
   * @param leader the replica that leads instead, as far as this one knows
   * @param retryAfter pause before the next attempt; zero if none is needed
   * @param <R> answers of the state machine
   */
  record Rejected<R>(RejectReason reason, Optional<ReplicaId> leader, Duration retryAfter)
      implements ReadResult<R>, Rejection {

    /**
     * {@return a rejection that names no leader, with the cause's description as its detail}
     *
     * @param cause the precise cause, which decides the reason
     * @param retryAfter pause before the next attempt; zero if none is needed
     * @param <R> results of the state machine
     */
    public static <R> Rejected<R> of(RejectCause cause, Duration retryAfter) {
      return of(cause, cause.description(), Optional.empty(), retryAfter);
    }

    /**
     * {@return a rejection with a precise cause and a detail of its own}
     *
     * @param cause the precise cause, which decides the reason
     * @param detail a sentence for people, without data of the application
     * @param leader the replica that leads instead, if it is known
     * @param retryAfter pause before the next attempt; zero if none is needed
     * @param <R> results of the state machine
     */
    public static <R> Rejected<R> of(
        RejectCause cause, String detail, Optional<ReplicaId> leader, Duration retryAfter) {
      return RejectionDetails.attach(
          new Rejected<R>(cause.reason(), leader, retryAfter), cause, detail);
    }

    @Override
    public String toString() {
      return RejectionDetails.toString(this);
    }
  }
}
