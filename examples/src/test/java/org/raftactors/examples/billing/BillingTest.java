package org.raftactors.examples.billing;

import static java.time.Duration.ofDays;
import static java.time.Duration.ofHours;
import static java.time.Duration.ofMinutes;
import static java.time.temporal.ChronoUnit.MONTHS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.examples.billing.Protocol.CODECS;

import java.io.IOException;
import java.time.Instant;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.raftactors.examples.billing.Protocol.Cancel;
import org.raftactors.examples.billing.Protocol.Charge;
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
import org.raftactors.examples.billing.Protocol.Outcome;
import org.raftactors.examples.billing.Protocol.Owner;
import org.raftactors.examples.billing.Protocol.Query;
import org.raftactors.examples.billing.Protocol.Register;
import org.raftactors.examples.billing.Protocol.Result;
import org.raftactors.examples.billing.Protocol.Standing;
import org.raftactors.examples.billing.Protocol.Status;
import org.raftactors.examples.billing.Protocol.Subscribe;
import org.raftactors.examples.billing.provider.Provider.Mode;
import org.raftactors.examples.billing.provider.Records;
import org.raftactors.state.MachineTestKit;
import org.raftactors.state.Search;
import org.raftactors.state.ViewPage;

/** The rules of the billing service, in virtual time and with a fake provider. */
class BillingTest {

  static final Billing BILLING = new Billing(900, new Invoices(ofHours(23), ofDays(3)));

  private final FakePayments provider = new FakePayments(new Records());
  private MachineTestKit<Command, Query, Result> kit = emptyKit();

  private MachineTestKit<Command, Query, Result> emptyKit() {
    return MachineTestKit.of(CODECS, BILLING, Instant.parse("2027-01-31T10:00:00Z"))
        .with(Invoices.calls(provider));
  }

  private void subscribe(String customer) {
    kit.run(new Register(customer, customer + "@example.com"));
    kit.run(new Subscribe(customer, "news", 2, MONTHS));
  }

  private Result invoice(String customer, int period) {
    return kit.query(new GetInvoice(customer, "news/" + period));
  }

  private Status status(String customer) {
    return ((Invoice) invoice(customer, 0)).status();
  }

  @Test
  void subscription_isChargedEachMonth_untilItIsCancelled() {
    subscribe("ann");
    kit.advance(ofDays(58)); // It is 30 March, so only February has been renewed.
    assertThat(provider.paid()).containsExactly("ann/news/0", "ann/news/1");
    kit.advance(ofDays(300));
    assertThat(invoice("ann", 11)).isEqualTo(new Invoice(12, 1_800, Status.PAID, 0));

    kit.run(new Cancel("ann", "news"));
    kit.advance(ofDays(365));
    assertThat(provider.paid()).hasSize(12);
  }

  @Test
  void healthyInvoices_areAllPaid_whileOneAlwaysFails() {
    provider.modes = reference -> reference.startsWith("c7/") ? Mode.FAILS : Mode.WORKS;
    IntStream.rangeClosed(1, 40).forEach(i -> subscribe("c" + i));
    kit.advance(ofMinutes(1));

    assertThat(IntStream.rangeClosed(1, 40).filter(i -> status("c" + i) == Status.PAID))
        .hasSize(39);
    assertThat(provider.paid()).hasSize(39);
    assertThat(status("c7")).isEqualTo(Status.CHARGING);
    assertThat(kit.find(Invoices.OPEN, Search.of(Status.CHARGING)).rows())
        .extracting(ViewPage.Found::key)
        .containsExactly("customer/c7");
  }

  @Test
  void declinedCard_isTriedFiveTimes() {
    provider.modes = reference -> Mode.DECLINES;
    subscribe("ann");
    assertThat(status("ann")).isEqualTo(Status.UNPAID);

    kit.advance(ofDays(27));
    assertThat(invoice("ann", 0)).isEqualTo(new Invoice(1, 1_800, Status.GIVEN_UP, 5));
    assertThat(provider.records.all()).hasSize(5);
  }

  @Test
  void invoiceInDoubt_isSettledAsPaid_ifOnlyTheAnswersWereLost() {
    provider.modes = reference -> Mode.LOSES_ANSWERS;
    subscribe("ann");
    kit.advance(ofDays(2));
    assertThat(status("ann")).isEqualTo(Status.IN_DOUBT);

    provider.modes = reference -> Mode.WORKS;
    kit.advance(ofDays(7));
    assertThat(status("ann")).isEqualTo(Status.PAID);
    assertThat(provider.paid()).containsExactly("ann/news/0");
  }

