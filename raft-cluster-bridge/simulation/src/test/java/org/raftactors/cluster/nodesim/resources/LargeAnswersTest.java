package org.raftactors.cluster.nodesim.resources;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.raftactors.cluster.nodesim.process.World;
import org.raftactors.cluster.nodesim.resources.Shippers.Shipper;
import org.raftactors.cluster.nodesim.resources.Shippers.Way;
import org.raftactors.cluster.nodesim.schedule.Action;
import org.raftactors.cluster.nodesim.schedule.Occasion;
import org.raftactors.cluster.nodesim.schedule.Schedule;
import org.raftactors.cluster.nodesim.schedule.Shape;
import org.raftactors.cluster.nodesim.schedule.Trigger;

/** Short requests with large answers, at nodes whose heaps are judged. */
@Tag("long")
class LargeAnswersTest {

  private static final int REQUESTS = 300;
  private static final int BYTES = 20 << 10;
  private static final Duration WITHIN = Duration.ofSeconds(15);

  private record Load(String name, Consumer<Occasion> load) implements Action {
    @Override
    public boolean perform(Occasion on) {
      load.accept(on);
      on.site().part(Heaps.class).sampleAfter(300, 2_000);
      return true;
    }
  }

  /** Returns the counters of a run, and throws if a judge fails. */
  private static Map<String, Long> play(int nodes, Consumer<Occasion> load) {
    Map<String, Object> settings = new TreeMap<>(Map.of("raft-actors.node.partitions", 1));
    HeavySchedules.addBounds(settings);
    var step =
        new Schedule.Step(
            0, 0, Duration.ZERO, new Load("load", load), Trigger.NONE, Duration.ofSeconds(3), 0);
    try (World world = new World(1)) {
      Shape shape = new Shape(nodes, 0, 1_000_000, settings);
      HeavyRun.perform(world, new Schedule(1, shape, 1, List.of(step)), Shippers::new);
      return world.counters();
    }
  }

  @Test
  void replica_keepsNoAnswerOfAReadThatItHasServed() {
    Map<String, Long> counters =
        play(
            3,
            on -> {
              Shippers shippers = on.site().part(Shippers.class);
              for (int i = 0; i < REQUESTS; i++) {
                var unused =
                    shippers.read(
                        shippers.running().get(0), shippers.order(0, 0, 0, BYTES), WITHIN);
              }
            });

    assertThat(counters).containsEntry("request Answered", REQUESTS + 4L * Freight.KEYS);
  }

  @ParameterizedTest
  @EnumSource
  void client_keepsNoResultThatItHasDelivered(Way way) {
    int[] done = {0};
    play(
        1,
        on -> {
          Shippers shippers = on.site().part(Shippers.class);
          Shipper node = shippers.running().get(0);
          for (int i = 0; i < REQUESTS; i++) {
            var unused =
                shippers
                    .write(node, shippers.order(0, 0, 0, BYTES), way, WITHIN)
                    .thenRun(
                        () -> {
                          if (++done[0] % 20 == 0) {
                            on.site().part(Heaps.class).sample(node.at().process());
                          }
                        });
          }
        });

    assertThat(done[0]).isEqualTo(REQUESTS);
  }

  @ParameterizedTest
  @EnumSource
  void node_boundsTheResultsThatWaitForANarrowLine(Way way) {
    Map<String, Long> counters =
        play(
            1,
            on -> {
              Shippers shippers = on.site().part(Shippers.class);
              Shipper client = shippers.running().get(1);
              LineFault.narrow(on, client.machine(), 64 << 10, true, false);
              for (int i = 0; i < REQUESTS; i++) {
                var unused = shippers.write(client, shippers.order(0, 0, 0, BYTES), way, WITHIN);
              }
            });

    assertThat(counters).containsKey(Heaps.counterOf(Pool.QUEUED_RESULTS));
    assertThat(counters.get("request Committed")).isGreaterThan(50L);
    assertThat(counters).doesNotContainKey("request Rejected");
  }
}
