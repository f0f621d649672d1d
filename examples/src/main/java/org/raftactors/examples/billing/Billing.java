package org.raftactors.examples.billing;

import java.time.Instant;
import java.util.Optional;
import org.raftactors.ApplyContext;
import org.raftactors.examples.billing.Protocol.Cancel;
import org.raftactors.examples.billing.Protocol.Charged;
import org.raftactors.examples.billing.Protocol.Claim;
import org.raftactors.examples.billing.Protocol.ClaimNumber;
import org.raftactors.examples.billing.Protocol.Claimed;
import org.raftactors.examples.billing.Protocol.Command;
import org.raftactors.examples.billing.Protocol.Customer;
import org.raftactors.examples.billing.Protocol.Declined;
import org.raftactors.examples.billing.Protocol.Delete;
import org.raftactors.examples.billing.Protocol.Done;
import org.raftactors.examples.billing.Protocol.GetClaim;
import org.raftactors.examples.billing.Protocol.GetCustomer;
import org.raftactors.examples.billing.Protocol.GetInvoice;
import org.raftactors.examples.billing.Protocol.GetSubscription;
import org.raftactors.examples.billing.Protocol.Issue;
import org.raftactors.examples.billing.Protocol.Missing;
import org.raftactors.examples.billing.Protocol.Owner;
import org.raftactors.examples.billing.Protocol.Query;
import org.raftactors.examples.billing.Protocol.Register;
import org.raftactors.examples.billing.Protocol.Release;
import org.raftactors.examples.billing.Protocol.Renew;
import org.raftactors.examples.billing.Protocol.Result;
import org.raftactors.examples.billing.Protocol.Retry;
import org.raftactors.examples.billing.Protocol.Standing;
import org.raftactors.examples.billing.Protocol.Subscribe;
import org.raftactors.examples.billing.Protocol.Subscription;
import org.raftactors.examples.billing.Protocol.TakeNumber;
import org.raftactors.state.DiskMachine;
import org.raftactors.state.DiskState;
import org.raftactors.state.Row;
import org.raftactors.state.RowRange;
import org.raftactors.state.Rows;

/**
 * The state machine. A customer claims an address and subscribes. Each period of a subscription
 * gets an invoice with the next number, which {@link Invoices} then charges.
 *
 * <p>The ids of customers and subscriptions are never used again, because they are part of the
 * reference by which the provider recognizes a repeated charge.
 */
