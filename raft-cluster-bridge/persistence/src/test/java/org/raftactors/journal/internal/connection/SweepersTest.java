package org.raftactors.journal.internal.connection;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.junit.jupiter.api.Test;
import org.raftactors.internal.actor.machine.Timeless;

/** The machine that a node runs keeps the traits of the journal's machine. */
class SweepersTest {

  @Test
  void machineOfANode_needsNoWait_whenTheClocksLeap() {
    ActorTestKit kit = ActorTestKit.create();
    try {
      assertThat(Timeless.is(Sweepers.of(kit.system()).machine())).isTrue();
    } finally {
      kit.shutdownTestKit();
    }
  }
}
