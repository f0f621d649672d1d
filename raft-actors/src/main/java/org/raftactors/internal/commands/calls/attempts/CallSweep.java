package org.raftactors.internal.commands.calls.attempts;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.raftactors.Codec;
import org.raftactors.KeyRange;
import org.raftactors.codec.CodecException;
import org.raftactors.internal.commands.calls.CallKind;
import org.raftactors.internal.commands.calls.CallOutcome;
import org.raftactors.internal.commands.calls.PendingCall;
import org.raftactors.internal.commands.calls.StoredCall;
import org.raftactors.internal.commands.calls.StoredCalls;
import org.raftactors.internal.commands.calls.attempts.KindStatus.Cause;
import org.raftactors.internal.commands.post.Carrier;
import org.raftactors.internal.core.ClockReport;
import org.raftactors.internal.core.post.Letter;
import org.raftactors.internal.core.step.StepBound;
import org.raftactors.internal.support.codec.ValueCheck;

/**
 * Hands the committed calls of a partition to the node's runners, for one leadership and one range
 * of keys. It first surveys all calls in pages. Afterwards it passes on the new calls of each
 * batch, and reads old calls only when a runner asks for them.
 *
 * <p>It belongs to the state machine's thread. Its package-private methods are for the runners, and
 * any thread may call them.
 */
public final class CallSweep implements StoredCalls.Listener {

  /** Runs steps on the state machine's thread, between entries. */
  public interface Host {
    /** Any thread may call this. */
    void soon(Runnable step);

    void after(Duration delay, Runnable step);
  }

  /**
   * Describes the replica. All of its parts are thread-safe.
   *
   * @param leads is true until this leadership ends
   * @param isOfNode is false in a group
   * @param isSwitchedOff is true if the settings forbid attempts
   * @param commands the application's codec
   */
  public record Leader(
      long partition,
      KeyRange range,
      BooleanSupplier leads,
      Carrier carrier,
      boolean isOfNode,
      boolean isSwitchedOff,
      int maxEntryBytes,
      Codec<?> commands,
      ValueCheck values) {}

  private static final StepBound PAGE = new StepBound("calls in a page of a sweep", 1_000, 2);

  /** The attempts of the previous leader have so long to end, and to store their outcomes. */
  private static final Duration GRACE = Attempts.TIME_TO_END.plusSeconds(1);

  private static final Duration AFTER_EMPTY_PAGE = Duration.ofMillis(10);
  private static final Duration BETWEEN_REVIEWS = Duration.ofSeconds(5);

  /** In a group, no outcome of a deposed leader can arrive. A node finds the next leader. */
  private static final Duration PATIENCE_OF_NODE = Duration.ofMinutes(1);

  final Outcomes outcomes;

  private final Attempts attempts;
  private final Host host;
  private final Leader leader;
  private final StoredCalls stored;
  private final List<CallKind> kinds;
  private final Map<String, CallQueue> queues = new LinkedHashMap<>();
  private List<PendingCall> made = new ArrayList<>(0);
  private volatile boolean isClosed;
  private volatile boolean maySweep;
  private volatile long logMillisAtZero = Long.MIN_VALUE / 2;
  private boolean isReviewing;

  public CallSweep(Attempts attempts, Host host, Leader leader, StoredCalls stored) {
    this.attempts = attempts;
    this.host = host;
    this.leader = leader;
    this.stored = stored;
    this.kinds = stored.kinds();
    this.outcomes =
        new Outcomes(
            attempts.environment,
            leader.carrier(),
            Math.min(Letter.MAX_WEIGHT, leader.maxEntryBytes()),
            this::leads,
            leader.isOfNode() ? PATIENCE_OF_NODE : Duration.ZERO);
  }

  /** Call it once the leader has applied an entry of its term. */
  public void start() {
    stored.listen(this);
    maySweep = !stored.mayExist();
    shareRates();
    if (!maySweep) {
      survey(null);
      after(
          GRACE,
          () -> {
            maySweep = true;
            shareRates();
            resumeAll();
          });
    }
  }

  /** A partition earns its part of a rate even while it has no call. */
  private void shareRates() {
    for (CallKind kind : kinds) {
      if (kind.spacingNanos() > 0) {
        queueOf(kind.name()).runner.change(CallSchedule::shareRate);
      }
    }
  }

