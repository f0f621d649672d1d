package org.raftactors.cluster.nodesim.process;

import ch.qos.logback.classic.spi.ThrowableProxy;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.raftactors.internal.core.step.StepBound;
import org.raftactors.testkit.internal.actors.EventLoop;
import org.raftactors.testkit.internal.actors.Randoms;
import org.raftactors.testkit.internal.actors.SlicedTask;

/**
 * The time, the randomness and the trace of one run. Everything in a run happens on the thread that
 * created its world, or on a thread for which that thread waits.
 */
public final class World implements AutoCloseable {

  /** The longest virtual time that one task takes. */
  private static final long TASK_NANOS = 20_000;

  private final Randoms randoms;
  private final EventLoop loop;
  private final Trace trace;
  private final CapturedLog log;
  private final List<SlicedTask> blocked = new ArrayList<>();
  private final Map<String, Long> counters = new TreeMap<>();
  private final ClassLoader loaderBefore = Thread.currentThread().getContextClassLoader();
  private @Nullable SimulatedProcess current;
  private @Nullable Violation violation;
  private Heap.@Nullable Judge heapJudge;
  private Consumer<SimulatedProcess> preparation = process -> {};

  /** Begins a run at time zero, and captures the log of this JVM until the world is closed. */
  public World(long seed) {
    randoms = new Randoms(seed);
    loop = new EventLoop(randoms.of("order of tasks"), TASK_NANOS);
    trace = new Trace(loop::now);
    log = new CapturedLog(trace, () -> current == null ? "" : current.name());
    Thread.currentThread().setContextClassLoader(SimulatedSystems.WITHOUT_MANIFESTS);
  }

  /** Returns the virtual nanoseconds since the run began. */
  public long now() {
    return loop.now();
  }

  /** Returns a new generator, which depends only on the seed and on the name of the concern. */
  public RandomGenerator random(String concern) {
    return randoms.of(concern);
  }

  public Trace trace() {
    return trace;
  }

  /** Runs an action later, outside of any process, so that no fault can delay the action. */
  public EventLoop.Timer after(long nanos, Runnable action) {
    return loop.after(nanos, action);
  }

  public EventLoop.Timer after(Duration delay, Runnable action) {
    return after(delay.toNanos(), action);
  }

  /** Runs an action at a fixed interval until the run ends. */
  public void every(Duration interval, Runnable action) {
    after(
        interval,
        () -> {
          action.run();
          every(interval, action);
        });
  }

  /**
   * Runs the simulation until a condition holds. The condition is checked after each task, so it
   * must be cheap.
   *
   * @return false if the time has passed first
   * @throws Violation as soon as a judge has reported one
   */
  public boolean runUntil(BooleanSupplier condition, Duration within) {
    boolean[] over = {false};
    EventLoop.Timer end = after(within, () -> over[0] = true);
    loop.runUntil(() -> violation != null || over[0] || condition.getAsBoolean(), Long.MAX_VALUE);
    end.cancel();
    String intruder = loop.intruder();
    if (intruder != null) {
      fail("simulation", "a thread that the simulation does not control took part: " + intruder);
    }
    if (violation != null) {
      throw violation;
    }
    return condition.getAsBoolean();
  }

  public void runFor(Duration duration) {
    runUntil(() -> false, duration);
  }

  /**
   * Ends the run after the current task. A judge calls this instead of throwing, because the
   * product might catch the exception.
   */
  public void fail(String judge, String message) {
    if (violation == null) {
      violation = new Violation(judge, message);
      trace.add("VIOLATION", violation.getMessage());
    }
  }

  /** Returns the violation for an exception that has escaped from a task. */
  public Violation unexpected(Throwable thrown) {
    fail("exceptions", ThrowableProxyUtil.asString(new ThrowableProxy(thrown)));
    return Objects.requireNonNull(violation);
  }

  /** Counts an event, so that tests can show which situations their schedules have reached. */
  public void count(String event) {
    counters.merge(event, 1L, Long::sum);
  }

  public Map<String, Long> counters() {
    return counters;
  }

  /** Returns the number of tasks and timers that have run. */
  public long tasks() {
    return loop.executed();
  }

  /** Sets the code that gets each new process before that process starts its actor system. */
  public void prepareProcesses(Consumer<SimulatedProcess> code) {
    preparation = code;
  }

  /** Gives each further process the heap that a judge demands, and lets the judge sample it. */
  public void judgeHeaps(Heap.Judge judge) {
    heapJudge = judge;
  }

  Heap.@Nullable Judge heapJudge() {
    return heapJudge;
  }

  void prepare(SimulatedProcess process) {
    preparation.accept(process);
  }

  EventLoop loop() {
    return loop;
  }

  void runIn(SimulatedProcess process, Runnable task) {
    SimulatedProcess before = current;
    current = process;
    try {
      task.run();
    } finally {
      current = before;
    }
  }

  /** Remembers a task that has a thread, so that the thread is released when the run ends. */
  void unwindAtTheEnd(SlicedTask task) {
    blocked.removeIf(SlicedTask::isOver);
    blocked.add(task);
  }

  @Override
  public void close() {
    trace.close();
    try {
      for (SlicedTask task : List.copyOf(blocked)) {
        try {
          task.unwind();
        } catch (RuntimeException | AssertionError expected) {
          // The run is over, and cleaning up a killed process may fail.
        }
      }
    } finally {
      StepBound.lowerAll(null);
      log.close();
      Thread.currentThread().setContextClassLoader(loaderBefore);
    }
  }
}
