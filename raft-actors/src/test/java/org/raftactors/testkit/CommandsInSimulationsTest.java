package org.raftactors.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.raftactors.ApplyContext;
import org.raftactors.CborCodec;
import org.raftactors.Codecs;
import org.raftactors.SnapshotReader;
import org.raftactors.SnapshotView;
import org.raftactors.StateMachine;

/** The application's own commands in a simulation. */
@ExtendWith(QuietLogs.class)
@Tag("long")
class CommandsInSimulationsTest {

  /** Loses its count on the way, as all replicas would agree. */
  static final class Half {
    private final String desk;
    private final int count;

    Half(@JsonProperty("desk") String desk, @JsonProperty("number") int count) {
      this.desk = desk;
      this.count = count;
    }

    public String getDesk() {
      return desk;
    }

    @Override
    public boolean equals(Object other) {
      return other instanceof Half half && desk.equals(half.desk) && count == half.count;
    }

    @Override
    public int hashCode() {
      return Objects.hash(desk, count);
    }

    @Override
    public String toString() {
      return desk + " " + count;
    }
  }

  record Take(String desk, int count) {}

  private static final class Counter<C> implements StateMachine<C, String, Long> {
    private long applied;

    @Override
    public Long apply(ApplyContext context, C command) {
      return ++applied;
    }

    @Override
    public Long query(String query) {
      return applied;
    }

    @Override
    public SnapshotView snapshot() {
      throw new UnsupportedOperationException();
    }

    @Override
    public void restore(SnapshotReader in) {
      throw new UnsupportedOperationException();
    }
  }

  private static <C> Codecs<C, String, Long> codecs(Class<C> commands) {
    return new Codecs<>(
        CborCodec.of(commands), CborCodec.of(String.class), CborCodec.of(Long.class));
  }

  @Test
  void simulation_findsACommandThatDoesNotComeBack() {
    SimulationFailure failure =
        catchThrowableOfType(
            SimulationFailure.class,
            () ->
                StateMachineSimulation.of(
                        codecs(Half.class),
                        Counter<Half>::new,
                        (random, i) -> Operation.command(new Half("d", i)))
                    .withoutSnapshots()
                    .seed(1)
                    .run());
    assertThat(failure.check()).isEqualTo("commandsComeBack");
    assertThat(failure).hasMessageContainingAll("operation 1", "d 1", "d 0");
  }

  @Test
  void commandsAndResults_areReadable() {
    SimulationReport report =
        StateMachineSimulation.of(
                codecs(Take.class),
                Counter<Take>::new,
                (random, i) -> Operation.command(new Take("left", i)))
            .withoutSnapshots()
            .faults()
            .operations(3)
            .seed(1)
            .run();
    assertThat(report.trace()).anyMatch(line -> line.contains("{\"desk\":\"left\",\"count\":2}"));
  }
}
