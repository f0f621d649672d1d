package org.raftactors.internal.actor.machine.host;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.raftactors.internal.core.post.Letter;

class HostPostTest {

  @Test
  void stall_namesCommandsForOperatorsOnlyOnANode() {
    Letter transfer = Letter.none("ann", "bob");

    assertThat(HostPost.afterStall(transfer, true, true)).contains("stalled-pairs", "drop");
    assertThat(HostPost.afterStall(transfer, true, false))
        .contains("deploy a fix")
        .doesNotContain("stalled-pairs", "drop", "calls");
  }

  @Test
  void stall_saysThatCallsWait_whenAKeyIsItsOwnTarget() {
    assertThat(HostPost.afterStall(Letter.none("ann", "ann"), true, false)).contains("calls wait");
  }
}
