package org.raftactors.cluster;

import static java.util.concurrent.CompletableFuture.completedFuture;

import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.raftactors.ReadLevel;
import org.raftactors.cluster.internal.client.routing.Rejections;
import org.raftactors.internal.support.pekko.OwnActors;
import org.raftactors.internal.support.process.ProcessEnvironment;
import org.raftactors.internal.support.process.ThreadContext;
import org.raftactors.internal.support.tracing.Tracing;

/**
 * Passes the requests of HTTP callers to a client, and turns the outcomes into {@linkplain
 * WebReply#ofWrite statuses}. It works with any server, and is used by many threads. No method
 * blocks. A stage fails only at a mistake of your program, as when a codec or one of your functions
 * throws. The server then answers as it does for other exceptions.
 *
 * <p><b>Deadlines.</b> A caller may name its timeout in the header {@code Request-Timeout-Ms}. A
 * tenth of it is kept for the network, and the client gets the rest. Without the header, the
 * deadlines of the client's settings apply.
 *
 * <p><b>Ends.</b> The header {@code Idempotency-Until} gives the id of a write an {@linkplain
 * RequestId#until end}, such as {@code 2030-01-31T12:00:00Z}. A write gets 400 if that end is
 * malformed, has passed or is too far ahead, or if the request has no {@code Idempotency-Key}.
 *
 * <p><b>Overload.</b> Only a bounded number of requests is under way. The busy partitions share
 * these places, so one without a leader does not block the others, and slow reads do not block
 * writes. A further request waits for a quarter of its timeout, or for 250 ms without the header,
 * and then gets 503.
 *
 * <p>The functions that make replies run like the callbacks of the client, and must not block.
 *
 * <p><b>Ids.</b> The method, path, query and body of a request are the content of its id. The value
 * of {@code Idempotency-Key} may stand in quotes, which names the same id but takes a second log
 * entry. A retry of repeatable writes must write the commands of one class and key in the same
 * order, and leave none out. A caller's timeout is shortened to five minutes, or to half of {@code
 * id-time-to-live} if that is set.
 *
 * <p><b>Replies.</b> A request gets a status below 400 only if all writes that it has begun are
 * committed, and otherwise 500. Only 202 is exempt. Replies have {@code Cache-Control: no-store}
 * and {@code X-Content-Type-Options: nosniff}, unless they set these headers themselves.
 *
 * <p>An id that was stored without a caller belongs to everyone until it expires. A named caller
 * then gets its first answer for the same request, and otherwise 422. A stored id has 24 bits for
 * its caller and 24 for its content, so one in 16 million callers or contents that share an id is
 * mistaken for the other. Someone who knows another caller's name, id and request can search for
 * such a name, which random ids prevent. Without recording, a retry that drops the quotes of its
 * header is a new request.
 *
 * @param <C> commands
 * @param <Q> queries
 * @param <R> results
 */
@SuppressWarnings("CollectionUndefinedEquality") // Futures are equal only to themselves.
public final class WebCallers<C, Q, R> {

  private static final String TIMEOUT = "Request-Timeout-Ms";
  private static final Pattern MILLIS = Pattern.compile("0*[1-9]\\d{0,7}");
  private static final Duration USUAL_WAIT = Duration.ofMillis(250);
  private static final WebReply REUSED =
      WebReply.of(
          422,
          "This Idempotency-Key was used for another request, or with other credentials or"
              + " headers.");
  private static final WebReply BUSY = WebReply.rejected("this node is overloaded");
  private static final WebReply WAIT_ENDED = WebReply.askAgain("this node is stopping");
  private static final WebReply NO_OUTCOME =
      WebReply.of(504, "Unknown: there is no outcome yet. Retry with the same id.");

  private final RaftClient<C, Q, R> client;
  private final ProcessEnvironment process;
  private final WebAdmission admission;
  private final Set<CompletableFuture<WebReply>> waits =
      Collections.synchronizedSet(new LinkedHashSet<>());
  private volatile boolean waitsHaveEnded;

  /**
   * Makes the callers' side of a client. Keep one for each client.
   *
   * @param client a client whose codecs {@linkplain org.raftactors.Codecs#withKeys name the keys}
   * @param maxRequests about this many requests are under way at a time, such as 256. More give
   *     larger batches, but slower answers in an overload.
   */
  public WebCallers(RaftClient<C, Q, R> client, int maxRequests) {
    if (maxRequests < 1) {
      throw new IllegalArgumentException("maxRequests must be at least 1, but is " + maxRequests);
    }
    this.client = client;
    this.process = ProcessEnvironment.of(client.system());
    this.admission = new WebAdmission(maxRequests);
  }

