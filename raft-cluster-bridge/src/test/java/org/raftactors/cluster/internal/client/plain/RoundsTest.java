package org.raftactors.cluster.internal.client.plain;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.raftactors.PartitionId;
import org.raftactors.internal.core.log.Payload;

class RoundsTest {

  private static final long LINGER = 100;

  private Rounds rounds = new Rounds(LINGER, false);

  private PendingProposal add(long now, long deadline) {
    return add(new PartitionId(1), now, deadline);
  }

  private PendingProposal add(PartitionId partition, long now, long deadline) {
    PendingProposal proposal = new AwaitedProposal(partition, Payload.EMPTY, deadline);
    rounds.add(proposal, partition, now);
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
  void adaptiveRounds_restEverLonger_whileTheCallersDoNotComeBack() {
    rounds = new Rounds(LINGER, true);
    long now = 0;
    long rest = 0;
    for (int i = 0; i < 12; i++) {
      busyRound(now);
      addSome(Rounds.BUSY, now);
      now = rounds.dueAt();
      rounds.take(now);
      assertThat(rounds.restUntil() - now).isGreaterThanOrEqualTo(Math.max(1, rest));
      rest = rounds.restUntil() - now;

      addSome(1, now);
      assertThat(rounds.dueAt()).as("during a rest").isLessThanOrEqualTo(now);
      rounds.take(now);
      now += rest;
    }
    assertThat(rest).isEqualTo(Rounds.LONGEST_REST * LINGER);
  }

  @Test
  void adaptiveRounds_goOn_whileTheCallersComeBack() {
    rounds = new Rounds(LINGER, true);
    List<PendingProposal> round = busyRound(0);
    for (long now = 10; now < 100; now += 10) {
      for (PendingProposal proposal : round) {
        rounds.answered(proposal, now);
      }
      addSome(Rounds.BUSY - 1, now);
      assertThat(rounds.dueAt()).isGreaterThan(now);
      addSome(1, now);
      round = rounds.take(now);
    }
    assertThat(rounds.restUntil()).isZero();
  }

  @Test
  void adaptiveRounds_letABurstPass_afterTheClientWasIdle() {
    rounds = new Rounds(LINGER, true);
    for (PendingProposal proposal : busyRound(0)) {
      rounds.answered(proposal, 10);
    }
    long later = 10 * LINGER;
    for (int i = 0; i < 3 * Rounds.BUSY; i++) {
      addSome(1, later);
      assertThat(rounds.dueAt()).as("proposal %d", i).isLessThanOrEqualTo(later);
      rounds.take(later);
    }
  }

  @Test
  void fullRound_leavesAtOnce() {
    busyRound(0);
    addSome(Rounds.FULL, 1);
    assertThat(rounds.dueAt()).isLessThanOrEqualTo(1);
  }

  @Test
  void fullRound_growsWithThePartitionsThatItTouches() {
    busyRound(0);
    assertThat(sizeOfFullRound(16)).isEqualTo(16 * Rounds.FULL_PER_PARTITION);
    assertThat(sizeOfFullRound(2)).isEqualTo(Rounds.FULL);
    assertThat(sizeOfFullRound(1024)).isEqualTo(Rounds.MOST_PARTITIONS * Rounds.FULL_PER_PARTITION);
  }

  private int sizeOfFullRound(int partitions) {
    for (int i = 0; i < 10_000 && rounds.dueAt() > 1; i++) {
      add(new PartitionId(1 + i % partitions), 1, 1_000_000);
    }
    return rounds.take(1).size();
  }

  @Test
  void urgentProposal_keepsHalfOfItsTime() {
    busyRound(0);
    add(10, 30);
    assertThat(rounds.dueAt()).isEqualTo(20);
  }
}
