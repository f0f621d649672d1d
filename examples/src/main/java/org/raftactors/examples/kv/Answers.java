package org.raftactors.examples.kv;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import org.raftactors.ProposalResult;
import org.raftactors.ReadLevel;
import org.raftactors.ReadResult;
import org.raftactors.RejectCause;
import org.raftactors.RejectReason;
import org.raftactors.Rejection;
import org.raftactors.Token;
import org.raftactors.UnknownReason;
import org.raftactors.cluster.RequestIdReusedException;
import org.raftactors.cluster.WebReply;

/**
 * Outcomes as HTTP responses. 503 says that the request never happened and never will, 504 that
 * nobody knows, and 410 that a write was applied although its result is lost.
 */
final class Answers {

  /** The answer to a request for which the HTTP server has no memory at present. */
  private static final WebReply NO_MEMORY =
      unavailable(
          explained(
              rejection(word(RejectReason.OVERLOADED)),
              "http-memory-full",
              "Other clients are using the memory that this node has for large requests.",
              true),
          Duration.ofSeconds(1));

  private Answers() {}

  static ObjectNode object() {
    return JsonNodeFactory.instance.objectNode();
  }

  static WebReply json(int status, JsonNode body) {
    return WebReply.of(status, body);
  }

  static WebReply error(int status, String error, String message) {
    return json(status, object().put("error", error).put("message", message));
  }

  static WebReply bad(String message) {
    return error(400, "bad-request", message);
  }

  static WebReply bad(IllegalArgumentException problem) {
    return bad(String.valueOf(problem.getMessage()));
  }

  /** Gives the server's own replies, which are plain text, the form of the service's errors. */
  static WebReply ofServer(String method, WebReply reply) {
    if (!(reply.body() instanceof String text)) {
      return reply;
    }
    boolean isRead = method.equals("GET") || method.equals("HEAD");
    return switch (reply.status()) {
      case 413, 414 -> tooLarge(text);
      case 500 -> error(500, "failed", text);
      case 503 -> NO_MEMORY;
      case 504 ->
          isRead
              ? rejected(RejectCause.NODE_STOPPED, RejectCause.NODE_STOPPED.description())
              : unknown("timed-out");
      default -> error(reply.status(), "bad-request", text);
    };
  }

  static WebReply tooLarge(String message) {
    return error(413, "too-large", message);
  }

  /** Says that a write may have happened or not. */
  static WebReply unknown(String reason) {
    return json(504, object().put("error", "unknown").put("reason", reason));
  }

  /** Passes a rejection on, with its precise cause and whether a retry can help. */
  static WebReply rejected(Rejection rejection) {
    if (rejection.cause().equals(RejectCause.REQUEST_EXPIRED) && !rejection.retryCanHelp()) {
      ObjectNode body = object().put("error", "bad-end");
      return json(400, explained(body, rejection.cause().code(), rejection.detail(), false));
    }
    boolean isTooLarge = rejection.reason() == RejectReason.TOO_LARGE;
    ObjectNode body =
        explained(
            isTooLarge ? object().put("error", "too-large") : rejection(word(rejection.reason())),
            rejection.cause().code(),
            rejection.detail(),
            rejection.retryCanHelp());
    return isTooLarge ? json(413, body) : unavailable(body, rejection.retryAfter());
  }

  /** Returns a rejection by the service itself. */
  static WebReply rejected(RejectCause cause, String detail) {
    return rejected(ProposalResult.Rejected.of(cause, detail, Optional.empty(), Duration.ZERO));
  }

  private static ObjectNode rejection(String reason) {
    return object().put("error", "rejected").put("reason", reason);
  }

  private static ObjectNode explained(
      ObjectNode body, String cause, String message, boolean retryCanHelp) {
    return body.put("cause", cause).put("message", message).put("retryCanHelp", retryCanHelp);
  }

  /** The header has whole seconds. It is never 0, which would make clients spin. */
  private static WebReply unavailable(ObjectNode body, Duration retryAfter) {
    long seconds = Math.max(1, retryAfter.plusMillis(999).toSeconds());
    return json(503, body.put("retryAfterMs", retryAfter.toMillis()))
        .withHeader("Retry-After", Long.toString(seconds));
  }

  /** Returns the answer to a proposal that has failed, if it is certain that it was not applied. */
  static Optional<WebReply> ofRefusal(Throwable failure) {
    Throwable cause = cause(failure);
    if (cause instanceof RequestIdReusedException) {
      return Optional.of(
          error(
              422,
              "idempotency-key-reused",
              "this Idempotency-Key was used for another request to this key"));
    }
    return Optional.empty();
  }

