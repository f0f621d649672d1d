package org.raftactors.cluster;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.raftactors.ProposalResult;
import org.raftactors.ReadResult;
import org.raftactors.RejectCause;
import org.raftactors.Rejection;
import org.raftactors.UnknownReason;

/**
 * The answer to an HTTP request, for any server.
 *
 * @param status the HTTP status
 * @param body a {@code String}, which is sent as plain text, a {@code byte[]}, which is sent as it
 *     is, or another value, which is sent as JSON
 * @param headers further headers
 */
public record WebReply(int status, Object body, Map<String, String> headers) {

  static final WebReply WAIT_EXPIRED = askAgain("the time of the wait is over");

  private static final String EARLIER_ATTEMPT =
      "\nAn earlier attempt with this id may have been applied.";

  /**
   * Copies the headers.
   *
   * @param status the HTTP status
   * @param body text, bytes or a value for JSON
   * @param headers further headers
   */
  public WebReply {
    Objects.requireNonNull(body, "the body of a reply must not be null");
    headers = Map.copyOf(headers);
  }

  /**
   * {@return a reply without further headers}
   *
   * @param status the HTTP status
   * @param body a {@code String} for plain text, or another value for JSON
   */
  public static WebReply of(int status, Object body) {
    return new WebReply(status, body, Map.of());
  }

  /**
   * Answers a write. A rejection gets 503, with {@code Retry-After} if a retry can help, or 400 if
   * it is due to the caller's {@linkplain RequestId#until end}. An unknown outcome gets 504, or 410
   * if the command was applied and only its result is lost.
   *
   * @param outcome the outcome of the write
   * @param ofResult answers a committed command
   * @param <R> results
   * @return the reply
   */
  public static <R> WebReply ofWrite(
      ProposalResult<R> outcome, Function<? super R, WebReply> ofResult) {
    if (outcome instanceof ProposalResult.Committed<R> committed) {
      return ofResult.apply(committed.result());
    }
    if (outcome instanceof ProposalResult.Unknown<R> unknown) {
      return of(unknown.reason() == UnknownReason.RESULT_LOST ? 410 : 504, unknown.toString());
    }
    var rejection = (Rejection) outcome;
    return rejection.cause().equals(RejectCause.REQUEST_EXPIRED) && !rejection.retryCanHelp()
        ? of(400, outcome + EARLIER_ATTEMPT)
        : ofRejection(rejection, outcome + EARLIER_ATTEMPT);
  }

  /**
   * Answers a read. A rejection gets 503, with {@code Retry-After} if a retry can help. A wait
   * whose time is over gets 504.
   *
   * @param outcome the outcome of the read
   * @param ofResult answers an answered query
   * @param <R> results
   * @return the reply
   */
  public static <R> WebReply ofRead(ReadResult<R> outcome, Function<? super R, WebReply> ofResult) {
    if (outcome instanceof ReadResult.Answered<R> answered) {
      return ofResult.apply(answered.result());
    }
    Rejection rejection = (Rejection) outcome;
    return rejection.cause().equals(RejectCause.WAIT_EXPIRED)
        ? WAIT_EXPIRED
        : ofRejection(rejection, outcome.toString());
  }

  /**
   * {@return this reply with a header, which replaces one of the same name}
   *
   * @param name the name of the header
   * @param value its value
   */
  public WebReply withHeader(String name, String value) {
    var more = new LinkedHashMap<>(headers);
    more.keySet().removeIf(name::equalsIgnoreCase);
    more.put(name, value);
    return new WebReply(status, body, more);
  }

  static WebReply askAgain(String reason) {
    String text = "There is no outcome yet, so repeat the request: " + reason + ".";
    return of(504, text).retryAfter(Duration.ZERO);
  }

  static WebReply rejected(String reason) {
    return of(503, "Rejected: " + reason + "." + EARLIER_ATTEMPT).retryAfter(Duration.ZERO);
  }

  private static WebReply ofRejection(Rejection rejection, String text) {
    WebReply reply = of(503, text);
    return rejection.retryCanHelp() ? reply.retryAfter(rejection.retryAfter()) : reply;
  }

  private WebReply retryAfter(Duration pause) {
    return withHeader("Retry-After", Long.toString(Math.max(1, pause.plusMillis(999).toSeconds())));
  }
}
