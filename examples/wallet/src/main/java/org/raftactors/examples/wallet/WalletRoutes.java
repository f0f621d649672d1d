package org.raftactors.examples.wallet;

import static java.util.concurrent.CompletableFuture.completedFuture;

import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.raftactors.cluster.WebCallers;
import org.raftactors.cluster.WebReply;
import org.raftactors.examples.wallet.Wallet.Command;
import org.raftactors.examples.wallet.Wallet.Result;
import org.raftactors.http.WebCall;
import org.raftactors.http.WebRoutes;

/** Turns HTTP requests into commands and queries, and their results into replies. */
public record WalletRoutes(WebCallers<Command, String, Result> callers) {

  private static final String REUSED =
      "This Idempotency-Key was used for another request of this account.";
  private static final String RULES =
      """
      ' is not a valid request.
      Use GET /ACCOUNT, or POST /ACCOUNT/ACTION/CENTS with deposit, withdraw or transfer/ACCOUNT.
      An account has 1 to 64 ASCII letters, digits, - or _. The cents have 1 to 9 digits.\
      """;

  // #api
  private static final String NAME = "[\\w-]{1,64}";
  private static final String ACCOUNT = "/{account:" + NAME + "}";

  /** The web has its own records, so that its JSON and the stored commands can change apart. */
  record Order(String action, int cents, Optional<String> to) {
    Order {
      if (cents <= 0) {
        throw new IllegalArgumentException("'cents' must be above 0, but is " + cents + ".");
      } else if (!action.matches(to.isPresent() ? "transfer" : "deposit|withdraw")) {
        throw new IllegalArgumentException(
            "'action' must be deposit, withdraw, or transfer with 'to'.");
      } else if (to.isPresent() && !to.get().matches(NAME)) {
        throw new IllegalArgumentException("'to' must have 1 to 64 ASCII letters, digits, - or _.");
      }
    }
  }

  record Account(long balance) {}

  public WebRoutes all() {
    return textRoutes()
        .on("POST " + ACCOUNT, this::order)
        .on("GET " + ACCOUNT + "/json", it -> callers.read(it, it.path("account"), this::json));
  }

  private CompletionStage<WebReply> order(WebCall call) {
    Order it = call.json(Order.class);
    return callers.write(
        call, command(call, it.action(), it.to().orElse(""), it.cents()), this::json);
  }

  private static Command command(WebCall call, String action, String to, int cents) {
    return switch (action) {
      case "deposit" -> new Wallet.Deposit(call.path("account"), cents);
      case "withdraw" -> new Wallet.Withdraw(call.path("account"), cents);
      default -> new Wallet.Transfer(call.path("account"), to, cents);
    };
  }

  private WebReply json(Result result) {
    return WebReply.of(result.accepted() ? 200 : 409, new Account(result.balance()));
  }

  // #api

  private WebRoutes textRoutes() {
    String cents = "/{cents:\\d{1,9}}";
    return new WebRoutes()
        .on("GET " + ACCOUNT, it -> callers.read(it, it.path("account"), this::text))
        .on("POST " + ACCOUNT + "/{action:deposit|withdraw}" + cents, it -> plain(it, ""))
        .on(
            "POST " + ACCOUNT + "/{action:transfer}/{to:" + NAME + "}" + cents,
            it -> plain(it, it.path("to")))
        .otherwise(it -> completedFuture(WebReply.of(400, "'" + it + RULES)));
  }

  /** These routes ignore a query and a body, so a retry may have others. */
  private CompletionStage<WebReply> plain(WebCall call, String to) {
    Command command = command(call, call.path("action"), to, Integer.parseInt(call.path("cents")));
    return callers
        .write(call.withIdContent(call.toString()), command, this::text)
        .thenApply(reply -> reply.status() == 422 ? WebReply.of(422, REUSED) : reply);
  }

  private WebReply text(Result result) {
    return WebReply.of(result.accepted() ? 200 : 409, "balance " + result.balance());
  }
}
