package org.raftactors.internal.core.script;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.core.CoreSettings;
import org.raftactors.internal.core.CoreStatus;
import org.raftactors.internal.core.Cores;
import org.raftactors.internal.core.Effect;
import org.raftactors.internal.core.MachineCondition;
import org.raftactors.internal.core.RaftCore;
import org.raftactors.internal.core.log.EntryKind;
import org.raftactors.internal.core.log.LogEntry;
import org.raftactors.internal.core.log.LogPosition;
import org.raftactors.internal.core.log.RaftLog;
import org.raftactors.internal.core.log.SnapshotBase;
import org.raftactors.internal.core.membership.Configuration;
import org.raftactors.internal.core.sleep.WakeCause;
import org.raftactors.internal.core.write.PendingWrite;

/**
 * One replica: a real core, driven exactly as the partition actor drives it (one input, its
 * effects, and a separate turn for the write), with a scripted disk and state machine. A crash
 * loses core, machine and write in flight; the disk stays.
 */
final class ScriptReplica {

  private static final int MAX_TURNS = 10_000;

  /** Number of entries before the last one that are compared with the disk after each write. */
  private static final int COMPARED_ENTRIES = 64;

  private final ReplicaId id;
  private final ScriptCluster cluster;
  private final RandomGenerator random;
  private final Deque<Effect.Fetch> fetches = new ArrayDeque<>();
  final ScriptWatch watch = new ScriptWatch();
  private ScriptDisk disk;
  private ScriptMachine machine;
  private @Nullable RaftCore core;
  private RaftLog log;
  private boolean automaticDrain = true;
  private boolean automaticFetch = true;
  private boolean paused;

  /** Up to where the state machine has applied that is not there yet. */
  private @Nullable LogPosition arriving;

  private boolean trustsDisk = true;

  /** Entries that this replica acknowledged, and its disk has lost. */
  private final Set<LogPosition> forgotten = new HashSet<>();

  private @Nullable CoreStatus lastStatus;

  ScriptReplica(ReplicaId id, ScriptCluster cluster, SnapshotBase base, RandomGenerator random) {
    this.id = id;
    this.cluster = cluster;
    this.random = random;
    this.disk = new ScriptDisk(base);
    this.machine = new ScriptMachine(base.position().index(), base.configuration());
    this.log = disk.replay(cluster.settings().tailBytes());
  }

  ReplicaId id() {
    return id;
  }

  ScriptDisk disk() {
    return disk;
  }

  ScriptMachine machine() {
    return machine;
  }

  SafetyChecker checker() {
    return cluster.checker();
  }

  RandomGenerator random() {
    return random;
  }

  RaftLog log() {
    return log;
  }

  Deque<Effect.Fetch> fetches() {
    return fetches;
  }

  boolean isRunning() {
    return core != null;
  }

  boolean isPaused() {
    return paused;
  }

  void paused(boolean now) {
    paused = now;
  }

  void automaticDrain(boolean on) {
    automaticDrain = on;
  }

  void automaticFetch(boolean on) {
    automaticFetch = on;
  }

  /** Puts another disk in, before a restart. */
  void insert(ScriptDisk newDisk) {
    disk = newDisk;
  }

  RaftCore core() {
    RaftCore running = core;
    if (running == null) {
      throw new IllegalStateException(id + " does not run");
    }
    return running;
  }

  CoreStatus status() {
    return core().status();
  }

  MachineCondition machineCondition() {
    return core().machine().condition(cluster.now());
  }

  long staleness() {
    return core().reads().stalenessNanos(cluster.now());
  }

  long termAt(long index) {
    return log.termAt(index);
  }

  boolean hasTermAt(long index, long term) {
    return index <= log.lastIndex() && log.termAt(index) == term;
  }

  /** The configuration that counts, looked for entry by entry: in memory, else on disk. */
  Configuration members() {
    for (long index = log.lastIndex(); index > log.base().position().index(); index--) {
      boolean inMemory = index >= log.firstInMemory();
      LogEntry entry =
          inMemory ? log.slice(index, index, Long.MAX_VALUE).get(0) : disk.entry(index);
      if (entry != null && entry.kind() == EntryKind.CONFIGURATION) {
        return entry.configuration();
      }
    }
    return log.base().configuration();
  }

  /** Starts from what is durable, with the events' entries in memory or only on disk. */
  void start(boolean cold) {
    start(cold, true, false);
  }

