package org.raftactors.examples.shop;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;
import org.apache.pekko.pattern.StatusReply;

/** The HTTP interface of the shop. Each request has a thread, which waits for the cart's answer. */
final class Routes implements HttpHandler {

  private static final Duration CHANGE_TIMEOUT = Duration.ofSeconds(30);
  private static final Duration READ_TIMEOUT = Duration.ofSeconds(2);
  private static final int READ_ATTEMPTS = 30;

  private static final Pattern CART =
      Pattern.compile("(GET|POST) /carts/([\\w-]{1,64})(/checkout|/items/([\\w-]{1,64}))?");
  private static final String HELP =
      """
      The shop has these routes. A name has 1 to 64 letters, digits, dashes and underscores.
        POST /carts/CUSTOMER/items/ITEM
        POST /carts/CUSTOMER/checkout
        GET  /carts/CUSTOMER
        GET  /sales\
      """;

  private record Response(int status, String text) {}

  private final ClusterSharding sharding;
  private final Sales sales;

  Routes(ClusterSharding sharding, Sales sales) {
    this.sharding = sharding;
    this.sales = sales;
  }

  @Override
  public void handle(HttpExchange exchange) throws IOException {
    try (exchange) {
      Response response =
          respond(exchange.getRequestMethod() + " " + exchange.getRequestURI().getPath());
      byte[] body = (response.text() + "\n").getBytes(UTF_8);
      exchange
          .getResponseHeaders()
          .set("Content-Type", response.status() == 200 ? "application/json" : "text/plain");
      exchange.sendResponseHeaders(response.status(), body.length);
      exchange.getResponseBody().write(body);
    }
  }

  private Response respond(String request) {
    Matcher cart = CART.matcher(request);
    if (request.equals("GET /sales")) {
      try {
        return json(sales.read());
      } catch (SQLException e) {
        return new Response(503, "The sales cannot be read: " + e.getMessage());
      }
    } else if (!cart.matches() || cart.group(1).equals("GET") != (cart.group(3) == null)) {
      return new Response(404, HELP);
    }
    // Cluster Sharding loses the messages for a killed process until it has moved the carts. Only a
    // read can be retried safely, so a change waits until the cart has answered a read.
    Response items = ask(cart.group(2), Cart.Show::new, READ_TIMEOUT);
    for (int i = 1; i < READ_ATTEMPTS && items.status() != 200; i++) {
      items = ask(cart.group(2), Cart.Show::new, READ_TIMEOUT);
    }
    if (items.status() != 200 || cart.group(3) == null) {
      return items;
    }
    String item = cart.group(4);
    return ask(
        cart.group(2),
        replyTo -> item == null ? new Cart.CheckOut(replyTo) : new Cart.Add(item, replyTo),
        CHANGE_TIMEOUT);
  }

  private Response ask(
      String customer,
      Function<ActorRef<StatusReply<Cart.Items>>, Cart.Command> command,
      Duration timeout) {
    try {
      var answer =
          sharding
              .entityRefFor(Cart.TYPE, customer)
              .<Cart.Items>askWithStatus(command::apply, timeout);
      return json(answer.toCompletableFuture().join().pieces());
    } catch (CompletionException e) {
      return e.getCause() instanceof StatusReply.ErrorMessage refusal
          ? new Response(409, String.valueOf(refusal.getMessage()))
          : new Response(
              504, "The cart has not answered. Read it to see whether a change was made.");
    }
  }

  private static Response json(Map<String, Long> pieces) {
    return new Response(
        200,
        pieces.entrySet().stream()
            .map(each -> "\"" + each.getKey() + "\": " + each.getValue())
            .collect(joining(", ", "{", "}")));
  }
}
