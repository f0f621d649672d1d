package org.raftactors.testkit.internal.actors;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ThreadFactory;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The only place where anything runs: what dispatchers want executed waits here until the thread of
 * the simulation draws it, and time stands still unless that thread moves it.
 *
 * <p>States: open, while the actor system starts or stops, which both wait for actors: then a
 * thread of this object's runs the tasks, and no time passes; owned by the thread of a run, when a
 * task from any other thread means that the run cannot be repeated; closed.
 *
 * <p>Internal: it is public only for the simulation of whole nodes.
 */
public final class EventLoop {

  /** Something to happen at a time; may be called off. */
  public static final class Timer {
    private final Runnable action;
    private boolean over;

    private Timer(Runnable action) {
      this.action = action;
    }

    /** Tells if it was still to happen, and now is not. */
    public boolean cancel() {
      boolean cancelled = !over;
      over = true;
      return cancelled;
    }

    public boolean isOver() {
      return over;
    }
  }

  private record Task(String lane, Runnable runnable) {}

  private EventQueue<Timer> timers = new EventQueue<>();
  private final List<Task> runnable = new ArrayList<>();
  private final Map<String, List<Task>> held = new HashMap<>();
  private final Set<String> paused = new HashSet<>();
  private long now;
  private long executed;
  private RandomGenerator order = new SplittableRandom(0);
  private long maxTaskNanos;
  private volatile @Nullable Thread owner;
  private volatile @Nullable Thread guest;
  private @Nullable String intruder;
  private boolean idle;
  private boolean closed;

  /**
   * An open one.
   *
   * @param threads makes the thread that runs tasks while the loop is open
   */
  EventLoop(ThreadFactory threads) {
    Thread thread = threads.newThread(this::runWhileOpen);
    thread.setDaemon(true);
    thread.start();
  }

  /**
   * Creates a loop for a single run, which the calling thread owns from the start.
   *
   * @param scheduling decides which task runs next
   * @param taskNanos the most virtual time that a task takes
   */
  public EventLoop(RandomGenerator scheduling, long taskNanos) {
    order = scheduling;
    maxTaskNanos = taskNanos;
    owner = Thread.currentThread();
  }

  private void runWhileOpen() {
    Runnable task = awaitTask();
    while (task != null) {
      task.run();
      task = awaitTask();
    }
  }

  private synchronized @Nullable Runnable awaitTask() {
    try {
      while (!closed && (owner != null || runnable.isEmpty())) {
        idle = true;
        notifyAll();
        wait();
      }
      idle = false;
      return takeTask();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return null;
    }
  }

  /** Virtual nanoseconds since the start of the run. */
  public synchronized long now() {
    return now;
  }

  /** The number of tasks and timers of the run that have been executed. */
  public long executed() {
    return executed;
  }

  /** The thread of a run waits for another one, whose turn it is; null if that is over. */
  synchronized void lendTo(@Nullable Thread other) {
    guest = other;
  }

  /** Tells whether the calling thread is executing a run. */
  boolean runsOnThisThread() {
    return Thread.currentThread() == owner || Thread.currentThread() == guest;
  }

  /** Which thread has disturbed the run, null if none. */
  public synchronized @Nullable String intruder() {
    return intruder;
  }

  /**
   * A new run begins, at time 0, on this thread.
   *
   * @param scheduling decides whose turn it is
   * @param taskNanos the most virtual time that a task takes
   */
  synchronized void own(RandomGenerator scheduling, long taskNanos) throws InterruptedException {
    while (!idle || (owner == null && !runnable.isEmpty())) {
      wait();
    }
    if (!runnable.isEmpty() || !held.isEmpty()) {
      throw new IllegalStateException(
          "the run before left " + runnable.size() + " tasks and the lanes " + held.keySet());
    }
    timers = new EventQueue<>();
    paused.clear();
    now = 0;
    executed = 0;
    order = scheduling;
    maxTaskNanos = taskNanos;
    intruder = null;
    owner = Thread.currentThread();
  }

  /** The run is over: other threads may hand in tasks again. */
  synchronized void open() {
    owner = null;
    notifyAll();
  }

