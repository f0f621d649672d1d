package org.raftactors;

import java.time.Duration;
import java.util.Optional;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.support.util.RejectionDetails;

/**
 * A rejected write or read. It tells why the request was rejected, and whether a retry can help.
 *
 * <p>The cause and the detail are not components of the two records, and take no part in their
 * equality. A rejection that is made with a constructor has the general cause of its reason. Use
 * {@link #asProposalResult} or {@link #asReadResult} to pass a rejection on with its cause.
 */
public sealed interface Rejection permits ProposalResult.Rejected, ReadResult.Rejected {

  /** {@return the coarse reason, of which there is a fixed set} */
  RejectReason reason();

  /** {@return the replica that leads instead, if it is known} */
  Optional<ReplicaId> leader();

  /** {@return the pause before the next attempt, if a retry can help; zero if none is needed} */
  Duration retryAfter();

  /** {@return the precise cause; later releases add causes} */
  default RejectCause cause() {
    return RejectionDetails.of(this).cause();
  }

  /**
   * Explains the rejection to people. The text holds no keys, commands or other data of the
   * application, so it can be logged. Its wording can change between releases.
   *
   * @return one or a few sentences
   */
  default String detail() {
    return RejectionDetails.of(this).detail();
  }

  /** {@return true if the same request can succeed later; see {@link RejectCause#retryCanHelp}} */
  default boolean retryCanHelp() {
    return cause().retryCanHelp();
  }

  /**
   * {@return this rejection, with its cause and detail, as the outcome of a write}
   *
   * @param <V> any type of result
   */
  @SuppressWarnings("unchecked") // a rejection holds no result
  default <V> ProposalResult.Rejected<V> asProposalResult() {
    return this instanceof ProposalResult.Rejected<?> same
        ? (ProposalResult.Rejected<V>) same
        : ProposalResult.Rejected.of(cause(), detail(), leader(), retryAfter());
  }

  /**
   * {@return this rejection, with its cause and detail, as the outcome of a read}
   *
   * @param <V> any type of result
   */
  @SuppressWarnings("unchecked") // a rejection holds no result
  default <V> ReadResult.Rejected<V> asReadResult() {
    return this instanceof ReadResult.Rejected<?> same
        ? (ReadResult.Rejected<V>) same
        : ReadResult.Rejected.of(cause(), detail(), leader(), retryAfter());
  }
}
