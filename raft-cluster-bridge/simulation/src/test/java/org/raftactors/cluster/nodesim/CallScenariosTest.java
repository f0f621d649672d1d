package org.raftactors.cluster.nodesim;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.raftactors.cluster.nodesim.calls.NarrowFault;
import org.raftactors.cluster.nodesim.calls.Provider;
import org.raftactors.cluster.nodesim.calls.ProviderFault;
import org.raftactors.cluster.nodesim.calls.SimulatedTracer;
import org.raftactors.cluster.nodesim.calls.Starts;
import org.raftactors.cluster.nodesim.calls.WithCalls;
import org.raftactors.cluster.nodesim.clients.BackupAction;
import org.raftactors.cluster.nodesim.clients.BadCustomers;
import org.raftactors.cluster.nodesim.clients.CallLoad;
import org.raftactors.cluster.nodesim.clients.CallOperator;
import org.raftactors.cluster.nodesim.clients.PaymentAction;
import org.raftactors.cluster.nodesim.faults.NetworkFault;
import org.raftactors.cluster.nodesim.faults.ProcessFault;
import org.raftactors.cluster.nodesim.losses.LossFault;
import org.raftactors.cluster.nodesim.money.Bank;
import org.raftactors.cluster.nodesim.money.CallHistory;
import org.raftactors.cluster.nodesim.operator.PartitionCall;
import org.raftactors.cluster.nodesim.process.Violation;
import org.raftactors.cluster.nodesim.schedule.Action;
import org.raftactors.cluster.nodesim.schedule.Schedule;
import org.raftactors.cluster.nodesim.schedule.Schedule.Step;
import org.raftactors.cluster.nodesim.schedule.Shape;
import org.raftactors.cluster.nodesim.schedule.Trigger;
import org.raftactors.cluster.nodesim.state.OnDisk;
import org.raftactors.cluster.nodesim.state.Recording;
import org.raftactors.planted.Patch;
import org.raftactors.planted.PlantedBug;
import org.raftactors.planted.Switches;
import org.slf4j.LoggerFactory;

/** Shows that the runs with calls reach the situations that are judged, and find planted bugs. */
class CallScenariosTest {

  /** One or two seeds are usually enough. */
  private static final int MOST_SEEDS = 20;

  private static final String BUGS = "calls.txt";

  /** Short schedules, each with the counters of the situations that it is made for. */
  @SuppressWarnings("ImmutableEnumChecker") // The lists are immutable.
  enum Scenario {
    /** The provider has all its faults, amid a split, a kill, an orderly stop and a merge. */
    FAULTS(
        CallHistory.ANSWERED,
        CallHistory.EXPIRED,
        "calls: null outcome",
        "calls: answer after a cancellation",
        "calls: stage cancelled",
        "calls: thread has ignored its interrupt",
        "calls: all places taken",
        CallLoad.EXPLAINED,
        CallLoad.DRAINED,
        CallLoad.HELD_BACK),
    /** A backup has a backlog, and its restored cluster makes further calls. */
    RESTORE(CallLoad.HOLD_EXPLAINED, CallHistory.ANSWERED + CallHistory.INHERITED),
    RECOVERY(CallHistory.ANSWERED + CallHistory.INHERITED),
    /** Nodes stop while their handlers wait, and these turn the interrupts into outcomes. */
    STOPS(CallHistory.ANSWERED_IN_A_STOP),
    /** The provider refuses a key and a node, and the run ends with {@link BadCustomers}. */
    CUSTOMERS(NarrowFault.OF_A_KEY, NarrowFault.OF_A_NODE, BadCustomers.PROMPT),
    /** The kinds have a rate, and an operator pauses them and cancels calls while nodes restart. */
    OPERATED(Starts.AT_THE_RATE, CallOperator.PAUSED, CallHistory.CANCELLED);

    private final List<String> situations;

    Scenario(String... situations) {
      this.situations = List.of(situations);
    }

    Schedule draw(long seed) {
      List<Step> steps = new ArrayList<>();
      addFaults(steps);
      int rounds = this == RESTORE ? 2 : 1;
      for (int round = 0; round < rounds; round++) {
        for (int second = 2; second < 18; second += 3) {
          add(steps, round, second, 0, PaymentAction.PAYMENTS);
        }
      }
      Shape shape =
          new Shape(
              this == RESTORE ? 1 : 3, 0, 1_000_000, Map.of("raft-actors.node.partitions", 2));
      return new Schedule(seed, OnDisk.of(shape), rounds, steps)
          .with(Map.of(Bank.SETTING, true, Recording.SETTING, true, WithCalls.SETTING, true))
          .with(Map.of(CallLoad.OUTAGE, this == FAULTS))
          .with(Map.of(CallLoad.FAILING_KEY, this == FAULTS))
          .with(Map.of(BadCustomers.SETTING, this == CUSTOMERS))
          .with(Map.of(CallOperator.SETTING, this == OPERATED))
          .with(Map.of(Provider.RATE, this == OPERATED ? 6 : 0));
    }

