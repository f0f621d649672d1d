package org.raftactors.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.raftactors.state.Caller.Ask;
import org.raftactors.state.Caller.Cancel;
import org.raftactors.state.Caller.Command;
import org.raftactors.state.Caller.Request;
import org.raftactors.state.Caller.Told;

class MachineTestKitCallsTest {

  private final MachineTestKit<Command, String, String> kit =
      MachineTestKit.of(Caller.CODECS, new Caller(), Instant.EPOCH);
  private final List<String> attempts = new ArrayList<>();
  private final List<CompletableFuture<Command>> stages = new ArrayList<>();
  private Instant downUntil = Instant.EPOCH;

  private final Calls<Command> provider =
      Caller.calls(
          (call, request) -> {
            attempts.add(request.text());
            if (kit.now().isBefore(downUntil)) {
              throw new IOException("down");
            }
            return Caller.echo(call, request);
          });

  private final Calls<Command> slow =
      Calls.of(Command.class)
          .onAsync(
              "ask",
              Request.class,
              (call, request) -> {
                stages.add(new CompletableFuture<>());
                return stages.get(stages.size() - 1);
              });

  @Test
  void outcome_arrivesAtOnceAndEndsTheDeadline() {
    assertThat(kit.with(provider).run(new Ask("a", "x", 60))).isEmpty();
    assertThat(kit.query("a")).isEqualTo("x;");

    kit.advance(Duration.ofDays(1));
    assertThat(kit.query("a")).isEqualTo("x;");
    assertThat(attempts).containsExactly("x");
    assertThat(kit.pendingCalls()).isEmpty();
    assertThat(kit.lastCallFailure()).isEmpty();
  }

  @Test
  void nullOutcomeAndCancellation_sendNothing() {
    kit.with(Caller.calls((call, request) -> null)).run(new Ask("a", "x", 60));
    kit.pauseMessages();
    kit.with(provider).run(new Ask("a", "y", 60));
    kit.run(new Cancel("a"));
    kit.resumeMessages();
    kit.advance(Duration.ofDays(1));

    assertThat(kit.query("a")).isEmpty();
    assertThat(attempts).isEmpty();
    assertThat(kit.pendingCalls()).isEmpty();
  }

  @Test
  void callsThatFail_stayPendingInTheirOrder_untilTheNextAdvance() {
    downUntil = Instant.MAX;
    List<String> texts = IntStream.range(0, 20).mapToObj(i -> "t" + i).toList();
    kit.with(provider);
    texts.forEach(text -> kit.run(new Ask("a", text, 0)));
    assertThat(attempts).isEqualTo(texts);
    assertThat(kit.pendingCalls()).isEqualTo(texts.stream().map(Request::new).toList());
    assertThat(kit.lastCallFailure()).containsInstanceOf(IOException.class);

    kit.advance(Duration.ofDays(30));
    downUntil = Instant.EPOCH;
    kit.advance(Duration.ZERO);
    assertThat(kit.query("a")).isEqualTo(String.join(";", texts) + ";");
  }

  @ParameterizedTest
  @CsvSource({"0, x;", "82800, x;", "72000, no x;"})
  void outageOfTwentyHours_endsAsOnANode(long deadline, String notes) {
    downUntil = Instant.EPOCH.plus(Duration.ofHours(20));
    kit.with(provider).run(new Ask("a", "x", deadline));
    kit.advance(Duration.ofHours(24));

    assertThat(kit.query("a")).isEqualTo(notes);
  }

  @Test
  void yearOfFailures_takesFewAttempts() {
    downUntil = Instant.MAX;
    kit.with(provider).run(new Ask("a", "x", 0));
    kit.advance(Duration.ofDays(365));
    assertThat(attempts).hasSizeBetween(20, 40);

    attempts.clear();
    IntStream.range(0, 365).forEach(day -> kit.advance(Duration.ofDays(1)));
    assertThat(attempts).hasSizeBetween(365, 2 * 365);
  }

  @Test
  void stageThatCompletesLater_isSeenByTheNextQuery() {
    kit.with(slow).run(new Ask("a", "x", 60));
    kit.advance(Duration.ofSeconds(29));
    assertThat(stages).hasSize(1);

    CompletableFuture.runAsync(() -> stages.get(0).complete(new Told("a", "late"))).join();
    assertThat(kit.query("a")).isEqualTo("late;");
  }

  @Test
  void stageThatNeverCompletes_isCancelledAtItsTimeoutAndAtTheDeadline() {
    kit.with(slow).run(new Ask("a", "x", 80));
    kit.advance(Duration.ofSeconds(80));

    assertThat(stages).hasSize(2).allMatch(CompletableFuture::isCancelled);
    assertThat(kit.lastCallFailure()).containsInstanceOf(TimeoutException.class);
    assertThat(kit.query("a")).isEqualTo("no x;");
  }

  @Test
  void stageThatAnswersItsCancellation_decidesNothing() {
    CompletableFuture<Command> first =
        new CompletableFuture<>() {
          @Override
          public boolean cancel(boolean interrupts) {
            return complete(new Told("a", "declined"));
          }
        };
    kit.with(
        Calls.of(Command.class)
            .onAsync(
                "ask",
                Request.class,
                (call, request) ->
                    first.isDone()
                        ? CompletableFuture.completedStage(new Told("a", "paid"))
                        : first));
    kit.run(new Ask("a", "x", 600));
    kit.advance(Duration.ofMinutes(5));

    assertThat(kit.query("a")).isEqualTo("paid;");
  }

