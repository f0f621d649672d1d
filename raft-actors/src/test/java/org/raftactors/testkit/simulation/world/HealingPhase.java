package org.raftactors.testkit.simulation.world;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.core.MachineCondition;
import org.raftactors.internal.core.log.LogPosition;
import org.raftactors.internal.core.membership.Configuration;
import org.raftactors.internal.core.write.DurableState;
import org.raftactors.testkit.simulation.check.Majority;
import org.raftactors.testkit.simulation.check.Property;
import org.raftactors.testkit.simulation.check.Request;
import org.raftactors.testkit.simulation.check.Violation;
import org.raftactors.testkit.simulation.plan.Operation;
import org.raftactors.testkit.simulation.plan.Parameters;
import org.raftactors.testkit.simulation.plan.Seeds;

/**
 * The end of a schedule: a majority heals and must work whatever the others do; then all heal, have
 * the members that are wanted, and must come to rest, without any traffic too.
 */
final class HealingPhase {

  private static final int QUIET_HEARTBEATS = 20;
  private static final int QUIET_SPANS = 10;

  /** Longest wait for the next attempt of a snapshot that keeps failing, in heartbeat intervals. */
  private static final long SNAPSHOT_WAIT = 1_000;

  /** Of an order of the clients' operations; what takes longer stays undecided. */
  private static final int CONFIGURATIONS_MAX = 200_000;

  private static final long WEEK_MILLIS = 7 * 86_400_000L;

  private final World world;
  private final Parameters parameters;
  private final SplittableRandom random;
  private final long step;
  private @Nullable Request handOver;

  HealingPhase(World world) {
    this.world = world;
    this.parameters = world.plan().parameters();
    this.random = world.seeds().generator(Seeds.ENDING);
    this.step = parameters.settings().heartbeatInterval();
  }

  void play() {
    try {
      healAndServe();
    } catch (Violation e) {
      boolean mayStop =
          world.controllers().unreported().haveStopped(world) || world.lostDisks().haveStopped();
      if (e.property() != Property.LIVENESS || !mayStop) {
        throw e;
      }
    }
    world.clients().history().check(CONFIGURATIONS_MAX);
  }

  private void healAndServe() {
    world.trace("the faults are over");
    world.faults().over();
    world.doubtedEnds().over();
    world.lostDisks().over();
    world.controllers().over();
    world.clients().forget();
    if (world.safety().committedMembers().voters().size() > 2 && random.nextInt(3) == 0) {
      majority();
    }
    healAll();
    List<Node> all = world.plan().changesMembers() ? settleMembers() : world.nodes();
    require(() -> isAtRest(all), "come to rest", all);
    Node forgetful = all.get(random.nextInt(all.size()));
    forgetful.crash(true);
    world.restart(forgetful, world.now());
    require(() -> isAtRest(all), "come to rest without traffic", all);
    for (Node node : all) {
      require(() -> tries(Request.Kind.PUT, node), "write", all);
      require(() -> tries(Request.Kind.GET, node), "read", all);
    }
    require(() -> isAtRest(all), "come to rest again", all);
    List<Node> voters = nodesOf(world.safety().committedMembers().voters());
    if (voters.size() > 1) {
      Node successor = voters.get(random.nextInt(voters.size()));
      require(() -> handsOverTo(successor), "hand leadership over", all);
      require(() -> isAtRest(all), "come to rest with another leader", all);
    }
    checkQuiet(all);
    checkTime(all);
    checkAnswered(all);
    if (all.stream().allMatch(world.watches()::knowsSleep)) {
      new SleepDrills(world, this, all, random).play();
    }
  }

  void require(BooleanSupplier condition, String what, List<Node> members) {
    if (!reaches(condition)) {
      throw failure(what, members);
    }
  }

  private boolean reaches(BooleanSupplier condition) {
    return world.await(condition, step, patience())
        || (restartsSoleVoter() && world.await(condition, step, patience()));
  }