  /** The same, perhaps after all snapshot files were lost, or before its state machine is there. */
  void start(boolean cold, boolean withState, boolean machineLater) {
    Require.that(core == null, "%s runs already", id);
    CoreSettings settings = cluster.settings();
    log = cold ? disk.cold() : disk.replay(settings.tailBytes());
    boolean automaticMachine = machine.isAutomatic();
    machine =
        new ScriptMachine(
            withState ? disk.base().position().index() : 0, disk.base().configuration());
    ScriptDisk.Snapshot snapshot = withState ? disk.usable() : null;
    if (snapshot != null) {
      machine.start(snapshot);
    }
    machine.automatic(automaticMachine);
    fetches.clear();
    checker().restarted(id);
    lastStatus = null;
    long applied = machine.appliedIndex();
    arriving =
        machineLater
            ? new LogPosition(applied, applied == 0 ? 0 : disk.state().terms().termAt(applied))
            : null;
    core =
        machineLater
            ? new RaftCore(settings, id, disk.state(), log, random, cluster.now())
            : Cores.started(settings, id, disk.state(), log, applied, random, cluster.now());
    if (!trustsDisk) {
      core.doubts().distrustEnd();
    }
    if (watch.isAllowed()) {
      core.allowSleep(watch);
    }
    step(started -> {});
  }

  void allowSleep(long idleNanos) {
    watch.allow(idleNanos);
    step(running -> running.allowSleep(watch));
  }

  void wake(String cause) {
    step(running -> running.wake(WakeCause.valueOf(cause), cluster.now()));
  }

  /** The state machine is there, after a start without it. */
  void machineBegins() {
    LogPosition position = Require.notNull(arriving, "state machine that is to come");
    arriving = null;
    step(running -> running.machine().started(position, 0, cluster.now()));
  }

  /** Everything that is not durable is gone. */
  void crash() {
    core = null;
    disk.loseInFlight();
    fetches.clear();
  }

  /** The disk loses its last event while the replica is down: the next start knows that it may. */
  void forgetLast() {
    disk.forgetLast().forEach(entry -> forgotten.add(entry.position()));
    trustsDisk = false;
  }

  boolean trustsDisk() {
    return trustsDisk;
  }

  void trustDisk() {
    trustsDisk = true;
  }

  /** True if an entry is durable here, or was when it was acknowledged. */
  boolean acknowledged(long index, long term) {
    return disk.holds(index, term) || forgotten.contains(new LogPosition(index, term));
  }

  /** One input of the core, its effects, and whatever follows from them without delay. */
  void step(Consumer<RaftCore> input) {
    step(List.of(input));
  }

  /** Several inputs that were in the mailbox together, before the mailbox was drained. */
  void step(List<Consumer<RaftCore>> inputs) {
    for (Consumer<RaftCore> input : inputs) {
      if (isRunning()) {
        turn(input);
      }
    }
    if (automaticDrain) {
      drain();
    }
    follow();
  }

  /** The turn in which the mailbox was drained and the next write may start. */
  void drain() {
    for (int turns = 0; isRunning() && wantsTurn(); turns++) {
      Require.that(turns < MAX_TURNS, "%s drains without end", id);
      turn(running -> running.drained(cluster.now(), cluster.wallClockMillis()));
      PendingWrite write =
          isRunning() ? core().nextWrite(cluster.now(), cluster.wallClockMillis()) : null;
      takeEffects();
      if (write != null) {
        started(write);
      }
    }
  }

  boolean wantsTurn() {
    return core().wantsDrain() || (core().wantsWrite() && disk.inFlight() == null);
  }

  private void started(PendingWrite write) {
    cluster.transcript().detail(() -> id + " writes " + Describe.write(write));
    disk.start(write);
    checker().entries(write.event().previous(), write.event().entries());
    if (disk.isAutomatic()) {
      completeWrite();
    }
  }

  /** The write in flight is done. */
  void completeWrite() {
    PendingWrite write = Require.notNull(disk.inFlight(), "write in flight");
    disk.complete();
    checker().durable(id, write.event());
    cluster.transcript().detail(() -> id + " wrote " + write.number());
    turn(running -> running.written(write.number(), cluster.now()));
    checkReplay();
  }

  /** The write in flight is done, and what follows from that happens. */
  void finishWrite() {
    completeWrite();
    step(List.of());
  }

