package org.raftactors.examples.billing;

import java.time.Instant;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import org.raftactors.Codecs;

/**
 * The requests and rows of the billing service. Each customer is a key, which also holds that
 * customer's subscriptions and invoices. Each e-mail address is a key, and one key counts invoices.
 *
 * <p>An invoice is named by its subscription and its period, which counts from 0: {@code news/3}.
 */
public interface Protocol {

  Codecs<Command, Query, Result> CODECS =
      Codecs.of(Command.class, Query.class, Result.class).withKeys(Command::key, Query::key);

  interface Keyed {
    String key();
  }

  interface OfCustomer extends Keyed {
    String customer();

    @Override
    default String key() {
      return "customer/" + customer();
    }
  }

  interface OfAddress extends Keyed {
    String email();

    @Override
    default String key() {
      return "address/" + email().toLowerCase(Locale.ROOT);
    }
  }

  sealed interface Command extends Keyed {}

  sealed interface Query extends Keyed {}

  sealed interface Result {}

  // The commands of callers. Repeating one changes nothing, so they need no request ids.

  record Register(String customer, String email) implements Command, OfCustomer {}

  record Subscribe(String customer, String subscription, int seats, ChronoUnit every)
      implements Command, OfCustomer {}

  record Cancel(String customer, String subscription) implements Command, OfCustomer {}

  record Delete(String customer) implements Command, OfCustomer {}

  // The commands that keys send or schedule.

  record Claim(String email, String customer) implements Command, OfAddress {}

  record Claimed(String customer, boolean granted) implements Command, OfCustomer {}

  record Release(String email, String customer) implements Command, OfAddress {}

  record Renew(String customer, String subscription) implements Command, OfCustomer {}

  record TakeNumber(String customer, String invoice, long cents) implements Command {
    @Override
    public String key() {
      return "numbers";
    }
  }

  record Issue(String customer, String invoice, long cents, long number)
      implements Command, OfCustomer {}

  record Retry(String customer, String invoice) implements Command, OfCustomer {}

  // The requests of calls, and the command that ends each call.

  record Charge(String customer, String invoice, long cents, String reference) {}

  record Settle(String customer, String invoice, String reference) {}

  record Charged(String customer, String invoice, Outcome outcome) implements Command, OfCustomer {}

  enum Outcome {
    PAID,
    NOT_PAID,
    UNKNOWN
  }

  // The queries, and the rows that answer them.

  record GetCustomer(String customer) implements Query, OfCustomer {}

  /** Finds {@link Done} or {@link Declined} once the claim has ended, and then always the same. */
  record GetClaim(String customer, int number) implements Query, OfCustomer {}

  record GetSubscription(String customer, String subscription) implements Query, OfCustomer {}

  record GetInvoice(String customer, String invoice) implements Query, OfCustomer {}

  record GetOwner(String email) implements Query, OfAddress {}

  record Customer(Standing standing, String email) implements Result {}

  enum Standing {
    /** The key of the address has not answered yet. */
    CLAIMING,
    ACTIVE,
    DELETED
  }

  /** A subscription, which keeps the price at which it began. */
  record Subscription(
      int seats, ChronoUnit every, long cents, Instant start, int periods, boolean renews)
      implements Result {
    Subscription with(int periods, boolean renews) {
      return new Subscription(seats, every, cents, start, periods, renews);
    }

    /** Counting from the start lets 31 January renew on 28 February, and then on 31 March. */
    Instant dueDate(int period) {
      return start.atZone(ZoneOffset.UTC).plus(period, every).toInstant();
    }
  }

  record Invoice(long number, long cents, Status status, int failures) implements Result {}

  enum Status {
    CHARGING,
    /** The deadline has passed without an answer, so the card may have been charged. */
    IN_DOUBT,
    /** The card was not charged, and will be tried again. */
    UNPAID,
    PAID,
    GIVEN_UP
  }

  record Owner(String customer) implements Result {}

  /** The answer to {@link Register}. The number counts the customer's earlier, failed claims. */
  record ClaimNumber(int number) implements Result {}

  record Done() implements Result {}

  record Declined(String why) implements Result {}

  record Missing() implements Result {}
}
