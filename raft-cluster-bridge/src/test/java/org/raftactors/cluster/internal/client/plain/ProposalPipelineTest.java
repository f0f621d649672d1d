package org.raftactors.cluster.internal.client.plain;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.ProposalResult;
import org.raftactors.ProposalResult.Committed;
import org.raftactors.ProposalResult.Rejected;
import org.raftactors.ProposalResult.Unknown;
import org.raftactors.RejectReason;
import org.raftactors.UnknownReason;

public class ProposalPipelineTest extends PipelineFixture {

  /** The leader may have been killed or stopped in between; the replica here would know. */
  @Test
  void localReplica_isAskedFirst_afterAPause() {
    flowTo(SECOND);
    pass(99);
    commit(submit());
    pass(100);
    AwaitedProposal late = submit();
    AwaitedProposal behind = submit();
    assertThat(log()).containsExactly("b>r2", "c>r1");

    reject(late, RejectReason.NOT_LEADER, THIRD, 0);
    assertThat(log()).containsExactly("c>r3");
    commit(late);
    assertThat(log()).containsExactly("d>r3");
    commit(behind);
    assertThat(pipeline.leader()).contains(THIRD);
  }

  /** The leader loses the first proposal, and answers each later message after 700 ms. */
  @Test
  void backlogAfterAnOutage_doesNotMakeEveryTrialMissItsDeadline() {
    AwaitedProposal lost = submit();
    Map<ProposalBatch, Integer> answerAt = new HashMap<>();
    for (int millis = 0; millis < 15_000; millis += 100) {
      pass(100);
      if (millis % 500 == 0) {
        submit();
      }
      log();
      for (ProposalBatch batch : List.copyOf(open)) {
        answerAt.putIfAbsent(batch, millis + 700);
        if (answerAt.get(batch) == millis && !batch.proposals.contains(lost)) {
          batch.proposals.forEach(this::commit);
        }
      }
    }

    assertThat(proposals.subList(10, 20))
        .map(PipelineFixture::answer)
        .hasOnlyElementsOfType(Committed.class);
  }

  @Test
  void proposalAtASilentReplica_isGivenUp_whenTheLeaderHasBecomeTheNearest() {
    pipeline.follow(SECOND, false);
    AwaitedProposal lost = submit();
    assertThat(log()).containsExactly("a>r2");
    pipeline.follow(THIRD, false);
    pass(1_000);

    pipeline.sawLeader(THIRD, 1, true, now);
    pass(500);

    assertThat(answer(lost)).isEqualTo(new Unknown<byte[]>(UnknownReason.LEADERSHIP_LOST));
    submit();
    assertThat(log()).endsWith("b>r3");
  }

  @Test
  void firstProposal_goesToTheLocalReplicaAlone() {
    AwaitedProposal first = submit();
    submit();
    submit();
    assertThat(log()).containsExactly("a>r1");
    commit(first);
    assertThat(answer(first)).isInstanceOf(Committed.class);
    assertThat(log()).containsExactly("b+c>r1");
  }

  @Test
  void hint_isFollowedAtOnceByTheFirstProposalAlone() {
    AwaitedProposal first = submit();
    submit();
    reject(first, RejectReason.NOT_LEADER, SECOND, 0);
    assertThat(log()).containsExactly("a>r1", "a>r2");
    commit(first);
    submit();
    assertThat(log()).containsExactly("b>r2", "c>r2");
  }

  @Test
  void rejection_stopsThePipeline_untilAllInFlightAreAnswered() {
    flowTo(SECOND);
    AwaitedProposal b = submit();
    AwaitedProposal c = submit();
    AwaitedProposal d = submit();
    assertThat(log()).containsExactly("b>r2", "c+d>r2");
    reject(b, RejectReason.NOT_LEADER, THIRD, 0);
    AwaitedProposal e = submit();
    reject(d, RejectReason.NOT_LEADER, THIRD, 0);
    assertThat(log()).isEmpty();
    reject(c, RejectReason.NOT_LEADER, THIRD, 0);
    assertThat(log()).containsExactly("b>r3");
    commit(b);
    assertThat(log()).containsExactly("c+d+e>r3");
    commit(c);
    commit(d);
    commit(e);
    assertThat(proposals).allMatch(p -> answer(p) instanceof Committed);
  }

