package org.raftactors.cluster.internal.client.read;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.raftactors.ReadResult.Rejected;
import org.raftactors.RejectCause;
import org.raftactors.RejectReason;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.client.plain.ProposalPipelineTest;
import org.raftactors.cluster.internal.client.routing.RetryPauses;
import org.raftactors.cluster.internal.map.system.MappedReplica;
import org.raftactors.cluster.internal.map.system.ReplicaRole;
import org.raftactors.core.membership.ReplicaId;

class ReadPlanTest {

  private static final ReplicaId ONE = new ReplicaId(1);
  private static final ReplicaId TWO = new ReplicaId(2);
  private static final ReplicaId THREE = new ReplicaId(3);
  private static final long SECOND = 1_000_000_000L;

  private final ReadPlan plan =
      new ReadPlan(
          ProposalPipelineTest.settings(),
          Stream.of(ONE, TWO, THREE).map(ReadPlanTest::replica).toList(),
          ONE,
          this::rank,
          new RetryPauses(
              ProposalPipelineTest.settings(), new SplittableRandom(3), this::isReshaping),
          0,
          5 * SECOND);

  private final Set<ReplicaId> unwell = new HashSet<>();
  private boolean reshaping;

  private int rank(MappedReplica replica) {
    return unwell.contains(replica.id()) ? 1 : 0;
  }

  private boolean isReshaping() {
    return reshaping;
  }

  private static MappedReplica replica(ReplicaId id) {
    return new MappedReplica(id, new NodeId("n" + id.value()), ReplicaRole.VOTER);
  }

  private static Rejected<byte[]> rejected(RejectReason reason, @Nullable ReplicaId hint) {
    return new Rejected<>(reason, Optional.ofNullable(hint), Duration.ZERO);
  }

  private static ReplicaId asked(ReadPlan.Step step) {
    assertThat(step).isInstanceOf(ReadPlan.Step.Ask.class);
    return ((ReadPlan.Step.Ask) step).replica();
  }

  @Test
  void silentReplica_isLeftForTheNextAtOnce() {
    assertThat(plan.proceed(0)).isEqualTo(new ReadPlan.Step.Ask(ONE, SECOND));
    assertThat(asked(plan.lost(SECOND))).isEqualTo(TWO);
    assertThat(asked(plan.lost(2 * SECOND))).isEqualTo(THREE);
    assertThat(plan.lost(3 * SECOND)).isEqualTo(new ReadPlan.Step.Ask(ONE, 2 * SECOND));
  }

  @Test
  void brieflyTriedReplica_isLeftForTheFirstChoice() {
    assertThat(plan.tryBriefly(TWO, 0, 0)).isEqualTo(new ReadPlan.Step.Ask(TWO, SECOND / 20));
    assertThat(plan.lost(SECOND / 20)).isEqualTo(new ReadPlan.Step.Ask(ONE, SECOND));
    assertThat(asked(plan.lost(2 * SECOND))).isEqualTo(THREE);
  }

  @Test
  void unwellReplica_isAskedLastInEachRound() {
    unwell.add(TWO);
    Rejected<byte[]> broken = Rejected.of(RejectCause.REPLICA_RESTARTING, Duration.ofSeconds(11));
    assertThat(asked(plan.rejected(broken, 0))).isEqualTo(THREE);
    assertThat(asked(plan.rejected(broken, 0))).isEqualTo(TWO);
    assertThat(asked(plan.lost(SECOND))).isEqualTo(THREE);
    assertThat(asked(plan.lost(2 * SECOND))).isEqualTo(ONE);
    assertThat(asked(plan.lost(3 * SECOND))).isEqualTo(TWO);
  }

  @Test
  void unwellReplica_isAsked_whenALaggingReplicaNamesABrokenLeader() {
    unwell.add(TWO);
    assertThat(asked(plan.rejected(rejected(RejectReason.RESTORING, THREE), 0))).isEqualTo(THREE);
    plan.rejected(rejected(RejectReason.RESTORING, null), 0);
    assertThat(asked(plan.proceed(1))).isEqualTo(TWO);
  }

  @Test
  void unwellReplica_isNotAsked_whileAFollowerRefersToItsLeader() {
    unwell.add(TWO);
    assertThat(asked(plan.rejected(rejected(RejectReason.NOT_LEADER, THREE), 0))).isEqualTo(THREE);
    plan.rejected(rejected(RejectReason.NOT_LEADER, null), 0);
    assertThat(asked(plan.proceed(1))).isEqualTo(ONE);
  }

  @Test
  void replicasThatHaveStopped_areAskedAgainOnlyAfterAPause() {
    assertThat(asked(plan.proceed(0))).isEqualTo(ONE);
    assertThat(asked(plan.lost(1))).isEqualTo(TWO);
    assertThat(asked(plan.lost(2))).isEqualTo(THREE);
    assertThat(plan.lost(3)).isInstanceOf(ReadPlan.Step.Pause.class);
  }

  @Test
  void attempt_endsAtTheDeadline() {
    long late = 5 * SECOND - 7;
    assertThat(plan.proceed(late)).isEqualTo(new ReadPlan.Step.Ask(ONE, 7));
  }

