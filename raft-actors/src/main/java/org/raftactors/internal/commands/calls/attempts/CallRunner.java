package org.raftactors.internal.commands.calls.attempts;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.raftactors.internal.commands.calls.CallKind;
import org.raftactors.internal.commands.calls.attempts.KindStatus.Cause;
import org.raftactors.internal.core.post.Letter;
import org.raftactors.internal.support.process.Stages;
import org.raftactors.internal.support.process.TestClock;
import org.raftactors.internal.support.tracing.Tracing;

/**
 * Runs the attempts of one kind of call on a node, in the order of its {@link CallSchedule}. It has
 * a thread for each handler that is running, and one timer. Thread-safe. No code of the application
 * runs under its lock.
 */
final class CallRunner {

  private static final long NEVER = Long.MAX_VALUE;

  /** An attempt that goes on after its interruption keeps its place for so long. */
  private static final long PATIENCE_NANOS = Duration.ofMinutes(1).toNanos();

  private static final int MOST_ABANDONED_THREADS = 128;

  /** A test's clock waits so long in real time for an attempt, which may hang on purpose. */
  private static final Duration HOLDS_TEST_CLOCK = Duration.ofSeconds(2);

  /** A kind without a handler has no places. */
  record Limits(String kind, int places, Duration timeout, long spacingNanos) {
    static Limits of(CallKind kind) {
      return new Limits(kind.name(), kind.places(), kind.timeout(), kind.spacingNanos());
    }
  }

  private final Limits limits;
  private final CallEnvironment environment;
  private final @Nullable TestClock testClock;
  private final Attempts attempts;
  private final CallSchedule schedule;
  private final ArrayDeque<CompletableFuture<Boolean>> idle = new ArrayDeque<>();

  /**
   * A thread is on its way to take a job. It calls the next thread if more jobs wait, so quick
   * handlers need few threads.
   */
  private boolean isThreadComing;

  /** No running attempt has to be interrupted or abandoned before this time. */
  private long nextEnd = NEVER;

  private int abandonedThreads;
  private long timerAt = NEVER;
  private Runnable cancelTimer = () -> {};
  private boolean isClosed;
  private long succeeded;
  private long failed;
  private long timedOut;

  CallRunner(Limits limits, Attempts attempts) {
    this.attempts = attempts;
    this.limits = limits;
    this.environment = attempts.environment;
    this.testClock = environment.testClock();
    this.schedule = new CallSchedule(limits, attempts);
  }

  boolean hasHandler() {
    return limits.places() > 0;
  }

  /** Runs a step under the lock, and then starts whatever it has made possible. */
  synchronized void change(Consumer<CallSchedule> step) {
    step.accept(schedule);
    proceed();
  }

  /** Runs a step under the lock. A call of {@link #change} must follow if the step adds work. */
  synchronized void note(Consumer<CallSchedule> step) {
    step.accept(schedule);
  }

  /** The same for a step with a result. */
  synchronized <T extends @Nullable Object> T ask(Function<CallSchedule, T> step) {
    return step.apply(schedule);
  }

  private void proceed() {
    if (isClosed) {
      return;
    }
    wakeAt(Math.min(nextEnd, schedule.advance(environment.nanos())));
    if (!isThreadComing && schedule.hasWork()) {
      CompletableFuture<Boolean> woken = idle.pollLast();
      isThreadComing = true;
      if (woken != null) {
        woken.complete(true);
      } else {
        Worker worker = new Worker();
        worker.interruption = startThread(worker);
        isThreadComing = worker.interruption != null;
      }
    }
    if (testClock != null) {
      testClock.work().note(this, isThreadComing || schedule.awaitsPartitions());
    }
  }

  private void holdTestClock(Job job) {
    if (testClock != null) {
      testClock.work().noteBusy(job, HOLDS_TEST_CLOCK);
    }
  }