  /**
   * Returns the part of all keys that this leader has. That counts only after the previous leader
   * has surely stopped its attempts.
   */
  double partOfKeys() {
    long span = leader.range().last() - leader.range().first();
    return maySweep && leads() ? ((span >>> 11) + 1) * 0x1p-53 : 0;
  }

  /** Starts no more attempts. {@link CallSchedule#close} says what becomes of the others. */
  public void close() {
    if (!isClosed) {
      isClosed = true;
      stored.listen(null);
      queues.values().forEach(queue -> queue.runner.change(schedule -> schedule.close(queue)));
    }
  }

  /** Any thread may ask this. Once it is false, it stays so. */
  public boolean leads() {
    return !isClosed && leader.leads().getAsBoolean();
  }

  private void soon(Runnable step) {
    host.soon(() -> runIfLeading(step));
  }

  private void after(Duration delay, Runnable step) {
    host.after(delay, () -> runIfLeading(step));
  }

  private void runIfLeading(Runnable step) {
    if (leads()) {
      step.run();
    }
  }

  private CallQueue queueOf(String kind) {
    CallQueue known = queues.get(kind);
    if (known != null) {
      return known;
    }
    CallKind handled = kindOf(kind);
    CallRunner runner =
        attempts.runnerOf(
            handled == null
                ? new CallRunner.Limits(kind, 0, Duration.ZERO, 0)
                : CallRunner.Limits.of(handled));
    CallQueue queue = new CallQueue(kind, this, runner, leader.range().first());
    queues.put(kind, queue);
    runner.change(schedule -> schedule.open(queue));
    return queue;
  }

  private @Nullable CallKind kindOf(String name) {
    for (CallKind kind : kinds) {
      if (kind.name().equals(name)) {
        return kind;
      }
    }
    return null;
  }

  private byte @Nullable [] visitPage(
      byte @Nullable [] from, BiConsumer<CallSchedule, PendingCall> visitor) {
    StoredCalls.Page page = stored.scan(0, -1, from, PAGE.get());
    for (PendingCall call : page.calls()) {
      queueOf(call.kind()).runner.note(schedule -> visitor.accept(schedule, call));
    }
    return page.next();
  }

  private void survey(byte @Nullable [] from) {
    byte[] next =
        visitPage(from, (schedule, call) -> schedule.leaveOnDisk(queueOf(call.kind()), call, true));
    resumeAll();
    if (next != null) {
      soon(() -> survey(next));
    } else {
      awaitCounts();
    }
  }

  /** An idle partition has no batch that would bring the final numbers. */
  private void awaitCounts() {
    if (!stored.areCounted()) {
      after(
          Duration.ofSeconds(1),
          () -> {
            resumeAll();
            awaitCounts();
          });
    }
  }

  /** Looks for the oldest calls, which only the status needs. So it reads a page now and then. */
  private void review(byte @Nullable [] from) {
    byte[] next = visitPage(from, (schedule, call) -> queueOf(call.kind()).sawOnDisk(call));
    isReviewing = next != null && queues.values().stream().anyMatch(CallSweep::hasCallsOnDisk);
    if (isReviewing) {
      after(BETWEEN_REVIEWS, () -> review(next));
    } else {
      reviewIfNeeded();
    }
  }

  private void reviewIfNeeded() {
    for (CallQueue queue : queues.values()) {
      if (!isReviewing && queue.lacksOldest && queue.count > 0 && hasCallsOnDisk(queue)) {
        isReviewing = true;
        after(BETWEEN_REVIEWS, () -> review(null));
      }
    }
  }

  private static boolean hasCallsOnDisk(CallQueue queue) {
    return queue.runner.ask(schedule -> queue.hasCallsOnDisk());
  }

  @Override
  public void made(PendingCall call) {
    made.add(call);
  }

  @Override
  public void ended(String kind, String id) {
    CallQueue queue = queues.get(kind);
    if (queue != null) {
      queue.runner.note(
          schedule -> {
            queue.unsettled++; // An outcome's verdict can arrive before the batch's exact count.
            schedule.ended(queue, id);
          });
    }
  }