  /**
   * Restarts a sole voter whose clock is more than a week ahead of its log, as the manual tells
   * operators to. Returns false if there is none.
   */
  private boolean restartsSoleVoter() {
    for (Node node : world.nodes()) {
      if (node.isLeader() && node.log().configurations().latest().hasOneVoter()) {
        long logMillis = node.shell().machine().timestampMillis();
        if (logMillis > 0 && node.wallMillis() - logMillis > WEEK_MILLIS) {
          world.trace(node, "is restarted, because its clock is over a week ahead of its log");
          node.stop(true);
          world.restart(node, world.now());
          return true;
        }
      }
    }
    return false;
  }

  private Violation failure(String what, List<Node> members) {
    return new Violation(
        Property.LIVENESS,
        "within " + patience() / 1_000_000 + " ms these did not " + what + ":" + describe(members));
  }

  /**
   * Generous: an election may need some attempts, a log may be sent entry by entry, and a leader
   * whose disk hangs leads on for up to twice the time in which a write counts as stalled.
   */
  private long patience() {
    long entries = 0;
    for (Node node : world.nodes()) {
      entries = Math.max(entries, node.durable().lastIndex());
    }
    long snapshots = parameters.snapshots().every() > 0 ? SNAPSHOT_WAIT * step : 0;
    return (100 + entries) * parameters.settings().electionTimeoutMax()
        + 2 * parameters.settings().writeStallTimeout()
        + snapshots;
  }

  /**
   * Heals a majority and the links within it. The others stay as they are: perhaps one of them
   * leads, whom some do not hear. Or they are cut off, and then the majority becomes equal, too.
   */
  private void majority() {
    List<Node> members = drawMajority();
    if (members.stream().anyMatch(Node::hasEnded)) {
      return; // a voter of a configuration that will be cut off its log
    }
    boolean alone = random.nextBoolean();
    world.trace("a majority heals: " + members.stream().map(Node::id).toList());
    for (Node one : members) {
      heal(one);
      for (Node other : world.nodes()) {
        if (members.contains(other)) {
          world.network().link(one.index(), other.index()).heal();
        } else if (alone) {
          world.network().link(one.index(), other.index()).cut();
          world.network().link(other.index(), one.index()).cut();
        }
      }
    }
    if (!manages(members, "elect a leader", () -> isLed(members))) {
      return;
    }
    if (!hasState(members)) {
      world.trace("nobody among them has a state that the others can follow");
      return;
    }
    if (manages(members, "write", () -> tries(Request.Kind.PUT, anyLeader()))
        && (!alone || manages(members, "become equal", () -> areEqual(staying(members))))) {
      manages(members, "read", () -> tries(Request.Kind.GET, anyLeader()));
    }
  }

  /** Requires it, unless the members have changed so that these cannot serve. */
  private boolean manages(List<Node> members, String what, BooleanSupplier condition) {
    boolean reached = reaches(condition);
    if (!reached && couldServe(members)) {
      throw failure(what, members);
    }
    return reached;
  }

  /**
   * An append in flight may outnumber them. A learner's state is of no use: it never leads. A
   * cautious replica may have to wait for the logs of all voters.
   */
  private boolean couldServe(List<Node> members) {
    Configuration committed = world.safety().committedMembers();
    List<Node> voters = members.stream().filter(node -> committed.isVoter(node.id())).toList();
    return world.membersInForce().stream().allMatch(c -> isMajority(c, members, null))
        && (voters.size() == members.size() || !isLed(members) || hasState(voters))
        && members.stream().noneMatch(world.doubtedEnds()::isDoubted)
        && members.stream().allMatch(world.lostDisks()::remembers)
        && !needsOneThatLeaves(members);
  }

  /**
   * Returns whether the longest log belongs to a replica without state, and only a voter that this
   * log drops has a state that reaches it. That one never leads, like a learner.
   */
  private static boolean needsOneThatLeaves(List<Node> members) {
    Node longest =
        members.stream()
            .max(
                Comparator.comparingLong((Node node) -> node.disk().state().last().term())
                    .thenComparingLong(node -> node.durable().lastIndex()))
            .orElseThrow();
    DurableState log = longest.disk().state();
    List<Node> staying =
        members.stream().filter(node -> log.configurations().latest().isVoter(node.id())).toList();
    long base = log.base().position().index();
    return staying.size() < members.size()
        && Start.isMissing(longest)
        && staying.stream()
            .allMatch(node -> Start.isMissing(node) || node.durable().lastIndex() < base);
  }

