package org.raftactors.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.raftactors.ApplyContext;
import org.raftactors.StateMachine;
import org.raftactors.testkit.Feature;
import org.raftactors.testkit.LoadGenerator;
import org.raftactors.testkit.Operation;
import org.raftactors.testkit.StateMachineSimulation;

/** The property {@code recording.seeds} runs more seeds. */
@Tag("long")
class DiskSimulationTest {

  private static final int SEEDS = Integer.getInteger("recording.seeds", 2);

  /** Draws among some requests, of which those with a leading question mark are queries. */
  private static LoadGenerator<String, String> load(String... requests) {
    return (random, number) -> {
      String request = requests[random.nextInt(requests.length)];
      return request.startsWith("?")
          ? Operation.query(request.substring(1))
          : Operation.command(request);
    };
  }

  private static StateMachineSimulation<
          String, String, String, StateMachine<String, String, String>>
      recording(String... requests) {
    return DiskSimulation.recording(Scripted.CODECS, new Scripted(), load(requests))
        .seeds(1, SEEDS);
  }

  @Test
  void recording_allowsExceptionsAndRandomValues_withAndWithoutFeatures() {
    var simulation =
        recording(
                "a uuid",
                "a needs -",
                "a clear",
                "b send a uuid",
                "b send c null",
                "d tick",
                "?a",
                "?refused")
            .snapshotRoundTrip()
            .splitsAndMerges();

    assertThat(simulation.run().committed()).isPositive();
    assertThat(simulation.using(Feature.values()).run().committed()).isPositive();
  }

  @Test
  void commandThatThrows_hasNoEffectAndIsNotAmongTheAppliedCommands() {
    var report =
        recording("a note x", "a needs y")
            .seed(1)
            .atRest(
                (machine, commands) ->
                    assertThat(machine.query("a")).isEqualTo("x".repeat(commands.size())))
            .run();

    assertThat(report.committed()).isBetween(1L, 70L);
  }

  @Test
  void seed_repeatsItsRun_withTheRandomNumbersOfTheContext() {
    var simulation =
        recording("a draw", "a clear", "?a").operations(20).deterministicApply().seed(2);

    assertThat(simulation.run().trace()).isNotEmpty().isEqualTo(simulation.run().trace());
  }

  @Test
  void determinism_isDemanded_onRequest() {
    assertThatThrownBy(recording("a uuid").operations(2).faults().deterministicApply()::run)
        .hasMessageStartingWith("seed 1 fails after these commands:")
        .hasMessageContainingAll("'a uuid' -> ", "violates deterministicApply");
  }

  @Test
  void failure_beginsWithTheCommandsThatItNeeds() {
    var simulation =
        recording("a send b note x", "c note y", "?b")
            .atRest((machine, commands) -> assertThat(machine.query("b")).isEmpty());

    assertThatThrownBy(simulation::run)
        .satisfies(
            failure ->
                assertThat(String.valueOf(failure.getMessage()).lines())
                    .startsWith(
                        "seed 1 fails after these commands:",
                        "  a send b note x -> ",
                        "    from a: b note x -> x"))
        .hasMessageContainingAll("violates atRest", ".seed(1)");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void rowsThatAreNamedByIndexOrTime_overwriteEachOther(boolean byIndex) {
    var simulation =
        DiskSimulation.recording(Scripted.CODECS, new Entries(byIndex), load("a book"))
            .faults()
            .seeds(1, 1)
            .atRest(
                (state, applied) -> assertThat(state.query("a")).isEqualTo("" + applied.size()));

    assertThatThrownBy(simulation::run)
        .hasMessageContainingAll("violates atRest", "fails after these commands");
  }

  private record Entries(boolean byIndex) implements DiskMachine<String, String, String> {
    @Override
    public String apply(ApplyContext context, String command, DiskState state) {
      String name = byIndex ? "" + context.index() : context.timestamp().toString();
      state.of("a").put(name, String.class, command);
      return "";
    }

    @Override
    public String query(String key, DiskState state) {
      return "" + state.of(key).scan(RowRange.all(), Integer.MAX_VALUE).size();
    }
  }

  @Test
  void mistakes_areNotTakenForRejections() {
    assertThatThrownBy(recording("a touch b")::run)
        .hasMessageContainingAll("violates rules", "second key");
    assertThatThrownBy(recording("?a b")::run).hasMessageContaining("second key");
    assertThatThrownBy(recording("a later b note x")::run)
        .hasMessageContainingAll("violates rules", "another key");
    assertThatThrownBy(recording("a asserts")::run).hasMessageContaining("unknown verb");
    assertThatThrownBy(recording("a null")::run).hasMessageContaining("does not come back");
    assertThatThrownBy(recording("a send b needs x")::run)
        .hasMessageContaining("violates liveness")
        .hasRootCauseInstanceOf(Scripted.Refused.class);
  }
}
