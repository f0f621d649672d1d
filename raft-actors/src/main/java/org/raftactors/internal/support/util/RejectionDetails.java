package org.raftactors.internal.support.util;

import java.lang.ref.Reference;
import java.lang.ref.ReferenceQueue;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.raftactors.RejectCause;
import org.raftactors.RejectReason;
import org.raftactors.Rejection;

/**
 * Keeps the cause and detail of each {@link Rejection} beside its instance.
 *
 * <p>Both {@code Rejected} records were released with three components. A fourth component would
 * break record patterns in users' programs, and a record can have no other field. So this table
 * maps instances to their explanations. It compares by identity, because equal rejections can have
 * different causes, and it holds them weakly, so an entry goes when its rejection was collected.
 *
 * <p>A rejection with the general cause of its reason needs no entry. That covers the frequent
 * rejections by a follower or an overloaded leader. Code that rejects a flood with another cause
 * should reuse one instance. Thread-safe.
 */
public final class RejectionDetails {

  public record Explanation(RejectCause cause, String detail) {}

  private static final Map<WeakIdentity, Explanation> TABLE = new ConcurrentHashMap<>();
  private static final ReferenceQueue<Object> COLLECTED = new ReferenceQueue<>();

  private RejectionDetails() {}

  /** Explains a rejection that was just made, and that no other thread has seen. Returns it. */
  public static <T extends Rejection> T attach(T rejection, RejectCause cause, String detail) {
    Explanation explanation = new Explanation(cause, Objects.requireNonNull(detail, "detail"));
    if (!explanation.equals(general(rejection))) {
      dropCollected();
      TABLE.put(new WeakIdentity(rejection, COLLECTED), explanation);
    }
    return rejection;
  }

  public static Explanation of(Rejection rejection) {
    dropCollected();
    try {
      Explanation attached = TABLE.get(new WeakIdentity(rejection, null));
      return attached != null ? attached : general(rejection);
    } finally {
      Reference.reachabilityFence(rejection); // the keys alone would not keep it during the lookup
    }
  }

  /**
   * The text that a record would have, followed by the explanation. The reason {@code TOO_LARGE} is
   * left out, because most of its causes have nothing to do with a size.
   */
  public static String toString(Rejection rejection) {
    Explanation explanation = of(rejection);
    if (rejection.reason() == RejectReason.TOO_LARGE) {
      return "Rejected[cause=%s, retryCanHelp=%s, detail=%s]"
          .formatted(explanation.cause(), explanation.cause().retryCanHelp(), explanation.detail());
    }
    return "Rejected[reason=%s, leader=%s, retryAfter=%s, cause=%s, detail=%s]"
        .formatted(
            rejection.reason(),
            rejection.leader(),
            rejection.retryAfter(),
            explanation.cause(),
            explanation.detail());
  }

  /** The number of rejections that have an entry. */
  public static int size() {
    dropCollected();
    return TABLE.size();
  }

  private static Explanation general(Rejection rejection) {
    RejectCause cause = RejectCause.of(rejection.reason());
    return new Explanation(cause, cause.description());
  }

  private static void dropCollected() {
    for (Reference<?> key = COLLECTED.poll(); key != null; key = COLLECTED.poll()) {
      TABLE.remove(key);
    }
  }
}
