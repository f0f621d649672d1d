package org.raftactors.examples.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.examples.embedding.Counters;
import org.raftactors.testkit.Operation;
import org.raftactors.testkit.SimulationReport;
import org.raftactors.testkit.StateMachineSimulation;

/** The example {@code Counters} keeps its promises, too. */
@Tag("long")
class CountersSimulationTest {

  @Test
  void replicas_agree_withSnapshots() {
    SimulationReport report =
        StateMachineSimulation.of(
                Counters.CODECS,
                Counters::new,
                (random, number) -> {
                  String name = "counter " + random.nextInt(3);
                  return random.nextBoolean() ? Operation.command(name) : Operation.query(name);
                })
            .replicasAgree()
            .deterministicApply()
            .snapshotRoundTrip()
            .seeds(1, 10)
            .run();
    assertThat(report.committed()).isPositive();
  }
}
