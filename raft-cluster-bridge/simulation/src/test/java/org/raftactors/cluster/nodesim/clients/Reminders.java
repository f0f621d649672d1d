package org.raftactors.cluster.nodesim.clients;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import org.raftactors.cluster.nodesim.judges.Progress;
import org.raftactors.cluster.nodesim.money.Agenda;
import org.raftactors.cluster.nodesim.money.Order;

/** Lets accounts schedule, replace and cancel commands, which the {@link Agenda} judges. */
final class Reminders {

  private static final int NAMES = 4;

  /** Lets some reminders outlast a storm, a calm, and a restore. */
  private static final int LONGEST_MILLIS = 40_000;

  /** No clock jumps so far, so such a reminder must still be stored at the end. */
  private static final long NEVER_MILLIS = Duration.ofDays(10_000).toMillis();

  /** The end of a run waits for the reminders that are due within this time. */
  private static final int AWAITED_MILLIS = 3_000;

  private final Calls calls;
  private final Payments payments;
  private final Agenda agenda;
  private final RandomGenerator random;

  Reminders(Calls calls, Payments payments) {
    this.calls = calls;
    this.payments = payments;
    this.agenda = calls.chronicle.money().agenda();
    this.random = calls.world.random("reminders in " + calls.chronicle.cluster());
  }

  /** Keeps most orders. An order of an account to itself always becomes a reminder. */
  Order sometimesInsteadOf(Order order) {
    if (!order.other().equals(order.account()) && random.nextInt(10) > 0) {
      return order;
    }
    long delay =
        switch (random.nextInt(8)) {
          case 0 -> NEVER_MILLIS;
          case 1, 2, 3 -> random.nextInt(LONGEST_MILLIS);
          default -> random.nextInt(-200, 2_000);
        };
    Order.Kind kind = random.nextInt(5) == 0 ? Order.Kind.CANCEL : Order.Kind.SCHEDULE;
    return new Order(order.account(), kind, payments.newId(), delay, "r" + random.nextInt(NAMES));
  }

  /** Demands the due reminders, without any write. All must have healed, and no pair be stalled. */
  void finish() {
    long now = calls.nodes().stream().mapToLong(each -> each.clock().millis()).min().orElse(0);
    Duration patience = Progress.patienceWithTimers(calls.world, calls.nodes());
    if (!calls.await(() -> agenda.dueBy(now + AWAITED_MILLIS).isEmpty(), patience)) {
      calls.world.fail(
          Agenda.JUDGE, agenda.dueBy(now + AWAITED_MILLIS) + " do not arrive after " + now);
    }
    // The later judges need accounts at rest.
    var cancellations = new ArrayList<CompletableFuture<Boolean>>();
    for (Agenda.Item item : agenda.dueBy(now + NEVER_MILLIS / 2)) {
      Order of = item.reminder();
      Order cancel = new Order(of.account(), Order.Kind.CANCEL, payments.newId(), 0, of.other());
      Optional.ofNullable(calls.anyNode())
          .ifPresent(at -> cancellations.add(payments.send(at, cancel)));
    }
    cancellations.forEach(calls::watch);
    calls.await(() -> cancellations.stream().allMatch(CompletableFuture::isDone), Calls.DEADLINE);
  }
}
