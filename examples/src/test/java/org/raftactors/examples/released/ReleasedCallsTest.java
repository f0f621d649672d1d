package org.raftactors.examples.released;

import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.examples.released.DepotNode.get;
import static org.raftactors.examples.released.LetterNode.PATIENTLY;

import io.opentelemetry.api.trace.SpanContext;
import io.opentelemetry.api.trace.SpanId;
import io.opentelemetry.api.trace.TraceFlags;
import io.opentelemetry.api.trace.TraceId;
import io.opentelemetry.api.trace.TraceState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.raftactors.cluster.Restore;
import org.raftactors.examples.released.AccountNode.Attempt;
import org.raftactors.examples.released.Accounts.Bill;
import org.raftactors.examples.released.Accounts.Cancel;
import org.raftactors.examples.released.Accounts.Charge;
import org.raftactors.examples.released.Accounts.Forward;
import org.raftactors.examples.released.Accounts.Freeze;
import org.raftactors.fixtures.FileTrees;

/**
 * The calls, deadlines, outcomes and traces of a release remain and go on. The log, the rows and
 * the backup each have these accounts:
 *
 * <ul>
 *   <li>{@code open} has a traced call without a deadline.
 *   <li>{@code patient} has a call whose deadline is far ahead.
 *   <li>{@code expired} has a call whose deadline has passed since the node stopped.
 *   <li>{@code cancelled} has cancelled such a call.
 *   <li>{@code answered} is frozen, so its traced outcome is stored and waits.
 *   <li>{@code sender} has a traced message that waits, with which {@code target} makes a call.
 * </ul>
 *
 * <p>Before that, {@code open} has got an outcome, and {@code target} a message and an outcome.
 * Their pairs are forgotten, although the keys have rows, so their numbers begin again.
 */
@Tag("long")
class ReleasedCallsTest {

  private static final String WITHOUT_CALLS = "calls = off";
  private static final List<String> ACCOUNTS =
      List.of("open", "patient", "expired", "cancelled", "answered", "sender", "target");
  private static final Instant FAR_AHEAD = Instant.parse("2999-01-01T00:00:00Z");

  @TempDir private Path directory = Path.of("");

  @ParameterizedTest
  @CsvSource({"0.7.0, false", "0.7.0, true", "0.8.0, false", "0.8.0, true"})
  void node_endsEachCallOfAReleaseOnce(String release, boolean rebuildsRows) throws Exception {
    unpack(release);
    if (rebuildsRows) {
      Files.move(directory.resolve("store/state"), directory.resolve("unused"));
    }
    try (AccountNode node = new AccountNode(directory, WITHOUT_CALLS)) {
      assertHoldsItsCalls(node);
      PATIENTLY.until(() -> !node.account("expired").endings().isEmpty());
    }
    try (AccountNode node = new AccountNode(directory, "")) {
      assertGoesOn(node);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"0.7.0", "0.8.0"})
  void newCluster_attemptsTheCallsInTheBackupOfARelease_onceTheyAreResumed(String release)
      throws Exception {
    unpack(release);
    Path restored = directory.resolve("restored");
    Restore.restore(directory.resolve("backup"), restored.resolve("store"));
    try (AccountNode node = new AccountNode(restored, "")) {
      PATIENTLY.until(() -> !node.account("expired").endings().isEmpty());
      assertThat(node.attempts).isEmpty();
      get(node.cluster.resume());
      assertGoesOn(node);
    }
  }

  private static void assertHoldsItsCalls(AccountNode node) {
    assertThat(node.pending("open")).containsExactly("call charge");
    assertThat(node.pending("patient")).containsExactlyInAnyOrder("call charge", "scheduled");
    assertThat(node.pending("cancelled")).isEmpty();
    assertThat(node.pending("answered")).containsExactly("message");
    assertThat(node.hasMarks("open")).isFalse();
    PATIENTLY.until(() -> node.pending("target").equals(List.of("call charge")));
    assertThat(node.attempts).isEmpty();
  }

