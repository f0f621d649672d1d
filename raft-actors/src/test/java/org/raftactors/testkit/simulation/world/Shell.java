package org.raftactors.testkit.simulation.world;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.raftactors.Role;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.core.CoreSettings;
import org.raftactors.internal.core.Effect;
import org.raftactors.internal.core.MembersAnswer;
import org.raftactors.internal.core.Proposal;
import org.raftactors.internal.core.RaftCore;
import org.raftactors.internal.core.invariant.InvariantViolation;
import org.raftactors.internal.core.log.LogEntry;
import org.raftactors.internal.core.log.LogPosition;
import org.raftactors.internal.core.log.RaftLog;
import org.raftactors.internal.core.log.SnapshotBase;
import org.raftactors.internal.core.message.AppendAccepted;
import org.raftactors.internal.core.message.Heartbeat;
import org.raftactors.internal.core.message.RaftMessage;
import org.raftactors.internal.core.sleep.WakeCause;
import org.raftactors.internal.core.write.DurableState;
import org.raftactors.internal.core.write.HardState;
import org.raftactors.internal.core.write.PendingWrite;
import org.raftactors.internal.core.write.Written;
import org.raftactors.testkit.simulation.check.Property;
import org.raftactors.testkit.simulation.check.RegisterCommand;
import org.raftactors.testkit.simulation.check.Request;
import org.raftactors.testkit.simulation.check.Violation;

/**
 * One incarnation of a replica: a production core, driven exactly as the partition actor drives it.
 * Each message of its mailbox is one input; its effects are executed at once; what gathered is
 * written in a turn of its own, of which at most one is in the mailbox; messages are handled while
 * a write is in flight. Nothing of this object outlives the incarnation.
 */
final class Shell {

  /** Entries that are read back; null if that is done only when they are delivered. */
  record Fetched(Effect.Fetch fetch, @Nullable List<LogEntry> found) {}

  private static final long NEVER = Long.MAX_VALUE;

  private final Node node;
  private final World world;
  private final CoreSettings settings;
  private final RaftLog log;
  private final RaftCore core;
  private final Machine machine;
  private final Effects effects;
  private final ReplicaChecks checks;
  private final SleepChecks sleep;
  private final SnapshotTraffic snapshots;
  private final Start start;
  private SnapshotBase durableBase;
  private int openRequests;
  private boolean writeNextQueued;

  /** The event that is being written, or was written last. */
  private @Nullable Written written;

  private long timerAt = NEVER;
  private long timer;

  /** Starts from what is durable. */
  Shell(Node node, World world, Start start, DurableState durable) {
    this.node = node;
    this.world = world;
    this.start = start;
    this.settings = world.leases().settingsOf(node);
    this.log = node.disk().replay();
    this.durableBase = durable.base();
    this.machine = new Machine(this, world);
    this.snapshots = new SnapshotTraffic(this, world);
    this.effects = new Effects(this, world);
    this.core = new RaftCore(settings, node.id(), durable, log, node.coreRandom(), node.localNow());
    world.doubtedEnds().starts(node, core);
    world.lostDisks().starts(node, core);
    core.tick(node.localNow(), node.wallMillis()); // its first answer tells its clock
    this.checks = new ReplicaChecks(this, world, settings);
    this.sleep = new SleepChecks(this, world);
  }

  Node node() {
    return node;
  }

  RaftCore core() {
    return core;
  }

  RaftLog log() {
    return log;
  }

  Machine machine() {
    return machine;
  }

  ReplicaChecks checks() {
    return checks;
  }

  SleepChecks sleep() {
    return sleep;
  }

  SnapshotTraffic snapshots() {
    return snapshots;
  }

  /** The first step. The state machine comes now, or at any later moment. */
  void begin() {
    long wait = node.machineStart();
    if (wait == 0) {
      machineStarts();
    } else {
      settle();
      node.laterSelf(wait, this::machineStarts);
    }
  }

  /** Starts the state machine, and reports its snapshot in case a crash prevented that. */
  private void machineStarts() {
    machine.start(start);
    core.machine().started(start.position(), start.timestampMillis(), node.localNow());
    SnapshotFile file = start.file();
    if (file != null) {
      int kept = world.plan().parameters().snapshots().kept();
      snapshots.saved(file, node.files().oldestKept(kept, file.index()));
    }
    settle();
  }

  boolean isLeader() {
    return core.role() == Role.LEADER;
  }

  /** Returns the number of requests that this incarnation has not answered yet. */
  int openRequests() {
    return openRequests;
  }

