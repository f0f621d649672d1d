package org.raftactors.cluster.internal.client.plain;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.raftactors.ProposalResult.Committed;
import org.raftactors.ProposalResult.Rejected;
import org.raftactors.ProposalResult.Unknown;
import org.raftactors.RejectReason;
import org.raftactors.UnknownReason;
import org.raftactors.internal.core.log.Payload;
import org.raftactors.internal.support.util.KeySpace;

/** Proposals that leave in one message, and the effects of its answers. */
class ProposalBatchesTest extends PipelineFixture {

  @Test
  void followingProposals_leaveTogether_whileThePipelineFlows() {
    flowTo(SECOND);
    submit();
    assertThat(flushAsked).as("a lone one does not wait").isFalse();
    submit();
    submit();
    assertThat(log()).containsExactly("b>r2", "c+d>r2");
    submit();
    assertThat(log()).containsExactly("e>r2");
  }

  @Test
  void proposal_waitsForAnAnswer_behindManyUnansweredMessages() {
    flowTo(SECOND);
    for (int i = 0; i < InflightLimit.MAX; i++) {
      submit();
      log();
    }
    submit();
    submit();
    assertThat(flushAsked).isFalse();
    commit(proposals.get(1));
    assertThat(log()).containsExactly("f+g>r2");
    commit(proposals.get(5));
    assertThat(proposals.get(6).answer).as("its message is not answered yet").isNotDone();
    submit();
    assertThat(log()).isEmpty();
    commit(proposals.get(6));
    assertThat(log()).containsExactly("h>r2");
  }

  /** Each but the first one's answers are lost, or take long. */
  private void sendWithoutAnswers(int messages) {
    for (int i = 0; i < messages; i++) {
      submit(60_000);
      log();
    }
  }

  @Test
  void proposal_leavesAfterAMoment_behindManyUnansweredMessages() {
    flowTo(SECOND);
    sendWithoutAnswers(InflightLimit.MAX);
    submit();
    submit();
    pass(9);
    assertThat(log()).isEmpty();
    pass(1);
    assertThat(log()).containsExactly("f+g>r2");
    submit();
    pass(10);
    assertThat(log()).containsExactly("h>r2");
    pass(50);
    submit();
    assertThat(flushAsked).as("long after the last one").isTrue();
  }

  @Test
  void messagesOlderThanAnAnsweredOne_doNotCount() {
    flowTo(SECOND);
    sendWithoutAnswers(InflightLimit.MAX);
    AwaitedProposal after = submit();
    pass(10);
    assertThat(log()).containsExactly("f>r2");
    commit(after);
    for (int i = 0; i < InflightLimit.MAX; i++) {
      submit();
      assertThat(log()).as("one by one again").hasSize(1);
    }
    submit();
    assertThat(log()).isEmpty();
    commit(proposals.get(1)); // late
    assertThat(log()).isEmpty();
  }

  /** After a broken connection, say: what it was sent got lost, or its answers did. */
  @Test
  void silentLeader_isSentOneMessage_whileItStillLeads() {
    flowTo(SECOND);
    sendWithoutAnswers(3);
    pass(1_000);
    assertThat(log()).containsExactly("look");
    AwaitedProposal e = submit(60_000);
    submit(60_000);
    assertThat(log()).isEmpty();
    pipeline.sawLeader(SECOND, 3, false, now);
    assertThat(log()).as("somebody else says so").isEmpty();
    pipeline.sawLeader(SECOND, 3, true, now);
    assertThat(log()).containsExactly("e+f>r2");
    submit(60_000);
    assertThat(log()).isEmpty();
    pipeline.sawLeader(SECOND, 3, true, now);
    pass(10);
    assertThat(log()).containsExactly("g>r2");
    commit(e);
    commit(proposals.get(5));
    submit(60_000);
    assertThat(log()).containsExactly("h>r2");
    pipeline.sawLeader(SECOND, 4, true, now);
    pass(500);
    assertThat(proposals.get(1).answer).as("not silent any more").isNotDone();
  }

