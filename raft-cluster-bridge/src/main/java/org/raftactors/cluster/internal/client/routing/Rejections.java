package org.raftactors.cluster.internal.client.routing;

import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import org.raftactors.ProposalResult.Rejected;
import org.raftactors.RejectCause;
import org.raftactors.Rejection;
import org.raftactors.internal.support.monitoring.ThrottledLog;
import org.slf4j.LoggerFactory;

/** The rejections that the client makes itself, and the log of all that reach the application. */
public final class Rejections {

  public static final Rejected<byte[]> NO_ANSWER = of(RejectCause.NO_ANSWER);
  public static final Rejected<byte[]> NODE_STOPPED = of(RejectCause.NODE_STOPPED);
  public static final Rejected<byte[]> RESHAPING = of(RejectCause.RESHAPING);
  private static final Rejected<byte[]> PARTITION_REMOVED = of(RejectCause.PARTITION_REMOVED);

  /** The lasting causes that a right program also meets, at a stop, a split or a merge. */
  private static final Set<RejectCause> NO_MISTAKES =
      Set.of(RejectCause.NODE_STOPPED, RejectCause.RANGE_CHANGED, RejectCause.PARTITION_REMOVED);

  private final ThrottledLog log = new ThrottledLog(LoggerFactory.getLogger(Rejections.class));

  /** Makes a rejection that asks for no pause. */
  public static Rejected<byte[]> of(RejectCause cause) {
    return Rejected.of(cause, Duration.ZERO);
  }

  /** The answer in place of a replica to which there is no route. */
  public static Rejected<byte[]> withoutRoute(Owner owner, Routes routes) {
    if (!routes.isStarted()) {
      return of(routes.whyNotStarted());
    }
    return owner.isIn(routes.map()) ? NO_ANSWER : RESHAPING;
  }

  /** The answer to a request for a partition that the map does not have, or has retired. */
  public static Rejected<byte[]> withoutPartition(Routes routes) {
    return routes.isStarted() ? PARTITION_REMOVED : of(routes.whyNotStarted());
  }

  /** Tells whether a cause says that the client did not know its cluster or application yet. */
  static boolean isBeforeStart(RejectCause cause) {
    return cause.equals(RejectCause.NODE_NOT_STARTED)
        || cause.equals(RejectCause.CLUSTER_NOT_REACHED)
        || cause.equals(RejectCause.APPLICATION_MISSING);
  }

  /** Rejects a command or query for its size. */
  public static Rejected<byte[]> tooLarge(RejectCause cause, String size, int maxBytes) {
    String detail =
        "The request has %s, but raft-actors.partition.max-entry-bytes allows %s."
            .formatted(size, maxBytes);
    return Rejected.of(cause, detail, Optional.empty(), Duration.ZERO);
  }

  /**
   * Tells whether a replica has missed the generation in a request. The client names no generation
   * while its map is older than the first split, so the next map ends such a rejection.
   */
  public static boolean isForOldMap(Object answer) {
    return answer instanceof Rejection rejection
        && rejection.cause().equals(RejectCause.GENERATION_REQUIRED);
  }

  /**
   * Logs a rejection, throttled for each cause. A likely mistake of the program is a warning. The
   * state of the cluster is a notice, since the replicas warn of their own troubles. Thread-safe.
   */
  public void log(Rejection rejection) {
    RejectCause cause = rejection.cause();
    String format = "a request is rejected as {}: {}";
    boolean isMistake = cause.retryCanHelp() ? isBeforeStart(cause) : !NO_MISTAKES.contains(cause);
    if (isMistake) {
      log.about(cause).warn(format, cause, rejection.detail());
    } else {
      log.about(cause).info(format, cause, rejection.detail());
    }
  }
}