  private @Nullable Runnable startThread(Runnable work) {
    try {
      return environment.startThread("raft-call-" + limits.kind(), work);
    } catch (OutOfMemoryError noThread) {
      CallLog.hasNoThread(limits.kind(), noThread);
      return null; // The next review tries again.
    }
  }

  private void wakeAt(long time) {
    if (time < timerAt && !isClosed) {
      cancelTimer.run();
      timerAt = time;
      cancelTimer = environment.after(time - environment.nanos(), () -> onTimer(time));
    }
  }

  private synchronized void onTimer(long time) {
    if (time == timerAt) {
      timerAt = NEVER;
      long now = environment.nanos();
      if (nextEnd <= now) {
        endOverdue(now);
      }
      proceed();
    }
  }

  private void endOverdue(long now) {
    interrupt(job -> job.until <= now, job -> CallLog.endOfTime(job, limits.timeout()));
    nextEnd = NEVER;
    for (Job job : List.copyOf(schedule.places.running())) {
      if (job.until > now || !abandon(job, now)) {
        nextEnd = Math.min(nextEnd, job.until);
      }
    }
  }

  /** The attempts keep their places until they end, or until they are abandoned. */
  synchronized void interrupt(Predicate<Job> which, Function<Job, String> reason) {
    for (Job job : List.copyOf(schedule.places.running())) {
      if (!job.hasTimedOut && which.test(job)) {
        job.hasTimedOut = true;
        job.until = environment.nanos() + PATIENCE_NANOS;
        timedOut++;
        holdTestClock(job);
        schedule.noteTrouble(job, Cause.TIMING_OUT, "");
        CallLog.isInterrupted(job, reason.apply(job));
        if (job.interruption != null) {
          job.interruption.run();
        } else if (job.cancellation != null) {
          // Cancelling runs the stage's dependents, which belong to the application and may block.
          var unused = startThread(job.cancellation);
        }
      }
    }
  }

  /** Frees the place of an attempt that does not end. Returns false if it has to keep it. */
  private boolean abandon(Job job, long now) {
    if (job.isHanging() && abandonedThreads == MOST_ABANDONED_THREADS) {
      job.until = now + PATIENCE_NANOS;
      CallLog.hasTooManyThreads(limits.kind(), abandonedThreads);
      return false;
    }
    job.isAbandoned = job.isHanging();
    abandonedThreads += job.isAbandoned ? 1 : 0;
    CallLog.isAbandoned(job);
    schedule.failed(job);
    return true;
  }

  private final class Worker implements Runnable {
    @Nullable Runnable interruption;

    @Override
    public void run() {
      boolean wasCalled = true;
      while (true) {
        CompletableFuture<Boolean> woken = new CompletableFuture<>();
        Job job = take(wasCalled, woken);
        wasCalled = job == null;
        if (job != null) {
          attempt(job);
        } else if (!waitFor(woken)) {
          return;
        }
      }
    }

    private @Nullable Job take(boolean wasCalled, CompletableFuture<Boolean> woken) {
      synchronized (CallRunner.this) {
        isThreadComing &= !wasCalled;
        Job job = isClosed ? null : schedule.start();
        if (job != null) {
          long millisLeft = job.stored.deadlineMillis() - job.queue.sweep.nowMillis();
          long nanos =
              Math.min(
                  TimeUnit.NANOSECONDS.convert(limits.timeout()),
                  TimeUnit.MILLISECONDS.toNanos(millisLeft));
          job.until = environment.nanos() + Math.min(nanos, NEVER / 4);
          job.runsUntilDeadline = millisLeft < limits.timeout().toMillis();
          job.interruption = Objects.requireNonNull(interruption);
          job.cancellation = null;
          holdTestClock(job);
          nextEnd = Math.min(nextEnd, job.until);
        } else if (isClosed) {
          woken.complete(false);
        } else {
          idle.add(woken);
        }
        proceed();
        return job;
      }
    }

