package org.raftactors.examples.shop;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.TimeUnit.SECONDS;
import static java.util.stream.Collectors.joining;

import java.sql.SQLException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;
import org.apache.pekko.pattern.StatusReply;
import org.raftactors.cluster.WebReply;
import org.raftactors.http.WebCall;
import org.raftactors.http.WebRoutes;

/** The HTTP interface of the shop. No thread waits for a cart. */
final class Routes {

  private static final Duration CHANGE_TIMEOUT = Duration.ofSeconds(30);
  private static final Duration READ_TIMEOUT = Duration.ofSeconds(2);
  private static final int READ_ATTEMPTS = 30;
  private static final int SECONDS_FOR_LAST_CHANGES = 3;
  private static final int MOST_WAITING_FOR_SALES = 1_000;

  private static final String CART = "/carts/{customer:[\\w-]{1,64}}";
  private static final String HELP =
      """
      The shop has these routes. A name has 1 to 64 letters, digits, dashes and underscores.
        POST /carts/CUSTOMER/items/ITEM
        POST /carts/CUSTOMER/checkout
        GET  /carts/CUSTOMER
        GET  /sales\
      """;

  private static final WebReply NO_ANSWER =
      WebReply.of(504, "The cart has not answered. Read it to see whether a change was made.");
  private static final WebReply STOPPING = askAgain("This process is stopping.");

  private interface Request extends Function<ActorRef<StatusReply<Cart.Items>>, Cart.Command> {}

  private final ClusterSharding sharding;
  private final Executor dispatcher;
  private final Sales sales;

  /** JDBC blocks, so it has a thread of its own, which ends when it is idle. */
  private final Executor database =
      new ThreadPoolExecutor(0, 1, 1, SECONDS, new ArrayBlockingQueue<>(MOST_WAITING_FOR_SALES));

  Routes(ActorSystem<?> system, Sales sales) {
    this.sharding = ClusterSharding.get(system);
    this.dispatcher = system.executionContext();
    this.sales = sales;
  }

  WebRoutes all() {
    return new WebRoutes()
        .on("GET /sales", call -> sales())
        .on("GET " + CART, this::show)
        .on("POST " + CART + "/checkout", call -> change(call, Cart.CheckOut::new))
        .on(
            "POST " + CART + "/items/{item:[\\w-]{1,64}}",
            call -> change(call, replyTo -> new Cart.Add(call.path("item"), replyTo)))
        .otherwise(call -> completedFuture(WebReply.of(404, HELP)));
  }

  private CompletionStage<WebReply> sales() {
    try {
      return CompletableFuture.supplyAsync(this::readSales, database);
    } catch (RejectedExecutionException full) {
      return completedFuture(askAgain("Too many callers wait for the sales."));
    }
  }

  private WebReply readSales() {
    try {
      return json(sales.read());
    } catch (SQLException e) {
      return WebReply.of(503, "The sales cannot be read: " + e.getMessage());
    }
  }

  /** Reads a cart until it answers, the caller has gone, or the server stops. */
  private CompletionStage<WebReply> show(WebCall call) {
    var reply = call.endOfWait().thenApply(end -> STOPPING).toCompletableFuture();
    tryToShow(call, reply, READ_ATTEMPTS);
    return reply;
  }

  private void tryToShow(WebCall call, CompletableFuture<WebReply> reply, int attempts) {
    var unused =
        ask(call, Cart.Show::new, READ_TIMEOUT)
            .thenAccept(
                items -> {
                  if (items.status() == 200 || attempts == 1) {
                    reply.complete(items);
                  } else if (!reply.isDone()) {
                    tryToShow(call, reply, attempts - 1);
                  }
                });
  }

  /**
   * Cluster Sharding loses the messages for a killed process until it has moved the carts. Only a
   * read can be retried safely, so a change waits until the cart has answered a read.
   */
  private CompletionStage<WebReply> change(WebCall call, Request request) {
    return show(call)
        .thenCompose(items -> items.status() == 200 ? send(call, request) : completedFuture(items));
  }

  /** A change that was sent must not be repeated, so a stop gives it a little time. */
  private CompletionStage<WebReply> send(WebCall call, Request request) {
    var reply = ask(call, request, CHANGE_TIMEOUT).toCompletableFuture();
    var unused =
        call.endOfWait()
            .thenCompose(
                end -> reply.completeOnTimeout(NO_ANSWER, SECONDS_FOR_LAST_CHANGES, SECONDS));
    return reply;
  }

  private CompletionStage<WebReply> ask(WebCall call, Request request, Duration timeout) {
    return sharding
        .entityRefFor(Cart.TYPE, call.path("customer"))
        .<Cart.Items>askWithStatus(request::apply, timeout)
        .handleAsync(
            (items, failure) -> failure == null ? json(items.pieces()) : failed(failure),
            dispatcher);
  }

  private static WebReply failed(Throwable failure) {
    return failure instanceof StatusReply.ErrorMessage refusal
        ? WebReply.of(409, String.valueOf(refusal.getMessage()))
        : NO_ANSWER;
  }

  private static WebReply askAgain(String reason) {
    return WebReply.of(503, reason + " Nothing was changed, so ask again.")
        .withHeader("Retry-After", "1");
  }

  private static WebReply json(Map<String, Long> pieces) {
    String text =
        pieces.entrySet().stream()
            .map(each -> "\"" + each.getKey() + "\": " + each.getValue())
            .collect(joining(", ", "{", "}"));
    return WebReply.of(200, text).withHeader("Content-Type", "application/json");
  }
}
