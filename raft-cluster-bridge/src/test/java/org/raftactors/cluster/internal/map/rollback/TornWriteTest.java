package org.raftactors.cluster.internal.map.rollback;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.raftactors.cluster.internal.map.rollback.Machines.Disk;
import org.raftactors.cluster.internal.map.rollback.Machines.Incarnation;

/** A store that has lost batches which the other nodes have heard of. */
class TornWriteTest {

  private final Machines machines = new Machines("n1", "n2", "n3");

  private Incarnation restartWithout(int batches, boolean torn) {
    Disk first = new Disk("s1");
    machines.start("n1", first, "a1");
    machines.start("n2", new Disk("s2"), "a2");
    machines.start("n3", new Disk("s3"), "a3");
    rounds();
    first.batch += batches;
    rounds();
    first.batch -= batches;
    first.torn = torn;
    Incarnation back = machines.start("n1", first, "a1");
    rounds();
    return back;
  }

  private void rounds() {
    for (int i = 0; i < 5; i++) {
      machines.round();
    }
  }

  @Test
  void store_takesPart_ifOnlyItsUnreadableWriteIsMissing() {
    assertThat(restartWithout(1, true).running).isTrue();
    assertThat(machines.up.values())
        .noneMatch(each -> each.memory.objectsTo("n1", "a1", machines.now));
  }

  @Test
  void store_isRefused_ifMoreThanItsUnreadableWriteIsMissing() {
    assertThat(restartWithout(2, true).refused).contains("has forgotten");
  }

  @Test
  void store_isRefused_ifAWriteIsMissingWithoutATrace() {
    assertThat(restartWithout(1, false).refused).contains("has forgotten");
  }
}