  /**
   * Applies a command once for the request's {@linkplain WebRequest#withCaller caller} and its
   * header {@code Idempotency-Key}. A request without that header gets 400, and another request of
   * the caller with the same key and id gets 422. One request can write only one command for each
   * key, and the stage of another one fails.
   *
   * @param request the HTTP request
   * @param command the command, which should have been validated
   * @param ofResult answers the committed command
   * @return the reply
   */
  public CompletionStage<WebReply> write(
      WebRequest request, C command, Function<? super R, WebReply> ofResult) {
    return writeOnce(request, command, false, request.counted(ofResult));
  }

  /**
   * Applies a command once if the request has the header {@code Idempotency-Key}. <b>Without that
   * header, a caller's retry can apply it again</b>, also after a later command, so use this only
   * for commands whose repetition does no harm. One request can write several commands for a key.
   *
   * @param request the HTTP request
   * @param command the command, which should have been validated
   * @param ofResult answers the committed command
   * @return the reply
   */
  public CompletionStage<WebReply> writeRepeatable(
      WebRequest request, C command, Function<? super R, WebReply> ofResult) {
    Function<R, WebReply> counted = request.counted(ofResult);
    if (request
        .header(IdempotencyKey.HEADER)
        .or(() -> request.header(IdempotencyKey.UNTIL))
        .isPresent()) {
      return writeOnce(request, command, true, counted);
    }
    return admit(
        request,
        () -> client.keys().ofCommand(command),
        false,
        client.deadline(),
        (key, within) ->
            client
                .propose(key, command, within)
                .thenApply(outcome -> WebReply.ofWrite(outcome, counted)));
  }

  private CompletionStage<WebReply> writeOnce(
      WebRequest request, C command, boolean isRepeatable, Function<R, WebReply> ofResult) {
    IdempotencyKey header;
    try {
      header = IdempotencyKey.of(request);
    } catch (IllegalArgumentException e) {
      return refuse(String.valueOf(e.getMessage()));
    }
    // The route can read further headers while this write waits for its place.
    List<String> identities = request.identities(header);
    return completedFuture(command)
        .thenCompose(
            any -> {
              String key = client.keys().ofCommand(command);
              String part = isRepeatable ? request.nameRepeatable(client, key, command) : null;
              return admit(
                  request,
                  () -> isRepeatable ? key : request.useId(client, key),
                  false,
                  client.hosted().deadline(),
                  (same, within) -> {
                    var write =
                        new WebWrite<>(client, request, header, identities, key, command, within);
                    return (part == null ? write.once() : write.onceAs(part))
                        .thenApply(outcome -> WebReply.ofWrite(outcome, ofResult));
                  });
            });
  }

  /**
   * Reads linearizably.
   *
   * @param request the HTTP request
   * @param query the query
   * @param ofResult answers the result
   * @return the reply
   */
  public CompletionStage<WebReply> read(
      WebRequest request, Q query, Function<? super R, WebReply> ofResult) {
    return admit(
        request,
        () -> client.keys().ofQuery(query),
        true,
        client.deadline(),
        (key, within) -> {
          var read = client.read(key, query, ReadLevel.LINEARIZABLE, within).toCompletableFuture();
          var unusedIfGone =
              request.abandoned().thenRun(() -> read.complete(Rejections.NO_ANSWER.asReadResult()));
          return read.thenApply(outcome -> WebReply.ofRead(outcome, ofResult));
        });
  }

  /**
   * {@linkplain RaftClient#readWhen(Object, Predicate, Duration) Waits} until a result meets a
   * condition. A wait takes no place. When its time is over or the node stops, the caller gets 504
   * with {@code Retry-After}, and should ask again.
   *
   * @param request the HTTP request
   * @param query the query
   * @param condition tests each result, and must not block
   * @param longest the longest wait, which the caller's timeout can shorten. With zero, it reads
   *     once.
   * @param ofResult answers the result that has met the condition
   * @return the reply
   */
  public CompletionStage<WebReply> readWhen(
      WebRequest request,
      Q query,
      Predicate<? super R> condition,
      Duration longest,
      Function<? super R, WebReply> ofResult) {
    if (longest.isZero()) {
      return read(
          request, query, it -> condition.test(it) ? ofResult.apply(it) : WebReply.WAIT_EXPIRED);
    }
    return answer(
        request,
        reply -> {
          Duration within = Collections.min(List.of(longest, rest(request, longest)));
          waits.add(reply);
          var unusedAtEnd = reply.whenComplete((any, failure) -> waits.remove(reply));
          if (waitsHaveEnded || within.isNegative() || within.isZero()) {
            return completedFuture(waitsHaveEnded ? WAIT_ENDED : WebReply.WAIT_EXPIRED);
          }
          var wait = client.readWhen(query, condition, within).toCompletableFuture();
          var unusedIfGone = request.abandoned().thenRun(() -> reply.complete(NO_OUTCOME));
          var unusedAtStop = request.waitsEnded().thenRun(() -> reply.complete(WAIT_ENDED));
          var unused = reply.thenRun(() -> wait.cancel(false));
          return wait.thenApply(outcome -> WebReply.ofRead(outcome, ofResult));
        });
  }

