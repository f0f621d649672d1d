package org.raftactors.cluster.internal.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.raftactors.PartitionId;
import org.raftactors.ProposalResult;
import org.raftactors.RejectReason;
import org.raftactors.cluster.internal.client.plain.PendingProposal;
import org.raftactors.cluster.internal.client.plain.PipelineFixture;
import org.raftactors.cluster.internal.client.plain.ProposalBatch;
import org.raftactors.internal.support.memory.HeapShare;

/** A client at four times the rate that its leader can take, in virtual time. */
class ClientOverloadTest extends PipelineFixture {
  private static final PartitionId P1 = new PartitionId(1);

  /** Of a leader that commits one proposal in two milliseconds, and queues 250. */
  private final ArrayDeque<PendingProposal> queue = new ArrayDeque<>();

  private final Set<ProposalBatch> arrived = new HashSet<>();

  private void step() {
    log();
    List<ProposalBatch> fresh =
        open.stream()
            .filter(arrived::add)
            .sorted(Comparator.comparing(batch -> batch.proposals.get(0).number))
            .toList();
    for (ProposalBatch batch : fresh) {
      for (PendingProposal proposal : batch.proposals) {
        if (queue.size() < 250) {
          queue.add(proposal);
        } else {
          reject(proposal, RejectReason.OVERLOADED, LOCAL, 250);
        }
      }
    }
    pass(2);
    if (!queue.isEmpty()) {
      commit(queue.remove());
    }
  }

  @Test
  void fourfoldLoad_isRefusedAtOnceAndKeepsTheLeaderBusy() {
    int steps = 6000;
    int refusedAtOnce = 0;
    for (int i = 0; i < steps; i++) {
      for (int each = 0; each < 4; each++) {
        if (submit().answer.getNow(null) instanceof ProposalResult.Rejected<byte[]> no) {
          refusedAtOnce++;
          assertThat(no.reason()).isEqualTo(RejectReason.OVERLOADED);
          assertThat(no.retryAfter().toMillis())
              .as("half of the queue")
              .isBetween(300L, i < steps / 2 ? 1000L : 350L);
        }
      }
      step();
    }
    assertThat(committed()).isGreaterThan(steps * 95L / 100);

    for (int i = 0; i < 350; i++) {
      step();
    }
    assertThat(committed() + refusedAtOnce).as("all others").isEqualTo(proposals.size());
    for (int i = 0; i < 2000; i++) {
      assertThat(submit().answer).as("at rest again").isNotDone();
    }
  }

  @Test
  void backlog_isNotRefused_whenItFitsTheDeadline() {
    for (int i = 0; i < 300; i++) {
      for (int each = 0; each < 4; each++) {
        assertThat(submit().answer).isNotDone();
      }
      step();
    }
  }

  private long committed() {
    return proposals.stream()
        .filter(each -> each.answer.getNow(null) instanceof ProposalResult.Committed)
        .count();
  }

  @Test
  void admission_boundsBytesButTakesOneLargerRequestAlone() {
    Admission admission = new Admission(10, 100, HeapShare.of(100), () -> now, any -> {});
    assertThat(admission.admit(P1, 101)).isTrue();
    assertThat(admission.admit(P1, 1)).isFalse();
    admission.release(P1, 101);
    assertThat(List.of(admission.admit(P1, 60), admission.admit(P1, 41), admission.admit(P1, 40)))
        .containsExactly(true, false, true);
  }

  @Test
  void admission_suggestsTheTimeForHalfOfItsRequests() {
    for (long millis : new long[] {2, 30}) {
      Admission admission = new Admission(10, 100, HeapShare.of(100), () -> now, any -> {});
      admission.admit(P1, 1);
      now += millis * MILLI;
      admission.release(P1, 1);
      for (int i = 0; i <= 10; i++) {
        assertThat(admission.admit(P1, 1)).isEqualTo(i < 10);
      }
      assertThat(admission.refusal(P1).retryAfter()).isEqualTo(Duration.ofMillis(5 * millis));
    }
  }
}
