package org.raftactors.examples.kv;

import static java.util.concurrent.CompletableFuture.completedStage;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.apache.pekko.util.ByteString;
import org.raftactors.PartitionId;
import org.raftactors.ReadLevel;
import org.raftactors.RejectCause;
import org.raftactors.cluster.RequestId;
import org.raftactors.cluster.WebReply;
import org.raftactors.http.WebCall;
import org.raftactors.http.WebRoutes;
import org.raftactors.internal.support.monitoring.LogText;
import org.raftactors.internal.support.monitoring.ThrottledLog;
import org.slf4j.LoggerFactory;

/**
 * The store over HTTP. Any node answers for any key. The manual's page "HTTP routes" has the
 * contract, with the statuses, the conditional headers and the header {@code Idempotency-Key}.
 */
final class KvRoutes {

  private static final ThrottledLog LOG = new ThrottledLog(LoggerFactory.getLogger(KvRoutes.class));

  private static final int MOST_LISTED_PARTITIONS = 32;

  private final KvBackend backend;
  private final KvLimits limits;

  KvRoutes(KvBackend backend, KvLimits limits) {
    this.backend = backend;
    this.limits = limits;
  }

  /** Adds the routes. The function answers all requests that are not meant for the store. */
  void addTo(WebRoutes routes, Function<WebCall, CompletionStage<WebReply>> others) {
    routes
        .on("GET /kv/{key}", withKey(this::read))
        .on("PUT /kv/{key}", withKey(this::put))
        .on("DELETE /kv/{key}", withKey((call, key) -> write(call, new KvCommand.Delete(key))))
        .on("POST /kv/{key}/cas", withKey(this::compareAndSet))
        .on("POST /kv/{key}/add", withKey(this::add))
        .on("GET /kv-digest", this::digest)
        .otherwise(call -> misfit(call).map(KvRoutes::now).orElseGet(() -> others.apply(call)));
  }

  private Function<WebCall, CompletionStage<WebReply>> withKey(
      BiFunction<WebCall, String, CompletionStage<WebReply>> handler) {
    return call -> {
      String key = call.path("key");
      if (key.equals(".") || key.equals("..")) { // Clients and proxies remove such segments.
        return now(Answers.bad("no URL can name the keys . and .."));
      }
      return Utf8.length(key) > limits.maxKeyBytes()
          ? tooLarge("a key", limits.maxKeyBytes())
          : handler.apply(call, key);
    };
  }

  /** Says what is wrong with a request for the store that fits no route. */
  private static Optional<WebReply> misfit(WebCall call) {
    String path = call.target().split("\\?", 2)[0];
    if (path.equals("/kv") || path.equals("/kv/")) {
      return Optional.of(Answers.bad("the key is missing"));
    } else if (path.equals("/kv-digest")) {
      return Optional.of(notAllowed("GET, HEAD"));
    } else if (!path.startsWith("/kv/")) {
      return Optional.empty();
    } else if (!path.matches("/kv/[^/]+(/cas|/add)?")) {
      return Optional.of(
          Answers.bad(
              "only /add or /cas may follow a key, which is one segment of the path: its / is"
                  + " written %2F"));
    }
    String allowed = path.matches("/kv/[^/]+") ? "GET, HEAD, PUT, DELETE" : "POST";
    return Optional.of(
        List.of(allowed.split(", ")).contains(call.method())
            ? Answers.bad("the key is not UTF-8, or lacks two hex digits after a %")
            : notAllowed(allowed));
  }

  private static WebReply notAllowed(String allowed) {
    return Answers.error(405, "method-not-allowed", "this path has only the methods " + allowed)
        .withHeader("Allow", allowed);
  }

  /** The server has refused a value that is too large. */
  private CompletionStage<WebReply> put(WebCall call, String key) {
    return write(call, new KvCommand.Put(key, bodyOf(call)));
  }

  private CompletionStage<WebReply> compareAndSet(WebCall call, String key) {
    CasRequest request;
    try {
      request = CasRequest.parse(bodyOf(call));
    } catch (IllegalArgumentException e) {
      return now(Answers.bad(e));
    }
    int longest =
        Math.max(
            Utf8.length(request.update()),
            request.expect() == null ? 0 : Utf8.length(request.expect()));
    return longest > limits.maxValueBytes()
        ? tooLarge("a value", limits.maxValueBytes())
        : write(call, new KvCommand.CompareAndSet(key, request.expect(), request.update()));
  }

