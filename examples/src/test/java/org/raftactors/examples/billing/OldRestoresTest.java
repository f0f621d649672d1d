package org.raftactors.examples.billing;

import static java.time.Duration.ofDays;
import static java.time.Duration.ofHours;
import static java.time.Duration.ofMinutes;
import static java.time.temporal.ChronoUnit.MONTHS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.examples.billing.BillingTest.BILLING;
import static org.raftactors.examples.billing.Protocol.CODECS;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.raftactors.ApplyContext;
import org.raftactors.examples.billing.Protocol.Command;
import org.raftactors.examples.billing.Protocol.Delete;
import org.raftactors.examples.billing.Protocol.GetInvoice;
import org.raftactors.examples.billing.Protocol.Invoice;
import org.raftactors.examples.billing.Protocol.Query;
import org.raftactors.examples.billing.Protocol.Register;
import org.raftactors.examples.billing.Protocol.Result;
import org.raftactors.examples.billing.Protocol.Status;
import org.raftactors.examples.billing.Protocol.Subscribe;
import org.raftactors.examples.billing.provider.Provider.Mode;
import org.raftactors.examples.billing.provider.Records;
import org.raftactors.state.DiskMachine;
import org.raftactors.state.DiskState;
import org.raftactors.state.MachineTestKit;
import org.raftactors.state.RowRange;

/** Restores the billing service beside a provider that forgets idempotency keys after a day. */
class OldRestoresTest {

  private static final Instant START = Instant.parse("2027-01-31T10:00:00Z");

  private MachineTestKit<Command, Query, Result> kit = MachineTestKit.of(CODECS, BILLING, START);
  private final FakePayments provider = new FakePayments(new Records(ofDays(1), () -> kit.now()));

  private void subscribe(DiskMachine<Command, Query, Result> billing) {
    kit = MachineTestKit.of(CODECS, billing, START).with(Invoices.calls(provider));
    kit.run(new Register("ann", "ann@example.com"));
    kit.run(new Subscribe("ann", "news", 1, MONTHS));
  }

  /**
   * Lets the service run for a time after a backup, and then go on from that backup. The restored
   * state is made by the same steps, and nothing is delivered or attempted until the time is over.
   */
  private void restoreAfter(Duration age, Runnable stepsBeforeTheBackup) {
    subscribe(BILLING);
    stepsBeforeTheBackup.run();
    kit.advance(age);

    subscribe(BILLING);
    stepsBeforeTheBackup.run();
    standStillFor(age);
  }

  private void standStillFor(Duration time) {
    kit.pauseMessages();
    kit.advance(time);
    kit.resumeMessages();
    kit.advance(ofMinutes(1));
  }

  private void decline(String... references) {
    provider.modes = each -> List.of(references).contains(each) ? Mode.DECLINES : Mode.WORKS;
  }

  private Invoice invoice(int period) {
    return (Invoice) kit.query(new GetInvoice("ann", "news/" + period));
  }

  /** The first renewal is due after 28 days, and is paid at its third try, six days later. */
  @ParameterizedTest
  @ValueSource(ints = {28, 29, 31, 33, 34, 35, 36, 50, 400})
  void renewals_areChargedOnce_afterARestoreOfAnyAge(int days) {
    decline("ann/news/1/0", "ann/news/1/1");
    restoreAfter(ofDays(days).plusHours(2), () -> {});
    kit.advance(ofDays(7));

    assertThat(provider.paid()).doesNotHaveDuplicates().contains("ann/news/1");
    assertThat(invoice(1)).isEqualTo(new Invoice(2, 900, Status.PAID, 2));
  }

  @Test
  void retryOfADeletedCustomer_isChargedOnce_afterAnOldRestore() {
    decline("ann/news/0/0");
    restoreAfter(ofDays(10), () -> kit.run(new Delete("ann")));

    assertThat(provider.paid()).containsExactly("ann/news/0");
    assertThat(invoice(0).status()).isEqualTo(Status.PAID);
  }

  @Test
  void retry_comesThreeDaysAfterTheDueDate_despiteAFirstTryInDoubt() {
    provider.modes = reference -> Mode.FAILS;
    subscribe(BILLING);
    kit.advance(ofDays(2));
    decline();
    kit.advance(ofHours(23));
    assertThat(invoice(0).status()).isEqualTo(Status.UNPAID);

    kit.advance(ofHours(1));
    assertThat(invoice(0)).isEqualTo(new Invoice(1, 900, Status.PAID, 1));
  }

  @Test
  void invoice_isStillCharged_ifTheServiceHasMissedItsFirstFiveTries() {
    subscribe(BILLING);
    standStillFor(ofDays(28 + 20));
    kit.advance(ofDays(3));

    assertThat(provider.paid()).containsExactly("ann/news/0", "ann/news/1");
    assertThat(invoice(1)).isEqualTo(new Invoice(2, 900, Status.PAID, 7));
  }

  @Test
  void invoice_isStillCharged_ifAnEarlierReleaseHasDeletedItsSubscription() {
    decline("ann/news/0/0", "ann/news/0/1");
    subscribe(new KeepsNoDates());
    kit.run(new Delete("ann"));
    kit = kit.deploy(CODECS, BILLING, Invoices.calls(provider));
    kit.advance(ofDays(5));
    assertThat(provider.paid()).isEmpty();

    kit.advance(ofDays(1));
    assertThat(invoice(0)).isEqualTo(new Invoice(1, 900, Status.PAID, 2));
  }

  /** Leaves the rows of a deleted customer as release 0.7.0 does. */
  private record KeepsNoDates() implements DiskMachine<Command, Query, Result> {
    @Override
    public Result apply(ApplyContext context, Command command, DiskState state) {
      Result result = BILLING.apply(context, command, state);
      state.of(command.key()).deleteRange(RowRange.withPrefix("ended/"));
      return result;
    }

    @Override
    public Result query(Query query, DiskState state) {
      return BILLING.query(query, state);
    }
  }
}
