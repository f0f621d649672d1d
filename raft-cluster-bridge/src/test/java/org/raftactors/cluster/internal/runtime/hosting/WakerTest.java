package org.raftactors.cluster.internal.runtime.hosting;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Collections;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.raftactors.Role;

class WakerTest {

  private static int slowdown(int count, Role role) {
    return Waker.slowdown(Collections.nCopies(count, role).stream());
  }

  @Test
  void waker_slowsDown_whileElectionsPileUp() {
    assertThat(Waker.slowdown(Stream.of(Role.CANDIDATE))).isOne();
    assertThat(slowdown(5_000, Role.FOLLOWER)).isOne();
    assertThat(slowdown(5_000, Role.LEADER)).isOne();
    assertThat(slowdown(500, Role.CANDIDATE)).isEqualTo(10);
    assertThat(slowdown(500, Role.PRE_CANDIDATE)).isEqualTo(10);
  }
}
