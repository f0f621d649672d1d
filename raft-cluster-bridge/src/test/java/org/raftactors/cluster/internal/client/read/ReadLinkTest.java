package org.raftactors.cluster.internal.client.read;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The replicas of a node share one link. */
class ReadLinkTest {

  private static final long SECOND = 1_000_000_000;

  private final ReadLink link = new ReadLink(SECOND);

  private static ReadLink.Turn turn(Object replica) {
    return new ReadLink.Turn(replica, 10 * SECOND, () -> {});
  }

  @Test
  void silentReplica_holdsUpNoReadsOfAnotherReplica() {
    IntStream.range(0, 200).forEach(i -> link.enter(turn("silent"), 0));
    ReadLink.Turn first = turn("well");
    ReadLink.Turn second = turn("well");

    assertThat(link.enter(first, 0)).isTrue();
    assertThat(link.enter(second, 0)).isFalse();
    assertThat(link.leave(first, 1)).containsExactly(second);
  }

  @Test
  void manyReplicas_shareOneBudget() {
    assertThat(IntStream.range(0, 200).filter(i -> link.enter(turn(i), 0)).count()).isEqualTo(64);
  }
}
