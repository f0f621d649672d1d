package org.raftactors.testkit.internal.actors;

import java.io.IOException;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.raftactors.ApplyContext;
import org.raftactors.Codec;
import org.raftactors.KeyRange;
import org.raftactors.SnapshotReader;
import org.raftactors.SnapshotView;
import org.raftactors.StateMachine;
import org.raftactors.internal.actor.machine.applying.BatchContext;
import org.raftactors.internal.actor.machine.applying.WriteBehind;
import org.raftactors.internal.support.monitoring.ReturnedNull;

/**
 * The state machine of one incarnation of a replica, with everything that goes in and out noted and
 * compared: also that nothing of it is used once it is closed, which is before the next is made.
 *
 * @param <C> commands
 * @param <Q> queries
 * @param <R> results
 */
final class ObservedMachine<C, Q, R> implements StateMachine<C, Q, R> {

  /** Becomes text only if somebody reads it. */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  private record Applied(long index, byte[] command, byte[] result) {
    @Override
    public String toString() {
      return "applies %d %s -> %s"
          .formatted(index, ReadableBytes.text(command), ReadableBytes.text(result));
    }
  }

  /**
   * Hides the type name, by which the simulation tells equal commands apart. It also lifts the
   * bound on waiting messages, which the checks could not reproduce in a fresh instance.
   */
  record Unnamed(ApplyContext context, AppliedLog log) implements BatchContext {
    @Override
    public OptionalLong earliestSchedule() {
      log.hasSchedules = true;
      return OptionalLong.of(NodeClock.earliestSchedule(timestamp().toEpochMilli()));
    }

    @Override
    public long index() {
      return context.index();
    }

    @Override
    public long term() {
      return context.term();
    }

    @Override
    public int placeInEntry() {
      return context.placeInEntry();
    }

    @Override
    public int commandsInEntry() {
      return context.commandsInEntry();
    }

    @Override
    public boolean owns(String key) {
      return context.owns(key);
    }

    @Override
    public Instant timestamp() {
      return context.timestamp();
    }

    @Override
    public RandomGenerator random() {
      return context.random();
    }

    @Override
    public Optional<String> sender() {
      return context.sender();
    }

    @Override
    public Optional<String> target() {
      return context.target();
    }

    @Override
    public boolean boundsMessages() {
      return false;
    }

    @Override
    public void wrote(long hash) {
      context.wrote(hash);
    }

    @Override
    public boolean holds(long bytes) {
      return !(context instanceof BatchContext batch) || batch.holds(bytes);
    }

    @Override
    public @Nullable WriteBehind writeBehind() {
      return context instanceof BatchContext batch ? batch.writeBehind() : null;
    }
  }

  /** Told what becomes of it. */
  interface Use {

    /** Tells if its process lives: one that is killed closes nothing. Asked once, at its end. */
    boolean mayClose();

    /** The replica uses it. */
    void used();

    /**
     * It has taken over a state.
     *
     * @param index of that state
     */
    void restored(long index);
  }

  private final String who;
  private final StateMachine<C, Q, R> machine;
  private final KeepingCodec<C> command;
  private final Codec<R> resultCodec;
  private final AppliedLog log;
  private final Trace trace;
  private final Findings findings;
  private final Use use;
  private Progress progress;
  private @Nullable ObservedView view;
  private long restoredAt;
  private boolean closed;
  private boolean closing;

  ObservedMachine(
      String who,
      StateMachine<C, Q, R> machine,
      KeepingCodec<C> command,
      Codec<R> resultCodec,
      AppliedLog log,
      Trace trace,
      Findings findings,
      Use use) {
    this.who = who;
    this.machine = machine;
    this.command = command;
    this.resultCodec = resultCodec;
    this.log = log;
    this.trace = trace;
    this.findings = findings;
    this.use = use;
    this.progress = log.upTo(machine.durableIndex());
  }

  /** Tells if another one must not be made yet. */
  boolean isInUse() {
    return !closed || closing || (view != null && !view.isClosed());
  }

