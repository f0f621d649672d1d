package org.raftactors.testkit.simulation.world;

import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.core.MembersAnswer;
import org.raftactors.internal.core.membership.Configuration;
import org.raftactors.internal.core.membership.Configurations;
import org.raftactors.testkit.simulation.check.Property;
import org.raftactors.testkit.simulation.check.Violation;
import org.raftactors.testkit.simulation.plan.Fault;
import org.raftactors.testkit.simulation.plan.Seeds;

/**
 * Controllers and nodes that act on views of the system partition. They ask for the next step to
 * the wanted members, again and again; start the replicas that a view gives, and end those that are
 * gone. Their requests are lost, late and repeated, come to anybody, and name old indexes.
 */
final class Controllers {

  /** One part in so many of the requests, answers and views is not as it should be. */
  private static final int ODD = 6;

  /** Faults that strike when members change. */
  private static final List<Fault.Kind> STRIKES =
      List.of(
          Fault.Kind.CRASH,
          Fault.Kind.CRASH,
          Fault.Kind.ISOLATE,
          Fault.Kind.MUTE,
          Fault.Kind.PARTITION,
          Fault.Kind.PARTITION,
          Fault.Kind.HANG,
          Fault.Kind.CLOG);

  /**
   * A request to change members.
   *
   * @param expected the index of the latest configuration, as far as is known
   * @param wanted members
   * @param phase in which it was made: later it counts no more
   */
  record Ask(long expected, Configuration wanted, int phase) {}

  private final World world;
  private final SystemPartition system;
  private final SplittableRandom random;
  private final long timeout;
  private final int strikes;

  /** The last index and the last committed configuration that each node was seen with. */
  private final long[] latest;

  private final long[] committed;

  /** The last term that each node was seen leading. */
  private final long[] led;

  private final Map<ReplicaId, Long> stateLostAt = new TreeMap<>();
  private final UnreportedLosses unreported = new UnreportedLosses();

  private long interval;
  private long hint;
  private int phase;
  private boolean busy;

  Controllers(World world, Configuration first) {
    this.world = world;
    this.system = new SystemPartition(first, world.nodes().size());
    this.random = world.seeds().generator(Seeds.CONTROLLERS);
    this.timeout = world.plan().parameters().settings().electionTimeoutMin();
    this.strikes =
        !world.plan().changesMembers() || random.nextInt(3) == 0 ? 0 : random.nextInt(400);
    this.latest = new long[world.nodes().size()];
    this.committed = new long[latest.length];
    this.led = new long[latest.length];
  }

  SystemPartition system() {
    return system;
  }

  /** Other members are wanted. */
  void plan(Fault fault) {
    system.plan(new SplittableRandom(fault.seed()));
    if (world.isTracing()) {
      world.trace("wanted are " + system.current().wanted());
    }
    interval = fault.duration();
    if (!busy) {
      busy = true;
      turn();
    }
  }

  /** Requests and answers that are under way count no more. */
  void over() {
    phase++;
  }

  private void later(long wait, Runnable step) {
    int scheduled = phase;
    Runnable unlessOver =
        () -> {
          if (scheduled == phase) {
            step.run();
          }
        };
    world.schedule(world.now() + wait, Event.Kind.CONTROL, 0, 0, 0, unlessOver);
  }

  private boolean isOdd() {
    return random.nextInt(ODD) == 0;
  }

  /** Soon, or much later. */
  private long span() {
    return 1_000 + (random.nextLong(4 * timeout) >> random.nextInt(16));
  }

  private void turn() {
    Node any = world.node(random.nextInt(world.nodes().size()));
    host(any, view());
    if (any.isRunning() && isOdd()) {
      report(any);
    }
    View view = view();
    Node leader = isOdd() ? any : world.faults().latestLeader(any.index());
    ask(leader, new Ask(isOdd() ? view.index() : hint, view.next(), phase));
    later(1 + random.nextLong(2 * interval), this::turn);
  }

  private View view() {
    return isOdd() ? system.any(random) : system.current();
  }

  /** A node acts on a view: starts its replica, or ends it. */
  void host(Node node, View view) {
    if (view.isGone(node.id())) {
      node.endForGood();
    } else if (view.gives(node.id()) && node.comes()) {
      world.restart(node, node.startDone());
    }
  }

  /** A node tells the committed members that it knows. */
  private void report(Node node) {
    Configurations configurations = node.log().configurations();
    long commit = node.core().commitIndex();
    Configuration members = configurations.at(commit);
    if (!members.isJoint()) {
      later(span(), () -> system.settled(commit, members));
    }
  }

  private void ask(Node node, Ask ask) {
    for (int copies = isOdd() ? random.nextInt(4) : 1; copies > 0; copies--) {
      world.schedule(world.now() + span(), Event.Kind.MEMBERS, node.index(), 0, 0, ask);
    }
  }

