package org.raftactors.internal.support.loop;

import java.io.IOException;
import java.nio.channels.SelectableChannel;
import java.nio.channels.Selector;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.pekko.actor.ActorSystem;
import org.jspecify.annotations.Nullable;

/**
 * A group of {@link Loop}s, and the rules that assign work to them. Thread-safe.
 *
 * <p>A socket stays with the loop that had the fewest sockets. A mailbox has no fixed loop. It runs
 * on the loop that wakes it, so a message goes from its socket to its answer on one thread, however
 * many loops there are. If another thread wakes the mailbox, its hash chooses the loop. A loop that
 * cannot finish its tasks in a millisecond shares them with the loops that sleep.
 */
public final class Loops {

  /**
   * The loops that read the links of each actor system. Pekko gives an executor no access to its
   * actor system, so the system's settings stand for it. An entry is removed when its loops stop.
   */
  private static final Map<ActorSystem.Settings, Loops> FOR_LINKS = new ConcurrentHashMap<>();

  /** Is set while a thread that is on no loop runs {@link #writeTogether}. */
  private static final ThreadLocal<@Nullable Set<Runnable>> HELD_WRITES = new ThreadLocal<>();

  private final List<Loop> loops = new CopyOnWriteArrayList<>();
  private final CountDownLatch running;

  /** Starts the given number of loops, which must be at least 1. */
  public Loops(int count, ThreadFactory threads) throws IOException {
    running = new CountDownLatch(count);
    try {
      while (loops.size() < count) {
        loops.add(new Loop(loops, running, threads));
      }
    } catch (IOException | RuntimeException | Error e) {
      loops.forEach(Loop::stop);
      throw e;
    }
  }

  /** Lets these loops read the links that an actor system accepts from now on. */
  public void offerToLinks(ActorSystem.Settings system) {
    FOR_LINKS.put(system, this);
  }

  /** Returns the running loops that were offered to the links of an actor system, or null. */
  public static @Nullable Loops offeredToLinks(ActorSystem.Settings system) {
    return FOR_LINKS.get(system);
  }

  /** Tells whether the caller runs on a loop. */
  public static boolean isOnLoop() {
    return Loop.current() != null;
  }

  /** Tells whether the caller's loop would get no new thread if the caller hung. */
  public static boolean isOnLastThread() {
    Loop own = Loop.current();
    return own != null && own.isOutOfThreads();
  }

  /**
   * Runs a write once at the end of the caller's round, however often the round asks for it. If the
   * caller is in no round, the write runs at once.
   *
   * @param write does not block, and is thread-safe
   */
  public static void writeAfterRound(Runnable write) {
    Loop own = Loop.current();
    Set<Runnable> held = own == null ? HELD_WRITES.get() : null;
    if (held != null) {
      held.add(write);
    } else if (own == null || !own.offerWrite(write)) {
      write.run();
    }
  }

  /**
   * Makes some work a round of its own on a thread that is on no loop. The messages of several
   * partitions to one node then share a write, and arrive in time to share a sync.
   *
   * @param work must not block, or run code of the application
   */
  public static <T> T writeTogether(Supplier<T> work) {
    if (HELD_WRITES.get() != null) {
      return work.get();
    }
    Set<Runnable> held = new LinkedHashSet<>();
    HELD_WRITES.set(held);
    try {
      return work.get();
    } finally {
      HELD_WRITES.set(null);
      held.forEach(Runnable::run);
    }
  }

  /**
   * Runs a sync once at the end of the caller's round, after the round's writes to sockets. The
   * other nodes therefore work on the round's messages during the sync.
   *
   * @param sync is thread-safe, and should block only if {@link #hasTimeToSync} says so
   * @return false if the sync will not run, because the caller is on no running loop
   */
  public static boolean syncAfterRound(Runnable sync) {
    Loop own = Loop.current();
    return own != null && own.offerSync(sync);
  }

  /**
   * Tells whether few tasks wait for the caller's loop, and the loop survives a hanging sync. What
   * arrives during the sync shares the next round, so a busy loop makes larger batches.
   */
  public static boolean hasTimeToSync() {
    Loop own = Loop.current();
    return own != null && !own.hasBacklog() && !own.isOutOfThreads();
  }

  /**
   * Runs a task on a loop.
   *
   * @param hash chooses the loop if the caller is on none of these loops
   * @throws RejectedExecutionException if the loops were stopped
   */
  public void execute(int hash, Runnable task) {
    offer(hash, task, false);
  }

  /**
   * Runs a task as {@link #execute} does, but lets the other tasks overtake it. However many such
   * tasks wait, they leave half of a loop's time to the other tasks.
   */
  public void executeForApplication(int hash, Runnable task) {
    offer(hash, task, true);
  }

  private void offer(int hash, Runnable task, boolean ofApplication) {
    Loop own = Loop.current();
    Loop chosen =
        own != null && own.isIn(loops) ? own : loops.get(Math.floorMod(hash, loops.size()));
    if (!chosen.offer(task, ofApplication)) {
      throw new RejectedExecutionException("the loops were stopped");
    }
  }

  /**
   * Lets a loop read a non-blocking socket, until the socket is closed or the loops end.
   *
   * @return the selector, which must be woken to complete a closing by another thread
   * @throws IOException if the socket is closed, or the loops have ended
   */
  public Selector watch(SelectableChannel channel, SocketReader reader) throws IOException {
    return Collections.min(loops, Comparator.comparingInt(Loop::sockets)).watch(channel, reader);
  }

  /**
   * Gives each loop that is in the same turn as at the last call to a new thread. Only one thread
   * may call this.
   *
   * @return true if a thread was started
   */
  public boolean rescue() {
    boolean any = false;
    for (Loop loop : loops) {
      any |= loop.rescue();
    }
    return any;
  }

  /** Tells whether a turn that caused a rescue has not returned yet. */
  public boolean hasHangingTurns() {
    return loops.stream().anyMatch(Loop::hasExtraThreads);
  }

  /** Lets the loops run the tasks that they have accepted, close their sockets, and end. */
  public void stop() {
    FOR_LINKS.values().remove(this);
    loops.forEach(Loop::stop);
  }

  /** Returns true when all loops have ended, or false after the given time. */
  public boolean awaitEnd(long nanos) throws InterruptedException {
    return running.await(nanos, TimeUnit.NANOSECONDS);
  }
}