  /** Unwraps the failure of a stage. */
  static Throwable cause(Throwable failure) {
    Throwable cause = failure.getCause();
    return failure instanceof CompletionException && cause != null ? cause : failure;
  }

  static WebReply ofProposal(ProposalResult<KvResult> outcome) {
    if (outcome instanceof ProposalResult.Committed<KvResult> committed) {
      return ofCommitted(committed.result(), committed.token());
    }
    if (outcome instanceof ProposalResult.Rejected<KvResult> rejected) {
      return rejected(rejected);
    }
    UnknownReason reason = ((ProposalResult.Unknown<KvResult>) outcome).reason();
    return reason == UnknownReason.RESULT_LOST ? resultLost() : unknown(word(reason));
  }

  /** Not 504, which clients retry, and not 200, since the result may have been a refusal. */
  private static WebReply resultLost() {
    return json(
        410,
        object()
            .put("error", "applied")
            .put("reason", word(UnknownReason.RESULT_LOST))
            .put(
                "message",
                "the write was applied, but its result is lost: do not send it again, and read the"
                    + " key to see its state"));
  }

  static WebReply ofCommitted(KvResult result, Token token) {
    ObjectNode body = object();
    if (result instanceof KvResult.Added added) {
      body.put("value", added.value()).put("version", added.version());
    }
    if (result instanceof KvResult.NotANumber) {
      body.put("error", "not-a-number")
          .put("message", "the key holds a value that is not " + Decimal.RULE);
    }
    if (result instanceof KvResult.Overflow overflow) {
      body.put("error", "overflow")
          .put(
              "message",
              "the key holds " + overflow.actual() + ", and the sum must be " + Decimal.RULE);
    }
    if (result instanceof KvResult.Compared compared) {
      body.put("swapped", compared.swapped()).put("actual", compared.actual());
    }
    if (result instanceof KvResult.NotText) {
      body.put("error", "not-text").put("message", "the key holds a value that is not UTF-8");
    }
    body.put("index", token.index())
        .put("term", token.term())
        .put("partition", token.partition().value());
    if (result instanceof KvResult.Written written) {
      body.put("version", written.version());
    }
    if (result instanceof KvResult.Deleted deleted) {
      body.put("deleted", deleted.existed());
    }
    return withToken(json(body.has("error") ? 409 : 200, body), token);
  }

  /** The library refuses a foreign token as too large. No value of the service is. */
  static WebReply ofRead(ReadResult<KvResult> outcome, ReadLevel level) {
    if (outcome instanceof ReadResult.Rejected<KvResult> rejected
        && rejected.reason() == RejectReason.TOO_LARGE
        && level instanceof ReadLevel.Stale stale
        && stale.token().isPresent()) {
      String message =
          "token " + stale.token().get().asText() + " is not in the history of its partition";
      return json(
          400,
          explained(
              object().put("error", "unknown-token"),
              rejected.cause().code(),
              message,
              rejected.retryCanHelp()));
    }
    return ofRead(outcome);
  }

  private static WebReply ofRead(ReadResult<KvResult> outcome) {
    if (outcome instanceof ReadResult.Rejected<KvResult> rejected) {
      return rejected(rejected);
    }
    ReadResult.Answered<KvResult> answered = (ReadResult.Answered<KvResult>) outcome;
    if (answered.result() instanceof KvResult.Found found) {
      return withToken(WebReply.of(200, found.value().toArrayUnsafe()), answered.token())
          .withHeader("Kv-Index", Long.toString(found.index()))
          .withHeader("Kv-Version", Long.toString(found.version()));
    }
    return withToken(error(404, "absent", "there is no such key"), answered.token());
  }

  static WebReply ofDigest(ReadResult<KvResult> outcome) {
    if (outcome instanceof ReadResult.Answered<KvResult> answered
        && answered.result() instanceof KvResult.Digest digest) {
      return withToken(
          json(
              200,
              object()
                  .put("partition", answered.token().partition().value())
                  .put("appliedIndex", answered.token().index())
                  .put("lastCommandIndex", digest.index())
                  .put("commands", digest.commands())
                  .put("keys", digest.keys())
                  .put("history", Long.toHexString(digest.history()))
                  .put("content", Long.toHexString(digest.content()))),
          answered.token());
    }
    return ofRead(outcome);
  }

  static WebReply withToken(WebReply response, Token token) {
    return response.withHeader("Raft-Token", token.asText());
  }

  /** An enum constant as it is written in JSON. */
  private static String word(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
