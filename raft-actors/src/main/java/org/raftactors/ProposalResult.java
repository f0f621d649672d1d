package org.raftactors;

import java.time.Duration;
import java.util.Optional;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.support.util.RejectionDetails;

/**
 * The outcome of a proposal. Every proposal gets exactly one; where the proposer's node or network
 * fails there may be none, which means the same as {@link Unknown}.
 *
 * @param <R> results of the state machine
 */
public sealed interface ProposalResult<R> {

  /**
   * {@return this interface with its type argument, for {@code ActorContext.ask} and {@code
   * messageAdapter}}
   *
   * @param <R> results of the state machine
   */
  @SuppressWarnings("unchecked") // a class literal cannot have a type argument
  static <R> Class<ProposalResult<R>> messageClass() {
    return (Class<ProposalResult<R>>) (Class<?>) ProposalResult.class;
  }

  /**
   * Returns the result of a committed command, for callers that treat all other outcomes alike.
   * <b>An exception does not mean that the command was not applied</b>, since the outcome may be
   * {@link Unknown}. Use this method only for commands that are safe to retry.
   *
   * @return what the state machine returned
   * @throws IllegalStateException if this outcome is not {@link Committed}
   */
  default R resultOrThrow() {
    if (this instanceof Committed<R> committed) {
      return committed.result();
    }
    throw new IllegalStateException("the command is not known to be committed: " + this);
  }

  /**
   * The command is durable on a majority and was applied.
   *
   * @param result result of the state machine
   * @param token position of the command in the log
   * @param <R> results of the state machine
   */
  record Committed<R>(R result, Token token) implements ProposalResult<R> {}

  /**
   * This call has not applied the command and never will. {@link #cause()} and {@link #detail()}
   * say why. For a request with an id or a ticket, an earlier call may have applied it.
   *
   * @param reason reason for the rejection
   * @param leader the replica that leads instead, as far as this one knows
   * @param retryAfter pause before the next attempt; zero if none is needed
   * @param <R> results of the state machine
   */
  record Rejected<R>(RejectReason reason, Optional<ReplicaId> leader, Duration retryAfter)
      implements ProposalResult<R>, Rejection {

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

  /**
   * The command may have been applied, may still be, or may never be. A retry without a request id
   * may apply it twice. A read that does not show the command proves nothing, because the command
   * may still be applied later. After {@link UnknownReason#RESULT_LOST}, the command is known to be
   * applied.
   *
   * @param reason reason for the uncertainty
   * @param <R> results of the state machine
   */
  record Unknown<R>(UnknownReason reason) implements ProposalResult<R> {

    @Override
    public String toString() {
      String detail =
          reason == UnknownReason.RESULT_LOST
              ? "The command was applied, and only its result is lost. Do not send it again."
              : "The command may have been applied, or may still be. A retry can apply it twice,"
                  + " unless both attempts have the same request id, as with proposeOnce.";
      return "Unknown[reason=" + reason + ", detail=" + detail + "]";
    }
  }
}