  /** A request is in the mailbox. */
  void arrived(Request request) {
    openRequests++;
    boolean hasToken = request.kind() == Request.Kind.TOKEN_GET;
    request.arrived(hasToken ? request.expected() : world.safety().highestCommitted());
  }

  /** Returns whether an event is the timer that was set last. */
  boolean isDue(Event event) {
    return event.number == timer;
  }

  /** Takes one message out of the mailbox. */
  void handle(Event event) {
    world.counted();
    try {
      input(event);
      if (node.runs(this)) {
        checks.stepped();
      }
    } catch (InvariantViolation e) {
      throw new Violation(Property.CORE_INVARIANT, node.id() + ": " + e.getMessage(), e);
    } catch (Violation e) {
      throw e;
    } catch (RuntimeException e) {
      throw new Violation(Property.CORE_FAILURE, node.id() + " at " + event.kind + ": " + e, e);
    }
  }

  private void input(Event event) {
    switch (event.kind) {
      case MESSAGE -> receive(event);
      case REQUEST -> request(event);
      case WRITE_NEXT -> writeNext();
      case WRITE_DONE -> written(event);
      case MACHINE -> machineTurn();
      case APPLIED -> {
        core.machine().applied(event.number, node.localNow());
        settle();
      }
      case FETCHED -> fetched(event);
      case MEMBERS -> {
        if (event.payload instanceof Controllers.Ask ask && world.controllers().counts(ask)) {
          long lastIndex = core.proposals().lastProposedIndex();
          MembersAnswer answer = core.changeMembers(ask.expected(), ask.wanted(), node.localNow());
          if (core.proposals().lastProposedIndex() > lastIndex) {
            world.controllers().unreported().chosen(node.id(), ask.wanted().voters());
          }
          settle();
          world.controllers().answered(node, ask, answer);
        }
      }
      case POST -> {
        if (event.payload instanceof SnapshotPost post) {
          snapshots.heard(post);
        }
      }
      case STEP -> {
        if (event.payload instanceof Runnable step) {
          step.run();
        }
      }
      case TICK -> {
        timerAt = NEVER;
        core.tick(node.localNow(), node.wallMillis());
        settle();
        if (node.runs(this)) {
          checks.ticked();
        }
      }
      default -> throw new IllegalArgumentException("not for a replica: " + event.kind);
    }
  }

  private void receive(Event event) {
    if (event.payload instanceof RaftMessage sent) {
      RaftMessage message = SleepChecks.plain(sent);
      Node from = world.node(event.from);
      if (Questions.isQuestion(world, sent)) {
        Questions.deliver(from, node, sent);
        settle();
        return;
      }
      if (Questions.asks(core)) {
        core.receive(from.id(), sent, node.localNow()); // It follows nobody.
        settle();
        return;
      }
      checks.receives(from.id(), message);
      world.safety().arrives(node, from, message);
      world.controllers().unreported().arrives(from.id(), node.id(), message);
      HardState before = core.hardState();
      core.receive(from.id(), sent, node.localNow());
      if (!sleep.received(from.id(), sent)) {
        settle();
        return;
      }
      world.leases().received(node, from.id(), message, before);
      settle();
      if (!node.runs(this)) {
        return;
      }
      checks.received(from.id(), message);
      if (message instanceof AppendAccepted && isLeader() && !from.hasEnded()) {
        world.safety().matched(node, from);
      } else if (message instanceof Heartbeat heartbeat) {
        world.safety().confirmations().taken(node, from.id(), heartbeat);
      }
    }
  }

  private void request(Event event) {
    if (event.payload instanceof Request request) {
      boolean refused = checks.asks(request);
      ask(request, node.localNow());
      settle();
      if (refused && node.runs(this)) {
        checks.checkRefused(request);
      }
    }
  }

  private void ask(Request request, long now) {
    switch (request.kind()) {
      case PUT, CAS -> core.propose(new Proposal(RegisterCommand.encode(request), request), now);
      case GET, LEASE_GET, TOKEN_GET -> {
        if (machine.queuedReads() >= settings.maxPendingReads()) {
          reject(request, core.leader());
        } else {
          core.reads().read(request, atLeast(request, now), now);
        }
      }
      case STALE_GET -> {
        core.wake(WakeCause.REQUEST, now);
        if (machine.queuedReads() < settings.maxPendingReads()
            && core.reads().stalenessNanos(now) <= request.expected()) {
          checks.stale(request, now);
          request.arrived(0); // it need not see anything
          machine.add(request, 0);
        } else {
          reject(request, core.leader());
        }
      }
      case TRANSFER -> {
        ReplicaId target = request.key() < 0 ? null : world.node(request.key()).id();
        core.transferLeadership(request, target, now);
      }
      default -> throw new IllegalArgumentException("not a request: " + request);
    }
  }

