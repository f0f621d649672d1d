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
 * The store over HTTP. Any node answers for any key. Write a slash in a key as {@code %2F}; no URL
 * can name the keys {@code .} and {@code ..}. {@code HEAD} works wherever {@code GET} does, and no
 * answer may be cached.
 *
 * <ul>
 *   <li>{@code GET} returns the raw value or 404. {@code level} is {@code linearizable} (the
 *       default), {@code lease}, {@code at-least} with an earlier header {@code Raft-Token} as
 *       {@code token}, or {@code stale} with {@code maxLagMs}. A token that the partition never had
 *       gets 400 {@code unknown-token}. The header {@code Kv-Version} counts the writes since the
 *       key was created. {@code Kv-Index} is the index of the last write, and can fall after a
 *       split or merge, whereas versions and tokens stay valid.
 *   <li>{@code PUT} and {@code DELETE} answer with {@code index}, {@code term}, {@code partition},
 *       and {@code version} or {@code deleted}.
 *   <li>{@code cas} takes {@code {"expect": string or null, "update": string}}, and answers with
 *       {@code swapped} and {@code actual}, or 409 if the stored value is not UTF-8.
 *   <li>{@code add} takes {@code {"by": whole number}} in at most 1 KiB, and needs an {@code
 *       Idempotency-Key}. The value is a decimal 64-bit integer, and 0 if absent. It answers with
 *       {@code value} and {@code version}, or 409 {@code not-a-number} or {@code overflow}.
 * </ul>
 *
 * <p>A write is applied once if all its attempts have the same {@code Idempotency-Key}, of 1 to 255
 * printable ASCII characters. All clients of a key share these values, so choose a new UUID for
 * each operation. After a 5xx or a broken connection, retry until you get 200, 409, 410 or 412,
 * because other answers say nothing about earlier attempts. <b>Stop five minutes after the first
 * attempt</b>, because a much later retry could apply the write again. To rule that out, send the
 * same end with each attempt, in {@code Idempotency-Until}.
 *
 * <ul>
 *   <li>400 {@code bad-end}: That end has passed, or is too far ahead.
 *   <li>409 and 412: The value or a condition forbids the write, and nothing has changed.
 *   <li>410 {@code result-lost}: The write was applied, but a {@code cas} may not have swapped.
 *       Read the key, and do not retry.
 *   <li>413 and 431: The request exceeds a limit of {@code application.conf} or {@link KvPolicy}.
 *   <li>422: The {@code Idempotency-Key} was used for another request to this key.
 *   <li>503 with the error {@code rejected}: This attempt has no effect. The answer has {@code
 *       cause}, {@code retryCanHelp}, {@code retryAfterMs} and the header {@code Retry-After}. The
 *       service adds the causes {@code http-memory-full} and {@code upgrade-required}.
 *   <li>Any other 5xx: <b>The write may have happened.</b>
 * </ul>
 *
 * <p>{@link Conditions} are checked atomically with the write. With {@code If-None-Match: *} and an
 * existing key, a {@code PUT} of UTF-8 text gets 412, and a {@code GET} gets 304. With {@code
 * If-Match: *} and an absent key, a {@code DELETE} gets 412. Other writes with these headers, or
 * with {@code Content-Range}, get 400. {@code If-Match} with a tag gets 412, and other conditions
 * on tags or dates are ignored.
 *
 * <p>Without a file of tokens, every caller may use these routes, and on loopback also those of the
 * role {@code monitor}.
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
