package org.raftactors.testkit.simulation.world;

import java.util.BitSet;
import java.util.SplittableRandom;
import org.raftactors.core.RaftCore;
import org.raftactors.testkit.simulation.plan.Seeds;

/**
 * Journals that a start finds with an unreadable end, in some schedules. The unreadable write was
 * never acknowledged, so nothing is lost, but the replica cannot know that. It stays cautious over
 * restarts until it has caught up, and the cluster must still come to rest.
 */
final class DoubtedEnds {

  /** One in so many schedules has such journals. */
  private static final int SCHEDULES = 6;

  private final World world;
  private final SplittableRandom random;
  private boolean occur;
  private final BitSet doubted = new BitSet();

  DoubtedEnds(World world, Seeds seeds) {
    this.world = world;
    this.random = seeds.generator(Seeds.DOUBTED_ENDS);
    this.occur = random.nextInt(SCHEDULES) == 0;
  }

  /** Tells a core that has had no input yet whether to distrust its journal. */
  void starts(Node node, RaftCore core) {
    if (occur && core.hardState().term() > 0 && random.nextBoolean()) {
      doubted.set(node.index());
    }
    if (isDoubted(node)) {
      world.trace(node, "distrusts the end of its journal");
      core.distrustEnd();
      world.safety().promises().distrustsEnd(node);
    }
  }

  /** No further journal is found unreadable. */
  void over() {
    occur = false;
  }

  boolean isDoubted(Node node) {
    return doubted.get(node.index());
  }

  void caughtUp(Node node) {
    world.trace(node, "trusts its journal again");
    doubted.clear(node.index());
  }
}
