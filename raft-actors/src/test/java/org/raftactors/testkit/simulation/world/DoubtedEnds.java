package org.raftactors.testkit.simulation.world;

import java.util.BitSet;
import java.util.Optional;
import java.util.SplittableRandom;
import org.raftactors.Role;
import org.raftactors.internal.core.RaftCore;
import org.raftactors.internal.core.log.LogPosition;
import org.raftactors.testkit.simulation.plan.Fault;
import org.raftactors.testkit.simulation.plan.Seeds;

/**
 * Journals that a start finds with an unreadable end, in some schedules. Mostly the unreadable
 * write was never acknowledged, so nothing is lost, but the replica cannot know that. It stays
 * cautious over restarts until it has caught up, and the cluster must still come to rest.
 *
 * <p>One replica at a time also loses a write that it may have acknowledged. Two such losses could
 * destroy all copies of a committed entry, which no protocol survives. So could the loss of another
 * disk meanwhile.
 */
final class DoubtedEnds {

  /** One in so many schedules has such journals. */
  private static final int SCHEDULES = 6;

  private static final int AIMED_CRASHES = 3;
  private static final int NOBODY = -1;

  private final World world;
  private final SplittableRandom random;
  private final SplittableRandom losses;
  private int loser = NOBODY;
  private int aimed;
  private boolean occur;
  private final BitSet doubted = new BitSet();

  DoubtedEnds(World world, Seeds seeds) {
    this.world = world;
    this.random = seeds.generator(Seeds.DOUBTED_ENDS);
    this.losses = seeds.generator(Seeds.LOST_ENDS);
    this.occur = random.nextInt(SCHEDULES) == 0;
  }

  /** Aims a crash at a follower when its leader has committed what the leader's disk lacks. */
  void watch() {
    if (!occur || loser != NOBODY || aimed >= AIMED_CRASHES) {
      return;
    }
    for (Node leader : world.nodes()) {
      long written = leader.disk().image().lastIndex();
      if (leader.isRunning()
          && leader.core().role() == Role.LEADER
          && leader.core().commitIndex() > written) {
        world.nodes().stream()
            .filter(node -> node.isRunning() && node.disk().image().lastIndex() > written)
            .filter(node -> node.disk().canLoseLast(node.keptIndex()))
            .findFirst()
            .ifPresent(this::crashSoon);
      }
    }
  }

  private void crashSoon(Node node) {
    aimed++;
    long down = 1 + losses.nextLong(world.plan().parameters().settings().electionTimeoutMin());
    Fault crash = new Fault(world.now(), Fault.Kind.CRASH, node.index(), down, losses.nextLong());
    world.schedule(world.now(), Event.Kind.FAULT, node.index(), 0, 0, crash);
  }

  /** Perhaps loses the last durable write of a replica, above all if its leader's disk lags. */
  void crashed(Node node) {
    Disk disk = node.disk();
    if (!occur
        || loser != NOBODY
        || !world.nodes().stream().allMatch(world.lostDisks()::remembers)
        || !disk.canLoseLast(node.keptIndex())
        || disk.state().configurations().latest().allVoters().size() < 2) {
      return;
    }
    LogPosition last = disk.state().last();
    Optional<Node> lagging =
        world.nodes().stream()
            .filter(other -> other.id().equals(disk.state().hardState().votedFor()))
            .filter(leader -> !leader.disk().image().holds(last.index(), last.term()))
            .findFirst();
    if (lagging.isPresent() || losses.nextInt(4) == 0) {
      world.trace(
          node, "loses its last write" + (lagging.isPresent() ? ", which its leader lacks" : ""));
      disk.loseLast();
      world.safety().promises().lostLastWrite(node);
      doubted.set(node.index());
      loser = node.index();
      lagging.filter(Node::isRunning).ifPresent(this::cutPower);
    }
  }

  /** The same power cut hits the leader, whose write never lands. */
  private void cutPower(Node leader) {
    leader.crash(false);
    long timeout = world.plan().parameters().settings().electionTimeoutMin();
    world.restart(leader, world.now() + 1 + losses.nextLong(timeout));
  }

  private boolean membersDifferFrom(Node node) {
    long own = node.disk().state().configurations().latestIndex();
    return world.nodes().stream()
        .filter(Node::isRunning)
        .anyMatch(other -> other.disk().state().configurations().latestIndex() != own);
  }

  /** Tells a core that has had no input yet whether to distrust its journal. */
  void starts(Node node, RaftCore core) {
    if (occur && core.hardState().term() > 0 && random.nextBoolean()) {
      doubted.set(node.index());
    }
    if (isDoubted(node)) {
      world.trace(
          node,
          "distrusts the end of its journal"
              + (membersDifferFrom(node) ? " while the members change" : ""));
      core.doubts().distrustEnd();
      world.safety().promises().distrustsEnd(node);
    }
  }

  /** No further journal is found unreadable. */
  void over() {
    occur = false;
  }

  boolean hasAnotherLostAWrite(Node node) {
    return loser != NOBODY && loser != node.index();
  }

  boolean isDoubted(Node node) {
    return doubted.get(node.index());
  }

  void caughtUp(Node node) {
    world.trace(node, "trusts its journal again");
    endDoubt(node);
  }

  /** The replica has caught up, or its distrusted journal is gone. */
  void endDoubt(Node node) {
    doubted.clear(node.index());
    loser = loser == node.index() ? NOBODY : loser;
  }
}