    @SuppressWarnings("ReferenceEquality")
    private boolean waitFor(CompletableFuture<Boolean> woken) {
      environment.idle(woken);
      synchronized (CallRunner.this) {
        if (!woken.isDone()) {
          idle.removeIf(each -> each == woken);
        }
        return woken.getNow(false);
      }
    }
  }

  /** Whatever a handler throws fails only its attempt, because no state depends on it. */
  private void attempt(Job job) {
    Tracing.Span span =
        attempts.tracing.attempt(job.stored.trace(), job.call.kind(), job.call.id());
    CompletionStage<?> stage;
    try {
      stage = job.queue.sweep.attempt(job.stored);
    } catch (Throwable e) {
      stage = CompletableFuture.failedStage(e);
    }
    CompletionStage<?> returned = stage;
    boolean isLate;
    synchronized (this) {
      job.interruption = null;
      job.cancellation = () -> Stages.cancel(returned);
      isLate = job.hasTimedOut;
      abandonedThreads -= job.isAbandoned ? 1 : 0;
    }
    Thread.interrupted(); // It was meant for this attempt, and none can follow now.
    span.leave();
    try {
      var unused =
          stage.whenComplete(
              (command, failure) ->
                  attempts.tracing.ofNoRequest().run(() -> end(job, span, command, failure)));
    } catch (Throwable e) {
      end(job, span, null, e);
    }
    if (isLate) {
      Stages.cancel(stage);
    }
  }

  private void end(
      Job job, Tracing.Span span, @Nullable Object command, @Nullable Throwable failure) {
    conclude(job, span, command, failure);
    TestClock.note(testClock, job, false);
  }

  private void conclude(
      Job job, Tracing.Span span, @Nullable Object command, @Nullable Throwable failure) {
    if (failure != null) {
      span.end(failure);
      fail(job, Objects.requireNonNull(Stages.cause(failure)), CallLog::hasFailed);
      return;
    }
    Letter outcome;
    try {
      outcome = job.queue.sweep.outcomeOf(job.call, command).traced(span.trace());
    } catch (Throwable e) {
      span.end(e);
      fail(job, e, CallLog::hasBadOutcome);
      return;
    }
    span.end(null);
    if (accept(job, outcome)) {
      job.queue.sweep.outcomes.add(outcome, () -> change(any -> schedule.hasArrived(job, outcome)));
    }
  }

  /** Returns false after an interruption or a stop, either of which may have caused the outcome. */
  private synchronized boolean accept(Job job, Letter outcome) {
    if (job.hasTimedOut || isClosed || job.queue.sweep.hasStopped()) {
      schedule.failed(job);
      proceed();
      return false;
    }
    succeeded++;
    schedule.succeeded(job, outcome);
    proceed();
    return true;
  }

  private void fail(Job job, Throwable failure, BiConsumer<Job, Throwable> log) {
    synchronized (this) {
      boolean isNews = !job.hasTimedOut;
      if (isNews) {
        failed++;
        schedule.noteTrouble(job, Cause.FAILING, failure.getClass().getName());
      }
      schedule.failed(job);
      proceed();
      if (!isNews) {
        return;
      }
    }
    log.accept(job, failure);
  }

  /** Tells whether such an attempt is running, or has an outcome on its way. */
  synchronized boolean isBusyWith(Predicate<Job> which) {
    return !schedule.select(job -> job.line == null && which.test(job)).isEmpty();
  }

  synchronized void close() {
    isClosed = true;
    cancelTimer.run();
    interrupt(job -> true, job -> "its actor system stops");
    idle.forEach(woken -> woken.complete(false));
    idle.clear();
  }

  synchronized KindStatus status() {
    return new KindStatus(
        limits.kind(),
        hasHandler(),
        succeeded,
        failed,
        timedOut,
        schedule.places.running().size(),
        attempts.isPaused(limits.kind()),
        schedule.failures.onlyFails(environment.nanos())
            || abandonedThreads == MOST_ABANDONED_THREADS,
        schedule.waiting());
  }
}