    private void addFaults(List<Step> steps) {
      switch (this) {
        case FAULTS -> {
          add(steps, 0, 1, 8, ProviderFault.PROVIDER_ANSWERS_LATE);
          add(steps, 0, 3, 0, PartitionCall.SPLIT);
          add(steps, 0, 6, 3, ProcessFault.KILL);
          add(steps, 0, 9, 3, ProviderFault.PROVIDER_HANGS);
          add(steps, 0, 12, 2, ProcessFault.STOP);
          add(steps, 0, 12, 4, ProviderFault.PROVIDER_LOSES_ANSWERS);
          add(steps, 0, 16, 0, PartitionCall.MERGE);
          add(steps, 0, 16, 4, ProviderFault.PROVIDER_FAILS);
        }
        case RESTORE, RECOVERY -> {
          add(steps, 0, 3, 17, ProviderFault.PROVIDER_FAILS);
          add(steps, 0, 9, 10, this == RESTORE ? BackupAction.BACKUP : NetworkFault.PARTIAL_CUT);
          add(steps, 0, 19, 0, this == RESTORE ? LossFault.LOSE_ALL : LossFault.LOSE_MAJORITY);
        }
        case STOPS -> {
          for (int second = 2; second < 18; second += 6) {
            add(steps, 0, second - 1, 5, ProviderFault.HANDLER_ANSWERS_INTERRUPTS);
            add(steps, 0, second + 1, 1, ProcessFault.STOP);
          }
        }
        case OPERATED -> {
          add(steps, 0, 1, 6, ProviderFault.PROVIDER_FAILS);
          add(steps, 0, 9, 1, ProcessFault.KILL);
          add(steps, 0, 13, 2, ProcessFault.WIDE_POWER_CUT);
        }
        case CUSTOMERS -> {
          add(steps, 0, 1, 18, NarrowFault.PROVIDER_REFUSES_A_KEY);
          add(steps, 0, 2, 8, NarrowFault.PROVIDER_REFUSES_A_NODE);
          add(steps, 0, 10, 8, NarrowFault.PROVIDER_REFUSES_A_NODE);
        }
        default -> throw new AssertionError(this + " has no faults");
      }
    }

    private static void add(List<Step> steps, int round, int second, int lasts, Action action) {
      Duration at = Duration.ofSeconds(second);
      steps.add(
          new Step(steps.size(), round, at, action, Trigger.NONE, Duration.ofSeconds(lasts), 0));
    }
  }

  @ParameterizedTest
  @EnumSource(Scenario.class)
  @Tag("long")
  void calls_endOnce(Scenario scenario) throws IOException {
    List<String> missing = new ArrayList<>(scenario.situations);
    missing.add(SimulatedTracer.OUTCOME);
    for (int seed = 1; seed <= MOST_SEEDS && !missing.isEmpty(); seed++) {
      Run.Outcome outcome = Run.of(scenario.draw(seed).with(Map.of(SimulatedTracer.SETTING, true)));
      Path trace = NodeSimulationTest.output("calls-" + scenario + "-" + seed + ".txt");
      Files.write(trace, outcome.trace().lines());
      assertThat(outcome.violation()).as("%s", trace).isNull();
      missing.removeIf(outcome.counters()::containsKey);
    }
    assertThat(missing).isEmpty();
  }

  @Test
  @Tag("release")
  @Tag("planted")
  void plantedBugs_areFound() throws Exception {
    assertThat(new Patch(PlantedBug.in(BUGS)).search(Search.class))
        .as("the bugs that were not found")
        .isEqualTo(List.of());
  }

  /** Runs in the copy of the code that has the bugs. */
  public static final class Search implements Callable<List<String>> {
    @Override
    public List<String> call() {
      return PlantedBug.in(BUGS).stream()
          .filter(bug -> bug.name().matches(System.getProperty("planted.only", ".*")))
          .filter(bug -> !isFound(bug))
          .map(PlantedBug::name)
          .toList();
    }

    private static boolean isFound(PlantedBug bug) {
      Scenario scenario = Scenario.valueOf(bug.values("with").get(0));
      for (long seed : bug.seeds(1, Integer.getInteger("planted.schedules", MOST_SEEDS))) {
        Violation violation =
            Switches.with(List.of(bug.name()), () -> Run.of(scenario.draw(seed)))
                .outcome()
                .violation();
        String verdict = violation == null ? "nothing found" : violation.getMessage();
        LoggerFactory.getLogger(Search.class).warn("{}, seed {}: {}", bug, seed, verdict);
        if (Pattern.compile(bug.breaks()).matcher(verdict).find()) {
          return true;
        }
      }
      return false;
    }
  }
}