  @Test
  void silentLeader_isNotTriedAgain_afterItWasReplaced() {
    flowTo(SECOND);
    sendWithoutAnswers(1);
    pass(1_000);
    pipeline.sawLeader(SECOND, 3, true, now);
    pipeline.sawLeader(THIRD, 4, true, now);
    submit(60_000);
    assertThat(log()).containsExactly("look");
  }

  @Test
  void lateTimer_isNotSetIntoThePast() {
    flowTo(SECOND);
    sendWithoutAnswers(InflightLimit.MAX);
    submit();
    assertThat(pipeline.nextDeadline()).isEqualTo(now + 10 * MILLI);
    now += 2_000 * MILLI; // the process was paused
    pipeline.tick(now);
    assertThat(pipeline.nextDeadline()).isGreaterThan(now);
  }

  @Test
  void message_leavesAtOnce_whenItIsFullOrHoldsAsManyAsAreInFlight() {
    flowTo(SECOND);
    sendWithoutAnswers(InflightLimit.MAX);
    gather(4, "four are in flight");
    gather(8, "eight are in flight");
    gather(10, "ten fill a message");
  }

  private void gather(int size, String reason) {
    for (int i = 1; i < size; i++) {
      submit();
      assertThat(log()).as(reason).isEmpty();
    }
    submit();
    assertThat(log())
        .as(reason)
        .singleElement()
        .asString()
        .matches("(.\\+){%d}.>r2".formatted(size - 1));
  }

  @Test
  void batch_isNoLargerThanHalfOfTheLargestRequest_unlessItIsOneCommand() {
    flowTo(SECOND);
    submit();
    log();
    for (int i = 0; i < 11; i++) {
      submit();
    }
    AwaitedProposal large =
        new AwaitedProposal(
            new KeySpace(1), 0, Payload.of(new byte[MAX_REQUEST]), now + 5_000 * MILLI);
    pipeline.submit(large, now);
    submit();
    assertThat(log()).containsExactly("c+d+e+f+g+h+i+j+k+l>r2", "m>r2", "n>r2");
    commit(large);
    assertThat(log()).containsExactly("o>r2");
  }

  @Test
  void partlyAnsweredBatch_isSentAgain_fromTheFirstRejection() {
    flowTo(SECOND);
    submit();
    AwaitedProposal c = submit();
    submit();
    AwaitedProposal e = submit();
    assertThat(log()).containsExactly("b>r2", "c+d+e>r2");
    ProposalBatch batch = Objects.requireNonNull(c.batch);
    Rejected<byte[]> no = new Rejected<>(RejectReason.OVERLOADED, Optional.empty(), Duration.ZERO);
    pipeline.answered(batch, 1, List.of(no, no), now);
    commit(c);
    pipeline.answered(batch, 0, List.of(no, no, no, no), now); // answered all, and too many
    assertThat(open).doesNotContain(batch).hasSize(1);
    commit(proposals.get(1));
    pass(200);
    assertThat(log()).containsExactly("d>r2");
    commit(proposals.get(3));
    assertThat(log()).containsExactly("e>r2");
    commit(e);
    assertThat(open).isEmpty();
    assertThat(proposals).allMatch(p -> answer(p) instanceof Committed);
  }

  @Test
  void proposalInABatch_isUnknownAtItsOwnDeadline() {
    flowTo(SECOND);
    submit();
    AwaitedProposal c = submit(200);
    AwaitedProposal d = submit();
    assertThat(log()).containsExactly("b>r2", "c+d>r2");
    pass(200);
    assertThat(answer(c)).isEqualTo(new Unknown<byte[]>(UnknownReason.TIMED_OUT));
    assertThat(d.answer).isNotDone();
    submit();
    assertThat(log()).as("stopped").isEmpty();
    commit(proposals.get(1));
    commit(d);
    pass(200);
    assertThat(log()).containsExactly("e>r1");
    assertThat(open).hasSize(1);
  }
}