  /** Asks a leader for the next step to the wanted members; returns whether they are there. */
  boolean finish(Node leader) {
    Configuration committed = world.safety().committedMembers();
    if (!committed.isJoint()) {
      long index = world.safety().highestCommitted();
      system.settled(index, committed);
      // A view from a controller's answer may not know of a learner that came and went.
      View exact = new View(index, committed, committed);
      world.nodes().stream().filter(node -> exact.isGone(node.id())).forEach(Node::endForGood);
    }
    View view = system.current();
    world.nodes().forEach(node -> host(node, view));
    if (view.isWanted()) {
      return true;
    }
    Ask ask = new Ask(hint, view.next(), phase);
    world.schedule(world.now(), Event.Kind.MEMBERS, leader.index(), 0, 0, ask);
    return false;
  }

  /** Returns whether a request that arrives still counts. */
  boolean counts(Ask ask) {
    return ask.phase() == phase && !ask.wanted().voters().stream().allMatch(this::hasJustLostState);
  }

  void stateLost(Node node) {
    stateLostAt.put(node.id(), world.now());
    unreported.lost(node.id());
  }

  UnreportedLosses unreported() {
    return unreported;
  }

  /**
   * No leader can know of a loss before its next heartbeat. To make such replicas the only voters
   * is the loss of all voters' state, which {@link LostFiles} excludes.
   */
  private boolean hasJustLostState(ReplicaId replica) {
    Long lostAt = stateLostAt.get(replica);
    return lostAt != null
        && world.now() - lostAt < world.plan().parameters().settings().heartbeatInterval();
  }

  void answered(Node node, Ask ask, MembersAnswer answer) {
    if (world.isTracing()) {
      world.trace(node, "answers " + ask + " with " + answer);
    }
    if (answer instanceof MembersAnswer.Done done) {
      check(node, ask, done.index());
    }
    if (!world.isFaulty()) {
      hear(ask, answer);
    } else if (!isOdd()) {
      later(span(), () -> hear(ask, answer));
    }
  }

  private void hear(Ask ask, MembersAnswer answer) {
    if (answer instanceof MembersAnswer.Done done) {
      system.settled(done.index(), ask.wanted());
    } else if (answer instanceof MembersAnswer.Stale stale) {
      hint = stale.index();
    }
  }

  /** Checks that done stays done: replicas are ended because of it. */
  private void check(Node node, Ask ask, long index) {
    Configuration there = world.safety().membersAt(index);
    if (there == null
        || there.isJoint()
        || !there.voters().equals(ask.wanted().voters())
        || !there.learners().equals(ask.wanted().learners())) {
      throw new Violation(
          Property.MEMBERS_TOLD,
          node.id()
              + " says that at "
              + index
              + " are "
              + ask.wanted()
              + ", but there are "
              + there);
    }
    if (there.equals(world.safety().committedMembers())) { // a leader of old may name old ones
      checkNobodyHasEnded(node, there);
    }
  }

  private void checkNobodyHasEnded(Node node, Configuration members) {
    for (ReplicaId member : members.members()) {
      if (world.node((int) member.value() - 1).hasEnded()) {
        throw new Violation(
            Property.MEMBERS_TOLD, node.id() + " has the member " + member + ", which has ended");
      }
    }
  }

  /** After each input: faults while members change hurt most. */
  void stepped(Node node) {
    if (!busy || phase > 0) {
      return;
    }
    Configurations configurations = node.log().configurations();
    if (node.isLeader() && led[node.index()] < node.core().hardState().term()) {
      led[node.index()] = node.core().hardState().term();
      // A controller that hears of a new leader asks at once, perhaps before that can change them.
      Ask ask = new Ask(configurations.latestIndex(), view().next(), phase);
      long at = world.now() + (random.nextLong(timeout) >> random.nextInt(20));
      world.schedule(at, Event.Kind.MEMBERS, node.index(), 0, 0, ask);
    }
    long last = configurations.latestIndex();
    long counts = configurations.inForceSince(node.core().commitIndex());
    boolean moved = last != latest[node.index()] || counts != committed[node.index()];
    latest[node.index()] = last;
    committed[node.index()] = counts;
    if (moved && random.nextInt(1000) < strikes) {
      Fault.Kind kind = STRIKES.get(random.nextInt(STRIKES.size()));
      Node hit = isOdd() ? world.node(random.nextInt(latest.length)) : node;
      long at = world.now() + (random.nextLong(timeout) >> random.nextInt(20));
      long duration = 1 + (random.nextLong(8 * timeout) >> random.nextInt(5));
      Fault fault = new Fault(at, kind, hit.index(), duration, random.nextLong());
      world.schedule(at, Event.Kind.FAULT, hit.index(), 0, 0, fault);
    }
  }
}
