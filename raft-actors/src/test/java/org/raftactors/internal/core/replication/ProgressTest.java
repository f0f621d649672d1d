package org.raftactors.internal.core.replication;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** A leader's view of one follower, answer by answer. */
class ProgressTest {

  private static final long NEXT = 11;
  private static final long SENT = 1_000;
  private static final long PATIENCE = 100;

  /** A leader with ten entries knows nothing yet; at most two appends and 100 bytes under way. */
  private final Progress progress = new Progress(NEXT, 5, 2, 100);

  private void replicating() {
    progress.accepted(10, SENT);
  }

  @Test
  void probe_sendsOneAppendAndWaits() {
    assertThat(progress.isProbing()).isTrue();
    assertThat(progress.lastContact()).isEqualTo(5);
    assertThat(progress.mayAppend()).isTrue();
    progress.appendSent(12, 30, SENT);
    assertThat(progress.mayAppend()).isFalse();
    assertThat(progress.nextIndex()).as("nothing is assumed of a probe").isEqualTo(NEXT);
    assertThat(progress.inflightBytes()).isZero();
    progress.heartbeatAcked(2, SENT + PATIENCE - 1, PATIENCE);
    assertThat(progress.mayAppend()).as("the answer may still come").isFalse();
    assertThat(progress.heartbeatAcked(3, SENT + PATIENCE, PATIENCE)).as("stalled").isFalse();
    assertThat(progress.mayAppend()).as("the answer may be lost: again").isTrue();
    assertThat(progress.ackedRound()).isEqualTo(3);
    progress.heartbeatAcked(2, SENT + PATIENCE, PATIENCE);
    assertThat(progress.ackedRound()).isEqualTo(3);
  }

  @Test
  void acceptedProbe_startsPipelining() {
    progress.appendSent(0, 0, SENT);
    progress.accepted(0, SENT);
    assertThat(progress.state()).isEqualTo(Progress.State.REPLICATE);
    assertThat(progress.matchIndex()).isZero();
    assertThat(progress.nextIndex()).isEqualTo(1);
    assertThat(progress.mayAppend()).isTrue();
  }

  @Test
  void window_fillsByNumberAndBytesAndEmptiesByAcknowledgement() {
    replicating();
    progress.appendSent(12, 30, SENT);
    assertThat(progress.nextIndex()).isEqualTo(13);
    assertThat(progress.mayAppend()).isTrue();
    progress.appendSent(13, 30, SENT);
    assertThat(progress.mayAppend()).as("two appends are under way").isFalse();
    progress.accepted(12, SENT);
    assertThat(progress.matchIndex()).isEqualTo(12);
    assertThat(progress.nextIndex()).isEqualTo(14);
    assertThat(progress.inflightBytes()).isEqualTo(30);
    assertThat(progress.mayAppend()).isTrue();
    progress.appendSent(14, 70, SENT);
    assertThat(progress.inflightBytes()).isEqualTo(100);
    progress.accepted(13, SENT);
    assertThat(progress.mayAppend()).isTrue();
    progress.appendSent(15, 30, SENT);
    progress.accepted(14, SENT);
    progress.accepted(15, SENT);
    progress.appendSent(16, 100, SENT);
    assertThat(progress.mayAppend()).as("100 bytes are under way").isFalse();
  }

  @Test
  void olderAcknowledgement_changesNothing() {
    replicating();
    progress.appendSent(12, 30, SENT);
    progress.accepted(9, SENT + 1);
    assertThat(progress.matchIndex()).isEqualTo(10);
    assertThat(progress.nextIndex()).isEqualTo(13);
    assertThat(progress.heartbeatAcked(2, SENT + PATIENCE, PATIENCE))
        .as("nothing was acknowledged since")
        .isTrue();
  }

  @Test
  void heartbeatAck_reportsLostAppends_afterALongSilence() {
    replicating();
    long later = SENT + PATIENCE;
    assertThat(progress.heartbeatAcked(1, later, PATIENCE)).as("nothing is under way").isFalse();
    progress.appendSent(12, 30, later);
    progress.accepted(11, later + 1);
    for (int round = 2; round < 100; round++) {
      assertThat(progress.heartbeatAcked(round, later + PATIENCE, PATIENCE))
          .as("something was acknowledged, and many rounds change nothing")
          .isFalse();
    }
    assertThat(progress.heartbeatAcked(100, later + PATIENCE + 1, PATIENCE)).isTrue();
    assertThat(progress.heartbeatAcked(101, later + PATIENCE + 2, PATIENCE)).isFalse();
    assertThat(progress.heartbeatAcked(102, later + 2 * PATIENCE + 1, PATIENCE)).isTrue();
  }

  @Test
  void staleRejection_isIgnored() {
    progress.appendSent(12, 30, SENT);
    assertThat(progress.rejected(9, 3)).as("the outstanding probe was anchored at 10").isFalse();
    assertThat(progress.nextIndex()).isEqualTo(NEXT);
    replicating();
    progress.appendSent(12, 30, SENT);
    assertThat(progress.rejected(10, 3)).as("10 was acknowledged").isFalse();
    assertThat(progress.state()).isEqualTo(Progress.State.REPLICATE);
    assertThat(progress.inflightBytes()).isEqualTo(30);
  }

  @Test
  void rejection_movesTheProbeBackButNotBelowTheMatchIndex() {
    assertThat(progress.rejected(10, 4)).isTrue();
    assertThat(progress.nextIndex()).isEqualTo(5);
    assertThat(progress.rejected(4, 9)).isTrue();
    assertThat(progress.nextIndex()).as("not the same anchor again").isEqualTo(4);
    progress.accepted(3, SENT);
    progress.appendSent(6, 30, SENT);
    assertThat(progress.rejected(6, 1)).isTrue();
    assertThat(progress.nextIndex()).as("3 is known to match").isEqualTo(4);
    assertThat(progress.isProbing()).isTrue();
    assertThat(progress.mayAppend()).isTrue();
    assertThat(progress.inflightBytes()).isZero();
  }

  @Test
  void snapshot_holdsAppendsBack_untilItIsInstalled() {
    replicating();
    progress.appendSent(12, 30, SENT);
    progress.snapshotNeeded(20);
    assertThat(progress.state()).isEqualTo(Progress.State.SNAPSHOT);
    assertThat(progress.inflightBytes()).isZero();
    assertThat(progress.mayAppend()).isFalse();
    assertThat(progress.rejected(12, 3)).isFalse();
    progress.accepted(19, SENT);
    assertThat(progress.state()).isEqualTo(Progress.State.SNAPSHOT);
    progress.accepted(20, SENT);
    assertThat(progress.state()).isEqualTo(Progress.State.REPLICATE);
    assertThat(progress.nextIndex()).isEqualTo(21);
    assertThat(progress.mayAppend()).isTrue();
  }

  @Test
  void fetch_holdsAppendsBack() {
    progress.fetchStarted();
    assertThat(progress.mayAppend()).isFalse();
    progress.fetchEnded();
    replicating();
    progress.fetchStarted();
    assertThat(progress.mayAppend()).isFalse();
    progress.fetchEnded();
    assertThat(progress.mayAppend()).isTrue();
  }
}
