package org.raftactors.cluster.nodesim.process;

import com.typesafe.config.Config;
import java.nio.file.FileSystem;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.random.RandomGenerator;
import org.apache.pekko.actor.setup.Setup;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.raftactors.internal.support.process.ProcessEnvironment;
import org.raftactors.testkit.internal.actors.EventLoop;
import org.raftactors.testkit.internal.actors.SlicedTask;

/**
 * One run of a JVM on a simulated machine. Its tasks and timers wait in the event loop of the
 * world. A pause holds them back, and a kill drops them, so that no shutdown code runs.
 */
public final class SimulatedProcess extends ProcessEnvironment implements Executor {

  /** Keeps the times of timers that are meant to fire never from overflowing. */
  private static final long LONGEST_DELAY = Long.MAX_VALUE / 8;

  /** A task that runs when the monotonic clock of the machine has reached a reading. */
  public final class Timer {
    private final long due;
    private final Runnable task;
    private EventLoop.Timer armed;
    private boolean over;

    private Timer(long due, Runnable task) {
      this.due = due;
      this.task = task;
      this.armed = world.after(clock.until(due), this::fire);
      heap.hold(this, task);
    }

    private void fire() {
      if (!alive || over) {
        return;
      }
      if (paused) {
        held.add(this::fire);
      } else if (clock.nanos() < due) {
        armed = world.after(clock.until(due), this::fire);
      } else {
        over = true;
        heap.release(this);
        world.runIn(SimulatedProcess.this, task);
      }
    }

    /** Cancels the task, and tells whether the task was still to run. */
    public boolean cancel() {
      boolean pending = !over;
      over = true;
      heap.release(this);
      armed.cancel();
      return pending;
    }
  }

  private final World world;
  private final String name;
  private final MachineClock clock;
  private final FileSystem files;
  private final RandomGenerator random;
  private final Heap heap;
  private final Spins spins;
  private final List<Runnable> held = new ArrayList<>();
  private final List<Runnable> onEnd = new ArrayList<>();
  private final List<Setup> setups = new ArrayList<>(List.of(asSetup()));

  /** The end of each pause, by its beginning. A kill begins a pause without an end. */
  private final TreeMap<Long, Long> stops = new TreeMap<>();

  private @Nullable Queue<Runnable> starting;
  private Consumer<Runnable> beforeTask = task -> {};
  private ToLongFunction<Runnable> delays = task -> 0;
  private boolean alive = true;
  private boolean paused;

  /** Starts a process. Its name must be unique in the run, since the name seeds its randomness. */
  public SimulatedProcess(World world, String name, MachineClock clock, FileSystem files) {
    this.world = world;
    this.name = name;
    this.clock = clock;
    this.files = files;
    this.random = world.random("process " + name);
    this.heap = new Heap(this, world.heapJudge());
    this.spins = new Spins(world, name);
    world.prepare(this);
  }

  public World world() {
    return world;
  }

  public String name() {
    return name;
  }

  public Heap heap() {
    return heap;
  }

  public boolean isAlive() {
    return alive;
  }

  /** Tells whether the process is alive and not paused. */
  public boolean isRunning() {
    return alive && !paused;
  }

  /** Adds a setup to each actor system that this process starts from now on. */
  public void install(Setup setup) {
    setups.add(setup);
  }

  List<Setup> setups() {
    return setups;
  }

  /** Registers what the operating system does when the process ends, such as releasing a lock. */
  public void onEnd(Runnable action) {
    onEnd.add(action);
  }

  /** Ends the process at once. */
  public void kill() {
    if (alive) {
      alive = false;
      stops.put(world.now(), Long.MAX_VALUE);
      held.clear();
      onEnd.forEach(Runnable::run);
    }
  }

  /** Returns the virtual time between two moments in which the process was not paused or dead. */
  public long nanosRun(long from, long to) {
    long run = 0;
    long since = from;
    for (var stop : stops.headMap(to).entrySet()) {
      run += Math.max(0, stop.getKey() - since);
      since = Math.max(since, stop.getValue());
    }
    return run + Math.max(0, to - since);
  }

  public void pause() {
    if (isRunning()) {
      stops.put(world.now(), Long.MAX_VALUE);
    }
    paused = true;
  }

  /** Notes that a message has arrived. The work for the backlog of a pause is no spin. */
  public void receives() {
    if (paused) {
      spins.allowATask();
    }
  }

  public void resume() {
    if (alive && paused) {
      stops.put(stops.lastKey(), world.now());
    }
    paused = false;
    List<Runnable> waiting = List.copyOf(held);
    held.clear();
    waiting.forEach(this::execute);
  }

  /** Runs a task that must not block, at a moment that the seed chooses. */
  @Override
  public void execute(Runnable task) {
    execute(task, task);
  }

