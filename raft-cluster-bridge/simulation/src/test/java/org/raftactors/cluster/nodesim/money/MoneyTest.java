package org.raftactors.cluster.nodesim.money;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.random.RandomGenerator;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.raftactors.ApplyContext;
import org.raftactors.PartitionId;
import org.raftactors.cluster.StalledPair;
import org.raftactors.cluster.nodesim.calls.Provider;
import org.raftactors.cluster.nodesim.process.World;

/** What the judge excuses, and what it does not. */
class MoneyTest {

  private static final String FROM = Bank.ACCOUNTS.get(0);
  private static final String TO = Bank.ACCOUNTS.get(1);
  private static final Order SCHEDULE = new Order(TO, Order.Kind.SCHEDULE, "b1", 0, "r0");
  private static final Order PAYMENT = new Order(TO, Order.Kind.PAY, "b2", 0, TO);
  private static final Order CALL = new Order(TO, Order.Kind.CALL, "b3", 0, Provider.CHARGE);

  private record Entry(long index, long term, Instant timestamp, RandomGenerator random)
      implements ApplyContext {}

  private final World world = new World(1);
  private final Money money = new Money(world, "b");

  @AfterEach
  void close() {
    world.close();
  }

  @Test
  void differingNumbers_areAViolation_ifTheRestoredStateHasNoMarkOfThePair() {
    restoreAndListDifferingNumbers(new Books());

    assertThatThrownBy(this::awaitVerdict).hasMessageContaining("is listed without a cause");
  }

  @Test
  void differingNumbers_areExcused_ifThePairWasBeingForgottenInTheRestoredState() {
    restoreAndListDifferingNumbers(withMarks(OptionalLong.of(5)));

    assertThatCode(this::awaitVerdict).doesNotThrowAnyException();
  }

  @Test
  void retiredMarkOfLastingAccounts_isAViolation_ifTheRunForgetsNoPairs() {
    deliverAMessage();
    money.demandExact(withMarks(OptionalLong.of(5)));

    assertThatThrownBy(this::awaitVerdict).hasMessageContaining("is being forgotten");
  }

  @Test
  void stateAtRest_isAccepted_withALiveMarkOrIfTheRunForgetsPairs() {
    deliverAMessage();
    money.demandExact(withMarks(OptionalLong.empty()));
    money.expectForgetting();
    money.demandExact(withMarks(OptionalLong.of(5)));

    assertThatCode(this::awaitVerdict).doesNotThrowAnyException();
  }

  private void restoreAndListDifferingNumbers(Books first) {
    money.expectForgetting();
    money.beginWith(first, new Money(world, "a"));
    var item = new StalledPair(new PartitionId(1), FROM, TO, false, 2, 1, 0, 2, Optional.empty());
    money.listed(List.of(item), 0, false);
  }

  @Test
  void numberOfALetter_leavesOutDirectMessages() {
    Pair pair = money.pair(FROM, TO);
    for (boolean isDirect : List.of(false, true, true, false)) {
      pair.reminded(new Order(TO, Order.Kind.CREDIT, "b1", 0, "-"), 0);
      pair.tookPath(isDirect);
    }

    assertThat(pair.next()).isEqualTo(3);
    assertThat(LongStream.of(1, 2, 3))
        .map(
            it ->
                new StalledPair(new PartitionId(1), FROM, TO, true, 0, 0, 0, it, Optional.empty()))
        .map(pair::numberOf)
        .containsExactly(1L, 4L, 5L);
  }

  @Test
  void reminder_mayComeFirst_ifAPaymentToItsAccountWasSentOnceItWasDue() {
    book(SCHEDULE, PAYMENT, SCHEDULE.reminder(), PAYMENT.credit());

    assertThatCode(this::awaitVerdict).doesNotThrowAnyException();
    assertThat(money.pair(TO, TO).missing()).isEmpty();
  }

  @Test
  void reminder_isAViolation_ifItPassesAPaymentThatWasSentBeforeItsScheduling() {
    book(PAYMENT, SCHEDULE, SCHEDULE.reminder());

    assertThatThrownBy(this::awaitVerdict).hasMessageContaining("is not among the due");
  }

  @Test
  void reminder_isAViolation_ifItPassesAPaymentThatWasSentBeforeItWasDue() {
    Order later = new Order(TO, Order.Kind.SCHEDULE, "b1", 2, "r0");

    book(later, PAYMENT, later.reminder());

    assertThatThrownBy(this::awaitVerdict).hasMessageContaining("is not among the due");
  }

  @Test
  void outcome_mayComeFirst_ifAPaymentToItsAccountWasSentAfterTheAnswer() {
    book(CALL);
    Order outcome = money.calls().answer(CALL).orElseThrow();
    book(PAYMENT, outcome, PAYMENT.credit());

    assertThatCode(this::awaitVerdict).doesNotThrowAnyException();
    assertThat(money.pair(TO, TO).missing()).isEmpty();
  }

  @Test
  void outcome_isAViolation_ifItPassesAPaymentThatWasSentBeforeTheAnswer() {
    book(CALL, PAYMENT);
    book(money.calls().answer(CALL).orElseThrow());

    assertThatThrownBy(this::awaitVerdict).hasMessageContaining("is not among the due");
  }

  /** Books one order in each millisecond. */
  private void book(Order... orders) {
    for (Order order : orders) {
      int i = money.booked();
      String sender = order.comesByItself() || order.kind() == Order.Kind.CREDIT ? TO : "";
      String sent = order.equals(PAYMENT) ? order.credit().toString() : "";
      money.booked(
          "n1",
          new Entry(i, 1, Instant.EPOCH, new Random(1)),
          new Booking(i, order.toString(), sender, sent, i, 0, "", ""));
    }
  }

  private void deliverAMessage() {
    money.pair(FROM, TO).reminded(new Order(TO, Order.Kind.CREDIT, "b1", 0, "-"), 0);
    money.pair(FROM, TO).tookPath(false);
  }

  /** Returns a state in which one message has arrived. */
  private static Books withMarks(OptionalLong retiredAt) {
    Books.Numbers numbers = new Books.Numbers();
    numbers.sent = new Books.Mark(1, 0, 0, 7, "");
    numbers.received = numbers.sent;
    numbers.retiredAt = retiredAt;
    Books books = new Books();
    books.pairs.put(Money.nameOf(FROM, TO), numbers);
    return books;
  }

  private void awaitVerdict() {
    world.runFor(Duration.ZERO);
  }
}
