package org.raftactors.testkit.simulation.world;

import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.raftactors.internal.core.CoreSettings;
import org.raftactors.internal.core.sleep.WakeCause;
import org.raftactors.testkit.simulation.check.Property;
import org.raftactors.testkit.simulation.check.Violation;

/**
 * Liveness without traffic, at the end of a schedule. A healthy partition falls asleep and is
 * silent. Then one thing at a time happens to it, which one rule of waking has to notice.
 */
final class SleepDrills {

  /** Election timeouts that outlast every late copy of a message. */
  private static final int SILENCE = 12;

  private static final int DRILLS = 2;

  private final World world;
  private final HealingPhase healing;
  private final Watches watches;
  private final CoreSettings settings;
  private final List<Node> all;
  private final SplittableRandom random;

  SleepDrills(World world, HealingPhase healing, List<Node> members, SplittableRandom random) {
    this.world = world;
    this.healing = healing;
    this.watches = world.watches();
    this.settings = world.plan().parameters().settings();
    this.all = members;
    this.random = random;
  }

  void play() {
    world.nodes().stream().filter(node -> !all.contains(node)).forEach(Node::endForGood);
    healing.require(this::sleepsInSilence, "fall asleep and stay silent", all);
    if (world.safety().committedMembers().voters().size() < 3) {
      return;
    }
    world.cancelRestarts(); // a drill decides how long its victim is down
    List<Consumer<Node>> drills =
        List.of(
            this::nodeDies,
            this::nodeRestarts,
            this::replicaStops,
            this::replicaHangs,
            this::leaderIsCutOff,
            this::followerIsCutOff,
            this::followerRestarts,
            this::leaderIsSuspected);
    for (int i = 0; i < DRILLS; i++) {
      watches.useLastResorts(false);
      drills.get(random.nextInt(drills.size())).accept(healing.anyLeader());
      watches.liveWithoutReplica(null);
      healing.healAll();
      healing.require(this::sleepsInSilence, "catch up and fall asleep again", all);
    }
  }

  private void nodeDies(Node leader) {
    leader.crash(true);
    healing.require(() -> sleep(without(leader)), "replace a dead leader and sleep", all);
  }

  private void nodeRestarts(Node leader) {
    stopAlone(leader);
    watches.newRun(leader);
    requireSuccessor(leader, "whose node was restarted");
  }

  private void replicaStops(Node leader) {
    stopAlone(leader);
    watches.useLastResorts(true);
    requireSuccessor(leader, "that has stopped");
  }

  private void replicaHangs(Node leader) {
    stopAlone(leader);
    Watches.wake(anyBut(leader), WakeCause.REQUEST);
    requireSuccessor(leader, "that a request finds hanging");
  }

  private void leaderIsCutOff(Node leader) {
    without(leader).forEach(other -> cut(leader, other));
    healing.require(
        () -> hasGivenUp(leader) && sleep(without(leader)), "depose a lonely leader", all);
  }

  private void followerIsCutOff(Node leader) {
    Node follower = anyBut(leader);
    cut(leader, follower);
    requireSameTerm(
        leader, () -> hasGivenUp(follower) && sleep(without(follower)), "a partial cut");
  }

  private void followerRestarts(Node leader) {
    Node follower = anyBut(leader);
    follower.crash(true);
    follower.start();
    long soon = settings.electionTimeoutMin() / 2;
    if (!world.await(() -> !follower.isRunning() || follower.core().leader() != null, soon, soon)) {
      throw new Violation(Property.SLEEP, follower.id() + " has started, and hears no leader");
    }
  }

  private void leaderIsSuspected(Node leader) {
    Watches.wake(anyBut(leader), WakeCause.LEADER_GONE);
    requireSameTerm(leader, this::sleepsInSilence, "a wrong suspicion");
  }

  private void requireSameTerm(Node leader, BooleanSupplier calm, String event) {
    long term = leader.core().hardState().term();
    healing.require(calm, "sleep after " + event, all);
    if (leader.core().hardState().term() != term) {
      throw new Violation(Property.SLEEP, leader.id() + " was deposed by " + event);
    }
  }

  private void requireSuccessor(Node leader, String which) {
    healing.require(() -> healing.areEqual(without(leader)), "replace a leader " + which, all);
  }

  private void stopAlone(Node replica) {
    watches.liveWithoutReplica(replica);
    replica.crash(true);
  }

  private void cut(Node one, Node other) {
    world.network().link(one.index(), other.index()).cut();
    world.network().link(other.index(), one.index()).cut();
  }

  private static boolean hasGivenUp(Node node) {
    return node.core().asleep() != null && node.core().leader() == null;
  }

  private boolean sleep(List<Node> nodes) {
    return healing.areEqual(nodes)
        && nodes.stream()
            .map(Node::core)
            .allMatch(core -> core.leader() != null && core.nextDeadline() == Long.MAX_VALUE);
  }

  private boolean sleepsInSilence() {
    long sent = world.network().sent();
    long timeout = settings.electionTimeoutMin();
    return sleep(all)
        && !world.await(() -> world.network().sent() > sent, timeout, SILENCE * timeout)
        && sleep(all);
  }

  private Node anyBut(Node leader) {
    return without(leader).get(random.nextInt(all.size() - 1));
  }

  private List<Node> without(Node node) {
    return all.stream().filter(other -> other != node).toList();
  }
}
