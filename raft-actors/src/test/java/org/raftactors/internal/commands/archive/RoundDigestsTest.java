package org.raftactors.internal.commands.archive;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class RoundDigestsTest {

  private final RoundDigests digests = new RoundDigests();

  @Test
  void digests_areKeptFromTheLogEndOn_asFarAsTheRoomGoes() {
    digests.applied(7, 10, 100);
    digests.beginRound(12, 2);
    digests.applied(7, 15, 100, 110, 120, 130, 140, 150);
    digests.applied(7, 16, 150, 160);

    for (long kept : new long[] {10, 12, 13, 16}) {
      assertThat(digests.at(kept)).contains(new PointDigest(7, 10 * kept));
    }
    for (long dropped : new long[] {9, 11, 14, 15}) {
      assertThat(digests.at(dropped)).isEmpty();
    }
  }

  @Test
  void entriesBeforeTheFirstWrite_haveNoDigest() {
    assertThat(digests.at(3)).as("before the state machine has started").isEmpty();
    digests.applied(0, 0, 0);
    digests.beginRound(3, 100);
    assertThat(digests.at(3)).contains(PointDigest.NONE);

    digests.applied(7, 5, 0, 40, 50);

    assertThat(digests.at(3)).contains(PointDigest.NONE);
    assertThat(digests.at(4)).contains(new PointDigest(7, 40));
  }
}
