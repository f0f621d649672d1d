package org.raftactors.cluster.nodesim;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.raftactors.cluster.nodesim.clients.BackupAction;
import org.raftactors.cluster.nodesim.clients.BadCommand;
import org.raftactors.cluster.nodesim.clients.EndedKeys;
import org.raftactors.cluster.nodesim.clients.HealthyKeys;
import org.raftactors.cluster.nodesim.clients.MassStall;
import org.raftactors.cluster.nodesim.clients.PaymentAction;
import org.raftactors.cluster.nodesim.clients.Payments;
import org.raftactors.cluster.nodesim.faults.ApplicationFault;
import org.raftactors.cluster.nodesim.losses.LossFault;
import org.raftactors.cluster.nodesim.money.Agenda;
import org.raftactors.cluster.nodesim.money.Bank;
import org.raftactors.cluster.nodesim.money.Flaw;
import org.raftactors.cluster.nodesim.money.Money;
import org.raftactors.cluster.nodesim.schedule.Action;
import org.raftactors.cluster.nodesim.schedule.Schedule;
import org.raftactors.cluster.nodesim.schedule.Schedule.Step;
import org.raftactors.cluster.nodesim.schedule.Shape;
import org.raftactors.cluster.nodesim.schedule.Trigger;
import org.raftactors.cluster.nodesim.state.OnDisk;
import org.raftactors.cluster.nodesim.state.Packets;
import org.raftactors.cluster.nodesim.state.Recording;
import org.raftactors.cluster.nodesim.state.Switch;
import org.raftactors.cluster.nodesim.state.Upgrade;
import org.raftactors.testkit.internal.actors.Randoms;

/** Shows that the runs that record reach the situations that are judged. */
@Tag("long")
class RecordingSchedulesTest {

  /** One seed is usually enough. */
  private static final int MOST_SEEDS = 20;

  private static final Shape SHAPE =
      OnDisk.of(
          new Shape(
              3,
              0,
              1_000_000,
              Map.of(
                  "raft-actors.node.partitions", 2, Bank.SETTING, true, Recording.SETTING, true)));

  @ParameterizedTest
  @CsvSource({"SLOW, MESSAGE", "HANGING, SCHEDULED_COMMAND", "THROWING_LATE, REQUEST_WITH_ID"})
  void healthyKeys_areServed_whileAnotherKeyHasABadCommand(Flaw.Kind kind, Flaw.Route route) {
    BadCommand bad = new BadCommand(kind, route);

    reach(
        seed -> bad.atTheEndOf(new Schedule(seed, SHAPE, 0, List.of())),
        HealthyKeys.SERVED + bad.name());
  }

  @Test
  void money_keepsItsSum_whenDeliveriesAreDividedOrShareARound() {
    BadCommand bad = new BadCommand(Flaw.Kind.SLUGGISH, Flaw.Route.REQUEST);

    reach(
        seed -> storm(seed, bad, bad, bad).with(ApplicationFault.THREADS_THAT_MAY_HANG),
        Packets.DIVIDED,
        Packets.TWICE_IN_A_ROUND);
  }

  @Test
  void backlog_drainsByItself_afterAMassStallIsFixed() {
    reach(
        seed -> storm(seed, MassStall.MASS_STALL).with(Map.of(MassStall.SETTING, true)),
        MassStall.DRAINED);
  }

  @Test
  void money_keepsItsSum_duringTheSwitchFromFactory() {
    reach(
        seed -> storm(seed, Upgrade.SWITCH_TO_RECORDING).with(Map.of(Switch.SETTING, true)),
        Switch.RESTARTED,
        Agenda.ARRIVED);
  }

  @Test
  void money_keepsItsSum_whenARestoreStraddlesTheForgettingOfPairs() {
    reach(
        RecordingSchedulesTest::unevenRestore,
        Packets.BEGUN_AGAIN,
        Packets.LASTING_BEGUN_AGAIN,
        EndedKeys.ALL_GONE,
        EndedKeys.CONFIRMED,
        EndedKeys.GONE);
  }

  /** The partitions of the backup differ by more than the time in which a pair is forgotten. */
  static Schedule unevenRestore(long seed) {
    List<Step> steps =
        List.of(
            step(0, 2_000, PaymentAction.PAYMENTS),
            step(1, 4_000, PaymentAction.PAYMENTS),
            step(2, 4_100, BackupAction.BACKUP),
            step(3, 19_000, LossFault.LOSE_ALL));
    return new Schedule(seed, SHAPE, 2, steps)
        .with(
            Map.of(
                Recording.FORGET_AFTER,
                "100ms",
                Payments.BACKUP_PAUSE,
                250,
                BackupAction.OLDER,
                true,
                "raft-actors.node.partitions",
                3));
  }

  private static Step step(int number, long atMillis, Action action) {
    return new Step(number, 0, Duration.ofMillis(atMillis), action, Trigger.NONE, Duration.ZERO, 0);
  }

  private static Schedule storm(long seed, Action... actions) {
    RandomGenerator random = new Randoms(seed).of("steps");
    Schedule schedule = new Schedule(seed, SHAPE, 1, List.of());
    for (Action action : actions) {
      schedule = schedule.withEarly(action, 0, random);
    }
    return schedule;
  }

  private static void reach(Function<Integer, Schedule> schedules, String... counters) {
    List<String> missing = new ArrayList<>(List.of(counters));
    for (int seed = 1; seed <= MOST_SEEDS && !missing.isEmpty(); seed++) {
      Run.Outcome outcome = Run.of(schedules.apply(seed));
      assertThat(outcome.violation()).as("seed %d", seed).isNull();
      assertThat(outcome.counters()).containsKey(Money.EXACT);
      missing.removeIf(outcome.counters()::containsKey);
    }
    assertThat(missing).isEmpty();
  }
}