  /** Replaying the journal must give the log that is in memory. */
  private void checkReplay() {
    if (!isRunning() || core().wantsWrite() || core().wantsDrain()) {
      return; // memory is ahead
    }
    Require.that(
        log.last().equals(disk.state().last())
            && Arrays.equals(log.terms().firstIndexes(), disk.state().terms().firstIndexes())
            && Arrays.equals(log.terms().terms(), disk.state().terms().terms())
            && log.configurations().latest().equals(members())
            && disk.state().configurations().latest().equals(members())
            && status().hardState().equals(disk.hardState()),
        "%s: the log in memory ends at %s, replayed it ends at %s; hard state %s, replayed %s",
        id,
        log.last(),
        disk.state().last(),
        status().hardState(),
        disk.hardState());
    long from = Math.max(log.firstInMemory(), log.lastIndex() - COMPARED_ENTRIES);
    if (from <= log.lastIndex()) {
      for (LogEntry entry : log.slice(from, log.lastIndex(), Long.MAX_VALUE)) {
        Require.that(
            entry.equals(disk.entry(entry.index())),
            "%s: %s in memory is not what replaying gives",
            id,
            entry.position());
      }
    }
  }

  private void follow() {
    while (isRunning()) {
      if (arriving == null && machine.isAutomatic() && machine.hasWork()) {
        applyNext();
      } else if (automaticFetch && !fetches.isEmpty()) {
        answerFetch(true);
      } else {
        return;
      }
    }
  }

  void applyNext() {
    if (machine.isInstallNext()) {
      long index = machine.install();
      cluster.transcript().outcome(() -> id + " installed " + index);
      turn(running -> running.snapshots().installed(index, cluster.now()));
      if (automaticDrain) {
        drain();
      }
      return;
    }
    long index = machine.next(this, cluster.transcript());
    if (index >= 0) {
      turn(running -> running.machine().applied(index, cluster.now()));
      if (automaticDrain) {
        drain();
      }
    }
  }

  /** The next entry is one that the state machine cannot apply. */
  void blockMachine() {
    machine.block(cluster.transcript());
    step(running -> running.machine().blocked(cluster.now()));
  }

  /** The next entry absorbs a source whose state is not here. */
  void lackSource() {
    machine.block(cluster.transcript());
    step(running -> running.machine().lacks(machine.appliedIndex() + 1, cluster.now()));
  }

  void resumeMachine() {
    machine.unblock();
    step(running -> running.machine().resumes(cluster.now()));
  }

  void answerFetch(boolean found) {
    Effect.Fetch fetch = fetches.remove();
    answer(
        fetch,
        found ? disk.read(fetch.firstIndex(), fetch.lastIndex(), fetch.maxBytes()) : List.of());
  }

  /** As if the journal still held entries of an older term, which were cut off since. */
  void answerFetchWithStale() {
    Effect.Fetch fetch = fetches.remove();
    List<LogEntry> stale = new ArrayList<>();
    for (long index = fetch.firstIndex(); index <= fetch.lastIndex(); index++) {
      stale.add(EntryText.entry(new LogPosition(index, termAt(index) - 1), "stale" + index));
    }
    answer(fetch, stale);
  }

  private void answer(Effect.Fetch fetch, List<LogEntry> entries) {
    turn(running -> running.log().fetched(fetch, entries, cluster.now()));
    if (automaticDrain) {
      drain();
    }
    if (!automaticFetch) {
      follow();
    }
  }

  private void turn(Consumer<RaftCore> input) {
    input.accept(core());
    takeEffects();
  }

  private void takeEffects() {
    if (!isRunning()) {
      return;
    }
    RaftCore running = core();
    List<Effect> effects = new ArrayList<>();
    running.takeEffects(effects::add);
    for (Effect effect : effects) {
      cluster.execute(this, effect);
    }
    if (effects.stream().anyMatch(effect -> effect instanceof Effect.FailStop)) {
      cluster.failStopped(this);
    }
    if (isRunning()) {
      noteCommit();
      cluster.stepped(this);
    }
  }

  private void noteCommit() {
    CoreStatus status = status();
    CoreStatus before = lastStatus;
    lastStatus = status;
    if (before != null && before.commitIndex() != status.commitIndex()) {
      cluster.transcript().outcome(() -> id + " commit " + status.commitIndex());
    }
  }
}
