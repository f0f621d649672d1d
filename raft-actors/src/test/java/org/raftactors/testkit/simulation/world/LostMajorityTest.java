package org.raftactors.testkit.simulation.world;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.raftactors.testkit.simulation.plan.Plan;

/** Only the faults of a schedule can excuse a cluster that does not serve for lack of disks. */
class LostMajorityTest {

  @Test
  void stop_isNotExcused_ifTheMajorityIsLostAfterTheFaults() {
    int served = 0;
    for (long seed = 1; seed <= 20; seed++) {
      World world = new World(Plan.draw(seed).withLostDisks(), Misbehaviour.NONE, null);
      world.play();
      if (!world.lostDisks().haveStopped()) {
        served++;
        world.lostDisks().over();

        world.nodes().forEach(Node::loseDisk);

        assertThat(world.lostDisks().haveStopped()).as("seed %d", seed).isFalse();
      }
    }
    assertThat(served).isPositive();
  }
}
