package org.raftactors.cluster.internal.client.routing;

import java.util.Set;
import org.raftactors.RejectCause;
import org.raftactors.RejectReason;
import org.raftactors.Rejection;
import org.raftactors.internal.commands.post.Declined;

/** Decides which rejections the client retries, and which rejection it reports at the deadline. */
public final class Retries {

  private static final Set<RejectCause> OF_THE_PARTITION =
      Set.of(
          RejectCause.RESHAPING,
          RejectCause.LEADER_TRANSFER,
          RejectCause.LEVEL_NOT_RAISED,
          RejectCause.CLOCK_LEAPT);

  private Retries() {}

  /**
   * Tells whether a rejection describes only the replica that has sent it, so that another replica
   * may serve the request now. Its {@code retryAfter} then says nothing about the other replicas.
   */
  public static boolean isOfOneReplica(Rejection rejection) {
    return rejection.reason() == RejectReason.RESTORING
        || (rejection.reason() == RejectReason.UNAVAILABLE
            && !OF_THE_PARTITION.contains(rejection.cause())
            && !Rejections.isBeforeStart(rejection.cause()));
  }

  /**
   * Tells whether the client retries by itself. A full disk takes too long for that, and so does a
   * full backlog of messages or calls. A query that one replica cannot decode is tried at the
   * others, which may run a newer application.
   */
  public static boolean isWorthwhile(Rejection rejection) {
    return switch (rejection.reason()) {
      case NOT_LEADER, RESTORING -> true;
      case OVERLOADED -> !Declined.isForItsEffects(rejection);
      case UNAVAILABLE ->
          (rejection.retryCanHelp() && !Declined.isForItsEffects(rejection))
              || rejection.cause().equals(RejectCause.QUERY_UNREADABLE);
      case TOO_LARGE, NO_SPACE -> false;
    };
  }

  /**
   * Returns the rejection to report of two that followed each other. That is the later rejection,
   * except that an unreachable replica does not hide what another replica has said. Nor does a
   * replica that knows no leader hide that an empty replica is the reason.
   */
  public static <T extends Rejection> T toReport(T earlier, T later) {
    if (earlier.cause().equals(RejectCause.REPLICA_EMPTY)
        && later.cause().equals(RejectCause.NOT_LEADER)
        && later.leader().isEmpty()) {
      return earlier;
    }
    return later.cause().equals(RejectCause.NO_ANSWER) && !Rejections.isBeforeStart(earlier.cause())
        ? earlier
        : later;
  }
}
