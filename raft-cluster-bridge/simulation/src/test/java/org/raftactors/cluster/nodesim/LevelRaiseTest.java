package org.raftactors.cluster.nodesim;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.runtime.state.LevelRaise;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.machine.NodeProcess;
import org.raftactors.cluster.nodesim.store.LastBatch;

/** A map of a lower level rises by itself, whichever step of the raise is interrupted. */
@Tag("long")
class LevelRaiseTest {

  /** The first map has version 1, each node's level adds one, and the raise makes version 5. */
  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4})
  void raise_goesOn_afterAllNodesWereKilledAndOneIsLost(int version) {
    try (SteeredCluster cluster = new SteeredCluster(3, Map.of())) {
      cluster.site.machines().forEach(Machine::start);
      Machine watched = cluster.node(1);
      assertThat(cluster.world.runUntil(() -> hasMap(watched, version), Duration.ofMinutes(1)))
          .isTrue();
      assertThat(mapOf(watched).level()).isLessThan(LevelRaise.LEVEL);
      watched.cutPower(LastBatch.ABSENT);
      cluster.site.machines().forEach(Machine::kill);
      cluster.node(3).retire();

      cluster.site.machines().forEach(Machine::start);
      cluster.pass(40);

      assertThat(cluster.site.serving())
          .extracting(each -> mapOf(each).level())
          .containsExactly(LevelRaise.LEVEL, LevelRaise.LEVEL);
      assertThat(cluster.answer(cluster.clients.writeInSession(watched.process(), "k1"))).isTrue();
    }
  }

  private static boolean hasMap(Machine machine, int version) {
    NodeProcess process = machine.process();
    return process != null && process.hasNode() && mapOf(machine).version() >= version;
  }

  private static ClusterMap mapOf(Machine machine) {
    return Objects.requireNonNull(machine.process()).state().map();
  }
}