  /** As few as may elect and commit, whichever members count when that ends. */
  private List<Node> drawMajority() {
    List<Configuration> inForce = world.membersInForce();
    List<Node> members =
        nodesOf(inForce.stream().flatMap(c -> c.allVoters().stream()).distinct().sorted().toList());
    List<Node> removable = members;
    while (!removable.isEmpty()) {
      removable =
          members.stream()
              .filter(node -> inForce.stream().allMatch(c -> isMajority(c, members, node)))
              .toList();
      if (!removable.isEmpty()) {
        members.remove(removable.get(random.nextInt(removable.size())));
      }
    }
    return members;
  }

  private boolean isMajority(
      Configuration configuration, List<Node> nodes, @Nullable Node without) {
    return Majority.passes(
        configuration,
        voter -> {
          Node node = world.node((int) voter.value() - 1);
          return node != without && nodes.contains(node);
        });
  }

  private List<Node> nodesOf(List<ReplicaId> replicas) {
    List<Node> found = new ArrayList<>();
    replicas.forEach(replica -> found.add(world.node((int) replica.value() - 1)));
    return found;
  }

  /**
   * Nobody asks for members any more: a joint configuration ends all the same. Then the wanted ones
   * are brought about, and once more others.
   */
  private List<Node> settleMembers() {
    List<Node> voters = nodesOf(world.safety().committedMembers().allVoters());
    require(this::areMembersSettled, "end their joint members", voters);
    Controllers controllers = world.controllers();
    require(this::haveWantedMembers, "change their members", world.nodes());
    for (int plans = random.nextInt(3); plans > 0; plans--) {
      controllers.system().plan(random.split());
      require(this::haveWantedMembers, "change their members again", world.nodes());
    }
    controllers.over();
    return nodesOf(world.safety().committedMembers().members());
  }

  private boolean haveWantedMembers() {
    return world.controllers().finish(anyLeader()) && areMembersSettled();
  }

  /** No change is under way any more. */
  private boolean areMembersSettled() {
    Configuration committed = world.safety().committedMembers();
    return !committed.isJoint()
        && areEqual(nodesOf(committed.voters()))
        && anyLeader().log().configurations().latest().equals(committed);
  }

  /** Perhaps by one that is not among them. */
  private boolean isLed(List<Node> members) {
    return members.stream().allMatch(HealingPhase::isComplete) && anyLeader().isLeader();
  }

  /** Without those whose membership ends meanwhile. */
  private List<Node> staying(List<Node> nodes) {
    List<ReplicaId> members = world.safety().committedMembers().members();
    return nodes.stream().filter(node -> members.contains(node.id())).toList();
  }

  /** Returns whether the replica runs and its state machine has started. */
  private static boolean isComplete(Node node) {
    return node.isRunning()
        && node.core().machine().condition(node.localNow()) != MachineCondition.STARTING;
  }

  /** Returns whether a member can serve clients once it has caught up from the others' logs. */
  private static boolean hasState(List<Node> members) {
    LogPosition base = members.get(0).log().base().position();
    for (Node node : members) {
      LogPosition other = node.log().base().position();
      base = other.index() > base.index() ? other : base;
    }
    for (Node node : members) {
      boolean missing =
          node.core().machine().condition(node.localNow()) == MachineCondition.MISSING;
      if (!missing && node.log().contains(base)) {
        return true;
      }
    }
    return false;
  }

  void healAll() {
    world.trace("all heals");
    world.healed();
    for (Node one : world.nodes()) {
      for (Node other : world.nodes()) {
        world.network().link(one.index(), other.index()).heal();
      }
    }
    world.nodes().forEach(this::heal);
  }

  private void heal(Node node) {
    node.heal();
    if (!node.isRunning()) {
      world.restart(node, world.now());
    }
  }

  /** Has the inspector ask until it was done once. */
  private boolean tries(Request.Kind kind, Node node) {
    Client inspector = world.clients().inspector();
    if (!inspector.isIdle()) {
      return false;
    }
    if (inspector.succeeded()) {
      inspector.reset();
      return true;
    }
    inspector.add(
        new Operation(world.now(), world.clients().inspectorNumber(), kind, 0, node.index(), 0));
    return false;
  }