public record Billing(long centsPerSeat, Invoices invoices)
    implements DiskMachine<Command, Query, Result> {

  @Override
  public Result apply(ApplyContext context, Command command, DiskState state) {
    Rows rows = state.of(command.key());
    if (command instanceof Register it) {
      return register(rows, it);
    } else if (command instanceof Subscribe it) {
      return subscribe(rows, it, context.timestamp());
    } else if (command instanceof Cancel it) {
      return cancel(rows, it);
    } else if (command instanceof Delete it) {
      return delete(rows, it);
    } else if (command instanceof Claim it) {
      claim(rows, it);
    } else if (command instanceof Claimed it) {
      claimed(rows, it);
    } else if (command instanceof Release it) {
      owner(rows).filter(new Owner(it.customer())::equals).ifPresent(own -> rows.delete("owner"));
    } else if (command instanceof Renew it) {
      subscription(rows, it.subscription())
          .filter(Subscription::renews)
          .ifPresent(subscription -> bill(rows, it.customer(), it.subscription(), subscription));
    } else if (command instanceof TakeNumber it) {
      long number = rows.get("last", Long.class).orElse(0L) + 1;
      rows.put("last", Long.class, number);
      rows.send(new Issue(it.customer(), it.invoice(), it.cents(), number));
    } else if (command instanceof Issue it) {
      invoices.issue(rows, it, context.timestamp());
    } else if (command instanceof Retry it) {
      invoices.charge(rows, it.customer(), it.invoice(), context.timestamp());
    } else if (command instanceof Charged it) {
      invoices.charged(rows, it, context.timestamp());
    }
    return new Done();
  }

  private static Result register(Rows rows, Register it) {
    Customer known = customer(rows).orElse(null);
    if (known == null) {
      rows.put("customer", Customer.class, new Customer(Standing.CLAIMING, it.email()));
      rows.send(new Claim(it.email(), it.customer()));
    } else if (!known.email().equals(it.email())) {
      return new Declined("the id '" + it.customer() + "' is taken, or was deleted");
    }
    return new ClaimNumber(failedClaims(rows));
  }

  private static int failedClaims(Rows rows) {
    return rows.get("failed-claims", Integer.class).orElse(0);
  }

  private static void failClaim(Rows rows) {
    rows.put("failed-claims", Integer.class, failedClaims(rows) + 1);
  }

  /** Only the last claim of a customer can succeed. */
  private static Optional<Result> outcome(Rows rows, GetClaim claim) {
    return claim.number() < failedClaims(rows)
        ? Optional.of(new Declined("the claim has failed"))
        : customer(rows).filter(it -> it.standing() != Standing.CLAIMING).map(it -> new Done());
  }

  /** One key decides who gets an address, so two customers cannot both get it. */
  private static void claim(Rows rows, Claim it) {
    Owner owner = owner(rows).orElse(new Owner(it.customer()));
    rows.put("owner", Owner.class, owner);
    rows.send(new Claimed(it.customer(), owner.customer().equals(it.customer())));
  }

  private static void claimed(Rows rows, Claimed it) {
    Customer customer = customer(rows).orElseThrow();
    if (customer.standing() == Standing.CLAIMING && it.granted()) {
      rows.put("customer", Customer.class, new Customer(Standing.ACTIVE, customer.email()));
    } else if (customer.standing() == Standing.CLAIMING) {
      rows.delete("customer");
      failClaim(rows);
    }
  }

  private Result subscribe(Rows rows, Subscribe it, Instant now) {
    if (customer(rows).filter(known -> known.standing() == Standing.ACTIVE).isEmpty()) {
      return new Declined("'" + it.customer() + "' is not an active customer");
    } else if (it.seats() < 1) {
      return new Declined("a subscription needs at least 1 seat, but has " + it.seats());
    }
    Subscription known = subscription(rows, it.subscription()).orElse(null);
    if (known == null) {
      var fresh = new Subscription(it.seats(), it.every(), it.seats() * centsPerSeat, now, 0, true);
      return bill(rows, it.customer(), it.subscription(), fresh);
    }
    return known.seats() == it.seats() && known.every() == it.every()
        ? known
        : new Declined("the subscription '" + it.subscription() + "' exists with other terms");
  }

  /** Orders the invoice of the period that begins, and schedules the next period. */
  private static Subscription bill(Rows rows, String customer, String id, Subscription old) {
    rows.send(new TakeNumber(customer, id + "/" + old.periods(), old.cents()));
    Subscription next = old.with(old.periods() + 1, true);
    rows.put("subscription/" + id, Subscription.class, next);
    rows.schedule("renew/" + id, next.dueDate(next.periods()), new Renew(customer, id));
    return next;
  }

  private static Result cancel(Rows rows, Cancel it) {
    Subscription old = subscription(rows, it.subscription()).orElse(null);
    if (old == null) {
      return new Missing();
    }
    Subscription ended = old.with(old.periods(), false);
    rows.put("subscription/" + it.subscription(), Subscription.class, ended);
    return ended;
  }

  /**
   * Removes the address, and ends the subscriptions. The invoices stay and are still charged, for
   * which they need the dates of their subscriptions.
   */
  private static Result delete(Rows rows, Delete it) {
    Customer old = customer(rows).orElse(null);
    if (old == null) {
      return new Missing();
    } else if (old.standing() != Standing.DELETED) {
      if (old.standing() == Standing.CLAIMING) {
        failClaim(rows);
      }
      rows.put("customer", Customer.class, new Customer(Standing.DELETED, ""));
      for (Row row : rows.scan(RowRange.withPrefix("subscription/"), Integer.MAX_VALUE)) {
        String ended = row.name().replaceFirst("subscription/", "ended/");
        rows.put(ended, Subscription.class, row.value(Subscription.class));
        rows.delete(row.name());
      }
      rows.send(new Release(old.email(), it.customer()));
    }
    return new Done();
  }

  @Override
  public Result query(Query query, DiskState state) {
    Rows rows = state.of(query.key());
    Optional<? extends Result> found;
    if (query instanceof GetCustomer) {
      found = customer(rows);
    } else if (query instanceof GetClaim it) {
      found = outcome(rows, it);
    } else if (query instanceof GetSubscription it) {
      found = subscription(rows, it.subscription());
    } else if (query instanceof GetInvoice it) {
      found = Invoices.find(rows, it.invoice());
    } else {
      found = owner(rows);
    }
    return found.isPresent() ? found.get() : new Missing();
  }

  private static Optional<Customer> customer(Rows rows) {
    return rows.get("customer", Customer.class);
  }

  private static Optional<Subscription> subscription(Rows rows, String id) {
    return rows.get("subscription/" + id, Subscription.class);
  }

  private static Optional<Owner> owner(Rows rows) {
    return rows.get("owner", Owner.class);
  }
}