  @Test
  void unknownOutcome_isReportedAndNeverSentAgain() {
    flowTo(SECOND);
    AwaitedProposal b = submit();
    AwaitedProposal c = submit();
    log();
    unknown(b, UnknownReason.LEADERSHIP_LOST);
    assertThat(answer(b)).isEqualTo(new Unknown<byte[]>(UnknownReason.LEADERSHIP_LOST));
    AwaitedProposal d = submit();
    assertThat(log()).isEmpty();
    reject(c, RejectReason.NOT_LEADER, THIRD, 0);
    assertThat(log()).containsExactly("c>r3");
    commit(c);
    assertThat(log()).containsExactly("d>r3");
    commit(d);
  }

  @Test
  void pipeline_backsOffAtTheLocalReplica_withoutAHint() {
    AwaitedProposal a = submit();
    log();
    for (int i = 0; i < 3; i++) {
      reject(a, RejectReason.NOT_LEADER, null, 0);
      assertThat(log()).isEqualTo(i < 2 ? List.of() : List.of("look"));
      pass(200);
      assertThat(log()).containsExactly("a>r1");
    }
    reject(a, RejectReason.NOT_LEADER, null, 0);
    pipeline.sawLeader(THIRD, 5, false, now);
    pass(200);
    assertThat(log()).containsExactly("look", "a>r3");
  }

  @Test
  void brokenNearestReplica_delaysAProposal_untilTheLeaderNamesItself() {
    AwaitedProposal a = submit();
    reject(a, RejectReason.UNAVAILABLE, null, 11_000);
    pipeline.sawLeader(THIRD, 3, false, now);
    assertThat(log()).containsExactly("a>r1", "look");
    pipeline.sawLeader(THIRD, 3, true, now);
    assertThat(log()).containsExactly("a>r3");
    commit(a);
    assertThat(pipeline.takeStandIn()).isEqualTo(THIRD);
  }

  @Test
  void replicasThatNameEachOther_areAskedWithPauses() {
    AwaitedProposal a = submit();
    reject(a, RejectReason.NOT_LEADER, SECOND, 0);
    reject(a, RejectReason.NOT_LEADER, THIRD, 0);
    log();
    reject(a, RejectReason.NOT_LEADER, SECOND, 0);
    assertThat(log()).isEmpty();
    pass(200);
    assertThat(log()).containsExactly("a>r2");
  }

  @Test
  void overloadedReplica_isAskedAgain_afterTheNamedTime() {
    flowTo(SECOND);
    AwaitedProposal b = submit();
    log();
    reject(b, RejectReason.OVERLOADED, null, 300);
    pass(299);
    assertThat(log()).isEmpty();
    pass(1);
    assertThat(log()).containsExactly("b>r2");
  }

  @Test
  void tooLargeCommand_isFinalAndStopsNothing() {
    flowTo(LOCAL);
    AwaitedProposal b = submit();
    AwaitedProposal c = submit();
    assertThat(log()).containsExactly("b>r1", "c>r1");
    reject(b, RejectReason.TOO_LARGE, null, 0);
    assertThat(answer(b)).isInstanceOf(Rejected.class);
    submit();
    assertThat(log()).containsExactly("d>r1");
    commit(c);
  }

  @Test
  void lastRejection_isReported_atTheDeadline() {
    AwaitedProposal a = submit(1_000);
    AwaitedProposal b = submit(1_000);
    for (int i = 0; i < 100 && !a.answer.isDone(); i++) {
      if (a.state == PendingProposal.State.IN_FLIGHT) {
        reject(a, RejectReason.RESTORING, null, 0);
      }
      pass(10);
    }
    assertThat(((Rejected<byte[]>) answer(a)).reason()).isEqualTo(RejectReason.RESTORING);
    pass(100);
    assertThat(((Rejected<byte[]>) answer(b)).reason()).isEqualTo(RejectReason.RESTORING);
  }

  @Test
  void unansweredAttempt_isUnknownAndNeverSentAgain() {
    flowTo(SECOND);
    AwaitedProposal b = submit(1_000);
    pass(999);
    assertThat(b.answer).isNotDone();
    pass(1);
    log();
    assertThat(answer(b)).isEqualTo(new Unknown<byte[]>(UnknownReason.TIMED_OUT));
    pass(500);
    assertThat(log()).isEmpty();
    submit();
    assertThat(log()).containsExactly("c>r1");
  }

  @Test
  void answerToAnEarlierAttempt_isIgnored() {
    AwaitedProposal a = submit();
    ProposalBatch earlier = Objects.requireNonNull(a.batch);
    reject(a, RejectReason.NOT_LEADER, SECOND, 0);
    List<ProposalResult<byte[]>> late = List.of(new Unknown<>(UnknownReason.STOPPED));
    pipeline.answered(earlier, 0, late, now);
    assertThat(a.answer).isNotDone();
    commit(a);
    pipeline.answered(Objects.requireNonNull(a.batch), 0, late, now);
    assertThat(answer(a)).isInstanceOf(Committed.class);
  }