  private static void assertGoesOn(AccountNode node) {
    node.run(new Freeze("answered", false));
    PATIENTLY.untilAsserted(
        () -> {
          get(node.cluster.stalledPairs()).stream()
              .filter(pair -> pair.from().equals("answered"))
              .forEach(pair -> get(node.cluster.redeliver(pair)));
          ACCOUNTS.forEach(key -> assertThat(node.pending(key)).as(key).isEmpty());
        });
    assertThat(node.account("open").endings()).containsExactly("paid 1", "paid 3");
    assertThat(node.account("patient").endings()).containsExactly("paid 4");
    assertThat(node.account("expired").endings()).containsExactly("in doubt");
    assertThat(node.account("cancelled").endings()).isEmpty();
    assertThat(node.account("answered").endings()).containsExactly("paid 7");
    assertThat(node.account("target").endings()).containsExactly("paid 2", "paid 8");
    assertThat(node.attempts)
        .containsExactlyInAnyOrder(
            attempt(node, "open", 3, span(3)),
            attempt(node, "patient", 4, SpanContext.getInvalid()),
            attempt(node, "target", 8, span(8)));
    assertThat(node.spansOfEndings)
        .containsEntry("open", span(3))
        .containsEntry("answered", span(7))
        .containsEntry("target", span(8));
    Raise.assertHappens(node);
  }

  private static Attempt attempt(AccountNode node, String key, long cents, SpanContext span) {
    return new Attempt(key, node.account(key).lastCall(), new Charge(key, cents), span);
  }

  private static SpanContext span(long number) {
    return SpanContext.createFromRemoteParent(
        TraceId.fromLongs(-number, number),
        SpanId.fromLong(100 + number),
        TraceFlags.getSampled(),
        TraceState.getDefault());
  }

  /** Writes the file of the next release: {@code -Dreleased.write=VERSION}. */
  @Test
  @EnabledIfSystemProperty(named = "released.write", matches = "[\\w.-]+")
  void nextRelease_isRecorded(@TempDir Path copy) throws Exception {
    try (AccountNode node = new AccountNode(directory, "forget-pairs-after = 1s")) {
      recordForgottenPairs(node);
    }
    try (AccountNode node = new AccountNode(directory, "")) {
      recordOutcome(node);
    }
    try (AccountNode node = new AccountNode(directory, WITHOUT_CALLS)) {
      recordCalls(node);
    }
    // A backup takes snapshots, after which no test would read the calls from the log.
    FileTrees.copy(directory.resolve("store"), copy.resolve("store"));
    try (AccountNode node = new AccountNode(copy, WITHOUT_CALLS)) {
      node.backUp(directory.resolve("backup"));
    }
    Zip.pack(directory, file(System.getProperty("released.write")));
  }

  private static void recordForgottenPairs(AccountNode node) {
    node.run(new Bill("open", 1, Optional.empty()));
    node.run(new Forward("sender", "target", 2));
    for (String key : List.of("open", "target")) {
      PATIENTLY.until(() -> !node.account(key).endings().isEmpty());
    }
    PATIENTLY.until(() -> Stream.of("open", "sender", "target").noneMatch(node::hasMarks));
  }

  private static void recordOutcome(AccountNode node) {
    String key = "answered";
    node.run(new Freeze(key, true));
    node.runInSpan(new Bill(key, 7, Optional.of(inAnHour())), span(7));
    PATIENTLY.until(
        () -> get(node.cluster.stalledPairs()).stream().anyMatch(pair -> pair.from().equals(key)));
  }

  private static void recordCalls(AccountNode node) {
    node.runInSpan(new Bill("open", 3, Optional.empty()), span(3));
    node.run(new Bill("patient", 4, Optional.of(FAR_AHEAD)));
    node.run(new Bill("expired", 5, Optional.of(inAnHour())));
    node.run(new Bill("cancelled", 6, Optional.of(inAnHour())));
    node.run(new Cancel("cancelled"));
    node.runInSpan(new Forward("sender", "target", 8), span(8));
    assertHoldsItsCalls(node);
  }

  private static Instant inAnHour() {
    return Instant.now().plus(Duration.ofHours(1));
  }

  private void unpack(String release) throws IOException {
    Zip.unpack(Files.newInputStream(file(release)), directory);
  }

  private static Path file(String release) {
    return Released.file("accounts-" + release + ".zip");
  }
}
