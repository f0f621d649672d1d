package org.raftactors.internal.support.requests;

import java.time.Duration;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.raftactors.ProposalResult;
import org.raftactors.RejectCause;

/**
 * A leader's answer to a request whose {@linkplain ProposeExactlyOnce#ends end} does not fit the
 * log time. It travels as a rejection whose detail has both numbers in decimal, with a blank
 * between them. That text is a wire format, and clients replace it with a sentence for their
 * callers.
 *
 * @param logMillis the log time
 * @param clocksMillis the time that the clocks of the partition's voters show
 */
public record Expired(long logMillis, long clocksMillis) {

  private static final Pattern DETAIL = Pattern.compile("(-?\\d{1,18}) (-?\\d{1,18})");

  /** Returns null for any other result. */
  public static @Nullable Expired in(ProposalResult<byte[]> result) {
    if (result instanceof ProposalResult.Rejected<byte[]> rejected
        && rejected.cause().equals(RejectCause.REQUEST_EXPIRED)) {
      Matcher times = DETAIL.matcher(rejected.detail());
      if (times.matches()) {
        return new Expired(Long.parseLong(times.group(1)), Long.parseLong(times.group(2)));
      }
    }
    return null;
  }

  public ProposalResult.Rejected<byte[]> asRejection() {
    String detail = logMillis + " " + clocksMillis;
    return ProposalResult.Rejected.of(
        RejectCause.REQUEST_EXPIRED, detail, Optional.empty(), Duration.ZERO);
  }
}