  @Test
  void hint_isFollowedAtOnceButNotForever() {
    assertThat(asked(plan.rejected(rejected(RejectReason.NOT_LEADER, TWO), 0))).isEqualTo(TWO);
    assertThat(asked(plan.rejected(rejected(RejectReason.NOT_LEADER, ONE), 0))).isEqualTo(ONE);
    assertThat(plan.rejected(rejected(RejectReason.NOT_LEADER, TWO), 0))
        .isInstanceOf(ReadPlan.Step.Pause.class);
  }

  @Test
  void rejectionWithoutAHint_leadsToTheNextReplica_afterAPause() {
    assertThat(plan.rejected(rejected(RejectReason.UNAVAILABLE, null), 0))
        .isInstanceOf(ReadPlan.Step.Pause.class);
    assertThat(asked(plan.proceed(1))).isEqualTo(TWO);
  }

  @Test
  void overload_leadsToTheNextReplicaAndShortQueueTimes_untilHalfOfTheTimeHasPassed() {
    Rejected<byte[]> overloaded = Rejected.of(RejectCause.OVERLOADED, Duration.ofMillis(250));
    assertThat(plan.queueTime((ReadPlan.Step.Ask) plan.proceed(0))).isEqualTo(SECOND / 2);

    assertThat(plan.rejected(overloaded, 0)).isInstanceOf(ReadPlan.Step.Pause.class);
    ReadPlan.Step again = plan.proceed(SECOND);

    assertThat(asked(again)).isEqualTo(TWO);
    assertThat(plan.queueTime((ReadPlan.Step.Ask) again)).isEqualTo(SECOND / 40);
    assertThat(plan.rejected(overloaded, 5 * SECOND / 2))
        .isEqualTo(new ReadPlan.Step.Finish(overloaded));
  }

  @Test
  void busyReplicaThatIsTriedBriefly_doesNotShortenTheNextQueueTime() {
    assertThat(plan.queueTime((ReadPlan.Step.Ask) plan.tryBriefly(THREE, 0, 0)))
        .isEqualTo(SECOND / 40);

    ReadPlan.Step next = plan.rejected(Rejected.of(RejectCause.OVERLOADED, Duration.ZERO), 0);

    assertThat(asked(next)).isEqualTo(ONE);
    assertThat(plan.queueTime((ReadPlan.Step.Ask) next)).isEqualTo(SECOND / 2);
  }

  @Test
  void replicaWithoutRoomForTheAnswer_isAskedAgain_afterTheNamedTime() {
    Rejected<byte[]> overloaded =
        Rejected.of(RejectCause.LARGE_ANSWERS_BUSY, Duration.ofSeconds(2));
    assertThat(plan.rejected(overloaded, 0)).isEqualTo(new ReadPlan.Step.Pause(2 * SECOND));
    assertThat(asked(plan.proceed(2 * SECOND))).isEqualTo(ONE);
  }

  @Test
  void partitionThatIsReshaped_isAskedAgainSoon_forSomeSeconds() {
    reshaping = true;
    Rejected<byte[]> starting =
        new Rejected<>(RejectReason.RESTORING, Optional.empty(), Duration.ofSeconds(1));
    long waited = 0;
    while (waited < 3 * SECOND) {
      long pause = ((ReadPlan.Step.Pause) plan.rejected(starting, 0)).nanos();
      assertThat(pause).isBetween(SECOND / 200, Math.max(SECOND / 100, waited / 8));
      waited += pause;
    }
    assertThat(plan.rejected(starting, 0)).isInstanceOf(ReadPlan.Step.Ask.class);
  }

  @Test
  void brokenReplicas_causeOneShortPauseInEachRound() {
    Rejected<byte[]> broken = Rejected.of(RejectCause.REPLICA_RESTARTING, Duration.ofSeconds(11));
    assertThat(asked(plan.rejected(broken, 0))).isEqualTo(TWO);
    assertThat(asked(plan.rejected(broken, 0))).isEqualTo(THREE);
    assertThat(plan.rejected(broken, 0)).isEqualTo(new ReadPlan.Step.Pause(SECOND / 5));
  }

  @Test
  void overload_countsDuringASplitToo() {
    reshaping = true;
    replicaWithoutRoomForTheAnswer_isAskedAgain_afterTheNamedTime();
  }

  @Test
  void lastRejection_isTheResult_withoutTimeForAnotherAttempt() {
    Rejected<byte[]> last =
        new Rejected<>(RejectReason.OVERLOADED, Optional.empty(), Duration.ofSeconds(2));
    assertThat(plan.rejected(last, 4 * SECOND)).isEqualTo(new ReadPlan.Step.Finish(last));
  }

  @Test
  void unansweredRead_isUnavailable() {
    ReadPlan.Step step = plan.lost(5 * SECOND);
    assertThat(step).isInstanceOf(ReadPlan.Step.Finish.class);
    assertThat(((ReadPlan.Step.Finish) step).result().reason()).isEqualTo(RejectReason.UNAVAILABLE);
  }

  @Test
  void tooLargeRead_isFinal() {
    Rejected<byte[]> large = rejected(RejectReason.TOO_LARGE, null);
    assertThat(plan.rejected(large, 0)).isEqualTo(new ReadPlan.Step.Finish(large));
  }
}
