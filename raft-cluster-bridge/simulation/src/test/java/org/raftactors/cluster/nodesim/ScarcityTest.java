package org.raftactors.cluster.nodesim;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.cluster.nodesim.resources.Heaps;
import org.raftactors.cluster.nodesim.resources.HeavySchedules;
import org.raftactors.cluster.nodesim.resources.LineFault;
import org.raftactors.cluster.nodesim.resources.Pool;
import org.raftactors.cluster.nodesim.resources.Scarcity;
import org.raftactors.cluster.nodesim.resources.SmallSteps;
import org.raftactors.cluster.nodesim.schedule.Schedule;
import org.raftactors.cluster.nodesim.schedule.Storm;
import org.raftactors.cluster.nodesim.schedule.Trigger;

/** The schedules with scarce resources reach the situations for which they exist. */
@Tag("long")
class ScarcityTest {

  /** A change of the code gives each seed another course, so further seeds stand by. */
  private static final long[] SEEDS = {11, 23, 107, 35, 47, 59, 71, 83, 95, 119, 131, 143};

  @Test
  void heavySchedules_pressOnTheBounds() {
    Set<String> missing =
        new TreeSet<>(
            List.of(
                "request Rejected",
                SmallSteps.DRAWN,
                Storm.counterOf(LineFault.NARROW_LINE, Trigger.NONE),
                Heaps.counterOf(Pool.OPEN_BATCH),
                Heaps.counterOf(Pool.WAITING_ROWS),
                Heaps.counterOf(Pool.REPLICA),
                Heaps.counterOf(Pool.CLIENT),
                Heaps.counterOf(Pool.KEPT_RESULTS),
                Heaps.counterOf(Pool.QUEUED_RESULTS)));
    for (int i = 0; i < SEEDS.length && !missing.isEmpty(); i++) {
      Schedule schedule = Scarcity.addTo(Run.draw(SEEDS[i]));
      assertThat(schedule).matches(HeavySchedules::has);
      Run.Outcome outcome = Run.of(schedule);
      assertThat(outcome.violation()).as("seed %d", schedule.seed()).isNull();
      missing.removeAll(outcome.counters().keySet());
    }

    assertThat(missing).isEmpty();
  }
}
