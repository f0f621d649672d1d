package org.raftactors.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.StateMachine;
import org.raftactors.state.Caller.Ask;
import org.raftactors.state.Caller.Cancel;
import org.raftactors.state.Caller.Command;
import org.raftactors.state.Caller.Request;
import org.raftactors.state.Caller.Told;
import org.raftactors.testkit.Feature;
import org.raftactors.testkit.LoadGenerator;
import org.raftactors.testkit.Operation;
import org.raftactors.testkit.SimulationFailure;
import org.raftactors.testkit.StateMachineSimulation;

class DiskSimulationCallsTest {

  private static final int SEEDS = Integer.getInteger("calls.seeds", 3);

  /** The attempts of the present run, by the texts of their requests. */
  private final Map<String, Integer> attempts = new HashMap<>();

  private StateMachineSimulation<Command, String, String, StateMachine<Command, String, String>>
      simulation(LoadGenerator<Command, String> load, Calls.Handler<Request, Command> handler) {
    return DiskSimulation.recording(
            Caller.CODECS,
            new Caller(),
            load,
            () -> {
              attempts.clear();
              return Caller.calls(
                  (call, request) -> {
                    attempts.merge(request.text(), 1, Integer::sum);
                    return handler.handle(call, request);
                  });
            })
        .seed(1);
  }

  private static Operation<Command, String> plain(RandomGenerator random, int number) {
    return Operation.command(new Ask("k" + random.nextInt(5), "t" + number, 0));
  }

  /** Only keys that begin with "c" cancel, and the handler always fails for those with "f". */
  private static Operation<Command, String> mixed(RandomGenerator random, int number) {
    String text = "t" + number;
    return Operation.command(
        switch (random.nextInt(8)) {
          case 0 -> new Cancel("c");
          case 1, 2 -> new Ask("c", text, random.nextInt(3));
          case 3 -> new Ask("f", text, 3600);
          default -> new Ask("k" + random.nextInt(5), text, random.nextInt(3));
        });
  }

  private Command unreliable(Calls.Attempt call, Request request) throws IOException {
    if (call.key().equals("f")
        || (request.text().endsWith("7") && attempts.getOrDefault(request.text(), 0) < 3)) {
      throw new IOException("down");
    }
    return Caller.echo(call, request);
  }

  @Test
  @Tag("long")
  void eachCall_endsOnce_despiteRepeatsAndLosses() {
    Set<String> seen = new TreeSet<>();
    var report =
        simulation(DiskSimulationCallsTest::mixed, this::unreliable)
            .using(Feature.values())
            .deterministicApply()
            .snapshotRoundTrip()
            .splitsAndMerges()
            .atRest((state, commands) -> checkEnds(state, commands, seen))
            .seeds(1, SEEDS)
            .run();

    assertThat(seen).containsExactly("effect but cancelled", "effect but no outcome", "repeated");
    assertThat(report.trace()).anyMatch(line -> line.contains("(the outcome is lost)"));
  }

  private void checkEnds(
      StateMachine<Command, String, String> state, List<Command> commands, Set<String> seen) {
    List<Ask> asks = commands.stream().filter(Ask.class::isInstance).map(Ask.class::cast).toList();
    assertThat(asks.stream().map(Ask::text)).containsAll(attempts.keySet());
    for (Ask ask : asks) {
      List<String> ends =
          List.of(state.query(ask.key()).split(";")).stream()
              .filter(note -> note.equals(ask.text()) || note.equals("no " + ask.text()))
              .toList();
      assertThat(ends).as("%s", ask).hasSizeBetween(ask.key().equals("c") ? 0 : 1, 1);
      int made = ask.key().equals("f") ? 0 : attempts.getOrDefault(ask.text(), 0);
      if (ends.contains(ask.text())) {
        assertThat(made).isPositive();
        if (made > 1 && !ask.text().endsWith("7")) {
          seen.add("repeated");
        }
      } else if (made > 0) {
        seen.add(ends.isEmpty() ? "effect but cancelled" : "effect but no outcome");
      }
    }
  }

  @Test
  @Tag("long")
  void seed_repeatsItsRun() {
    var simulation = simulation(DiskSimulationCallsTest::mixed, this::unreliable).operations(40);

    assertThat(simulation.run().trace()).isEqualTo(simulation.run().trace());
  }

  @Test
  void handlerThatIsNotIdempotent_isFound_withOneCommand() {
    var simulation =
        simulation(DiskSimulationCallsTest::plain, Caller::echo)
            .atRest((state, commands) -> assertThat(attempts.values()).allMatch(made -> made == 1));

    assertThatThrownBy(simulation::run)
        .isInstanceOf(SimulationFailure.class)
        .hasMessageContainingAll("violates atRest", "the call Request[")
        .satisfies(failure -> assertThat(failure.getMessage()).containsOnlyOnce("Ask["));
  }

  @Test
  void callWithoutDeadline_isFound_ifItsHandlerAlwaysFailsOrHangs() {
    var failing =
        simulation(
            DiskSimulationCallsTest::plain,
            (call, request) -> {
              throw new IOException("declined");
            });
    var hanging =
        DiskSimulation.recording(
            Caller.CODECS,
            new Caller(),
            DiskSimulationCallsTest::plain,
            () ->
                Calls.of(Command.class)
                    .onAsync("ask", Request.class, (call, request) -> new CompletableFuture<>()));

    assertThatThrownBy(failing.operations(5)::run)
        .hasMessageContainingAll("violates calls", "stays pending", "IOException: declined");
    assertThatThrownBy(hanging.operations(5)::run)
        .hasMessageContainingAll("violates calls", "must return a stage that is complete");
  }

  @Test
  void bugOfAHandler_isFound_despiteADeadline() {
    var simulation =
        simulation(
            (random, number) -> Operation.command(new Ask("k", "t" + number, 3600)),
            (call, request) -> new Told(call.key(), request.text().substring(9)));

    assertThatThrownBy(simulation.operations(5)::run)
        .hasMessageContainingAll("violates rules", "Request[", "StringIndexOutOfBoundsException")
        .hasRootCauseInstanceOf(StringIndexOutOfBoundsException.class);
  }

  @Test
  void mistakes_areFound() {
    var otherKey = simulation(DiskSimulationCallsTest::plain, (call, it) -> new Told("other", ""));
    var noHandlers =
        DiskSimulation.recording(Caller.CODECS, new Caller(), DiskSimulationCallsTest::plain);

    assertThatThrownBy(otherKey::run)
        .hasMessageContainingAll("violates rules", "names another key");
    assertThatThrownBy(noHandlers::run)
        .hasMessageContainingAll("violates rules", "has no handler", "DiskSimulation.recording");
  }

  @Test
  @Tag("long")
  void outcomeThatAlwaysCallsAgain_isFound() {
    var endless =
        simulation(DiskSimulationCallsTest::plain, (call, it) -> new Told(call.key(), "again"));

    assertThatThrownBy(endless.faults().replicas(1).operations(1)::run)
        .hasMessageContaining("without end");
  }
}
