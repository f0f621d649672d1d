package org.raftactors.testkit.simulation.world;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.raftactors.internal.core.log.SnapshotBase;
import org.raftactors.internal.core.membership.Configuration;
import org.raftactors.internal.core.membership.Configurations;
import org.raftactors.internal.core.message.RaftMessage;
import org.raftactors.testkit.internal.actors.EventQueue;
import org.raftactors.testkit.simulation.check.CommitTimes;
import org.raftactors.testkit.simulation.check.Property;
import org.raftactors.testkit.simulation.check.Requests;
import org.raftactors.testkit.simulation.check.Safety;
import org.raftactors.testkit.simulation.check.Violation;
import org.raftactors.testkit.simulation.plan.Fault;
import org.raftactors.testkit.simulation.plan.Parameters;
import org.raftactors.testkit.simulation.plan.Plan;
import org.raftactors.testkit.simulation.plan.Seeds;

/**
 * One schedule: a cluster in one thread and in virtual time, all of whose chances come from the
 * seed of its plan. First anything may go wrong, and safety is judged after every step; then it
 * heals, in two stages, and all must come to rest.
 */
public final class World {

  private static final long EVENTS_MAX = 5_000_000;

  /** Nodes without a replica at first, where members change. */
  private static final int SPARE_NODES = 6;

  private final Plan plan;
  private final Seeds seeds;
  private final @Nullable Trace trace;
  private final EventQueue<Event> queue = new EventQueue<>();
  private final Network network;
  private final List<Node> nodes = new ArrayList<>();
  private final Requests requests = new Requests();
  private final Safety safety;
  private final DoubtedEnds doubtedEnds;
  private final LostDisks lostDisks;
  private final CommitTimes commitTimes = new CommitTimes();
  private final Clients clients;
  private final Faults faults;
  private final Watches watches;
  private final Controllers controllers;
  private final LeaseChecks leases = new LeaseChecks(this);
  private final boolean machinesAreLate;
  private int startEpoch;
  private long now;
  private long inputs;
  private long taken;
  private long fingerprint;
  private boolean healed;

  /**
   * A world in which nothing has happened.
   *
   * @param plan the schedule
   * @param misbehaviour way in which the disks break their promises
   * @param trace gets what happens, or null
   */
  public World(Plan plan, Misbehaviour misbehaviour, @Nullable Trace trace) {
    this.plan = plan;
    this.seeds = new Seeds(plan.seed());
    this.doubtedEnds = new DoubtedEnds(this, seeds);
    this.lostDisks = new LostDisks(this, seeds);
    this.trace = trace;
    Parameters parameters = plan.parameters();
    int size = parameters.replicas() + (plan.changesMembers() ? SPARE_NODES : 0);
    this.network = new Network(parameters, size, seeds, queue);
    this.machinesAreLate = seeds.generator(Seeds.STARTS).nextBoolean();
    SnapshotBase base = SnapshotBase.initial(parameters.configuration());
    for (int i = 0; i < size; i++) {
      nodes.add(new Node(this, i, base, misbehaviour));
    }
    makeOneClockWrong();
    this.safety = new Safety(base.configuration(), nodes, requests);
    this.clients = new Clients(this);
    this.faults = new Faults(this);
    this.watches = new Watches(this);
    this.controllers = new Controllers(this, base.configuration());
  }

  /** In some schedules one wall clock is wrong by days or years, all the time or for a while. */
  private void makeOneClockWrong() {
    SplittableRandom random = seeds.generator(Seeds.CLOCKS);
    long length = plan.parameters().length();
    if (random.nextInt(3) == 0) {
      long days = 1L + (random.nextInt(4_096) >> random.nextInt(12));
      long from = random.nextBoolean() ? 0 : random.nextLong(length);
      long until = random.nextBoolean() ? Long.MAX_VALUE : from + random.nextLong(length);
      long millis = 24 * 3_600_000L * (random.nextBoolean() ? days : -days);
      nodes.get(random.nextInt(nodes.size())).leapWallClock(from, until, millis);
    }
  }

  /**
   * Plays the whole schedule.
   *
   * @throws Violation if a property does not hold
   */
  public void play() {
    for (Node node : nodes.subList(0, plan.parameters().replicas())) {
      node.comes();
      restart(node, node.startDone());
    }
    for (int i = 0; i < plan.faults().size(); i++) {
      Fault fault = plan.faults().get(i);
      schedule(fault.at(), Event.Kind.FAULT, fault.target(), 0, 0, fault);
    }
    clients.begin();
    runUntil(plan.parameters().length());
    new HealingPhase(this).play();
  }

  private void runUntil(long end) {
    for (var next = queue.takeDue(end); next != null; next = queue.takeDue(end)) {
      step(next);
    }
    now = Math.max(now, end);
  }

  /**
   * Goes on until something is the case.
   *
   * @param condition asked every now and then
   * @param every time between two looks at the condition, in virtual nanoseconds
   * @param bound maximum wait in virtual nanoseconds
   * @return true if it is the case
   */
  boolean await(BooleanSupplier condition, long every, long bound) {
    long end = now + bound;
    while (!condition.getAsBoolean()) {
      if (now >= end) {
        return false;
      }
      runUntil(Math.min(end, now + every));
    }
    return true;
  }