  @Test
  void silentLeader_isGivenUpAfterTheGrace_whenItWasReplaced() {
    flowTo(SECOND);
    AwaitedProposal b = submit();
    AwaitedProposal c = submit();
    log();
    pass(999);
    assertThat(log()).isEmpty();
    pass(1);
    assertThat(log()).containsExactly("look");
    pipeline.sawLeader(SECOND, 3, false, now);
    assertThat(looksHere).isZero();
    pass(500);
    assertThat(log()).containsExactly("look");
    assertThat(looksHere).as("asked here, where it costs little, every 50 ms").isEqualTo(9);
    pipeline.sawLeader(THIRD, 4, false, now);
    AwaitedProposal d = submit();
    log();
    pass(499);
    assertThat(b.answer).isNotDone();
    assertThat(log()).doesNotContain("d>r2");
    pass(1);
    assertThat(answer(b)).isEqualTo(new Unknown<byte[]>(UnknownReason.LEADERSHIP_LOST));
    assertThat(answer(c)).isEqualTo(new Unknown<byte[]>(UnknownReason.LEADERSHIP_LOST));
    assertThat(log()).containsExactly("d>r3");
    assertThat(looksHere).as("after it was known").isEqualTo(9);
    commit(d);
  }

  @Test
  void silentLeader_isCheckedAfterASecondAndThenEvery50Millis() {
    flowTo(SECOND);
    submit();
    log();
    pass(999);
    assertThat(log()).isEmpty();
    assertThat(looksHere).isZero();
    pass(1);
    assertThat(log()).containsExactly("look");
    pass(499);
    assertThat(log()).isEmpty();
    assertThat(looksHere).isEqualTo(9);
    pass(1);
    assertThat(log()).containsExactly("look");
  }

  @Test
  void silentLeader_isAwaited_whileItStillLeads() {
    flowTo(SECOND);
    AwaitedProposal b = submit();
    for (int i = 0; i < 8; i++) {
      pass(500);
      pipeline.sawLeader(SECOND, 9, false, now);
    }
    assertThat(b.answer).isNotDone();
    commit(b);
    assertThat(answer(b)).isInstanceOf(Committed.class);
  }

  @Test
  void leaderOfALaterTerm_countsAsAnotherOne() {
    flowTo(SECOND);
    AwaitedProposal b = submit();
    pass(1_000);
    pipeline.sawLeader(SECOND, 9, false, now);
    pass(1_000);
    pipeline.sawLeader(SECOND, 10, false, now);
    pass(500);
    assertThat(answer(b)).isInstanceOf(Unknown.class);
  }

  @Test
  void lateAnswer_endsTheSuspicion() {
    flowTo(SECOND);
    AwaitedProposal b = submit();
    AwaitedProposal c = submit();
    log();
    pass(1_000);
    pipeline.sawLeader(THIRD, 9, false, now);
    commit(b);
    pass(900);
    assertThat(c.answer).isNotDone();
  }

  @Test
  void leader_isNoLongerTrusted_afterAnUnansweredRead() {
    flowTo(SECOND);
    pipeline.doubt(THIRD);
    assertThat(pipeline.leader()).contains(SECOND);
    pipeline.doubt(SECOND);
    assertThat(pipeline.leader()).isEmpty();
    submit();
    submit();
    assertThat(log()).containsExactly("b>r1");
  }

  @Test
  void close_answersEverything() {
    flowTo(SECOND);
    AwaitedProposal b = submit();
    reject(b, RejectReason.NOT_LEADER, null, 0);
    pass(200);
    AwaitedProposal c = submit();
    log();
    pipeline.close();
    assertThat(answer(b)).isEqualTo(new Unknown<byte[]>(UnknownReason.STOPPED));
    assertThat(((Rejected<byte[]>) answer(c)).reason()).isEqualTo(RejectReason.UNAVAILABLE);
    assertThat(log()).isEmpty();
  }

  /**
   * Random answers and losses: every proposal gets exactly one outcome; a definite rejection was
   * never left without an answer; and no proposal is sent while an earlier one might still overtake
   * it by being sent again.
   */
  @Test
  @Tag("long")
  void pipeline_repeatsOnlyRejectedAttemptsInOrder() {
    for (long seed = 0; seed < 3_000; seed++) {
      new PipelineSchedule(seed).run();
    }
  }
}
