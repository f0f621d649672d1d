package org.raftactors.cluster.nodesim;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.LongStream;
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

  @Test
  void heavySchedules_pressOnTheBounds() {
    List<Schedule> schedules =
        LongStream.of(11, 23, 107).mapToObj(seed -> Scarcity.addTo(Run.draw(seed))).toList();
    assertThat(schedules).allMatch(HeavySchedules::has);
    Map<String, Long> reached = new TreeMap<>();
    for (Schedule schedule : schedules) {
      Run.Outcome outcome = Run.of(schedule);
      assertThat(outcome.violation()).as("seed %d", schedule.seed()).isNull();
      outcome.counters().forEach((event, count) -> reached.merge(event, count, Long::sum));
    }

    assertThat(reached)
        .containsKeys(
            "request Rejected",
            SmallSteps.DRAWN,
            Storm.counterOf(LineFault.NARROW_LINE, Trigger.NONE),
            Heaps.counterOf(Pool.OPEN_BATCH),
            Heaps.counterOf(Pool.REPLICA),
            Heaps.counterOf(Pool.CLIENT),
            Heaps.counterOf(Pool.KEPT_RESULTS),
            Heaps.counterOf(Pool.QUEUED_RESULTS));
  }
}