  private void check(String call) {
    if (closed) {
      findings.violated(
          Checks.ONE_STATE_MACHINE,
          call + " is called on a state machine of " + who + " that is closed");
    }
  }

  @Override
  public R apply(ApplyContext context, C decoded) {
    byte[] bytes = command.bytesOf(decoded);
    applying(context, bytes);
    R result;
    byte[] encoded;
    try {
      result = machine.apply(new Unnamed(context, log), decoded);
      encoded = resultCodec.encode(result);
    } catch (RuntimeException | Error e) {
      failed(e, "threw " + e + " at index " + context.index());
      throw e;
    }
    applied(context, bytes, encoded, null);
    return result;
  }

  void applying(ApplyContext context, byte[] bytes) {
    check("apply");
    use.used();
    log.applying(who, progress, context, bytes);
    progress = progress.after(context, bytes);
  }

  void applied(ApplyContext context, byte[] bytes, byte[] result, byte @Nullable [] changes) {
    trace.add(who, new Applied(context.index(), bytes, result));
    log.applied(who, progress, context, bytes, result, changes);
  }

  @Override
  public R query(Q query) {
    check("query");
    use.used();
    try {
      return machine.query(query);
    } catch (Mistake e) {
      findings.violated(Checks.RULES, e.toString());
      throw e;
    }
  }

  @Override
  public void endBatch(long index, byte[] digest) {
    check("endBatch");
    use.used();
    machine.endBatch(index, digest);
  }

  @Override
  public void close() throws Exception {
    check("close");
    closed = true;
    if (isInUse()) {
      findings.violated(
          Checks.ONE_STATE_MACHINE,
          "a state machine of " + who + " is closed while a view of it is open");
    }
    if (use.mayClose()) {
      closing = true;
      try {
        machine.close();
      } finally {
        closing = false;
      }
    }
  }

  @Override
  public long durableIndex() {
    return machine.durableIndex();
  }

  @Override
  public byte[] durableDigest() {
    return machine.durableDigest();
  }

  @Override
  public boolean isRebuildable() {
    return machine.isRebuildable();
  }

  @Override
  public long storedBytes() {
    return machine.storedBytes();
  }

  @Override
  public void onKeyRange(KeyRange range) {
    check("onKeyRange");
    machine.onKeyRange(range);
    if (restoredAt > 0) { // Only now may a check ask it.
      long index = restoredAt;
      restoredAt = 0;
      use.restored(index);
    }
  }

  /** A failure of the storage is judged when it ends the replica. */
  private void failed(Throwable thrown, String what) {
    if (!CrashCause.isStorageFailure(thrown)) {
      findings.violated(Checks.NO_REPLICA_FAILS, "the state machine of " + who + " " + what);
    }
  }

  @Override
  public SnapshotView snapshot() {
    check("snapshot");
    try {
      SnapshotView made = ReturnedNull.checkView(machine.snapshot());
      ObservedView taken = new ObservedView(who, made, progress, findings);
      view = taken;
      trace.add(who, "takes a view at index " + progress.index());
      return taken;
    } catch (UnsupportedOperationException e) {
      throw e; // it has none, which is allowed
    } catch (RuntimeException | Error e) {
      failed(e, "has no view at index " + progress.index() + ": " + e);
      throw e;
    }
  }

  @Override
  public void restore(SnapshotReader in) throws IOException {
    ObservedState state = new ObservedState(in);
    try {
      machine.restore(state);
    } catch (IOException | RuntimeException | Error e) {
      if (!state.isDiskFailure()) {
        failed(e, "cannot restore its snapshot at index " + in.index() + ": " + e);
      }
      throw e;
    }
    check("restore");
    trace.add(who, "restores the state at index " + in.index());
    log.restored(who, state.inside(), in.index());
    progress = state.inside().asOf(in.index());
    if (machine.isRebuildable()) {
      restoredAt = in.index();
    } else {
      use.restored(in.index());
    }
  }
}