  @Test
  void invoiceInDoubt_isChargedOnce_ifItsFirstChargeArrivesAfterTheSettlement() throws IOException {
    provider.modes = reference -> Mode.FAILS;
    subscribe("ann");
    Charge late = (Charge) kit.pendingCalls().get(0);
    kit.advance(ofDays(1));

    provider.modes = reference -> Mode.WORKS;
    kit.advance(ofDays(7));
    assertThat(provider.charge(late)).isEqualTo(Outcome.NOT_PAID);
    assertThat(invoice("ann", 0)).isEqualTo(new Invoice(1, 1_800, Status.PAID, 1));
    assertThat(provider.paid()).containsExactly("ann/news/0");
  }

  @Test
  void periods_areChargedOnce_whenARestoreLetsThemRunAgain() {
    provider.modes = reference -> reference.equals("ann/news/0/0") ? Mode.DECLINES : Mode.WORKS;
    subscribe("ann");
    kit.advance(ofDays(40));

    kit = emptyKit(); // The service forgets everything, but the provider does not.
    provider.modes = reference -> Mode.WORKS;
    subscribe("bob"); // He gets the number that Ann's first invoice had.
    subscribe("ann");
    kit.advance(ofDays(40));

    assertThat(status("ann")).isEqualTo(Status.PAID);
    assertThat(provider.paid())
        .containsExactlyInAnyOrder("ann/news/0", "ann/news/1", "bob/news/0", "bob/news/1");
  }

  @Test
  void address_hasOneOwner_untilThatCustomerIsDeleted() {
    kit.run(new Register("ann", "a@example.com"));
    kit.run(new Register("bob", "A@example.com"));
    assertThat(kit.query(new GetCustomer("bob"))).isEqualTo(new Missing());

    kit.run(new Delete("ann"));
    kit.run(new Register("bob", "A@example.com"));
    assertThat(kit.query(new GetOwner("a@example.com"))).isEqualTo(new Owner("bob"));
  }

  @Test
  void deletion_removesTheAddress_whileItIsBeingClaimed() {
    kit.pauseMessages();
    kit.run(new Register("ann", "a@example.com"));
    kit.run(new Delete("ann"));
    kit.resumeMessages();

    assertThat(kit.query(new GetCustomer("ann"))).isEqualTo(new Customer(Standing.DELETED, ""));
    assertThat(kit.query(new GetOwner("a@example.com"))).isEqualTo(new Missing());
  }

  @Test
  void deletedCustomer_paysOpenInvoices_withoutRenewingOrReturning() {
    provider.modes = reference -> Mode.FAILS;
    subscribe("ann");
    kit.run(new Delete("ann"));
    provider.modes = reference -> Mode.WORKS;
    kit.advance(ofDays(365));

    assertThat(provider.paid()).containsExactly("ann/news/0");
    assertThat(kit.query(new GetSubscription("ann", "news"))).isEqualTo(new Missing());
    assertThat(kit.run(new Register("ann", "ann@example.com"))).isInstanceOf(Declined.class);
  }

  @Test
  void repeatedRequests_changeNothing() {
    subscribe("ann");
    subscribe("ann");
    kit.run(new Cancel("ann", "news"));
    subscribe("ann");
    assertThat(kit.run(new Subscribe("ann", "news", 3, MONTHS))).isInstanceOf(Declined.class);

    kit.advance(ofDays(40));
    assertThat(invoice("ann", 0)).isEqualTo(new Invoice(1, 1_800, Status.PAID, 0));
    assertThat(invoice("ann", 1)).isEqualTo(new Missing());
  }

  @Test
  void newPrice_appliesOnlyToNewSubscriptions() {
    subscribe("ann");
    kit = kit.deploy(CODECS, new Billing(1_000, BILLING.invoices()), Invoices.calls(provider));
    subscribe("bob");
    kit.advance(ofDays(40));

    assertThat(((Invoice) invoice("ann", 1)).cents()).isEqualTo(1_800);
    assertThat(((Invoice) invoice("bob", 1)).cents()).isEqualTo(2_000);
  }
}
