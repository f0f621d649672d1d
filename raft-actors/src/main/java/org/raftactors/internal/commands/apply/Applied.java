package org.raftactors.internal.commands.apply;

import java.time.Duration;
import java.util.Optional;
import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.Nullable;
import org.raftactors.ProposalResult;
import org.raftactors.RejectCause;
import org.raftactors.internal.commands.post.Declined;
import org.raftactors.internal.core.once.NotOwned;
import org.raftactors.internal.core.once.Outcome;
import org.raftactors.internal.core.once.Refusal;

/**
 * All ways in which the application of a committed entry can end for its proposer. A failure that
 * stops the replica is thrown instead.
 *
 * @param <R> results
 */
@InternalApi
public sealed interface Applied<R> {

  /**
   * The state machine has applied a plain command.
   *
   * @param result not yet encoded; null also for an entry that has no command
   */
  record Returned<R>(@Nullable R result) implements Applied<R> {}

  /**
   * The exactly-once state has the answer to an exactly-once entry, and its {@link Outcome.Kind}
   * says whether the commands were applied. That may have happened at an earlier copy of the
   * request.
   */
  record Answered<R>(Outcome outcome) implements Applied<R> {}

  /**
   * An exactly-once entry had no effect, and each retry of it gets the same refusal.
   *
   * @param outcome the refusal in the form that clients read
   */
  record Refused<R>(Refusal reason, Outcome outcome) implements Applied<R> {}

  /** The entry had no effect, and its proposer gets a rejection instead of an outcome. */
  record Rejected<R>(RejectCause cause, String detail) implements Applied<R> {

    public Rejected(Declined declined) {
      this(declined.rejection(), declined.detail());
    }

    public Rejected(NotOwned reason) {
      this(RejectCause.KEY_NOT_OWNED, reason.detail());
    }

    public static <R> Rejected<R> of(Refusal reason) {
      return reason instanceof Refusal.Failed failed
          ? new Rejected<>(Declined.of(failed.cause(), ""))
          : new Rejected<>((NotOwned) reason);
    }

    /** Returns the answer to the proposer. */
    public <T> ProposalResult.Rejected<T> answer() {
      Duration pause = Duration.ofSeconds(cause.retryCanHelp() ? 1 : 0);
      return ProposalResult.Rejected.of(cause, detail, Optional.empty(), pause);
    }
  }

  /** Sorts an outcome of the exactly-once state. */
  static <R> Applied<R> of(Outcome outcome) {
    Refusal reason = Refusal.of(outcome);
    return reason == null ? new Answered<>(outcome) : new Refused<>(reason, outcome);
  }

  /**
   * Returns the outcome that the exactly-once state has given, or null if the proposer gets none.
   */
  default @Nullable Outcome outcome() {
    return null;
  }
}
