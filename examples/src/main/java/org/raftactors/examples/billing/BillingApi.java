package org.raftactors.examples.billing;

import static java.util.concurrent.CompletableFuture.completedStage;

import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.WebCallers;
import org.raftactors.cluster.WebReply;
import org.raftactors.examples.billing.Protocol.Cancel;
import org.raftactors.examples.billing.Protocol.ClaimNumber;
import org.raftactors.examples.billing.Protocol.Command;
import org.raftactors.examples.billing.Protocol.Customer;
import org.raftactors.examples.billing.Protocol.Declined;
import org.raftactors.examples.billing.Protocol.Delete;
import org.raftactors.examples.billing.Protocol.GetClaim;
import org.raftactors.examples.billing.Protocol.GetCustomer;
import org.raftactors.examples.billing.Protocol.GetInvoice;
import org.raftactors.examples.billing.Protocol.GetOwner;
import org.raftactors.examples.billing.Protocol.GetSubscription;
import org.raftactors.examples.billing.Protocol.Invoice;
import org.raftactors.examples.billing.Protocol.Missing;
import org.raftactors.examples.billing.Protocol.Query;
import org.raftactors.examples.billing.Protocol.Register;
import org.raftactors.examples.billing.Protocol.Result;
import org.raftactors.examples.billing.Protocol.Standing;
import org.raftactors.examples.billing.Protocol.Status;
import org.raftactors.examples.billing.Protocol.Subscribe;
import org.raftactors.http.WebCall;
import org.raftactors.http.WebRoutes;
import org.raftactors.state.Search;

/** Turns HTTP requests into commands and queries. A caller may repeat every request. */
record BillingApi(WebCallers<Command, Query, Result> callers, RaftClient<?, ?, ?> client) {

  private static final Duration LONGEST_WAIT = Duration.ofSeconds(20);

  private static final String RULES =
      """
      PUT /customers/ID/email/ADDRESS
      PUT /customers/ID/subscriptions/ID/monthly/SEATS, or minutely in place of monthly
      GET or DELETE /customers/ID, or /customers/ID/subscriptions/ID
      GET /customers/ID/invoices/SUBSCRIPTION/PERIOD, with /outcome to wait for its charge
      GET /addresses/ADDRESS
      GET /invoices/STATUS, for CHARGING, IN_DOUBT, UNPAID or GIVEN_UP, with ?page=NEXT for more
      An address has 1 to 64 characters, an @ and 1 to 190 more, with no blank, control code or /.
      An id has 1 to 64 ASCII letters, digits, - or _. Seats are from 1 to 9999, periods from 0.
      Each % needs two hex digits after it.\
      """;

  private static final String REPEAT = "There is no outcome yet, so repeat the request: ";

  private static final String ID = "[\\w-]{1,64}";
  private static final String EMAIL = "/{email:[^\\p{Cc} @\\x2F]{1,64}@[^\\p{Cc} @\\x2F]{1,190}}";
  private static final String CUSTOMER = "/customers/{customer:" + ID + "}";
  private static final String NAME = "/{subscription:" + ID + "}";
  private static final String SUBSCRIPTION = CUSTOMER + "/subscriptions" + NAME;
  private static final String PLAN = "/{every:monthly|minutely}/{seats:[1-9]\\d{0,3}}";
  private static final String INVOICE = CUSTOMER + "/invoices" + NAME + "/{period:0|[1-9]\\d{0,8}}";

  /** An invoice's id as one parameter, whose slash is escaped. */
  private static final String INVOICE_BY_ID =
      CUSTOMER + "/invoices/{invoice:" + ID + "\\x2F(0|[1-9]\\d{0,8})}";

