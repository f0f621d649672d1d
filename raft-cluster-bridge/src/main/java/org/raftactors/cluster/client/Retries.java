package org.raftactors.cluster.client;

import java.time.Duration;
import java.util.Optional;
import org.raftactors.ProposalResult;
import org.raftactors.RejectReason;

/** Which rejections another attempt can turn into something better. */
final class Retries {

  /** The answer for a replica that is not there, or that is in another generation. */
  static final ProposalResult.Rejected<byte[]> UNAVAILABLE =
      new ProposalResult.Rejected<>(RejectReason.UNAVAILABLE, Optional.empty(), Duration.ZERO);

  private Retries() {}

  static boolean isWorthwhile(RejectReason reason) {
    return switch (reason) {
      case NOT_LEADER, OVERLOADED, RESTORING, UNAVAILABLE -> true;
      case TOO_LARGE, NO_SPACE -> false;
    };
  }
}