  private CompletionStage<WebReply> add(WebCall call, String key) {
    ByteString body = bodyOf(call);
    if (body.length() > AddRequest.MAX_BYTES) {
      return tooLarge("the body", AddRequest.MAX_BYTES);
    }
    long by;
    try {
      by = AddRequest.parse(body).by();
    } catch (IllegalArgumentException e) {
      return now(Answers.bad(e));
    }
    return write(call, new KvCommand.Add(key, by));
  }

  private CompletionStage<WebReply> write(WebCall call, KvCommand write) {
    Conditions conditions = Conditions.of(call);
    Optional<WebReply> refusal = conditions.refusal(write);
    if (refusal.isPresent()) {
      return now(refusal.get());
    }
    KvCommand command = conditions.command(write);
    Optional<RequestId> id;
    try {
      id =
          call.header(IdempotencyKey.HEADER)
              .map(all -> IdempotencyKey.parse(List.of(all.split("\n", -1))).idOf(command));
      Optional<String> end = call.header(IdempotencyKey.UNTIL);
      id = end.isEmpty() ? id : Optional.of(IdempotencyKey.until(id, end.get()));
    } catch (IllegalArgumentException e) {
      return now(Answers.bad(e));
    }
    if (id.isEmpty() && command instanceof KvCommand.Add) {
      return now(
          Answers.bad(
              "add needs the header Idempotency-Key, such as a new UUID, because a retry would"
                  + " otherwise add again"));
    }
    return (id.isEmpty() ? backend.propose(command) : backend.propose(command, id.get()))
        .handle(
            (outcome, failure) -> failure == null ? conditions.answer(outcome) : failed(failure));
  }

  private static WebReply failed(Throwable failure) {
    return Answers.ofRefusal(failure)
        .orElseGet(
            () -> {
              LOG.warn("A proposal failed without an outcome", LogText.redact(failure));
              return Answers.unknown("failed");
            });
  }

  private CompletionStage<WebReply> read(WebCall call, String key) {
    ReadLevel level;
    try {
      level = ReadLevels.parse(call, limits.maxStaleness());
    } catch (IllegalArgumentException e) {
      return now(Answers.bad(e));
    }
    return answer(backend.read(key, level), outcome -> Answers.ofRead(outcome, level))
        .thenApply(Conditions.of(call)::answer);
  }

  private CompletionStage<WebReply> digest(WebCall call) {
    String text = call.query("partition").orElse("");
    List<Long> ids = backend.partitionIds().stream().map(PartitionId::value).toList();
    if (!text.matches("[0-9]{1,18}") || !ids.contains(Long.parseLong(text))) {
      Object valid = ids.size() > MOST_LISTED_PARTITIONS ? "those of /cluster/partitions" : ids;
      return now(Answers.bad("parameter partition is '" + text + "', but must be one of " + valid));
    }
    return answer(backend.digest(new PartitionId(Long.parseLong(text))), Answers::ofDigest);
  }

  /** A read that got no answer has changed nothing: it counts as refused. */
  private static <T> CompletionStage<WebReply> answer(
      CompletionStage<T> outcome, Function<T, WebReply> reply) {
    return outcome.handle(
        (value, failure) -> {
          if (failure == null) {
            return reply.apply(value);
          }
          LOG.warn("A read failed without an outcome", LogText.redact(failure));
          return Answers.rejected(
              RejectCause.UNAVAILABLE, "The read has failed. The node's log has the stack trace.");
        });
  }

  private static ByteString bodyOf(WebCall call) {
    return ByteString.fromArrayUnsafe(call.body());
  }

  private static CompletionStage<WebReply> tooLarge(String what, long maxBytes) {
    return now(Answers.tooLarge(what + " may have at most " + maxBytes + " bytes"));
  }

  private static CompletionStage<WebReply> now(WebReply reply) {
    return completedStage(reply);
  }
}
