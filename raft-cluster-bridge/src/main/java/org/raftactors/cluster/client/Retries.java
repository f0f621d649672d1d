package org.raftactors.cluster.client;

import org.raftactors.RejectCause;
import org.raftactors.Rejection;

/** Decides which rejections the client retries, and which rejection it reports at the deadline. */
final class Retries {

  private Retries() {}

  /**
   * Tells whether the client retries by itself. A full disk takes too long for that. A query that
   * one replica cannot decode is tried at the others, which may run a newer application.
   */
  static boolean isWorthwhile(Rejection rejection) {
    return switch (rejection.reason()) {
      case NOT_LEADER, OVERLOADED, RESTORING -> true;
      case UNAVAILABLE ->
          rejection.retryCanHelp() || rejection.cause().equals(RejectCause.QUERY_UNREADABLE);
      case TOO_LARGE, NO_SPACE -> false;
    };
  }

  /**
   * Returns the rejection to report of two that followed each other. That is the later rejection,
   * except that an unreachable replica does not hide what another replica has said.
   */
  static <T extends Rejection> T toReport(T earlier, T later) {
    return later.cause().equals(RejectCause.NO_ANSWER) && !Rejections.isBeforeStart(earlier.cause())
        ? earlier
        : later;
  }
}
