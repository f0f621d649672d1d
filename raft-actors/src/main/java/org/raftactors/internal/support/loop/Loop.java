package org.raftactors.internal.support.loop;

import java.io.IOException;
import java.nio.channels.CancelledKeyException;
import java.nio.channels.SelectableChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.util.Iterator;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.raftactors.internal.support.loop.SocketReader.Next;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Works in rounds. A round reads each ready socket once, runs waiting tasks for about a
 * millisecond, and then makes the writes and syncs that these steps have asked for. Without work,
 * the loop sleeps in its selector. While many replicas wait for their turn, a round runs tasks for
 * up to ten milliseconds. Their messages wait that long anyway, and more of them share each write
 * and each sync.
 *
 * <p>Tasks that run code of the application wait in a queue of their own. While both queues have
 * tasks, each queue gets half of the time. So heartbeats do not wait for all state machines.
 *
 * <p>One thread owns the loop. Each read, task, write and sync is a <i>turn</i>, and the owner can
 * change only during a turn. The thread whose turn returns and a thread that {@link #rescue} has
 * started both try to count the turn as ended. The winner owns the loop, and the loser ends. A new
 * owner leaves a socket alone until its hanging read has returned, so two threads are never in the
 * same reader. A replaced thread may still add tasks and writes, as any thread may.
 */
final class Loop {

  /** The time after which a slice of a round begins no further turn. */
  private static final long SLICE_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

  /** While more tasks than this wait, a round gets a further slice, and makes no sync itself. */
  static final int BACKLOG = 32;

  /** The time after which a round begins no further slice. */
  private static final long LONGEST_ROUND_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  /** The most time by which the turns of one queue count as being ahead of the other queue. */
  private static final long MAX_LEAD = TimeUnit.MILLISECONDS.toNanos(50);

  private static final long LATER_MILLIS = 5;

  /** The most threads that a loop has besides its owner. */
  static final int MAX_HANGING = 128;

  private static final Logger logger = LoggerFactory.getLogger(Loop.class);
  private static final ThreadLocal<@Nullable Loop> CURRENT = new ThreadLocal<>();

  private final List<Loop> group;
  private final CountDownLatch running;
  private final ThreadFactory threads;
  private final Selector selector;
  private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
  private final Queue<Runnable> applicationTasks = new ConcurrentLinkedQueue<>();
  private final Queue<Runnable> writes = new ConcurrentLinkedQueue<>();
  private final Queue<Runnable> syncs = new ConcurrentLinkedQueue<>();

  /** The sockets that the next round reads, whatever the selector says. */
  private final Set<SelectionKey> due = ConcurrentHashMap.newKeySet();

  private final Consumer<SelectionKey> markDue = due::add;

  /** Set before the owner's last look for work. Whoever adds work and clears it wakes the owner. */
  private final AtomicBoolean sleeps = new AtomicBoolean();

  /** Counts the beginnings and ends of turns, so it is odd during a turn. */
  private final AtomicLong turns = new AtomicLong();

  private final AtomicInteger extraThreads = new AtomicInteger();
  private volatile boolean stopped;

  /** Of the owner: true if a reader wants the next round at once. */
  private boolean readsAgain;

  /** Of the owner: the socket that the present turn reads. */
  private @Nullable SelectionKey reading;

  /** Of the owner: the nanoseconds that the application's tasks have had beyond the other tasks. */
  private long lead;

  // Of the caller of rescue.
  private long seenTurn;
  private long rescuedTurn;

  /**
   * Starts a loop.
   *
   * @param group the loops that share their work; the caller adds this loop
   * @param running counted down when this loop ends
   */
  Loop(List<Loop> group, CountDownLatch running, ThreadFactory threads) throws IOException {
    this.group = group;
    this.running = running;
    this.threads = threads;
    this.selector = Selector.open();
    try {
      threads.newThread(this::run).start();
    } catch (RuntimeException | Error e) {
      selector.close();
      throw e;
    }
  }

  /** Returns the loop that the calling thread owns or has owned, or null. */
  static @Nullable Loop current() {
    return CURRENT.get();
  }

  @SuppressWarnings("ReferenceEquality") // equals would compare the loops, for each task
  boolean isIn(List<Loop> loops) {
    return group == loops;
  }

  /** Adds a task. Returns false if the task will not run, because the loop was stopped. */
  boolean offer(Runnable task, boolean ofApplication) {
    queue(ofApplication).add(task);
    wake();
    return !stopped || !queue(ofApplication).remove(task);
  }

  private Queue<Runnable> queue(boolean ofApplication) {
    return ofApplication ? applicationTasks : tasks;
  }

  /** Adds a write to the end of the round, unless it is there. Returns as {@link #offer} does. */
  boolean offerWrite(Runnable write) {
    return offerOnce(writes, write);
  }

  /** Adds a sync after the round's writes, as {@link #offerWrite} adds a write. */
  boolean offerSync(Runnable sync) {
    return offerOnce(syncs, sync);
  }

  private boolean offerOnce(Queue<Runnable> steps, Runnable step) {
    if (!steps.contains(step)) {
      steps.add(step);
    }
    wake();
    return !stopped || !steps.remove(step);
  }

  private void wake() {
    if (sleeps.get() && sleeps.compareAndSet(true, false)) {
      selector.wakeup();
    }
  }

  /** Reads a socket from the next round on. */
  synchronized Selector watch(SelectableChannel channel, SocketReader reader) throws IOException {
    if (!selector.isOpen()) {
      throw new IOException("the loop has ended");
    }
    due.add(channel.register(selector, 0, reader)); // The selector watches it after its first read.
    return selector.wakeup();
  }

  synchronized int sockets() {
    return selector.isOpen() ? selector.keys().size() : 0;
  }

  /**
   * Gives the loop to a new thread if it is in the same turn as at the last call.
   *
   * @return true if a thread was started
   */
  boolean rescue() {
    long turn = turns.get();
    boolean hangs = turn == seenTurn && turn % 2 != 0;
    seenTurn = turn;
    if (!hangs || turn == rescuedTurn || isOutOfThreads()) {
      return false;
    }
    extraThreads.incrementAndGet(); // first, so that the new owner knows whether it is the last
    try {
      threads.newThread(() -> takeOver(turn)).start();
    } catch (OutOfMemoryError e) { // The process may have no further thread now.
      extraThreads.decrementAndGet();
      logger.debug("no thread for a loop whose task hangs", e);
      return false;
    }
    rescuedTurn = turn;
    return true;
  }

  boolean isOutOfThreads() {
    return extraThreads.get() >= MAX_HANGING;
  }

  boolean hasExtraThreads() {
    return extraThreads.get() > 0;
  }

  private void takeOver(long turn) {
    if (endTurn(turn)) {
      SelectionKey hung = reading;
      reading = null;
      if (hung != null) {
        due.remove(hung);
        listen(hung, 0);
      }
      readsAgain = true;
      lead = MAX_LEAD;
      run();
    }
  }

  /** Returns false if the other thread has ended the turn first. The caller must then end. */
  private boolean endTurn(long turn) {
    boolean owns = turns.compareAndSet(turn, turn + 1);
    if (!owns) {
      extraThreads.decrementAndGet();
    }
    return owns;
  }

  /** Lets the loop end when it has run the tasks that it has accepted. */
  void stop() {
    stopped = true;
    selector.wakeup();
  }

  private void run() {
    CURRENT.set(this);
    // These come first, because a replaced thread has left its round without them.
    while (runOnce(writes) && runOnce(syncs)) {
      if (stopped && !hasWork()) {
        end();
        return;
      }
      select();
      if (!readSockets() || !runTasks()) {
        return;
      }
    }
  }

  private boolean hasWork() {
    return !tasks.isEmpty() || !applicationTasks.isEmpty() || !writes.isEmpty() || !syncs.isEmpty();
  }

  private void select() {
    var unused = Thread.interrupted(); // An interrupted thread would never sleep.
    try {
      if (!readsAgain && !hasWork()) {
        sleeps.set(true);
        if (!hasWork() && !stopped) {
          selector.select(markDue, due.isEmpty() ? 0 : LATER_MILLIS);
          return;
        }
      }
      selector.selectNow(markDue);
    } catch (IOException | RuntimeException | Error e) {
      tasks.add(() -> report(e)); // The handler may wait for actors, and only a turn is rescued.
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(LATER_MILLIS));
    } finally {
      sleeps.set(false);
    }
  }

  /** Returns false if another thread has taken the loop over. */
  private boolean readSockets() {
    readsAgain = false;
    for (Iterator<SelectionKey> each = due.iterator(); each.hasNext(); ) {
      SelectionKey key = each.next();
      reading = key;
      long turn = turns.incrementAndGet();
      Next next = read(key);
      if (!endTurn(turn)) {
        offer(() -> readAgain(key), false); // A task runs after the new owner has put it aside.
        return false;
      }
      reading = null;
      listen(key, next == Next.LATER ? 0 : SelectionKey.OP_READ);
      readsAgain |= next == Next.AT_ONCE;
      if (next == Next.WHEN_READABLE) {
        each.remove();
      }
    }
    return true;
  }

  private static Next read(SelectionKey key) {
    SocketReader reader = (SocketReader) key.attachment();
    try {
      return key.isValid() ? reader.read() : Next.WHEN_READABLE;
    } catch (RuntimeException | StackOverflowError e) { // Bytes from outside may be the cause.
      reader.close();
      logger.error("a socket could not be read, and is closed", e);
    } catch (Error e) {
      reader.close();
      report(e);
    }
    return Next.WHEN_READABLE;
  }

  private void readAgain(SelectionKey key) {
    due.add(key);
    selector.wakeup();
  }

  private static void listen(SelectionKey key, int operations) {
    try {
      key.interestOps(operations);
    } catch (CancelledKeyException closed) {
      // The selector drops a closed socket. This is outside a turn, so nothing may be logged.
    }
  }

  /** Returns false if another thread has taken the loop over. */
  private boolean runTasks() {
    long began = System.nanoTime();
    while (runSlice()) {
      if (!hasBacklog(tasks) || System.nanoTime() - began >= LONGEST_ROUND_NANOS) {
        return true;
      }
    }
    return false;
  }

  /** Tells whether more tasks wait than a few busy partitions cause. */
  boolean hasBacklog() {
    return hasBacklog(tasks) || hasBacklog(applicationTasks);
  }

  private static boolean hasBacklog(Queue<Runnable> queue) {
    return !queue.isEmpty() && queue.stream().skip(BACKLOG).findAny().isPresent();
  }

  /** Returns false if another thread has taken the loop over. */
  private boolean runSlice() {
    long began = System.nanoTime();
    long now = began;
    while (now - began < SLICE_NANOS) {
      boolean ofApplication = !applicationTasks.isEmpty() && (lead <= 0 || tasks.isEmpty());
      Runnable task = queue(ofApplication).poll();
      if (task == null) {
        return true;
      }
      if (!runTurn(task)) {
        return false;
      }
      long took = System.nanoTime() - now;
      now += took;
      lead = ofApplication ? Math.min(MAX_LEAD, lead + took) : Math.max(-MAX_LEAD, lead - took);
    }
    List<Loop> idle = group.stream().filter(loop -> loop.sleeps.get()).toList();
    shareTasks(idle, false);
    shareTasks(idle, true);
    return true;
  }

  /** Gives each sleeping loop as many of the waiting tasks of one queue as this loop keeps. */
  private void shareTasks(List<Loop> idle, boolean ofApplication) {
    Queue<Runnable> queue = queue(ofApplication);
    int given = idle.isEmpty() ? 0 : (int) ((long) queue.size() * idle.size() / (idle.size() + 1));
    for (int i = 0; i < given; i++) {
      Runnable task = queue.poll();
      if (task != null && !idle.get(i % idle.size()).offer(task, ofApplication)) {
        queue.add(task);
      }
    }
  }

  /** Returns false if another thread has taken the loop over. */
  private boolean runOnce(Queue<Runnable> steps) {
    // A step leaves the queue before it runs, so that a later request for it is not lost.
    for (Runnable step = steps.poll(); step != null; step = steps.poll()) {
      if (!runTurn(step)) {
        return false;
      }
    }
    return true;
  }

  /** Returns false if another thread has taken the loop over. */
  private boolean runTurn(Runnable task) {
    long turn = turns.incrementAndGet();
    try {
      task.run();
    } catch (Throwable e) {
      // A mailbox throws this after it has told the actor's supervisor. Pekko's pools ignore it.
      if (!(e instanceof InterruptedException)) {
        report(e);
      }
    }
    var unused = Thread.interrupted(); // It was not meant for the next task.
    return endTurn(turn);
  }

  /** Pekko's handler logs a failure, and ends the actor system if the failure is fatal. */
  private static void report(Throwable failure) {
    Thread thread = Thread.currentThread();
    thread.getUncaughtExceptionHandler().uncaughtException(thread, failure);
  }

  private synchronized void end() {
    try (selector) {
      selector.keys().forEach(key -> ((SocketReader) key.attachment()).close());
    } catch (IOException e) {
      logger.debug("the selector of a loop could not be closed", e);
    } finally {
      running.countDown();
    }
  }
}
