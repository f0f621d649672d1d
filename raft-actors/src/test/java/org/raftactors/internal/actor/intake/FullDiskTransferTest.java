package org.raftactors.internal.actor.intake;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.raftactors.core.membership.ReplicaId;

class FullDiskTransferTest {

  private final long start = Math.subtractExact(Long.MAX_VALUE, 50); // the time may overflow
  private final FullDiskTransfer leader = new FullDiskTransfer(100);

  @Test
  void fullLeader_triesEachCandidateInTurn() {
    ReplicaId self = new ReplicaId(2);
    List<ReplicaId> others = List.of(new ReplicaId(5), new ReplicaId(1), new ReplicaId(3));

    assertThat(Stream.generate(() -> leader.successor(self, others)).limit(4))
        .extracting(ReplicaId::value)
        .containsExactly(3L, 5L, 1L, 3L);
    assertThat(leader.successor(self, List.of())).isNull();
  }

  @Test
  void fullLeader_handsOverAfterAWhileAndLessOftenEachTime() {
    assertThat(leader.isDue(1, 1, start)).isFalse();
    assertThat(leader.isDue(1, 1, start + 99)).isFalse();
    assertThat(leader.isDue(1, 1, start + 100)).isTrue();
    assertThat(leader.isDue(1, 1, start + 101)).isFalse();
    assertThat(leader.isDue(1, 1, start + 299)).isFalse();
    assertThat(leader.isDue(1, 1, start + 300)).isTrue();
  }

  /** The commit index equals the term, because each leader appends only its first entry. */
  @Test
  void fullLeader_staysLonger_afterItWasElectedAgain() {
    leader.isDue(1, 1, start);
    assertThat(leader.isDue(1, 1, start + 100)).isTrue();
    assertThat(leader.isDue(4, 4, start + 1_000)).isFalse();
    assertThat(leader.isDue(4, 4, start + 1_199)).isFalse();
    assertThat(leader.isDue(4, 4, start + 1_200)).isTrue();
    long wait = 400;
    long now = start + 2_000;
    for (long term = 5; term < 40; term++) {
      leader.isDue(term, term, now);
      assertThat(leader.isDue(term, term, now + wait - 1)).isFalse();
      assertThat(leader.isDue(term, term, now + wait)).isTrue();
      now += 2 * wait;
      wait = Math.min(2 * wait, 25_600);
    }
  }

  @Test
  void writesOfAnotherLeader_resetTheWait() {
    leader.isDue(1, 10, start);
    assertThat(leader.isDue(1, 10, start + 100)).isTrue();
    assertThat(leader.isDue(3, 13, start + 1_000)).isFalse();
    assertThat(leader.isDue(3, 13, start + 1_100)).isTrue();
  }

  @Test
  void freeSpace_resetsTheWait() {
    leader.isDue(1, 1, start);
    assertThat(leader.isDue(1, 1, start + 100)).isTrue();
    leader.roomIsBack();
    assertThat(leader.isDue(1, 1, start + 1_000)).isFalse();
    assertThat(leader.isDue(1, 1, start + 1_100)).isTrue();
  }
}
