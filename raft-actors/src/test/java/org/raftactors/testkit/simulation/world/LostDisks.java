package org.raftactors.testkit.simulation.world;

import java.util.SplittableRandom;
import org.raftactors.internal.core.RaftCore;
import org.raftactors.internal.core.write.DurableState;
import org.raftactors.testkit.simulation.check.DurableImage;
import org.raftactors.testkit.simulation.check.Majority;
import org.raftactors.testkit.simulation.plan.Seeds;

/**
 * Crashes after which a replica starts with an empty disk, in the plans that ask for them. No
 * replica of such a plan trusts an empty journal, so crashes also meet the founding.
 *
 * <p>In most schedules a majority keeps its journals, and the cluster must come to rest. In the
 * others only one voter is sure to keep its log. The cluster may then stop, but must stay safe.
 */
final class LostDisks {

  private final World world;
  private final SplittableRandom random;
  private final boolean sparesMajority;
  private boolean isOver;
  private boolean hasLost;
  private boolean endedWithoutMajority;

  LostDisks(World world, Seeds seeds) {
    this.world = world;
    this.random = seeds.generator(Seeds.LOST_DISKS);
    this.sparesMajority = random.nextInt(4) > 0;
  }

  void crashed(Node node) {
    if (world.plan().losesDisks() && !isOver && mayLose(node) && random.nextBoolean()) {
      world.trace(node, remembers(node) ? "loses its disk" : "loses its disk before it counts");
      if (world.nodes().stream().anyMatch(world.doubtedEnds()::isDoubted)) {
        world.trace(node, "becomes empty while a journal is distrusted");
      }
      hasLost = true;
      node.loseDisk();
      world.doubtedEnds().endDoubt(node);
      world.safety().promises().lostLastWrite(node);
    }
  }

  private boolean mayLose(Node node) {
    var members = world.plan().parameters().configuration();
    if (world.doubtedEnds().hasAnotherLostAWrite(node)) {
      return false;
    } else if (sparesMajority) {
      return Majority.passes(members, id -> !id.equals(node.id()) && LostFiles.has(id, world));
    }
    return world.nodes().stream()
        .filter(other -> other != node && members.isVoter(other.id()))
        .anyMatch(other -> remembers(other) && other.durable().lastIndex() > 0);
  }

  /** Tells a core that has had no input yet whether to distrust its journal. */
  void starts(Node node, RaftCore core) {
    if (world.plan().losesDisks() && node.disk().isEmpty()) {
      world.safety().promises().startsEmpty(node);
      core.doubts().distrustEmptyJournal(node.coreRandom());
    }
  }

  /** Tells whether a replica would vote at once after a start. */
  boolean remembers(Node node) {
    DurableState log = node.disk().state();
    boolean abstains =
        DurableImage.abstains(log.hardState()) && log.last().term() < log.hardState().term();
    return !world.plan().losesDisks() || (log.hardState().term() > 0 && !abstains);
  }

  /** Tells whether so many disks were lost that the cluster need not serve again. */
  boolean haveStopped() {
    return endedWithoutMajority && lacksMajority();
  }

  private boolean lacksMajority() {
    return !Majority.passes(
        world.plan().parameters().configuration(), id -> LostFiles.has(id, world));
  }

  /** No further disk is lost. */
  void over() {
    isOver = true;
    endedWithoutMajority = hasLost && !sparesMajority && lacksMajority();
  }
}
