package org.raftactors.examples.billing;

import static java.time.temporal.ChronoUnit.MONTHS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.examples.billing.BillingTest.BILLING;
import static org.raftactors.examples.billing.Protocol.CODECS;

import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.StateMachine;
import org.raftactors.examples.billing.Protocol.Cancel;
import org.raftactors.examples.billing.Protocol.Command;
import org.raftactors.examples.billing.Protocol.Customer;
import org.raftactors.examples.billing.Protocol.Delete;
import org.raftactors.examples.billing.Protocol.GetCustomer;
import org.raftactors.examples.billing.Protocol.GetInvoice;
import org.raftactors.examples.billing.Protocol.GetOwner;
import org.raftactors.examples.billing.Protocol.Invoice;
import org.raftactors.examples.billing.Protocol.Owner;
import org.raftactors.examples.billing.Protocol.Query;
import org.raftactors.examples.billing.Protocol.Register;
import org.raftactors.examples.billing.Protocol.Result;
import org.raftactors.examples.billing.Protocol.Standing;
import org.raftactors.examples.billing.Protocol.Status;
import org.raftactors.examples.billing.Protocol.Subscribe;
import org.raftactors.examples.billing.provider.Provider.Mode;
import org.raftactors.examples.billing.provider.Records;
import org.raftactors.state.Calls;
import org.raftactors.state.DiskSimulation;
import org.raftactors.testkit.Operation;

/** The billing service under races and faults. The simulation repeats, delays and loses calls. */
@Tag("long")
class BillingSimulationTest {

  private static final int ADDRESSES = 12;

  private FakePayments provider = new FakePayments(new Records());
  private int payments;

  @Test
  void invoices_agreeWithTheProvider_despiteRacesAndFaults() {
    DiskSimulation.recording(CODECS, BILLING, BillingSimulationTest::load, this::freshCalls)
        .atRest(this::check)
        .seeds(1, Integer.getInteger("billing.seeds", 3)) // Rare races need 100 seeds.
        .run();

    assertThat(payments).isPositive();
  }

  private Calls<Command> freshCalls() {
    provider = new FakePayments(new Records());
    provider.modes = reference -> reference.hashCode() % 3 == 0 ? Mode.DECLINES : Mode.WORKS;
    return Invoices.calls(provider);
  }

  static Operation<Command, Query> load(RandomGenerator random, int number) {
    String customer = "c" + (number / 10 + random.nextInt(2));
    String subscription = "s" + random.nextInt(2);
    return switch (random.nextInt(10)) {
      case 0, 1, 2 -> Operation.command(new Register(customer, "a" + random.nextInt(ADDRESSES)));
      case 3, 4, 5, 6 -> Operation.command(new Subscribe(customer, subscription, 1, MONTHS));
      case 7 -> Operation.command(new Cancel(customer, subscription));
      case 8 -> Operation.command(new Delete(customer));
      default -> Operation.query(new GetInvoice(customer, subscription + "/0"));
    };
  }

  private void check(StateMachine<Command, Query, Result> billing, List<Command> commands) {
    checkInvoices(billing, commands);
    checkAddresses(billing, commands);
    payments += provider.paid().size();
  }

  /** The provider was paid once for each paid invoice, and the numbers have no gaps. */
  private void checkInvoices(StateMachine<Command, Query, Result> billing, List<Command> commands) {
    List<String> paid = new ArrayList<>();
    List<Long> numbers = new ArrayList<>();
    for (Subscribe it : distinct(commands, Subscribe.class)) {
      for (int period = 0; ; period++) {
        String name = it.subscription() + "/" + period;
        if (!(billing.query(new GetInvoice(it.customer(), name)) instanceof Invoice invoice)) {
          break;
        }
        assertThat(invoice.status()).isNotIn(Status.CHARGING, Status.IN_DOUBT);
        numbers.add(invoice.number());
        if (invoice.status() == Status.PAID) {
          paid.add(it.customer() + "/" + name);
        }
      }
    }
    assertThat(provider.paid()).containsExactlyInAnyOrderElementsOf(paid);
    assertThat(numbers)
        .hasSameElementsAs(LongStream.rangeClosed(1, numbers.size()).boxed().toList());
  }

  /** A customer owns an address exactly if that customer is active and has that address. */
  private static void checkAddresses(
      StateMachine<Command, Query, Result> billing, List<Command> commands) {
    for (Register it : distinct(commands, Register.class)) {
      Result customer = billing.query(new GetCustomer(it.customer()));
      boolean owns = billing.query(new GetOwner(it.email())).equals(new Owner(it.customer()));
      assertThat(customer.equals(new Customer(Standing.ACTIVE, it.email())))
          .as("%s", it)
          .isEqualTo(owns);
      assertThat(customer).isNotEqualTo(new Customer(Standing.CLAIMING, it.email()));
    }
  }

  private static <T> List<T> distinct(List<Command> commands, Class<T> kind) {
    return commands.stream().filter(kind::isInstance).map(kind::cast).distinct().toList();
  }
}
