package org.raftactors.cluster.nodesim.clients;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import org.raftactors.cluster.StalledPair;
import org.raftactors.cluster.nodesim.machine.Caller;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.machine.NodeProcess;
import org.raftactors.cluster.nodesim.money.Bank;
import org.raftactors.cluster.nodesim.money.Order;
import org.raftactors.cluster.nodesim.schedule.Action;
import org.raftactors.cluster.nodesim.schedule.Occasion;
import org.raftactors.cluster.nodesim.schedule.Schedule;
import org.raftactors.testkit.internal.actors.Randoms;

/**
 * Stalls all pairs of lasting accounts at once, and removes the cause when the step ends.
 *
 * <p>After the final healing, a judge does so once more, but leaves some pairs failing. The
 * messages of all other pairs must then arrive without the operator.
 */
public enum MassStall implements Action {
  MASS_STALL;

  /** The judge runs if the settings have this path. */
  public static final String SETTING = "simulation.mass-stall";

  public static final String JUDGE = "backlog";

  /** Counts the runs in which the judge has seen the backlog drain. */
  public static final String DRAINED = "backlog: drained after a mass stall";

  /** A retry begins within a minute, and a healed cluster may still change a leader. */
  private static final Duration PATIENCE = Duration.ofSeconds(100);

  private static final Duration ANSWER = Duration.ofSeconds(30);

  /** A payment whose credit is refused, and a later payment of the same pair. */
  private record Stalled(Order refused, Order later, CompletableFuture<Boolean> bothSent) {}

  /** Adds a mass stall to one storm and to the end of a quarter of the schedules. */
  public static Schedule addSometimesTo(Schedule schedule) {
    RandomGenerator random = new Randoms(schedule.seed()).of("mass stalls");
    return random.nextInt(4) > 0 || schedule.rounds() == 0
        ? schedule
        : schedule
            .with(Map.of(SETTING, true))
            .withEarly(MASS_STALL, random.nextInt(schedule.rounds()), random);
  }

  @Override
  public boolean perform(Occasion on) {
    Payments payments = on.site().part(Clients.class).payments().orElseThrow();
    List<Machine> serving = on.site().serving();
    if (serving.isEmpty()) {
      return false;
    }
    List<Stalled> all = stall(payments, on.oneOf(serving).process());
    on.say(name());
    on.endsWith(
        "the cause of the mass stall is removed",
        () ->
            on.site().serving().stream().limit(1).forEach(at -> fix(payments, at.process(), all)));
    return true;
  }

  private static List<Stalled> stall(Payments payments, Caller at) {
    List<Stalled> all = new ArrayList<>();
    for (String from : Bank.ACCOUNTS) {
      for (String to : Bank.ACCOUNTS.stream().filter(each -> !each.equals(from)).toList()) {
        Order refused = new Order(from, Order.Kind.PAY, payments.newId() + Order.REFUSED, 0, to);
        Order later = new Order(from, Order.Kind.PAY, payments.newId(), 0, to);
        var bothSent =
            payments.send(at, refused).thenCombine(payments.send(at, later), (a, b) -> a && b);
        all.add(new Stalled(refused, later, bothSent));
      }
    }
    return all;
  }

  /** Gives, for each pair, whether its target has confirmed the fix. */
  private static List<CompletableFuture<Boolean>> fix(
      Payments payments, Caller at, List<Stalled> some) {
    return some.stream()
        .map(each -> payments.permit(at, each.refused.other(), each.refused.id()))
        .toList();
  }

  /** All must have healed, and no pair be stalled. The operator repairs what this leaves. */
  static void demandDrain(Calls calls, Payments payments) {
    NodeProcess at = calls.anyNode();
    if (at == null) {
      return;
    }
    RandomGenerator random = calls.world.random(JUDGE);
    List<Stalled> fixed = stall(payments, at);
    calls.await(() -> fixed.stream().allMatch(each -> each.bothSent.isDone()), ANSWER);
    calls.world.runFor(Duration.ofSeconds(3));
    fixed.removeIf(each -> !each.bothSent.getNow(false) || random.nextInt(4) == 0);
    List<CompletableFuture<Boolean>> fixes = fix(payments, at, fixed);
    calls.await(() -> fixes.stream().allMatch(CompletableFuture::isDone), ANSWER);
    List<Stalled> waiting = new ArrayList<>();
    for (int i = 0; i < fixed.size(); i++) {
      if (fixes.get(i).getNow(false)) {
        waiting.add(fixed.get(i));
      }
    }
    boolean isDemanded = !waiting.isEmpty();
    calls.await(
        () -> {
          waiting.removeIf(
              each ->
                  payments.money().hasBooked(each.refused.credit())
                      && payments.money().hasBooked(each.later.credit()));
          return waiting.isEmpty();
        },
        PATIENCE);
    if (!waiting.isEmpty()) {
      failUnlessInDoubt(calls, waiting);
    } else if (isDemanded) {
      calls.world.count(DRAINED);
    }
  }

  /** After a restore or a recovery, a message that is too old needs the operator. */
  private static void failUnlessInDoubt(Calls calls, List<Stalled> waiting) {
    NodeProcess at = calls.anyNode();
    CompletableFuture<List<StalledPair>> listed =
        at == null
            ? CompletableFuture.completedFuture(List.of())
            : CompletableFuture.supplyAsync(() -> at.node().cluster().stalledPairs(), at.process())
                .thenCompose(stage -> stage)
                .exceptionally(failure -> List.of());
    calls.await(listed::isDone, ANSWER);
    for (StalledPair pair : listed.getNow(List.of())) {
      waiting.removeIf(
          each ->
              pair.tooOld()
                  && each.refused.account().equals(pair.from())
                  && each.refused.other().equals(pair.to()));
    }
    if (!waiting.isEmpty()) {
      calls.world.fail(
          JUDGE,
          "%s pairs still wait %s s after their fix, such as that of %s"
              .formatted(waiting.size(), PATIENCE.toSeconds(), waiting.get(0).refused));
    }
  }
}
