package org.raftactors.state.internal.rows;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.raftactors.PlainCodecs.TEXT;
import static org.raftactors.state.internal.rows.CallingReplica.kind;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.raftactors.Codecs;
import org.raftactors.RejectCause;
import org.raftactors.internal.commands.calls.PendingCall;
import org.raftactors.internal.commands.post.Declined;
import org.raftactors.internal.commands.recording.Changes;
import org.raftactors.internal.core.step.StepBound;
import org.raftactors.state.Rows;

/** What {@code Rows.call} accepts. */
class NewCallsTest {

  private static final Instant LATER = Instant.ofEpochMilli(2_000);

  private final TestNode node = new TestNode();
  private CallingReplica leader = new CallingReplica(node, 1);

  @AfterEach
  void restoreBounds() {
    StepBound.lowerAll(null);
  }

  @Test
  void calls_getTheirOwnIds_whenEachGeneratorBeginsAlike() {
    leader.run(state -> List.of(state.of("k").call("same"), state.of("k").call("same")));

    assertThat(leader.pending())
        .map(PendingCall::id)
        .hasSize(2)
        .allMatch(id -> UUID.fromString(id).version() == 4 && UUID.fromString(id).variant() == 2);
  }

  @Test
  @SuppressWarnings("NullAway")
  void badArguments_areNamedAndChangeNothing() {
    leader.replica.millis = 1_000;
    leader.commands =
        new Codecs<>(TEXT, TEXT, TEXT).withKeys(it -> it.substring(0, 1), it -> it).command();

    assertThat(caught("k", rows -> rows.call(null))).hasMessage("request");
    assertThat(caught("k", rows -> rows.call("a", null, "k"))).hasMessage("deadline");
    assertThat(caught("k", rows -> rows.call("a", LATER, null))).hasMessage("atDeadline");
    assertThat(caught("k", rows -> rows.call("a".repeat(70_000))))
        .hasMessageMatching(
            "the request java.lang.String has 700.. bytes: it must have at most 65536");
    assertThat(caught("k", rows -> rows.call("a", Instant.EPOCH, "other")))
        .hasMessageContaining("java.lang.String names another key");
    assertThat(caught("k", rows -> rows.call("a", Instant.MAX, "k")))
        .hasMessageContaining("must not be after 9999");
    assertThat(caught("k", rows -> rows.call("a", LATER, "other")))
        .hasMessageContaining("java.lang.String names another key");
    assertThat(caught("k", rows -> rows.call("a", LATER, "k".repeat(65_500))))
        .hasMessageContaining("it must have at most 65536");
    assertThat(caught("k".repeat(4_097), rows -> rows.call("a")))
        .hasMessage("the key of a call has 4097 characters: it must have at most 4096");
  }

  /** Returns what a command has caught, and checks that its record is empty. */
  private Throwable caught(String key, Function<Rows, String> call) {
    Changes changes = new Changes();
    Object thrown =
        leader.evaluate(state -> catchThrowable(() -> call.apply(state.of(key))), changes);
    assertThat(changes.endCommand()).isEmpty();
    return (Throwable) thrown;
  }

  /** Returns what fails a command although it swallows the exception. */
  private Throwable failure(Object request) {
    return catchThrowable(
        () -> leader.run(state -> "" + catchThrowable(() -> state.of("k").call(request))));
  }

  @Test
  void schedule_refusesToReplaceADeadline_inTheCommandThatHasSetIt() {
    leader.replica.millis = 1_000;
    List<String> ids = new ArrayList<>();
    leader.run(
        state -> {
          Rows rows = state.of("k");
          ids.add(rows.call("a", LATER, "k"));
          assertThat(catchThrowable(() -> rows.schedule(ids.get(0), LATER, "k")))
              .isInstanceOf(IllegalArgumentException.class)
              .hasMessageContainingAll(ids.get(0), "deadline", "another name");
          String cancelled = rows.call("b", LATER, "k");
          rows.cancel(cancelled);
          rows.schedule(cancelled, LATER, "k");
          rows.schedule(rows.call("c"), LATER, "k");
          return "";
        });
    leader.run(
        state -> {
          state.of("k").schedule(ids.get(0), LATER.plusSeconds(1), "k");
          return "";
        });

    assertThat(leader.pending()).hasSize(2);
  }

  @Test
  void call_isNeverPending_ifItsDeadlineHasPassed() {
    leader.replica.millis = LATER.toEpochMilli();

    leader.run(state -> state.of("k").call("a", LATER, "k"));
    leader.run(state -> state.of("k").call("b", Instant.MIN, "k"));
    assertThat(leader.pending()).isEmpty();

    leader.run(state -> state.of("k").call("c", LATER.plusMillis(1), "k"));
    assertThat(leader.pending()).hasSize(1);
  }

  @Test
  void request_mayHaveExactly64KiB() {
    leader = new CallingReplica(node, 2, List.of(kind("text", String.class, TEXT)));

    leader.call("k", "a".repeat(64 << 10));

    assertThat(leader.pending()).hasSize(1);
    assertThat(caught("k", rows -> rows.call("a".repeat((64 << 10) + 1))))
        .hasMessageContaining("65537 bytes");
  }

  @Test
  void command_fails_unlessItsRequestHasExactlyOneKind() {
    assertThat(failure(1.5))
        .hasMessageContaining("java.lang.Double has no handler")
        .hasMessageContaining("[java.lang.String, java.lang.Long]");

    leader = new CallingReplica(node, 2, List.of());
    assertThat(failure("a")).hasMessageContaining("pass Calls to StateStore.recording");

    var kinds = List.of(kind("a", CharSequence.class, TEXT), kind("b", Comparable.class, TEXT));
    leader = new CallingReplica(node, 3, kinds);
    assertThat(failure("a")).hasMessageContaining("belongs to the kinds 'a' and 'b'");
    assertThat(node.rows()).isZero();
  }

  @Test
  void call_isRefused_inAQueryAndWithoutRecording() {
    assertThatThrownBy(() -> leader.replica.machine.query(state -> state.of("k").call("a")))
        .hasMessageContaining("a query can only read");
    assertThatThrownBy(() -> node.startSender(2).call(state -> state.of("k").call("a")))
        .hasMessageContaining("Rows.call needs StateStore.recording");
  }

  @Test
  void fullBacklog_declinesOnlyCallersOfItsKind_afterAStart() {
    StepBound.lowerAll(bound -> bound.name().startsWith("pending calls") ? 5 : bound.usual());
    List<String> ids = IntStream.range(0, 5).mapToObj(i -> leader.call("k", "a")).toList();
    leader.replica.close();
    leader = new CallingReplica(node, 1);
    leader.countAll();

    assertThat(failure("a"))
        .isInstanceOfSatisfying(
            Declined.class,
            it -> assertThat(it.rejection()).isEqualTo(RejectCause.CALL_BACKLOG_FULL));
    leader.call("k", 1L);
    leader.answer("k", ids.get(0), null);
    leader.call("k", "has room again");
    leader.replica.sender = Optional.of("other");
    leader.call("k", "of a message");

    assertThat(leader.calls.counts()).containsEntry("mail", 6L).containsEntry("charge", 1L);
  }
}
