package org.raftactors.examples.billing;

import static java.util.concurrent.CompletableFuture.completedStage;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.datatype.jsr310.JavaTimeModule;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.raftactors.ProposalResult;
import org.raftactors.ReadLevel;
import org.raftactors.ReadResult;
import org.raftactors.cluster.RaftClient;
import org.raftactors.examples.billing.Protocol.Cancel;
import org.raftactors.examples.billing.Protocol.Command;
import org.raftactors.examples.billing.Protocol.Customer;
import org.raftactors.examples.billing.Protocol.Declined;
import org.raftactors.examples.billing.Protocol.Delete;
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
import org.raftactors.examples.billing.provider.HttpServer.Reply;

/** Turns HTTP requests into commands and queries. A caller may repeat every request. */
record BillingApi(RaftClient<Command, Query, Result> client) {

  private static final Duration LONGEST_WAIT = Duration.ofSeconds(20);

  private static final String RULES =
      """
      PUT /customers/ID/email/ADDRESS
      PUT /customers/ID/subscriptions/ID/monthly/SEATS, or minutely in place of monthly
      GET or DELETE /customers/ID, or /customers/ID/subscriptions/ID
      GET /customers/ID/invoices/SUBSCRIPTION/PERIOD, with /outcome to wait for its charge
      GET /addresses/ADDRESS
      An address has 1 to 64 characters, an @ and 1 to 190 more, with no blank, control code or /.
      An id has 1 to 64 ASCII letters, digits, - or _. Seats are from 1 to 9999, periods from 0.\
      """;

  private static final ObjectMapper JSON =
      JsonMapper.builder()
          .addModule(new JavaTimeModule())
          .disable(
              SerializationFeature.WRITE_DATES_AS_TIMESTAMPS,
              SerializationFeature.FAIL_ON_EMPTY_BEANS)
          .build();

  private static final String ID = "([\\w-]{1,64})";
  private static final String EMAIL = "([^\\p{Cc} /@]{1,64}@[^\\p{Cc} /@]{1,190})";
  private static final String CUSTOMER = "/customers/" + ID;
  private static final String SUBSCRIPTION = CUSTOMER + "/subscriptions/" + ID;
  private static final String INVOICE = CUSTOMER + "/invoices/([\\w-]{1,64}/(?:0|[1-9]\\d{0,8}))";

  /** Answers a method with a path, such as {@code GET /customers/ann}. */
  CompletionStage<Reply> answer(String request) {
    Matcher it;
    try {
      it = Pattern.compile("").matcher(new QueryStringDecoder(request).path());
    } catch (IllegalArgumentException e) {
      return completedStage(new Reply(400, "'" + request + "' needs two hex digits after each %."));
    }
    CompletionStage<Result> result;
    if (is(it, "PUT " + CUSTOMER + "/email/" + EMAIL)) {
      result = register(it.group(1), it.group(2));
    } else if (is(it, "PUT " + SUBSCRIPTION + "/(monthly|minutely)/([1-9]\\d{0,3})")) {
      ChronoUnit every = it.group(3).equals("monthly") ? ChronoUnit.MONTHS : ChronoUnit.MINUTES;
      result = write(new Subscribe(it.group(1), it.group(2), Integer.parseInt(it.group(4)), every));
    } else if (is(it, "DELETE " + SUBSCRIPTION)) {
      result = write(new Cancel(it.group(1), it.group(2)));
    } else if (is(it, "DELETE " + CUSTOMER)) {
      result = write(new Delete(it.group(1)));
    } else if (is(it, "GET " + CUSTOMER)) {
      result = read(new GetCustomer(it.group(1)));
    } else if (is(it, "GET " + SUBSCRIPTION)) {
      result = read(new GetSubscription(it.group(1), it.group(2)));
    } else if (is(it, "GET " + INVOICE)) {
      result = read(new GetInvoice(it.group(1), it.group(2)));
    } else if (is(it, "GET " + INVOICE + "/outcome")) {
      result = readWhen(new GetInvoice(it.group(1), it.group(2)), BillingApi::hasOutcome);
    } else if (is(it, "GET /addresses/" + EMAIL)) {
      result = read(new GetOwner(it.group(1)));
    } else {
      return completedStage(new Reply(400, "'" + request + "' is not one of these:\n" + RULES));
    }
    return result.thenApply(BillingApi::reply).exceptionally(BillingApi::undecided);
  }

  /** Answers when the key of the address has granted or refused it. */
  private CompletionStage<Result> register(String customer, String email) {
    var claiming = new Customer(Standing.CLAIMING, email);
    var active = new Customer(Standing.ACTIVE, email);
    var refused = new Declined("the address '" + email + "' is taken");
    return write(new Register(customer, email))
        .thenCompose(
            result ->
                result instanceof Declined
                    ? completedStage(result)
                    : readWhen(new GetCustomer(customer), found -> !found.equals(claiming))
                        .thenApply(found -> found.equals(active) ? active : refused));
  }

  private static boolean hasOutcome(Result found) {
    return found instanceof Invoice it
        && it.status() != Status.CHARGING
        && it.status() != Status.IN_DOUBT;
  }

  private CompletionStage<Result> write(Command command) {
    return client.propose(command).thenApply(ProposalResult::resultOrThrow);
  }

  private CompletionStage<Result> read(Query query) {
    return client.read(query, ReadLevel.LINEARIZABLE).thenApply(ReadResult::resultOrThrow);
  }

  private CompletionStage<Result> readWhen(Query query, Predicate<Result> wanted) {
    return client.readWhen(query, wanted, LONGEST_WAIT).thenApply(ReadResult::resultOrThrow);
  }

  private static boolean is(Matcher request, String route) {
    return request.usePattern(Pattern.compile(route)).matches();
  }

  private static Reply reply(Result result) {
    int status = result instanceof Declined ? 409 : result instanceof Missing ? 404 : 200;
    return new Reply(status, JSON.valueToTree(result).toString());
  }

  private static Reply undecided(Throwable failure) {
    String reason = Objects.requireNonNullElse(failure.getCause(), failure).getMessage();
    return new Reply(504, "There is no outcome yet, so repeat the request: " + reason, 1);
  }
}
