package org.raftactors.cluster.nodesim;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.cluster.nodesim.state.Paths;
import org.raftactors.internal.support.monitoring.Counter;
import org.raftactors.internal.support.monitoring.Monitor;

/** The pace at which the leaders of three nodes forget the pairs of orders that have no rows. */
@Tag("long")
class SweepScenariosTest {

  private static RecordingNode start(String quiet) {
    RecordingNode node =
        new RecordingNode(
            3,
            Map.of(
                "raft-actors.background-work.forget-pairs-after",
                quiet,
                "raft-actors.sleep.after",
                "2s",
                Paths.PERCENT,
                0));
    node.code =
        (context, key, verb, state) -> {
          for (int item = 0; verb.equals("order") && item < 20; item++) {
            state.of(key).send("item" + item + " add");
          }
        };
    return node;
  }

  private static long forgotten(RecordingNode node) {
    return node.cluster.site.serving().stream()
        .mapToLong(each -> Monitor.get(each.process().system()).total(Counter.FORGOTTEN_PAIRS))
        .sum();
  }

  @Test
  void sweeps_keepUp_withTwoHundredNewPairsASecond() {
    try (RecordingNode node = start("1s")) {
      for (int order = 0; order < 100; order++) {
        node.propose("order" + order, "order").resultOrThrow();
        node.cluster.world.runFor(Duration.ofMillis(90));
      }
      node.cluster.pass(6);

      assertThat(forgotten(node)).isEqualTo(2_000);
      assertThat(node.countOf("item0")).isEqualTo(100);
    }
  }

  @Test
  void pairs_areForgottenInTime_whilePartitionsSleep() {
    try (RecordingNode node = start("20s")) {
      node.propose("order", "order").resultOrThrow();

      node.cluster.pass(60);
      assertThat(forgotten(node)).isZero();
      node.cluster.pass(42);
      assertThat(forgotten(node)).isEqualTo(20);
    }
  }
}