  private @Nullable LogPosition atLeast(Request read, long now) {
    return switch (read.kind()) {
      case LEASE_GET -> core.reads().leasedCommit(now, node.wallMillis());
      case TOKEN_GET -> new LogPosition(read.expected(), read.value());
      default -> null;
    };
  }

  private void writeNext() {
    writeNextQueued = false;
    long now = node.localNow();
    long wall = node.wallMillis();
    core.drained(now, wall);
    if (effects.execute(core)) {
      node.failStop();
      return;
    }
    PendingWrite write = core.nextWrite(now, wall);
    settle();
    if (write != null && node.runs(this)) {
      world.safety().writing(write.event());
      if (world.isTracing()) {
        world.trace(node, "writes " + Describe.event(write.event(), world.requests()));
      }
      checks.writes(write.event());
      written = write.event();
      node.write(write);
    }
  }

  private void written(Event event) {
    checks.written();
    SnapshotBase base = node.disk().state().base();
    if (!base.equals(durableBase)) {
      durableBase = base;
      node.perhapsCrash();
      snapshots.baseMoved();
    }
    core.written(event.number, node.localNow());
    settle();
    // Replaying the journal must give what is in memory.
    Written last = written;
    if (last != null && node.disk().inFlight() == null && !core.wantsWrite()) {
      world.safety().replayed(node, node.disk().state().terms(), last);
    }
  }

  private void fetched(Event event) {
    if (event.payload instanceof Fetched fetched) {
      List<LogEntry> found = fetched.found();
      core.log()
          .fetched(
              fetched.fetch(),
              found == null ? node.disk().read(fetched.fetch()) : found,
              node.localNow());
      settle();
    }
  }

  /** After each input: does what the core wants, asks for the next write, sets the timer. */
  void settle() {
    boolean failStop = effects.execute(core);
    world.safety().stepped(node);
    world.leases().stepped(node);
    sleep.stepped();
    world.commitTimes().stepped(world.safety().highestCommitted(), world.now());
    snapshots.stepped();
    if (failStop) {
      node.failStop();
      return;
    }
    world.controllers().stepped(node);
    callMachine();
    if (!writeNextQueued && (core.wantsDrain() || core.wantsWrite())) {
      writeNextQueued = true;
      node.tellSelf(Event.Kind.WRITE_NEXT, world.now() + node.mailboxWait());
    }
    // A deadline that moved away is left to a tick for nothing, as in production.
    long deadline = core.nextDeadline();
    if (deadline < timerAt) {
      timerAt = deadline;
      node.setTimer(deadline, ++timer);
    }
  }

  /** The timer does not wait any longer for what held it. */
  void timerIsOnTime() {
    timerAt = NEVER;
    settle();
  }

  private void machineTurn() {
    long applied = machine.next();
    if (applied >= 0) {
      node.tellSelf(Event.Kind.APPLIED, world.now(), applied, null);
    }
    callMachine();
  }

  void callMachine() {
    if (machine.wantsTurn()) {
      machine.called();
      node.tellSelf(Event.Kind.MACHINE, node.machineTurnAt());
    }
  }

  /** Everybody who waits is answered: here, or in what the machine or the mailbox holds. */
  void stop(Iterable<Event> mailbox) {
    core.stop(node.localNow());
    effects.answersOnly(core);
    machine.abandon();
    for (Event event : mailbox) {
      if (event.payload instanceof Request request && event.kind == Event.Kind.REQUEST) {
        reject(request, null);
      }
    }
    if (openRequests != 0) {
      throw new Violation(
          Property.ONE_ANSWER,
          node.id() + " stopped and left " + openRequests + " requests unanswered");
    }
  }

  void serve(Request request, long readIndex, long value) {
    world.safety().served(node, request, readIndex);
    world.requests().done(request, value);
    answered(request);
  }

  void committed(Request request, LogEntry entry, long result) {
    world.requests().committed(request, entry, result);
    answered(request);
  }

  void unknown(Request request) {
    world.requests().unknown(request);
    answered(request);
  }

  void reject(Request request, @Nullable ReplicaId leader) {
    world.requests().rejected(request, leader == null ? -1 : (int) leader.value() - 1);
    answered(request);
  }

  void transferEnded(Request request) {
    world.requests().done(request, 0);
    answered(request);
  }

  private void answered(Request request) {
    openRequests--;
    checks.answers(request);
    world.clients().answered(request);
  }
}
