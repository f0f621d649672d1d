package org.raftactors.cluster.internal.client.once;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.raftactors.ProposalResult.Rejected;
import org.raftactors.RejectCause;
import org.raftactors.internal.support.requests.Expired;
import org.raftactors.internal.support.requests.ProposeExactlyOnce;

/**
 * The {@linkplain ProposeExactlyOnce end} that all copies of a call name. Unless the caller has
 * chosen it, it is the estimated log time at the start of the call, plus the call's deadline, plus
 * a margin for clocks that differ.
 *
 * <p>The estimate can be wrong although the client's clock is right, as when a log is ahead of its
 * clocks. So a call gets another end if all its copies were refused, and the clocks of the
 * partition show that it is still in time. A client cannot tell a wrong clock of its own from a
 * suspension during the call, so any other refusal ends the call.
 *
 * <p>Guarded by the lock of the call's {@link ExactlyOnceSender}. Nothing is durable.
 */
public final class Until {

  private static final long MARGIN_MILLIS = 30_000;

  private static final RejectCause FOR_GOOD =
      RejectCause.of(
          RejectCause.REQUEST_EXPIRED.code(), RejectCause.REQUEST_EXPIRED.reason(), false);

  private long millis;
  private boolean isFixed;
  private LogTime.@Nullable Start start;
  private long marginMillis;

  /** The time from the start to the end; 0 until the call has its entry. */
  private long spanMillis;

  /** Makes an end that the client chooses. */
  public Until() {}

  /** Makes the end that a caller has chosen. */
  public Until(Instant end) {
    this.millis = end.toEpochMilli();
    this.isFixed = true;
  }

  /** Lets further calls share the end of a call whose outcome is unknown. */
  public void fix() {
    isFixed = true;
  }

  void begin(LogTime.Start now) {
    start = start == null ? now : start;
  }

  /** Chooses the end, unless that was done before. */
  void choose(long deadlineNanos, long keepMillis, LogTime log) {
    if (start != null && spanMillis == 0) {
      long within = Math.max(1, (deadlineNanos - start.nanos()) / 1_000_000);
      marginMillis = Math.clamp((keepMillis - within) / 2, 0, MARGIN_MILLIS);
      spanMillis = within + marginMillis;
      millis = isFixed ? millis : Math.max(1, log.at(start) + spanMillis);
    }
  }

  long millis() {
    return millis;
  }

  /** Returns the reading of this process's wall clock from which on no copy may leave. */
  long wallMillis() {
    return start == null || spanMillis == 0 ? Long.MAX_VALUE : start.wallMillis() + spanMillis;
  }

  /** Tells whether the call has got another end. None of its copies may be in doubt. */
  boolean correct(Expired told) {
    if (isFixed || start == null) {
      return false;
    }
    long now = told.clocksMillis();
    var began =
        LongStream.of(start.steadyMillis(), start.wallMillis(), start.heardMillis())
            .filter(each -> each - marginMillis <= now && now < each + spanMillis)
            .min();
    began.ifPresent(at -> millis = Math.max(1, told.logMillis() + at + spanMillis - now));
    return began.isPresent();
  }

  /** Returns the refusal for the caller. */
  Rejected<byte[]> explain(Expired told) {
    String problem =
        told.logMillis() >= millis
            ? "The request's end %s has passed, because the log time is %s."
            : "The request's end %s is more than id-time-to-live after the log time %s.";
    String reason =
        isFixed
            ? ""
            : " The request was delayed, or this process's clock is wrong. Later calls go by the"
                + " log time.";
    return Rejected.of(
        isFixed ? FOR_GOOD : RejectCause.REQUEST_EXPIRED,
        problem.formatted(Instant.ofEpochMilli(millis), Instant.ofEpochMilli(told.logMillis()))
            + reason,
        Optional.empty(),
        Duration.ZERO);
  }
}