  /** Tells all present and later waiting callers to ask again. Call this when a stop begins. */
  public void endWaits() {
    waitsHaveEnded = true;
    List.copyOf(waits).forEach(reply -> reply.complete(WAIT_ENDED));
  }

  private interface Work {
    CompletionStage<WebReply> begin(String key, Duration within);
  }

  /** Begins the work when the request has a place, unless its time is over or it has its reply. */
  private CompletionStage<WebReply> admit(
      WebRequest request, Supplier<String> keyOf, boolean reads, Duration usual, Work work) {
    return answer(
        request,
        reply -> {
          String key = keyOf.get();
          var traffic = new WebAdmission.Traffic(client.plain().partitionOf(key), reads);
          Function<Boolean, CompletionStage<WebReply>> begin =
              admitted -> {
                if (!admitted) {
                  return completedFuture(BUSY);
                }
                // An exception must fail the stage, so that the request returns its place.
                return completedFuture(rest(request, usual))
                    .thenCompose(
                        rest ->
                            rest.toNanos() <= 0 || reply.isDone() || request.abandoned().isDone()
                                ? completedFuture(BUSY)
                                : work.begin(key, rest))
                    .whenComplete((any, failure) -> admission.leave(traffic));
              };
          var unusedStart = request.nanosSinceFirstUse(process.nanoTime());
          CompletableFuture<Boolean> turn = admission.enter(traffic);
          return turn.isDone() ? turn.thenCompose(begin) : later(request, turn, begin);
        });
  }

  private CompletionStage<WebReply> later(
      WebRequest request,
      CompletableFuture<Boolean> turn,
      Function<Boolean, CompletionStage<WebReply>> begin) {
    var longest = request.header(TIMEOUT).map(all -> millis(all).dividedBy(4)).orElse(USUAL_WAIT);
    var unused = request.abandoned().thenRun(() -> turn.complete(false));
    ThreadContext caller = Tracing.get(client.system()).ofCaller();
    Executor threads = OwnActors.ofClients(client.system());
    return process
        .completeOnTimeout(turn, false, longest)
        .thenComposeAsync(begin, task -> threads.execute(() -> caller.run(task)));
  }

  /** Checks what all requests have in common, and sees to it that each gets one reply. */
  private CompletionStage<WebReply> answer(
      WebRequest request, Function<CompletableFuture<WebReply>, CompletionStage<WebReply>> work) {
    var wrong = request.header(TIMEOUT).filter(millis -> !MILLIS.matcher(millis).matches());
    if (wrong.isPresent()) {
      String rule = " must be a whole number of milliseconds from 1 to 99999999, but is '";
      return refuse("The header " + TIMEOUT + rule + wrong.get() + "'.");
    }
    var reply = new CompletableFuture<WebReply>();
    var unused =
        completedFuture(request)
            .thenCompose(any -> work.apply(reply))
            .whenComplete(
                (result, failure) -> {
                  if (failure == null) {
                    reply.complete(result);
                  } else if (failure.getCause() instanceof RequestIdReusedException) {
                    reply.complete(REUSED);
                  } else {
                    reply.completeExceptionally(failure);
                  }
                });
    return reply;
  }

  private Duration rest(WebRequest request, Duration usual) {
    long spent = request.nanosSinceFirstUse(process.nanoTime());
    // A longer deadline would make a partition keep the ids of other callers longer, too.
    Duration most = Collections.max(List.of(usual, client.hosted().idTimeToLive().dividedBy(2)));
    return request
        .header(TIMEOUT)
        .map(all -> millis(all).multipliedBy(9).dividedBy(10).minusNanos(spent))
        .map(named -> Collections.min(List.of(named, most)))
        .orElse(usual);
  }

  private static Duration millis(String header) {
    return Duration.ofMillis(Long.parseLong(header));
  }

  private static CompletionStage<WebReply> refuse(String reason) {
    return completedFuture(WebReply.of(400, reason));
  }
}