  /** Runs the tasks that are still handed in, then nothing more. */
  synchronized void close() {
    closed = true;
    notifyAll();
  }

  /** Hands in a task of a dispatcher. */
  public synchronized void execute(String lane, Runnable task) {
    noteIntruder();
    if (paused.contains(lane)) {
      held.computeIfAbsent(lane, l -> new ArrayList<>()).add(new Task(lane, task));
    } else {
      runnable.add(new Task(lane, task));
    }
    if (owner == null) {
      notifyAll();
    }
  }

  private void noteIntruder() {
    Thread thread = Thread.currentThread();
    if (owner != null && owner != thread && guest != thread && intruder == null) {
      intruder = thread.getName() + " at " + Arrays.toString(thread.getStackTrace());
    }
  }

  /** From now on nothing of this lane runs. What its timers hand in waits. */
  synchronized void pause(String lane) {
    if (paused.add(lane)) {
      List<Task> waiting = new ArrayList<>();
      runnable.removeIf(task -> task.lane().equals(lane) && waiting.add(task));
      if (!waiting.isEmpty()) {
        held.put(lane, waiting);
      }
    }
  }

  /** The lane runs again, with everything that has gathered. */
  synchronized void resume(String lane) {
    paused.remove(lane);
    List<Task> waiting = held.remove(lane);
    if (waiting != null) {
      runnable.addAll(waiting);
    }
  }

  /** The lane runs again, but some of what has gathered waits for {@link #resume}. */
  synchronized void resumeInPart(String lane) {
    List<Task> waiting = held.get(lane);
    if (paused.remove(lane) && waiting != null) {
      waiting.removeIf(task -> order.nextInt(3) > 0 && runnable.add(task));
    }
  }

  /** Lets something happen on the simulation's thread. */
  public synchronized Timer after(long nanos, Runnable action) {
    noteIntruder();
    Timer timer = new Timer(action);
    timers.add(Math.addExact(now, Math.max(0, nanos)), timer);
    return timer;
  }

  /**
   * Runs until a condition holds, which is looked at after each step.
   *
   * @param untilNanos the virtual time at which to give up
   * @return true if it holds
   */
  public boolean runUntil(BooleanSupplier condition, long untilNanos) {
    while (!condition.getAsBoolean()) {
      if (now() > untilNanos || !step()) {
        return false;
      }
    }
    return true;
  }

  /** Runs what can run without time passing by itself. */
  void drain() {
    Runnable task = takeTask();
    while (task != null) {
      run(task);
      task = takeTask();
    }
  }

  private boolean step() {
    Runnable task = takeTask();
    if (task != null) {
      run(task);
      return true;
    }
    return fireNext(Long.MAX_VALUE);
  }

  private synchronized @Nullable Runnable takeTask() {
    int size = runnable.size();
    if (size == 0) {
      return null;
    }
    int drawn = size == 1 ? 0 : order.nextInt(size);
    Task task = runnable.get(drawn);
    Task last = runnable.remove(size - 1);
    if (drawn < size - 1) {
      runnable.set(drawn, last);
    }
    return task.runnable();
  }

  private void run(Runnable task) {
    task.run();
    executed++;
    if (maxTaskNanos > 0) {
      synchronized (this) {
        now += order.nextLong(maxTaskNanos + 1);
      }
    }
    boolean fired = true;
    while (fired) {
      fired = fireNext(now());
    }
  }

  /** Fires the next timer that is due by a time, and returns whether there was such a timer. */
  private boolean fireNext(long until) {
    Timer timer = takeTimer(until);
    if (timer == null) {
      return false;
    }
    timer.action.run();
    executed++;
    return true;
  }

  /** Skips cancelled timers, and moves the time to the timer that it returns. */
  private synchronized @Nullable Timer takeTimer(long until) {
    for (var next = timers.takeDue(until); next != null; next = timers.takeDue(until)) {
      if (next.event().cancel()) {
        now = Math.max(now, next.time());
        return next.event();
      }
    }
    return null;
  }
}
