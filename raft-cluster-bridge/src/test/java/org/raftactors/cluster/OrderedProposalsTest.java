package org.raftactors.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.raftactors.PartitionId;
import org.raftactors.ProposalResult;
import org.raftactors.RejectCause;
import org.raftactors.Token;
import org.raftactors.UnknownReason;
import org.raftactors.cluster.internal.client.once.Until;

/** The rules by which a flow sends, retries and gives up. The first letter is a command's key. */
class OrderedProposalsTest {
  private static final Duration DEADLINE = Duration.ofSeconds(30);
  private static final ProposalResult<String> COMMITTED =
      new ProposalResult.Committed<>("", new Token(new PartitionId(1), 1, 1, 1));
  private static final ProposalResult<String> FULL =
      ProposalResult.Rejected.of(RejectCause.CLIENT_FULL, Duration.ZERO);

  private final List<String> sent = new ArrayList<>();
  private final Map<String, CompletableFuture<ProposalResult<String>>> open = new HashMap<>();
  private final Queue<Runnable> timers = new ArrayDeque<>();
  private long now;
  private final List<Until> ends = new ArrayList<>();
  private final OrderedProposals<String> proposals =
      new OrderedProposals<>(DEADLINE, true, () -> now, (pause, retry) -> timers.add(retry));

  private CompletableFuture<?> propose(String command) {
    return proposals
        .propose(
            command.substring(0, 1),
            command,
            (left, until) -> {
              sent.add(command);
              ends.add(until);
              return open.computeIfAbsent(command, any -> new CompletableFuture<>());
            })
        .toCompletableFuture();
  }

  private void answer(String command, ProposalResult<String> outcome) {
    Objects.requireNonNull(open.remove(command)).complete(outcome);
  }

  @Test
  void command_waitsForTheRetriesOfItsKeyOnly() {
    List<CompletableFuture<?>> outcomes = List.of(propose("a1"), propose("a2"), propose("b1"));

    answer("a1", FULL);
    answer("b1", COMMITTED);
    assertThat(sent).containsExactly("a1", "b1");
    timers.remove().run();
    answer("a1", COMMITTED);
    answer("a2", COMMITTED);

    assertThat(sent).containsExactly("a1", "b1", "a1", "a2");
    assertThat(outcomes).allSatisfy(outcome -> assertThat(outcome).isCompleted());
  }

  @Test
  void unknownOutcome_stopsItsKeyForGood() {
    CompletableFuture<?> first = propose("a1");
    CompletableFuture<?> second = propose("a2");

    answer("a1", new ProposalResult.Unknown<>(UnknownReason.TIMED_OUT));
    CompletableFuture<?> third = propose("a3");

    assertThatThrownBy(first::join)
        .cause()
        .isInstanceOfSatisfying(
            ProposalFailedException.class, it -> assertThat(it.command()).isEqualTo("a1"))
        .hasMessageNotContaining("a1");
    assertThat(sent).containsExactly("a1");
    assertThat(timers).isEmpty();
    assertThat(List.of(second, third))
        .noneMatch(each -> each.isDone() && !each.isCompletedExceptionally());
  }

  @Test
  void rejection_isNotRetriedAfterTheDeadline() {
    CompletableFuture<?> outcome = propose("a1");

    now = DEADLINE.toNanos();
    answer("a1", FULL);

    assertThat(timers).isEmpty();
    assertThatThrownBy(outcome::join).hasMessageContaining("client-full");
  }

  @Test
  void endedStream_sendsNothingMore() {
    List<CompletableFuture<?>> outcomes = List.of(propose("a1"), propose("a2"), propose("b1"));
    answer("b1", FULL);

    proposals.stop();
    answer("a1", COMMITTED);
    timers.remove().run();

    assertThat(sent).containsExactly("a1", "b1");
    assertThat(outcomes.get(1)).isNotDone();
  }

  private void waitForRoom(RejectCause cause) {
    now += DEADLINE.toNanos();
    answer("a1", ProposalResult.Rejected.of(cause, Duration.ofSeconds(1)));
    assertThat(timers).hasSize(1);
    timers.remove().run();
  }

  @Test
  void fullTable_isAwaitedBeyondTheDeadline_despiteALostCopy() {
    CompletableFuture<?> outcome = propose("a1");
    for (RejectCause cause : List.of(RejectCause.TABLE_FULL, RejectCause.TABLE_BUDGET_FULL)) {
      waitForRoom(cause);
      now += DEADLINE.toNanos();
      answer("a1", new ProposalResult.Unknown<>(UnknownReason.TIMED_OUT));
      waitForRoom(cause);
    }
    answer("a1", COMMITTED);
    assertThat(outcome).isCompleted();
  }

  @Test
  void commandInDoubt_keepsItsEnd_inAllFurtherCalls() {
    CompletableFuture<?> outcome = propose("a1");
    waitForRoom(RejectCause.TABLE_FULL);
    now += DEADLINE.toNanos();
    answer("a1", new ProposalResult.Unknown<>(UnknownReason.TIMED_OUT));
    answer("a1", FULL);
    timers.remove().run();

    assertThat(outcome).isNotDone();
    assertThat(ends.subList(1, ends.size()))
        .hasSize(3)
        .containsOnly(ends.get(1))
        .doesNotContain(ends.get(0));
  }

  @Test
  void outageAfterAFullTable_endsWithTheUnknownOutcome() {
    CompletableFuture<?> outcome = propose("a1");
    waitForRoom(RejectCause.TABLE_FULL);
    now += DEADLINE.toNanos();
    answer("a1", new ProposalResult.Unknown<>(UnknownReason.TIMED_OUT));
    now += DEADLINE.toNanos() / 2;
    answer("a1", FULL);
    assertThat(timers).isEmpty();
    assertThatThrownBy(outcome::join).hasMessageContaining("TIMED_OUT");
  }
}
