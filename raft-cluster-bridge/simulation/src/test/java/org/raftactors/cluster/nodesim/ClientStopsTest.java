package org.raftactors.cluster.nodesim;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.cluster.nodesim.schedule.Schedule;
import org.raftactors.cluster.nodesim.schedule.Shape;
import org.raftactors.cluster.nodesim.state.OnDisk;
import org.raftactors.cluster.nodesim.tour.ClientStops;
import org.raftactors.cluster.nodesim.tour.Visit;

/**
 * Makes all the rare stops of clients, on the clusters of consecutive seeds without their storms.
 */
@Tag("long")
class ClientStopsTest {

  private static final long FIRST_SEED = Long.getLong("nodes.seed", 1);
  private static final int SCHEDULES = Integer.getInteger("nodes.schedules", 2);

  private static Run.Outcome play(long seed) {
    Shape drawn = OnDisk.addTo(Run.draw(seed)).shape();
    Map<String, Object> settings = new TreeMap<>(drawn.settings());
    settings.put(ClientStops.SETTING, true);
    Shape shape = new Shape(drawn.nodes(), drawn.zones(), drawn.networkNanos(), settings);
    return Run.withWholeApi(new Schedule(seed, shape, 0, List.of()));
  }

  @Test
  void rareStops_reachTheirLimits() {
    Map<String, Long> reached = new TreeMap<>();
    for (long seed = FIRST_SEED; seed < FIRST_SEED + SCHEDULES; seed++) {
      Run.Outcome outcome = play(seed);
      assertThat(outcome.violation()).as("seed %d", seed).isNull();
      outcome.counters().forEach((event, count) -> reached.merge(event, count, Long::sum));
    }
    assertThat(reached.keySet())
        .containsAll(
            Stream.of(
                    "session expired",
                    "id expired",
                    "budget used up",
                    "leader overloaded",
                    "stream across a split")
                .map(Visit::counterOf)
                .toList());
  }
}
