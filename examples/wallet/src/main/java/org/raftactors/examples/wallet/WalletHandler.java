package org.raftactors.examples.wallet;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.raftactors.examples.wallet.WalletApi.Reply;

/** Passes a request to the API, unless it would wait too long or its caller has gone. */
final class WalletHandler implements HttpServer.Handler {

  /** See {@link WalletApi#answer(String, String, Optional)}. */
  interface Api {
    CompletionStage<Reply> answer(String request, String id, Optional<Duration> within);
  }

  private static final String ID = "Idempotency-Key";
  private static final char NOT_UTF_8 = 0xFFFD; // A decoder puts this in place of invalid bytes.
  private static final String TIMEOUT = "Request-Timeout-Ms";
  private static final Pattern MILLIS = Pattern.compile("0*[1-9]\\d{0,7}");
  private static final Pattern ORIGIN = Pattern.compile("^https?://[^/]*");
  private static final Pattern BAD_ESCAPE = Pattern.compile("%(2[Ff]|(?!\\p{XDigit}{2}))");
  private static final Duration USUAL_WAIT = Duration.ofMillis(250);
  private static final Reply BUSY =
      new Reply(503, "Rejected: this node is overloaded.\n" + WalletApi.EARLIER_ATTEMPT, 1);

  private final Api api;
  private final Function<String, ?> partitionOfAccount;
  private final Admission admission;
  private final ScheduledExecutorService thread;

  WalletHandler(
      Api api,
      Function<String, ?> partitionOfAccount,
      int maxRequests,
      ScheduledExecutorService thread) {
    this.api = api;
    this.partitionOfAccount = partitionOfAccount;
    this.admission = new Admission(maxRequests, thread);
    this.thread = thread;
  }

  @Override
  public void handle(HttpRequest request, CompletableFuture<Reply> reply) {
    long arrival = System.nanoTime();
    String millis = request.headers().get(TIMEOUT);
    if (millis != null && !MILLIS.matcher(millis).matches()) {
      String rule = " must be a whole number of milliseconds from 1 to 99999999, but is '";
      reply.complete(new Reply(400, "The header " + TIMEOUT + rule + millis + "'."));
      return;
    }
    var timeout = Optional.ofNullable(millis).map(text -> Duration.ofMillis(Long.parseLong(text)));
    String path = path(request);
    Object partition = partitionOfAccount.apply((path + "//").split("/", 3)[1]);
    var turn = admission.enter(partition, timeout.map(all -> all.dividedBy(4)).orElse(USUAL_WAIT));
    var unusedIfGone = reply.thenRun(() -> turn.complete(false));
    var unused =
        turn.thenCompose(
                admitted ->
                    admitted
                        ? answer(request, path, timeout.map(all -> rest(all, arrival)))
                            .whenCompleteAsync((any, failure) -> admission.leave(partition), thread)
                        : CompletableFuture.completedStage(BUSY))
            .exceptionally(failure -> new Reply(500, failure.toString()))
            .thenAccept(reply::complete);
  }

  /** Keeps a tenth of the caller's time for the way to this node and back. */
  private static Duration rest(Duration timeout, long arrival) {
    return timeout.minus(timeout.dividedBy(10)).minusNanos(System.nanoTime() - arrival);
  }

  private CompletionStage<Reply> answer(HttpRequest request, String path, Optional<Duration> rest) {
    if (rest.isPresent() && rest.get().compareTo(Duration.ZERO) <= 0) {
      return CompletableFuture.completedStage(BUSY);
    }
    String id = new String(request.headers().get(ID, "").getBytes(ISO_8859_1), UTF_8);
    if (id.indexOf(NOT_UTF_8) >= 0) { // Different ids would become equal.
      return CompletableFuture.completedStage(
          new Reply(400, "The header " + ID + " must be ASCII or UTF-8, but is '" + id + "'."));
    }
    // An exception must fail the stage, so that the request returns its place.
    return CompletableFuture.completedStage(request.method() + " " + path)
        .thenCompose(line -> api.answer(line, id, rest));
  }

  /** Leaves an invalid path or an escaped slash as it is, so that the API refuses it. */
  private static String path(HttpRequest request) {
    var target = new QueryStringDecoder(ORIGIN.matcher(request.uri()).replaceFirst(""));
    return BAD_ESCAPE.matcher(target.rawPath()).find() ? target.rawPath() : target.path();
  }
}