  private void step(EventQueue.Entry<Event> next) {
    if (++taken > EVENTS_MAX) {
      throw new Violation(Property.LIVENESS, "events without end: " + taken);
    }
    Event event = next.event();
    now = next.time();
    fingerprint =
        (fingerprint ^ now * 31 + next.sequence() * 127 + 64L * event.node) * 0x9E3779B97F4A7C15L;
    dispatch(event);
    doubtedEnds.watch();
  }

  private void dispatch(Event event) {
    if (trace != null) {
      traceEvent(event);
    }
    switch (event.kind) {
      case START -> {
        if (event.number == startEpoch) {
          nodes.get(event.node).start();
        }
      }
      case RESUME -> nodes.get(event.node).resume();
      case CLIENT -> clients.turn(event.node, event.number);
      case ANSWER -> clients.heard(event);
      case FAULT -> faults.begin(event);
      case FAULT_END -> faults.end(event);
      case CONTROL -> {
        if (event.payload instanceof Runnable step) {
          step.run();
        }
      }
      default -> nodes.get(event.node).take(event);
    }
  }

  private void traceEvent(Event event) {
    if (event.kind == Event.Kind.MESSAGE) {
      String state = nodes.get(event.node).isRunning() ? "" : " (nobody there)";
      trace(nodes.get(event.node), "<- " + nodes.get(event.from).id() + " " + name(event) + state);
    } else if (event.kind == Event.Kind.POST && event.payload instanceof SnapshotPost post) {
      trace(nodes.get(event.node), "<- " + nodes.get(event.from).id() + " " + Describe.post(post));
    } else if (event.kind == Event.Kind.WRITE_DONE) {
      trace(nodes.get(event.node), "write " + event.number + " done");
    } else if (event.kind == Event.Kind.TICK) {
      trace(nodes.get(event.node), "tick");
    }
  }

  private static String name(Event event) {
    return event.payload instanceof RaftMessage message ? Describe.message(message) : "";
  }

  /** Starts a replica later. */
  void restart(Node node, long at) {
    schedule(at, Event.Kind.START, node.index(), 0, startEpoch, null);
  }

  /** Cancels the restarts that earlier faults have planned. */
  void cancelRestarts() {
    startEpoch++;
  }

  /** Returns whether requests and answers of clients may still be lost. */
  boolean isFaulty() {
    return !healed;
  }

  /**
   * Members that count, or may: those of the last committed configuration, and of later ones that
   * may still be committed.
   */
  List<Configuration> membersInForce() {
    List<Configuration> found = new ArrayList<>();
    Configuration committed = safety.committedMembers();
    found.add(committed);
    if (plan.changesMembers()) {
      long since = safety.highestCommitted();
      while (since > 0 && committed.equals(safety.membersAt(since - 1))) {
        since--;
      }
      for (Node node : nodes) {
        Configurations durable = node.disk().state().configurations();
        Configurations latest = node.isRunning() ? node.log().configurations() : durable;
        for (Configurations one : List.of(durable, latest)) {
          if (one.latestIndex() > since && !found.contains(one.latest())) {
            found.add(one.latest());
          }
        }
      }
    }
    return found;
  }

  /** From now on everything works. */
  void healed() {
    healed = true;
  }

  /** Returns whether replicas may start before their state machines. */
  boolean isMachineLate() {
    return machinesAreLate;
  }

  /** A core gets an input. */
  void counted() {
    inputs++;
  }

  boolean isTracing() {
    return trace != null;
  }

  void trace(Node node, String line) {
    if (trace != null) {
      trace.add(now, node.id() + " " + line);
    }
  }

  void trace(String line) {
    if (trace != null) {
      trace.add(now, line);
    }
  }

  /** {@return the schedule, as decided before} */
  public Plan plan() {
    return plan;
  }

  /** {@return the present virtual time in nanoseconds} */
  public long now() {
    return now;
  }

  /** {@return number of inputs that the cores got} */
  public long inputs() {
    return inputs;
  }

  /** {@return a hash of all that happened} */
  public long fingerprint() {
    return fingerprint;
  }

  /** {@return the highest index that was committed} */
  public long committed() {
    return safety.highestCommitted();
  }

  /** {@return number of operations of clients that were completed} */
  public long operations() {
    return clients.history().size();
  }

  /** {@return true if it would take too long to judge what the clients saw} */
  public boolean isUndecided() {
    return clients.history().gaveUp();
  }

  Seeds seeds() {
    return seeds;
  }

  void schedule(
      long at, Event.Kind kind, int node, int from, long number, @Nullable Object payload) {
    queue.add(at, new Event(kind, node, from, number, payload));
  }

  Network network() {
    return network;
  }

  Requests requests() {
    return requests;
  }

  DoubtedEnds doubtedEnds() {
    return doubtedEnds;
  }

  LostDisks lostDisks() {
    return lostDisks;
  }

  Safety safety() {
    return safety;
  }

  /** Returns the times at which indexes were committed. */
  CommitTimes commitTimes() {
    return commitTimes;
  }

  Clients clients() {
    return clients;
  }

  Watches watches() {
    return watches;
  }

  Faults faults() {
    return faults;
  }

  LeaseChecks leases() {
    return leases;
  }

  Controllers controllers() {
    return controllers;
  }

  List<Node> nodes() {
    return nodes;
  }

  Node node(int index) {
    return nodes.get(index);
  }
}
