package org.raftactors.cluster.internal.map.rollback;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.raftactors.cluster.internal.map.rollback.Machines.Disk;
import org.raftactors.cluster.internal.map.rollback.Machines.Incarnation;

/** Hellos may be late: who has heard nobody does not know whether it has forgotten. */
class SilentMajorityTest {

  @Test
  void olderCopy_promisesNothing_beforeItsFirstAnswer() {
    Machines machines = new Machines("n1", "n2", "n3");
    Disk second = new Disk("s2");
    machines.start("n1", new Disk("s1"), "a1");
    machines.start("n2", second, "a2");
    machines.start("n3", new Disk("s3"), "a3");
    machines.round();
    machines.round();
    Disk night = second.copy();
    Objects.requireNonNull(machines.up.get("a2")).promise();
    machines.round();

    Incarnation back = machines.start("n2", night, "a2");
    for (int i = 0; i < 3; i++) { // one and a half seconds with the shipped settings
      machines.now += Machines.PATIENCE / 2;
      back.execute(back.memory.tick(machines.now));
      back.written();
    }
    assertThat(back.running).as("may vote before anybody has told what it had").isFalse();
    back.promise();
  }
}