  @Override
  public void keyChanged(String key) {
    long position = leader.range().space().position(key);
    for (CallQueue queue : queues.values()) {
      queue.runner.note(schedule -> schedule.keyChanged(queue, key, position));
    }
  }

  @Override
  public void replaced() {
    close();
  }

  /** Passes on the calls that the batch has made, unless it has also ended them. */
  public void batchEnded() {
    if (!made.isEmpty()) {
      List<PendingCall> calls = made;
      made = new ArrayList<>(0);
      calls.forEach(call -> new CallReader(stored, queueOf(call.kind())).readNew(call));
    }
    resumeAll();
    reviewIfNeeded();
  }

  private void resumeAll() {
    Map<String, Long> counts = queues.isEmpty() ? Map.of() : stored.counts();
    for (CallQueue queue : queues.values()) {
      queue.count = counts.getOrDefault(queue.kind, 0L);
      int unsettled = stored.unsettled(queue.kind);
      int refused = stored.refused(queue.kind);
      long setAside = stored.setAside(queue.kind);
      queue.runner.change(
          schedule -> {
            queue.unsettled = unsettled;
            queue.refused = refused;
            queue.setAside = setAside;
            schedule.resume(queue);
          });
    }
  }

  void readSoon(CallQueue queue) {
    soon(() -> readOld(queue));
  }

  void readSoon(CallQueue queue, Consumer<CallReader> step) {
    soon(
        () -> {
          step.accept(new CallReader(stored, queue));
          queue.runner.change(schedule -> schedule.resume(queue));
        });
  }

  private void readOld(CallQueue queue) {
    if (new CallReader(stored, queue).readOld(PAGE.get())) {
      queue.runner.change(
          schedule -> {
            queue.isReading = false;
            schedule.resume(queue);
          });
    } else {
      after(AFTER_EMPTY_PAGE, () -> readOld(queue));
    }
  }

  /** Notes the log time of an applied entry. */
  public void sawLogTime(long millis) {
    logMillisAtZero = Math.max(logMillisAtZero, millis - slowMillis());
  }

  private long slowMillis() {
    long nanos = attempts.environment.nanos();
    return (nanos - nanos / ClockReport.SLOWER) / 1_000_000;
  }

  /** Returns a time that the log has reached, even if it runs slower to let its clocks catch up. */
  long logMillis() {
    return logMillisAtZero + slowMillis();
  }

  /**
   * Reads the clock of calls. Log time alone would not do, because it stands still in a leader
   * whose machine is suspended.
   */
  long nowMillis() {
    return Math.max(attempts.environment.wallClockMillis(), logMillis());
  }

  long partition() {
    return leader.partition();
  }

  boolean isOfNode() {
    return leader.isOfNode();
  }

  boolean maySweep() {
    return maySweep;
  }

  boolean isStopping() {
    return leader.isOfNode() && attempts.nodeStops();
  }

  boolean hasStopped() {
    return leader.isOfNode() && attempts.nodeHasStopped();
  }

  Cause obstacle(String kind) {
    if (leader.isSwitchedOff()) {
      return Cause.SWITCHED_OFF;
    } else if (!leader.isOfNode()) {
      return Cause.NONE;
    }
    return attempts.holdsNode() ? Cause.HELD : attempts.isPaused(kind) ? Cause.PAUSED : Cause.NONE;
  }

  /** Runs the handler on the calling thread. */
  CompletionStage<?> attempt(StoredCall call) throws Exception {
    CallKind kind = Objects.requireNonNull(kindOf(call.call().kind()));
    return kind.handler().start(call.call(), kind.decode(call.request()));
  }

  /** Throws if the command could never be stored. */
  Letter outcomeOf(PendingCall call, @Nullable Object command) {
    Letter outcome = CallOutcome.of(call, command, leader.commands(), leader.values());
    if (outcome.weight() > leader.maxEntryBytes()) {
      throw new CodecException(
          "the outcome of a call weighs %s bytes, but raft-actors.partition.max-entry-bytes is %s"
              .formatted(outcome.weight(), leader.maxEntryBytes()));
    }
    return outcome;
  }
}
