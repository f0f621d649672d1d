package org.raftactors.examples.kv;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.http.javadsl.model.HttpEntity;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.server.AllDirectives;
import org.apache.pekko.http.javadsl.server.PathMatchers;
import org.apache.pekko.http.javadsl.server.RejectionHandler;
import org.apache.pekko.http.javadsl.server.Route;
import org.apache.pekko.util.ByteString;
import org.raftactors.ReadLevel;
import org.raftactors.RejectCause;
import org.raftactors.cluster.RequestId;
import org.raftactors.monitoring.LogText;
import org.raftactors.monitoring.ThrottledLog;
import org.slf4j.LoggerFactory;

/**
 * The store over HTTP. Any node answers for any key. The manual's page "HTTP routes" has the
 * contract, with the statuses, the conditional headers and the header {@code Idempotency-Key}.
 */
final class KvRoutes extends AllDirectives {

  private static final ThrottledLog LOG = new ThrottledLog(LoggerFactory.getLogger(KvRoutes.class));

  private final KvBackend backend;
  private final KvLimits limits;
  private final OperatorRoutes operator;

  KvRoutes(KvBackend backend, KvLimits limits) {
    this.backend = backend;
    this.limits = limits;
    this.operator = new OperatorRoutes(backend);
  }

  Route create() {
    // Requests that no route takes are answered in the service's own form.
    return handleRejections(
        RejectionHandler.defaultHandler().mapRejectionResponse(Answers::ofRejection),
        () -> concat(pathPrefix("kv", this::store), operator.create()));
  }

  private Route store() {
    return concat(
        pathEndOrSingleSlash(() -> complete(Answers.bad("the key is missing"))),
        path(
            PathMatchers.segment(),
            key -> concat(get(() -> read(key)), put(() -> store(key)), delete(() -> remove(key)))),
        path(
            PathMatchers.segment().slash(PathMatchers.remaining()),
            (key, rest) ->
                switch (rest) {
                  case "cas" -> post(() -> compareAndSet(key));
                  case "add" -> post(() -> add(key));
                  default ->
                      complete(
                          Answers.bad(
                              "only /add or /cas may follow a key, which is one segment of the"
                                  + " path: its / is written %2F"));
                }));
  }

  private Route store(String key) {
    return body(
        limits.maxValueBytes(), "a value", value -> write(key, new KvCommand.Put(key, value)));
  }

  private Route remove(String key) {
    return write(key, new KvCommand.Delete(key));
  }

  private Route compareAndSet(String key) {
    return body(
        limits.maxCompareAndSetBytes(),
        "the body",
        body -> {
          CasRequest request;
          try {
            request = CasRequest.parse(body);
          } catch (IllegalArgumentException e) {
            return complete(Answers.bad(e));
          }
          int longest =
              Math.max(
                  Utf8.length(request.update()),
                  request.expect() == null ? 0 : Utf8.length(request.expect()));
          if (longest > limits.maxValueBytes()) {
            return complete(tooLarge("a value", limits.maxValueBytes()));
          }
          return write(key, new KvCommand.CompareAndSet(key, request.expect(), request.update()));
        });
  }

  private Route add(String key) {
    return body(
        AddRequest.MAX_BYTES,
        "the body",
        body -> {
          try {
            return write(key, new KvCommand.Add(key, AddRequest.parse(body).by()));
          } catch (IllegalArgumentException e) {
            return complete(Answers.bad(e));
          }
        });
  }

  private Route write(String key, KvCommand command) {
    return checked(key, () -> extractRequest(request -> write(command, request)));
  }

  private Route write(KvCommand command, HttpRequest request) {
    Conditions conditions = Conditions.of(name -> headers(request, name));
    return conditions
        .refusal(command)
        .<Route>map(this::complete)
        .orElseGet(
            () ->
                completeWithFuture(
                    write(command, conditions, headers(request, IdempotencyKey.HEADER))));
  }

  private static List<String> headers(HttpRequest request, String name) {
    List<String> values = new ArrayList<>();
    for (HttpHeader header : request.getHeaders()) {
      if (header.name().equalsIgnoreCase(name)) {
        values.add(header.value());
      }
    }
    return values;
  }

  /**
   * Has a write applied; its key and value are within the limits.
   *
   * @param conditions which have not refused the write
   * @param idempotencyKeys the values of the request's headers of that name
   */
  CompletionStage<HttpResponse> write(
      KvCommand write, Conditions conditions, List<String> idempotencyKeys) {
    KvCommand command = conditions.command(write);
    RequestId id;
    try {
      id = idempotencyKeys.isEmpty() ? null : IdempotencyKey.parse(idempotencyKeys).idOf(command);
    } catch (IllegalArgumentException e) {
      return CompletableFuture.completedStage(Answers.bad(e));
    }
    return (id == null ? backend.propose(command) : backend.propose(command, id))
        .handle(
            (outcome, failure) -> failure == null ? conditions.answer(outcome) : failed(failure));
  }

  private static HttpResponse failed(Throwable failure) {
    return Answers.ofRefusal(failure)
        .orElseGet(
            () -> {
              LOG.warn("A proposal failed without an outcome", LogText.redact(failure));
              return Answers.unknown("failed");
            });
  }

  private Route read(String key) {
    return checked(
        key, () -> extractRequest(request -> parameterList(given -> read(key, given, request))));
  }

  private Route read(String key, List<Map.Entry<String, String>> parameters, HttpRequest request) {
    Conditions conditions = Conditions.of(name -> headers(request, name));
    try {
      ReadLevel level = ReadLevels.parse(parameters, limits.maxStaleness());
      return completeWithFuture(read(key, level).thenApply(conditions::answer));
    } catch (IllegalArgumentException e) {
      return complete(Answers.bad(e));
    }
  }

  /** Reads a key, which is within the limits. */
  CompletionStage<HttpResponse> read(String key, ReadLevel level) {
    return answer(backend.read(key, level), outcome -> Answers.ofRead(outcome, level));
  }

  /** A read that got no answer has changed nothing: it counts as refused. */
  static <T> CompletionStage<HttpResponse> answer(
      CompletionStage<T> outcome, Function<T, HttpResponse> response) {
    return outcome.handle(
        (value, failure) -> {
          if (failure == null) {
            return response.apply(value);
          }
          LOG.warn("A read failed without an outcome", LogText.redact(failure));
          return Answers.rejected(
              RejectCause.UNAVAILABLE, "The read has failed. The node's log has the stack trace.");
        });
  }

  private Route checked(String key, Supplier<Route> inner) {
    // Bytes of a URL that are no UTF-8 arrive as the replacement character: two keys would be one.
    if (key.indexOf('\uFFFD') >= 0 || !Utf8.isWellFormed(key)) {
      return complete(Answers.bad("the key is not UTF-8"));
    }
    if (Utf8.length(key) > limits.maxKeyBytes()) {
      return complete(tooLarge("a key", limits.maxKeyBytes()));
    }
    return inner.get();
  }

  /** The server has read the whole body, unless it is larger than any route allows. */
  private Route body(long maxBytes, String what, Function<ByteString, Route> inner) {
    return extractRequestEntity(
        entity ->
            entity instanceof HttpEntity.Strict whole && whole.getData().length() <= maxBytes
                ? inner.apply(whole.getData())
                : complete(tooLarge(what, maxBytes)));
  }

  private static HttpResponse tooLarge(String what, long maxBytes) {
    return Answers.tooLarge(what + " may have at most " + maxBytes + " bytes");
  }
}
