package org.raftactors.examples.billing;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.raftactors.examples.billing.Protocol.Charge;
import org.raftactors.examples.billing.Protocol.Charged;
import org.raftactors.examples.billing.Protocol.Command;
import org.raftactors.examples.billing.Protocol.Invoice;
import org.raftactors.examples.billing.Protocol.Issue;
import org.raftactors.examples.billing.Protocol.Outcome;
import org.raftactors.examples.billing.Protocol.Retry;
import org.raftactors.examples.billing.Protocol.Settle;
import org.raftactors.examples.billing.Protocol.Status;
import org.raftactors.examples.billing.Protocol.Subscription;
import org.raftactors.state.Calls;
import org.raftactors.state.RaftView;
import org.raftactors.state.Rows;
import org.raftactors.state.Term;

/**
 * Charges invoices by durable calls. An invoice has at most one call at a time, and each call ends
 * with one {@link Charged}.
 *
 * <p>Each try has a reference and a planned date, and a restore changes neither. Its deadline
 * counts from that date, and not from the present. So a try that runs again after an old restore
 * has expired before any attempt, and is settled instead of being charged again.
 *
 * <p>A reference consists of the customer, the subscription, the period and the number of failed
 * charges. If a charge is in doubt, a second call asks the provider whether it was paid, and
 * otherwise closes the reference. Only then does a new reference follow. A subscription that is
 * repeated after a restore has later dates, so the handler also looks each reference up before it
 * charges.
 *
 * @param deadline the time from the planned date until a charge without an answer is in doubt; keep
 *     it below the time for which the provider remembers idempotency keys
 * @param retryAfter the time between the planned dates of two tries
 */
public record Invoices(Duration deadline, Duration retryAfter) {

  private static final int MOST_FAILURES = 5;

  /** Lists the invoices of all customers that are not paid, by their status and their number. */
  public static final RaftView<Invoice> OPEN =
      RaftView.of(
          "open-invoices",
          "invoice/",
          Invoice.class,
          it ->
              it.status() == Status.PAID ? List.of() : List.of(Term.of(it.status(), it.number())));

  /** Returns the handlers, which run after the commit. If one throws, it is tried again. */
  public static Calls<Command> calls(Payments provider) {
    return Calls.of(Command.class)
        .on(
            "charge",
            Charge.class,
            (call, it) -> new Charged(it.customer(), it.invoice(), provider.charge(it)))
        .limit(64, Duration.ofSeconds(10))
        .on(
            "settle",
            Settle.class,
            (call, it) -> new Charged(it.customer(), it.invoice(), provider.settle(it)))
        .limit(64, Duration.ofSeconds(10));
  }

  void issue(Rows rows, Issue it, Instant now) {
    rows.put(
        "invoice/" + it.invoice(),
        Invoice.class,
        new Invoice(it.number(), it.cents(), Status.CHARGING, 0));
    charge(rows, it.customer(), it.invoice(), now);
  }

  void charge(Rows rows, String customer, String name, Instant now) {
    Invoice invoice = change(rows, name, Status.CHARGING, 0);
    var charge = new Charge(customer, name, invoice.cents(), reference(customer, name, invoice));
    var unknown = new Charged(customer, name, Outcome.UNKNOWN);
    Instant end = plannedDate(rows, name, invoice).orElse(now).plus(deadline);
    if (now.isBefore(end)) {
      rows.call(charge, end, unknown);
    } else {
      charged(rows, unknown, now);
    }
  }

  void charged(Rows rows, Charged it, Instant now) {
    String name = it.invoice();
    Invoice invoice = find(rows, name).orElseThrow();
    if (it.outcome() == Outcome.PAID) {
      change(rows, name, Status.PAID, 0);
    } else if (it.outcome() == Outcome.UNKNOWN) {
      // Only the provider knows. This call has no deadline, so it waits out any outage.
      change(rows, name, Status.IN_DOUBT, 0);
      rows.call(new Settle(it.customer(), name, reference(it.customer(), name, invoice)));
    } else if (invoice.failures() + 1 < MOST_FAILURES || invoice.status() == Status.IN_DOUBT) {
      // A settled try may never have reached the card, so it is not the last.
      Invoice unpaid = change(rows, name, Status.UNPAID, 1);
      Instant planned = plannedDate(rows, name, unpaid).orElse(now.plus(retryAfter));
      rows.schedule("retry/" + name, planned, new Retry(it.customer(), name));
    } else {
      change(rows, name, Status.GIVEN_UP, 1);
    }
  }

  /**
   * Returns the date of the present try. It is unknown if release 0.7.0 deleted the customer, and a
   * retry without a pause has none. Only the handler's look-up protects those tries in a restore.
   */
  private Optional<Instant> plannedDate(Rows rows, String name, Invoice invoice) {
    if (invoice.failures() > 0 && retryAfter.isZero()) {
      return Optional.empty();
    }
    int slash = name.lastIndexOf('/');
    String id = name.substring(0, slash);
    return rows.get("subscription/" + id, Subscription.class)
        .or(() -> rows.get("ended/" + id, Subscription.class))
        .map(subscription -> subscription.dueDate(Integer.parseInt(name.substring(slash + 1))))
        .map(due -> due.plus(retryAfter.multipliedBy(invoice.failures())));
  }

  /**
   * Returns the idempotency key for the provider, such as {@code ann/news/3/0}. It changes only
   * after the provider has said that the card was not charged.
   *
   * <p>A restore undoes renewals whose cards were charged. They then run again, with a new id of
   * the call and perhaps another number of the invoice, but with the same reference.
   */
  private static String reference(String customer, String name, Invoice invoice) {
    return customer + "/" + name + "/" + invoice.failures();
  }

  private static Invoice change(Rows rows, String name, Status status, int moreFailures) {
    Invoice old = find(rows, name).orElseThrow();
    var changed = new Invoice(old.number(), old.cents(), status, old.failures() + moreFailures);
    rows.put("invoice/" + name, Invoice.class, changed);
    return changed;
  }

  static Optional<Invoice> find(Rows rows, String name) {
    return rows.get("invoice/" + name, Invoice.class);
  }
}