  /** The task carries out the work, which decides about the delay. */
  private void execute(Runnable work, Runnable task) {
    if (starting != null) {
      starting.add(task);
    } else if (alive) {
      long delay = delays.applyAsLong(work);
      Runnable submit = () -> world.loop().execute(name, () -> run(task));
      if (delay > 0) {
        world.after(delay, submit);
      } else {
        submit.run();
      }
    }
  }

  /** Lets each further task wait for some nanoseconds, as if its thread were busy. */
  public void delayTasks(ToLongFunction<Runnable> nanos) {
    delays = nanos;
  }

  /** Shows each task to a watcher, which may pause the process before the task runs. */
  public void beforeEachTask(Consumer<Runnable> watcher) {
    beforeTask = watcher;
  }

  private void run(Runnable task) {
    if (isRunning()) {
      beforeTask.accept(task);
    }
    if (alive && paused) {
      held.add(task);
    } else if (alive) {
      heap.runsATask();
      spins.runs(task);
      world.runIn(this, task);
    }
  }

  /** Runs a task that may block, on a thread that runs only while the simulation waits for it. */
  public void executeBlocking(Runnable task) {
    SlicedTask sliced = new SlicedTask(world.loop(), task, this, SlicedTask::goOnLater);
    execute(
        task,
        () -> {
          sliced.goOn();
          if (!sliced.isOver()) {
            world.unwindAtTheEnd(sliced);
          }
        });
  }

  /** Calls blocking code in this process. The future stays incomplete if the process ends first. */
  public <T> CompletableFuture<T> callBlocking(Supplier<T> call) {
    CompletableFuture<T> result = new CompletableFuture<>();
    executeBlocking(
        () -> {
          try {
            result.complete(call.get());
          } catch (RuntimeException e) {
            result.completeExceptionally(e);
          }
        });
    return result;
  }

  /** See {@link MachineClock#leaptMillis}. */
  public long leaptMillis() {
    return clock.leaptMillis();
  }

  /** Runs a task after a delay on the monotonic clock of the machine. */
  public Timer after(long nanos, Runnable task) {
    return new Timer(clock.nanos() + Math.min(Math.max(0, nanos), LONGEST_DELAY), task);
  }

  /**
   * Runs code that waits for actors without this environment, as Pekko does when it starts. The
   * tasks that the code submits are kept for {@link #runStartingTasks}.
   */
  <T> T start(Supplier<T> code) {
    Queue<Runnable> submitted = new ArrayDeque<>();
    starting = submitted;
    try {
      return code.get();
    } finally {
      starting = null;
      submitted.forEach(this::execute);
    }
  }

  void runStartingTasks() {
    while (starting != null && !starting.isEmpty()) {
      starting.remove().run();
    }
  }

  @Override
  public long nanoTime() {
    return clock.nanos();
  }

  @Override
  public long currentTimeMillis() {
    return clock.millis();
  }

  @Override
  public RandomGenerator random() {
    return random;
  }

  @Override
  public RandomGenerator secureRandom() {
    return random;
  }

  @Override
  public CompletableFuture<Void> timer(long delayNanos) {
    CompletableFuture<Void> future = new CompletableFuture<>();
    Timer timer = after(delayNanos, () -> future.complete(null));
    var unused = future.whenComplete((done, cancelled) -> timer.cancel());
    return future;
  }

  /**
   * Only the handlers of calls are interrupted. Other work goes on until it looks whether it should
   * end.
   */
  @Override
  public Runnable startThread(String threadName, Runnable work) {
    if (!threadName.startsWith("raft-call-")) {
      executeBlocking(work);
      return () -> {};
    }
    AtomicReference<@Nullable Thread> running = new AtomicReference<>();
    executeBlocking(
        () -> {
          running.set(Thread.currentThread());
          work.run();
          running.set(null);
        });
    return () -> Optional.ofNullable(running.get()).ifPresent(Thread::interrupt);
  }

  @Override
  public Executor executor() {
    return this;
  }

  @Override
  protected void block(CompletableFuture<?> future) {
    SlicedTask task = SlicedTask.current();
    if (task == null) {
      var misplaced = new IllegalStateException("a task blocks a thread that must not block");
      world.fail("simulation", misplaced + " at " + List.of(misplaced.getStackTrace()));
      throw misplaced;
    }
    // The executor is named because a future from Scala would choose the common pool.
    task.pause(
        self -> {
          var unused = future.whenCompleteAsync((value, e) -> self.goOnLater(), Runnable::run);
        });
  }

  @Override
  public Path path(String path) {
    return files.getPath(path);
  }

  @Override
  public long maxHeapBytes() {
    return heap.maxBytes();
  }

  @Override
  public ActorSystem<Void> newActorSystem(String systemName, Config config) {
    return SimulatedSystems.start(this, systemName, SimulatedSystems.adapt(config), null);
  }

  @Override
  public String toString() {
    return name;
  }
}