  /** Asks the leader to hand over, until that was done. */
  private boolean handsOverTo(Node successor) {
    Request open = handOver;
    if (successor.isLeader()) {
      return true;
    }
    if (open == null || open.isAnswered()) {
      Node leader = anyLeader();
      handOver = world.requests().create(Request.Kind.TRANSFER, -1, successor.index(), 0, 0, 0);
      world.schedule(world.now(), Event.Kind.REQUEST, leader.index(), 0, 0, handOver);
    }
    return false;
  }

  /** Whoever leads in the latest term, or anybody if nobody does. */
  Node anyLeader() {
    Node latest = null;
    for (Node node : world.nodes()) {
      boolean later =
          node.isLeader()
              && (latest == null
                  || node.core().hardState().term() > latest.core().hardState().term());
      if (later) {
        latest = node;
      }
    }
    return latest != null ? latest : world.node(random.nextInt(world.nodes().size()));
  }

  /** Somebody leads, all have applied all that is committed, and nobody waits. */
  private boolean isAtRest(List<Node> all) {
    return areEqual(all) && world.clients().areIdle();
  }

  boolean areEqual(List<Node> members) {
    long committed = world.safety().highestCommitted();
    boolean led = false;
    for (Node node : members) {
      if (!node.isRunning()
          || node.core().appliedIndex() != committed
          || node.log().lastIndex() != committed
          || node.core().status().installing()
          || node.disk().inFlight() != null) {
        return false;
      }
      led |= node.isLeader();
    }
    return led;
  }

  /**
   * An idle cluster says what it must, and no more. Late copies of old messages, and the answers to
   * them, may fill the first spans of time.
   */
  private void checkQuiet(List<Node> members) {
    long most = 4 * (members.size() - 1L) * (QUIET_HEARTBEATS * 2 + 1);
    long sent = Long.MAX_VALUE;
    for (int span = 0; span < 2 * QUIET_SPANS && sent > most; span++) {
      if (span == QUIET_SPANS) {
        // A replica whose membership was cut off the log calls the others until its node ends it.
        world.nodes().stream().filter(node -> !members.contains(node)).forEach(Node::endForGood);
      }
      long before = world.network().sent();
      world.await(() -> false, step, QUIET_HEARTBEATS * step);
      sent = world.network().sent() - before;
    }
    if (sent > most) {
      throw new Violation(
          Property.LIVENESS, "an idle cluster sends " + sent + " messages, expected " + most);
    }
  }

  /** Whatever the clocks say, the time of the log goes on, about as fast as it should. */
  private void checkTime(List<Node> all) {
    Node witness = anyLeader().isRunning() ? anyLeader() : all.get(0); // during an election
    long before = witness.shell().machine().timestampMillis();
    long passing = QUIET_HEARTBEATS * step;
    world.await(() -> false, step, passing);
    require(() -> tries(Request.Kind.PUT, anyLeader()), "write after a while", all);
    long passed = anyLeader().shell().machine().timestampMillis() - before;
    if (passed < passing / 2_000_000 - 1) {
      throw new Violation(
          Property.LIVENESS,
          "the time of the log went on by "
              + passed
              + " ms while "
              + passing / 1_000_000
              + " ms passed");
    }
  }

  private void checkAnswered(List<Node> all) {
    for (Node node : all) {
      int open = node.shell().openRequests();
      if (open != 0) {
        throw new Violation(
            Property.ONE_ANSWER, node.id() + " has not answered " + open + " requests");
      }
    }
  }

  private String describe(List<Node> members) {
    StringBuilder text = new StringBuilder();
    for (Node node : members) {
      text.append("\n  ").append(node.id()).append(": ");
      if (node.isRunning()) {
        text.append(node.core().status());
        text.append(", open requests ").append(node.shell().openRequests());
        text.append(", waiting for its state machine ");
        text.append(node.shell().machine().queuedBytes()).append(" bytes");
      } else {
        text.append("down");
      }
    }
    return text + "\n  committed is " + world.safety().highestCommitted();
  }
}
