package org.raftactors;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.lang.reflect.Field;
import java.lang.reflect.RecordComponent;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.raftactors.internal.support.util.RejectionDetails;

class RejectionTest {

  @Test
  void records_keepTheirReleasedComponentsAndEquality() {
    for (Class<?> type : Rejection.class.getPermittedSubclasses()) {
      assertThat(type.getRecordComponents())
          .extracting(RecordComponent::getName)
          .containsExactly("reason", "leader", "retryAfter");
    }
    var plain =
        new ProposalResult.Rejected<>(RejectReason.UNAVAILABLE, Optional.empty(), Duration.ZERO);
    var stopped = ProposalResult.Rejected.of(RejectCause.NODE_STOPPED, Duration.ZERO);
    var failed = ProposalResult.Rejected.of(RejectCause.REPLICA_FAILED, Duration.ZERO);

    assertThat(stopped).isEqualTo(plain).isEqualTo(failed).hasSameHashCodeAs(plain);
    assertThat(List.of(plain.cause(), stopped.cause(), failed.cause()))
        .containsExactly(
            RejectCause.UNAVAILABLE, RejectCause.NODE_STOPPED, RejectCause.REPLICA_FAILED);
  }

  @Test
  void explanation_isShownAndSurvivesAChangeOfType() {
    Rejection read =
        ReadResult.Rejected.of(
            RejectCause.QUERY_FAILED, "It threw.", Optional.empty(), Duration.ZERO);

    assertThat(List.of(read, read.asProposalResult(), read.asProposalResult().asReadResult()))
        .map(Object::toString)
        .containsOnly(
            "Rejected[reason=UNAVAILABLE, leader=Optional.empty, retryAfter=PT0S,"
                + " cause=query-failed, detail=It threw.]");
    assertThat(read.retryCanHelp()).isFalse();
  }

  @Test
  void unreadableCommand_isShownWithoutASize() {
    var rejected = ProposalResult.Rejected.of(RejectCause.COMMAND_UNREADABLE, Duration.ZERO);

    assertThat(rejected.reason()).isEqualTo(RejectReason.TOO_LARGE);
    assertThat(rejected.toString())
        .startsWith("Rejected[cause=command-unreadable, retryCanHelp=false")
        .doesNotContainIgnoringCase("large");
  }

  @Test
  void unknownOutcome_saysWhatARetryCanDo() {
    assertThat(new ProposalResult.Unknown<>(UnknownReason.TIMED_OUT).toString())
        .contains("reason=TIMED_OUT", "can apply it twice", "request id");
    assertThat(new ProposalResult.Unknown<>(UnknownReason.RESULT_LOST).toString())
        .contains("was applied", "Do not send it again");
  }

  @Test
  void table_forgetsOnlyCollectedRejections() {
    Rejection kept = ProposalResult.Rejected.of(RejectCause.RESHAPING, Duration.ZERO);
    List<Rejection> dropped = new ArrayList<>();
    for (int i = 0; i < 20_000; i++) {
      dropped.add(ProposalResult.Rejected.of(RejectCause.RESHAPING, Duration.ZERO));
    }
    assertThat(RejectionDetails.size()).isGreaterThan(dropped.size());
    dropped.clear();

    await()
        .atMost(Duration.ofSeconds(60))
        .until(
            () -> {
              System.gc();
              return RejectionDetails.size() < 10_000;
            });
    assertThat(kept.cause()).isEqualTo(RejectCause.RESHAPING);
  }

  @Test
  void constants_matchTheirCodesAndReasons() throws Exception {
    assertThat(RejectCause.class.getFields()).hasSameSizeAs(RejectCause.known());
    for (Field constant : RejectCause.class.getFields()) {
      assertThat(constant.get(null))
          .hasToString(constant.getName().toLowerCase(Locale.ROOT).replace('_', '-'));
    }
    for (RejectReason reason : RejectReason.values()) {
      assertThat(RejectCause.of(reason).reason()).isEqualTo(reason);
    }
  }
}