  @Test
  void outcome_isDropped_afterACancellationOrDeadline() {
    kit.with(slow).run(new Ask("a", "x", 60));
    kit.run(new Cancel("a"));
    stages.get(0).complete(new Told("a", "x"));
    kit.run(new Ask("a", "y", 10));
    kit.pauseMessages();
    stages.get(1).complete(new Told("a", "y"));
    kit.advance(Duration.ofMinutes(1));
    kit.resumeMessages();

    assertThat(kit.query("a")).isEqualTo("no y;");
  }

  @Test
  void outcomeThatThrows_stopsTheCallsOfItsKey() {
    kit.with(provider);
    assertThatThrownBy(() -> kit.run(new Ask("a", "bad", 0))).hasMessage("a bad outcome");
    kit.run(new Ask("a", "x", 0));
    kit.run(new Ask("b", "y", 0));
    kit.advance(Duration.ofDays(1));

    assertThat(attempts).containsExactly("bad", "y");
    assertThat(kit.pendingCalls()).containsExactly(new Request("x"));
  }

  @Test
  void mistakesOfAHandler_failTheTest() {
    kit.with(Caller.calls((call, request) -> new Told("b", "x")));
    assertThatThrownBy(() -> kit.run(new Ask("a", "x", 0)))
        .isInstanceOf(AssertionError.class)
        .hasMessageContainingAll("Request[text=x]", "names another key");

    var failed = new AssertionError("unexpected");
    Calls<Command> asserting =
        Caller.calls(
            (call, request) -> {
              throw failed;
            });
    assertThatThrownBy(() -> kit.with(asserting)).isSameAs(failed);
    assertThat(kit.with(provider).query("a")).isEqualTo("x;");
  }

  @Test
  void bugsOfAHandler_failTheTest_asInASimulation() {
    kit.with(Caller.calls((call, request) -> new Told("a", attempts.get(0))));
    assertThatThrownBy(() -> kit.run(new Ask("a", "x", 60)))
        .isInstanceOf(AssertionError.class)
        .hasMessageContainingAll("Request[text=x]", "throw an IOException")
        .hasCauseInstanceOf(IndexOutOfBoundsException.class);

    var withoutStage = Calls.of(Command.class).onAsync("ask", Request.class, (call, it) -> null);
    assertThatThrownBy(() -> kit.with(withoutStage)).hasMessageContaining("must return a stage");
    assertThat(kit.with(provider).query("a")).isEqualTo("x;");
  }

  @Test
  void callWithoutHandlers_namesTheRemedy() {
    assertThatThrownBy(() -> kit.run(new Ask("a", "x", 0)))
        .hasMessageContainingAll("Caller$Request", "MachineTestKit.with");
    assertThat(kit.pendingCalls()).isEmpty();
  }

  @Test
  @Tag("long")
  void outcomeThatAlwaysCallsAgain_failsTheTest() {
    assertThatThrownBy(() -> kit.with(provider).run(new Ask("a", "again", 0)))
        .isInstanceOf(AssertionError.class)
        .hasMessageContainingAll("without end", "calls again");
  }

  @Test
  void deadlineThatHasPassed_givesItsCommandWithoutAnAttempt() {
    kit.with(provider).advance(Duration.ofHours(1));
    kit.run(new Ask("a", "x", -60));

    assertThat(kit.query("a")).isEqualTo("no x;");
    assertThat(attempts).isEmpty();
  }

  record Renamed(String words) {}

  /** Has the fields of {@link Request}. */
  record OldRequest(String text) {}

  @Test
  void kind_canBeRenamed_ifTheOldNameKeepsACopyOfItsClass() {
    kit.with(slow).run(new Ask("a", "x", 0));
    var renamed = Calls.of(Command.class).on("question", Request.class, Caller::echo);

    assertThatThrownBy(() -> kit.deploy(Caller.CODECS, new Caller(), renamed))
        .hasMessageContainingAll("\"ask\"", "has no handler", "[question]");
    assertThatThrownBy(() -> renamed.on("ask", Request.class, Caller::echo))
        .hasMessageContaining("To rename a kind");

    var both = renamed.on("ask", OldRequest.class, (call, old) -> new Told(call.key(), old.text()));
    var next = kit.deploy(Caller.CODECS, new Caller(), both);
    next.run(new Ask("a", "y", 0));
    assertThat(next.query("a")).isEqualTo("x;y;");
  }

  @Test
  void deploy_passesPendingCallsOn_ifTheBuildCanAttemptThem() {
    kit.with(slow).run(new Ask("a", "x", 0));
    var unreadable = Calls.of(Command.class).on("ask", Renamed.class, (call, request) -> null);

    assertThatThrownBy(() -> kit.deploy(Caller.CODECS, new Caller()))
        .hasMessageContainingAll("\"ask\"", "has no handler");
    assertThatThrownBy(() -> kit.deploy(Caller.CODECS, new Caller(), unreadable))
        .hasMessageContainingAll("\"ask\"", "cannot be read");
    var next = kit.deploy(Caller.CODECS, new Caller(), Caller.calls(Caller::echo));
    assertThat(next.query("a")).isEqualTo("x;");
  }
}
