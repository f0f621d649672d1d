package org.raftactors.examples.kv;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.raftactors.ProposalResult;
import org.raftactors.Token;

class ChaosFloodTest {

  private static final Duration LONG = Duration.ofDays(1);

  private final Queue<CompletableFuture<ProposalResult<KvResult>>> inFlight = new ArrayDeque<>();
  private final ChaosFlood flood =
      new ChaosFlood(
          command -> {
            CompletableFuture<ProposalResult<KvResult>> outcome = new CompletableFuture<>();
            inFlight.add(outcome);
            return outcome;
          },
          List.of("a"),
          List.of(1L, 16L));

  private void answer(long... sums) {
    for (long sum : sums) {
      inFlight
          .remove()
          .complete(
              new ProposalResult.Committed<>(new KvResult.Added(sum, 1), Token.parse("1.1.1.1")));
    }
  }

  @Test
  void rounds_followEachOther_untilTheLeaseEnds() {
    flood.runFor(LONG);
    answer(1, 17);
    flood.runFor(LONG);
    assertThat(inFlight).hasSize(2);
    flood.runFor(Duration.ZERO);
    assertThat(flood.report().get("idle").asBoolean()).isFalse();
    answer(18, 34);
    assertThat(flood.report()).hasToString("{\"idle\":true,\"failures\":{},\"rounds\":[2]}");
    flood.runFor(LONG);
    assertThat(inFlight).hasSize(2);
  }

  @Test
  void key_stopsForGood_afterAWrongSum() {
    flood.runFor(LONG);
    answer(1, 18);
    flood.runFor(LONG);
    assertThat(inFlight).isEmpty();
    JsonNode report = flood.report();
    assertThat(report.get("rounds")).hasToString("[0]");
    assertThat(report.at("/failures/a/outcomes")).hasToString("[{\"result\":1},{\"result\":18}]");
  }

  @Test
  void key_stopsForGood_afterAFailure() {
    flood.runFor(LONG);
    answer(1);
    inFlight.remove().completeExceptionally(new IllegalStateException("stopped"));
    assertThat(inFlight).isEmpty();
    assertThat(flood.report().at("/failures/a/outcomes/1/unknown").asText()).contains("stopped");
  }
}
