package org.raftactors.cluster.nodesim;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.raftactors.cluster.nodesim.faults.ApplicationFault;
import org.raftactors.cluster.nodesim.faults.Deployments;
import org.raftactors.cluster.nodesim.faults.Timings;
import org.raftactors.cluster.nodesim.judges.AutomaticPlans;
import org.raftactors.cluster.nodesim.machine.Application;
import org.raftactors.cluster.nodesim.machine.SecondLedger;
import org.raftactors.cluster.nodesim.schedule.Action;
import org.raftactors.cluster.nodesim.schedule.Schedule;
import org.raftactors.cluster.nodesim.schedule.Schedule.Step;
import org.raftactors.cluster.nodesim.schedule.Shape;
import org.raftactors.cluster.nodesim.schedule.Trigger;
import org.raftactors.cluster.nodesim.state.OnDisk;
import org.raftactors.cluster.nodesim.state.StateDisk;

/** The schedules have bad applications, different timings and automatic plans, and reach them. */
class DeploymentSchedulesTest {

  private static final String AUTOMATIC = AutomaticPlans.SECTION;
  private static final int MOST_RUNS = 6;

  @Test
  void consecutiveSeeds_drawEachFaultAndSetting() {
    Set<String> drawn = new TreeSet<>();
    for (long seed = 1; seed <= 300; seed++) {
      Schedule schedule = OnDisk.addTo(Run.draw(seed));
      drawn.addAll(schedule.shape().settings().keySet());
      schedule.steps().forEach(step -> drawn.add(step.action().name()));
    }

    assertThat(drawn)
        .containsAll(Stream.of(ApplicationFault.values()).map(Action::name).toList())
        .contains(
            Timings.SETTING,
            AUTOMATIC + "split-above-requests",
            AUTOMATIC + "split-above-bytes",
            AUTOMATIC + "merge");
  }

  /** A defect may lie in calls that a run never makes, so a fault gets several runs. */
  @ParameterizedTest
  @Tag("long")
  @CsvSource({
    "THROWING_APPLICATION, explained APPLICATION_HAS_THROWN",
    "HANGING_APPLICATION, explained APPLICATION_HANGS",
    "MISSING_APPLICATION, explained APPLICATION_IS_MISSING",
    "CHANGED_APPLY, changed replica outvoted"
  })
  void lastingFault_isNoticed_whileTheTimingsDiffer(ApplicationFault fault, String counter) {
    Map<String, Long> counters = Map.of();
    for (int seed = 1; seed <= MOST_RUNS && !counters.containsKey(counter); seed++) {
      counters = play(withALasting(fault, seed));
    }

    assertThat(counters).containsKeys(counter, "healing of the applications judged");
  }

  static Schedule withALasting(ApplicationFault fault, long seed) {
    Map<String, Object> settings = new TreeMap<>(ApplicationFault.THREADS_THAT_MAY_HANG);
    settings.put("raft-actors.node.partitions", 2);
    settings.put("raft-actors.node.repair-after", "20s");
    settings.put(Application.SETTING, true);
    settings.put(Timings.SETTING, true);
    settings.put(
        fault == ApplicationFault.CHANGED_APPLY ? StateDisk.SETTING : SecondLedger.SETTING, true);
    Step step = new Step(0, 0, Duration.ofSeconds(12), fault, Trigger.NONE, Duration.ZERO, 1);
    return new Schedule(seed, new Shape(3, 0, 1_000_000, settings), 1, List.of(step));
  }

  @Test
  @Tag("long")
  void partitions_areSplitAndMerged_byTheirLoad() {
    assertThat(play(withAutomaticPlans()))
        .containsKeys("automatic SPLIT DONE", "automatic MERGE DONE");
  }

  static Schedule withAutomaticPlans() {
    Shape shape = new Shape(3, 0, 1_000_000, Map.of("raft-actors.node.partitions", 2));
    return Deployments.withAutomaticPlans(new Schedule(1, shape, 1, List.of()));
  }

  private static Map<String, Long> play(Schedule schedule) {
    Run.Outcome outcome = Run.of(schedule);
    assertThat(outcome.violation()).isNull();
    return outcome.counters();
  }
}
