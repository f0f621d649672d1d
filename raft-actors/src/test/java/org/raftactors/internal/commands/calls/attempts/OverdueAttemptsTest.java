package org.raftactors.internal.commands.calls.attempts;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.internal.commands.calls.attempts.Charges.CHARGE;
import static org.raftactors.internal.commands.calls.attempts.Charges.refuse;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Attempts that outlast their timeout, their leader or their node. */
class OverdueAttemptsTest {

  private final Charges node = new Charges();
  private final VirtualCalls time = node.time;
  private final FakePartition partition = node.partition(1);

  @Test
  void stagesThatOutlastTheirTimeout_keepTheirPlacesAndDecideNothing() {
    node.provider = key -> time.answerIn(80_000, key).minimalCompletionStage();
    partition.lead().calls(CHARGE, "k", 20);
    time.pass(79);
    assertThat(node.tries).hasSize(16);
    assertThat(node.status().timedOut()).isEqualTo(16);

    node.provider = key -> completedFuture("in time");
    time.pass(200);
    assertThat(partition.outcomes).hasSize(20).containsOnly("in time");
  }

  @Test
  void stageThatNeverEnds_isRepeatedAMinuteAfterItsTimeoutAndDecidesNothing() {
    CompletableFuture<String> answer = new CompletableFuture<>();
    node.provider = key -> node.tries.size() == 1 ? answer.minimalCompletionStage() : refuse(key);
    partition.lead().call(CHARGE, "a");
    time.pass(89);
    assertThat(node.tries).hasSize(1);
    time.pass(3);
    assertThat(node.tries).hasSize(2);

    answer.complete("late");
    time.pass(1);
    assertThat(partition.outcomes).isEmpty();
    assertThat(partition.pending()).isEqualTo(1);
  }

  /** A handler stands for a thread that hangs by letting the time pass within it. */
  @Test
  void hangingThreads_areAbandonedUpToALimit_untilTheyReturn() {
    partition.lead();
    for (int round = 0; round < 2; round++) {
      long end = time.nanos() + Duration.ofHours(1).toNanos();
      List<Integer> hanging = new ArrayList<>();
      node.tries.clear();
      node.provider =
          key -> {
            time.pass(Duration.ofNanos(Math.max(0, end - time.nanos())));
            hanging.add(node.tries.size());
            return completedFuture(key);
          };
      partition.calls(CHARGE, "k", 200);
      time.pass(3_700);

      assertThat(hanging.get(0)).isBetween(128 + 12, 128 + 16);
      assertThat(partition.pending()).isZero();
    }
  }

  @Test
  void runningRequests_fitAPartOfTheHeap_withAnyLimit() {
    Charges small = new Charges();
    small.time.heapBytes = 256 << 20;
    small.provider = Charges::hang;
    var mails = small.partition(1, kind -> kind.withLimit(10_000, Duration.ofMinutes(5))).lead();
    mails.leastRequestBytes = 30_000;
    for (int i = 0; i < 10; i++) {
      mails.calls(CHARGE, "k" + i, 100);
      small.time.pass(1);
    }

    assertThat(small.status().running() * 30_000).isBetween(7 << 20, 8 << 20);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void stop_acceptsNoOutcome_afterItsInterruption(boolean ofSystem) {
    CompletableFuture<String> answer =
        new CompletableFuture<>() {
          @Override
          public boolean cancel(boolean interrupts) {
            return complete("not paid");
          }
        };
    node.provider = key -> answer;
    partition.lead().call(CHARGE, "a");
    time.pass(1);
    if (ofSystem) {
      node.attempts.close();
    } else {
      var unused = node.attempts.stopNode();
    }
    time.pass(10);

    assertThat(answer).isCompletedWithValue("not paid");
    assertThat(partition.outcomes).isEmpty();
  }
}
