package org.raftactors.cluster.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.raftactors.PartitionId;
import org.raftactors.core.log.Payload;

class RoundsTest {

  private static final long LINGER = 100;

  private final Rounds rounds = new Rounds(LINGER);

  private PendingProposal add(long now, long deadline) {
    PendingProposal proposal = new PendingProposal(new PartitionId(1), Payload.EMPTY, deadline);
    rounds.add(proposal, now);
    return proposal;
  }

  private List<PendingProposal> addSome(int count, long now) {
    return Stream.generate(() -> add(now, 1_000_000)).limit(count).toList();
  }

  private List<PendingProposal> busyRound(long now) {
    addSome(Rounds.BUSY, now);
    return rounds.take(now);
  }

  @Test
  void fewCallers_neverWait() {
    addSome(Rounds.BUSY - 2, 0);
    rounds.take(0);
    for (long now = 1; now < 100; now++) {
      addSome(1, now);
      assertThat(rounds.dueAt()).isLessThanOrEqualTo(now);
      rounds.answered(rounds.take(now).get(0), now);
    }
  }

  @Test
  void nextRound_leavesInOrder_onceTheCallersOfTheLastAreBack() {
    List<PendingProposal> first = busyRound(0);
    List<PendingProposal> early = addSome(3, 1);
    first.forEach(proposal -> rounds.answered(proposal, 10));
    List<PendingProposal> back = addSome(Rounds.BUSY - 1, 11);
    assertThat(rounds.dueAt()).as("as long again as the round took").isEqualTo(20);
    List<PendingProposal> last = addSome(1, 12);
    assertThat(rounds.dueAt()).isLessThanOrEqualTo(12);
    assertThat(rounds.take(12))
        .isEqualTo(Stream.of(early, back, last).flatMap(List::stream).toList());
    assertThat(rounds.dueAt()).isEqualTo(Rounds.NEVER);
  }

  @Test
  void unansweredRound_holdsOthersUpOnce() {
    List<PendingProposal> stuck = busyRound(0);
    addSome(1, 5);
    addSome(1, 50);
    assertThat(rounds.dueAt()).isEqualTo(5 + LINGER);
    rounds.take(5 + LINGER);
    addSome(1, 106);
    assertThat(rounds.dueAt()).isLessThanOrEqualTo(106);

    busyRound(106);
    stuck.forEach(proposal -> rounds.answered(proposal, 107));
    addSome(Rounds.BUSY, 108);
    assertThat(rounds.dueAt()).as("late answers are none of this round").isEqualTo(108 + LINGER);
  }

  @Test
  void fullRound_leavesAtOnce() {
    busyRound(0);
    addSome(Rounds.FULL, 1);
    assertThat(rounds.dueAt()).isLessThanOrEqualTo(1);
  }

  @Test
  void urgentProposal_keepsHalfOfItsTime() {
    busyRound(0);
    add(10, 30);
    assertThat(rounds.dueAt()).isEqualTo(20);
  }
}
