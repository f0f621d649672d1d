package org.raftactors.cluster.internal.runtime.explain;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.raftactors.PartitionId;
import org.raftactors.codec.CodecException;
import org.raftactors.internal.commands.calls.attempts.KindStatus;
import org.raftactors.internal.commands.calls.attempts.KindStatus.Cause;
import org.raftactors.internal.commands.calls.attempts.KindStatus.Waiting;

class CallRulesTest {

  private final Scene scene = new Scene(3);
  private boolean awaitsResume;
  private int running;

  @ParameterizedTest
  @CsvSource({
    "NONE, 60, free places",
    "FAILING, 10, java.io.IOException",
    "TIMING_OUT, 10, their timeout",
    "HANGING_THREAD, 10, thread hangs",
    "NO_HANDLER, 10, no handler",
    "OUTCOMES_WAIT, 10, outcomes",
    "KEY_HELD_BACK, 10, suspended",
    "PAST_DEADLINE, 10, clock",
    "HELD, 10, system partition",
    "PAUSED, 10, paused",
    "RATE_LIMITED, 60, rate",
    "SWITCHED_OFF, 10, settings"
  })
  void finding_namesTheCause_onceTheCallsAreLate(Cause cause, int seconds, String words) {
    tell(1, waiting(2, 5, seconds - 1, cause));
    assertThat(findings()).isEmpty();

    tell(1, waiting(2, 5, seconds, cause));
    assertThat(findings())
        .singleElement()
        .extracting(Finding::text)
        .asString()
        .contains("5 calls", "'charge'", "'invoice-2' of p2, which n1 leads", words);
  }

  @Test
  void backlogs_makeOneFinding_forEachCause() {
    tell(1, waiting(1, 5, 20, Cause.FAILING), waiting(2, 7, 30, Cause.FAILING));
    tell(2, waiting(3, 1, 40, Cause.FAILING));
    tell(3, waiting(3, 2, 15, Cause.NO_HANDLER));

    assertThat(findings())
        .extracting(Finding::figures)
        .containsExactly(
            Map.of("calls", 13L, "oldestMillis", 40_000L),
            Map.of("calls", 2L, "oldestMillis", 15_000L));
    assertThat(findings().get(0).partitions()).containsExactly(new PartitionId(3));
  }

  @Test
  void failureOfACodec_isNotBlamedOnTheCalledSystem() {
    String exception = CodecException.class.getName();
    tell(1, new Waiting(1, 1, 20_000, "invoice-1", Cause.FAILING, exception));

    assertThat(findings().get(0).remedy())
        .contains("cannot read", "cannot be stored")
        .doesNotContain("repair the called system");
  }

  @Test
  void longAttempts_areNoProblem_unlessOtherCallsWait() {
    running = 2;
    tell(1, waiting(1, 2, 600, Cause.NONE));
    assertThat(findings()).isEmpty();
    tell(1, waiting(1, 3, 600, Cause.NONE));
    assertThat(findings()).hasSize(1);
  }

  @Test
  void restore_isReportedOnce_ifTheApplicationHasCalls() {
    awaitsResume = true;
    scene.node(1).calls = Optional.of(CallFacts.of(List.of(), List.of(), true, Optional.empty()));
    assertThat(findings()).isEmpty();

    tell(1);
    tell(2);
    assertThat(findings()).singleElement().asString().contains("`resume`");

    tell(2, waiting(1, 1, 0, Cause.HELD));
    assertThat(findings()).singleElement().asString().contains("1 call of", "`resume`");
  }

  private static Waiting waiting(long partition, long count, int seconds, Cause cause) {
    String exception = cause == Cause.FAILING ? "java.io.IOException" : "";
    return new Waiting(
        partition, count, 1_000L * seconds, "invoice-" + partition, cause, exception);
  }

  private void tell(int node, Waiting... waiting) {
    var kind = new KindStatus("charge", true, 0, 0, 0, running, false, false, List.of(waiting));
    scene.node(node).calls =
        Optional.of(CallFacts.of(List.of(), List.of(kind), awaitsResume, Optional.empty()));
  }

  private List<Finding> findings() {
    return scene.explain(Optional.empty()).findings().stream()
        .filter(each -> each.code().equals("calls-waiting"))
        .toList();
  }
}