  WebRoutes routes() {
    return new WebRoutes()
        .on("PUT " + CUSTOMER + "/email" + EMAIL, this::register)
        .on("PUT " + SUBSCRIPTION + PLAN, this::subscribe)
        .on("DELETE " + SUBSCRIPTION, it -> write(it, new Cancel(customer(it), subscription(it))))
        .on("DELETE " + CUSTOMER, it -> write(it, new Delete(customer(it))))
        .on("GET " + CUSTOMER, it -> read(it, new GetCustomer(customer(it))))
        .on(
            "GET " + SUBSCRIPTION,
            it -> read(it, new GetSubscription(customer(it), subscription(it))))
        .on("GET " + INVOICE, it -> read(it, invoice(it)))
        .on("GET " + INVOICE + "/outcome", it -> outcome(it, invoice(it)))
        .on("GET " + INVOICE_BY_ID, it -> read(it, invoiceById(it)))
        .on("GET " + INVOICE_BY_ID + "/outcome", it -> outcome(it, invoiceById(it)))
        .on("GET /invoices/{status:CHARGING|IN_DOUBT|UNPAID|GIVEN_UP}", this::openInvoices)
        .on("GET /addresses" + EMAIL, it -> read(it, new GetOwner(it.path("email"))))
        .otherwise(
            it -> completedStage(WebReply.of(400, "'" + it + "' is not one of these:\n" + RULES)));
  }

  /**
   * Answers when the key of the address has granted or refused it. A retry with an id gets the
   * number of its first claim, and so that claim's outcome.
   */
  private CompletionStage<WebReply> register(WebCall call) {
    String email = call.path("email");
    var active = new Customer(Standing.ACTIVE, email);
    var refused = new Declined("the address '" + email + "' is taken");
    return write(call, new Register(customer(call), email))
        .thenCompose(
            written ->
                written.body() instanceof ClaimNumber claim
                    ? readWhen(
                        call,
                        new GetClaim(customer(call), claim.number()),
                        found -> !(found instanceof Missing),
                        found -> reply(found instanceof Declined ? refused : active))
                    : completedStage(written));
  }

  private CompletionStage<WebReply> subscribe(WebCall call) {
    var every = call.path("every").equals("monthly") ? ChronoUnit.MONTHS : ChronoUnit.MINUTES;
    int seats = Integer.parseInt(call.path("seats"));
    return write(call, new Subscribe(customer(call), subscription(call), seats, every));
  }

  private CompletionStage<WebReply> openInvoices(WebCall call) {
    try {
      var search = Search.of(call.path("status")).page(call.query("page").orElse(""));
      return client
          .find(Invoices.OPEN, search)
          .thenApply(outcome -> orRepeat(WebReply.ofRead(outcome, page -> WebReply.of(200, page))));
    } catch (IllegalArgumentException e) {
      return completedStage(WebReply.of(400, String.valueOf(e.getMessage())));
    }
  }

  private static String customer(WebCall call) {
    return call.path("customer");
  }

  private static String subscription(WebCall call) {
    return call.path("subscription");
  }

  private CompletionStage<WebReply> outcome(WebCall call, GetInvoice invoice) {
    return readWhen(call, invoice, BillingApi::hasOutcome, BillingApi::reply);
  }

  private static GetInvoice invoiceById(WebCall call) {
    return new GetInvoice(customer(call), call.path("invoice"));
  }

  private static GetInvoice invoice(WebCall call) {
    return new GetInvoice(customer(call), subscription(call) + "/" + call.path("period"));
  }

  private static boolean hasOutcome(Result found) {
    return found instanceof Invoice it
        && it.status() != Status.CHARGING
        && it.status() != Status.IN_DOUBT;
  }

  private CompletionStage<WebReply> write(WebCall call, Command command) {
    return callers
        .writeRepeatable(call, command, BillingApi::reply)
        .thenApply(BillingApi::orRepeat);
  }

  private CompletionStage<WebReply> read(WebCall call, Query query) {
    return callers.read(call, query, BillingApi::reply).thenApply(BillingApi::orRepeat);
  }

  private CompletionStage<WebReply> readWhen(
      WebCall call, Query query, Predicate<Result> wanted, Function<Result, WebReply> reply) {
    return callers
        .readWhen(call, query, wanted, LONGEST_WAIT, reply)
        .thenApply(BillingApi::orRepeat);
  }

  private static WebReply reply(Result result) {
    int status = result instanceof Declined ? 409 : result instanceof Missing ? 404 : 200;
    return WebReply.of(status, result);
  }

  /** Every request may be repeated, so a rejection and an unknown outcome get the same answer. */
  private static WebReply orRepeat(WebReply reply) {
    if (reply.status() < 500 && reply.status() != 410) {
      return reply;
    }
    String reason = reply.body().toString().replace(REPEAT, "");
    return WebReply.of(504, REPEAT + reason).withHeader("Retry-After", "1");
  }
}
