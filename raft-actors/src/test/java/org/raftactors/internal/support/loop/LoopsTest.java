package org.raftactors.internal.support.loop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.channels.Pipe;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The time limit uses another thread, because a {@code join} for a lost task ignores interrupts.
 */
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class LoopsTest {

  private static final Duration CEILING = Duration.ofSeconds(60);

  /** A pipe whose reader takes one byte in each round. */
  private static final class Socket implements SocketReader {
    final Pipe pipe = Pipe.open();
    final AtomicInteger bytes = new AtomicInteger();
    final AtomicInteger calls = new AtomicInteger();
    final Set<Thread> readers = ConcurrentHashMap.newKeySet();
    volatile Next next;
    volatile Runnable beforeRead = () -> {};

    Socket(Loops loops, Next next) throws IOException {
      this.next = next;
      loops.watch(pipe.source().configureBlocking(false), this);
    }

    void send() throws IOException {
      pipe.sink().write(ByteBuffer.allocate(1));
    }

    @Override
    public Next read() {
      readers.add(Thread.currentThread());
      calls.incrementAndGet();
      beforeRead.run();
      try {
        bytes.addAndGet(pipe.source().read(ByteBuffer.allocate(1)));
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
      return next;
    }

    @Override
    public void close() {
      try {
        pipe.sink().close();
        pipe.source().close();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  private final List<Thread> threads = new CopyOnWriteArrayList<>();
  private final List<Throwable> reported = new CopyOnWriteArrayList<>();
  private final List<Loops> started = new ArrayList<>();
  private final CompletableFuture<Boolean> gate = new CompletableFuture<>();

  private Loops start(int count) throws IOException {
    Loops loops =
        new Loops(
            count,
            body -> {
              Thread thread = new Thread(body);
              thread.setDaemon(true);
              thread.setUncaughtExceptionHandler((any, failure) -> reported.add(failure));
              threads.add(thread);
              return thread;
            });
    started.add(loops);
    return loops;
  }

  @AfterEach
  void allThreadsEnd() {
    gate.complete(true);
    started.forEach(Loops::stop);
    until(() -> aliveThreads() == 0);
    assertThat(reported).allMatch(RejectedExecutionException.class::isInstance);
  }

  private long aliveThreads() {
    return threads.stream().filter(Thread::isAlive).count();
  }

  private static void until(Callable<Boolean> condition) {
    await().atMost(CEILING).pollInterval(Duration.ofMillis(1)).until(condition);
  }

  private static CompletableFuture<Thread> run(Loops loops, int hash) {
    return CompletableFuture.supplyAsync(Thread::currentThread, task -> loops.execute(hash, task));
  }

  private static boolean looksTwice(Loops loops) {
    boolean atFirst = loops.rescue();
    return atFirst || loops.rescue();
  }

  /** Runs a step again and again, as the mailbox of a busy actor does. */
  private static void keepRunning(Loops loops, BooleanSupplier step) {
    loops.execute(
        0,
        () -> {
          if (step.getAsBoolean()) {
            keepRunning(loops, step);
          }
        });
  }

  /** Each task comes just as the loop goes to sleep, and nothing else would wake the loop. */
  @ParameterizedTest
  @ValueSource(ints = {1, 4})
  void wakeUps_areNeverLost(int count) throws IOException {
    Loops loops = start(count);
    for (int i = 0; i < 2000; i++) {
      CompletableFuture<Thread> ran = run(loops, i / 100);
      for (int spin = 0; spin < 2000 && !ran.isDone(); spin++) {
        Thread.onSpinWait();
      }
      assertThat(ran).succeedsWithin(CEILING);
    }
  }

  @Test
  void writeTogether_runsEachWriteOnceAtItsEnd_whenTheWorkFails() {
    List<String> done = new ArrayList<>();
    Runnable write = () -> done.add("write");

    assertThatThrownBy(
            () ->
                Loops.writeTogether(
                    () -> {
                      Loops.writeAfterRound(write);
                      Loops.writeTogether(() -> done.add("inner work"));
                      Loops.writeAfterRound(write);
                      done.add("work");
                      throw new IllegalStateException("planted");
                    }))
        .hasMessage("planted");
    Loops.writeAfterRound(() -> done.add("at once"));

    assertThat(done).containsExactly("inner work", "work", "write", "at once");
  }

  @Test
  void idleLoop_usesNoProcessorTime_despiteAnInterrupt() throws IOException {
    Loops loops = start(1);
    Socket socket = new Socket(loops, SocketReader.Next.WHEN_READABLE);
    socket.send();
    until(() -> socket.bytes.get() == 1);
    Thread thread = run(loops, 0).join();
    thread.interrupt();

    AtomicLong used = new AtomicLong();
    await()
        .atMost(CEILING)
        .until(
            () -> {
              long now = ManagementFactory.getThreadMXBean().getThreadCpuTime(thread.threadId());
              return used.getAndSet(now) == now;
            });
    assertThat(run(loops, 0)).succeedsWithin(CEILING).isSameAs(thread);
  }

  @Test
  void write_runsOnce_afterTheTurnThatAsksForIt() throws IOException {
    Loops loops = start(1);
    List<String> steps = new CopyOnWriteArrayList<>();
    Runnable write = () -> steps.add("write");
    loops.execute(
        0,
        () -> {
          Loops.writeAfterRound(write);
          Loops.writeAfterRound(write);
          steps.add("turn");
        });
    until(() -> steps.contains("write"));
    run(loops, 0).join();
    assertThat(steps).containsExactly("turn", "write");
  }

  @ParameterizedTest
  @ValueSource(ints = {1, Loop.BACKLOG, Loop.BACKLOG + 1})
  void sync_runsOnceAndKnowsOfABacklog_afterTheWrites(int waiting) throws IOException {
    Loops loops = start(1);
    List<String> steps = new CopyOnWriteArrayList<>();
    Runnable sync = () -> steps.add("sync, with time: " + Loops.hasTimeToSync());
    assertThat(Loops.syncAfterRound(sync)).as("outside a loop").isFalse();
    Runnable secondRound = () -> steps.add("asked again: " + Loops.syncAfterRound(sync));
    loops.execute(
        0,
        () -> {
          steps.add("asked: " + Loops.syncAfterRound(sync));
          assertThat(Loops.syncAfterRound(sync)).isTrue();
          Loops.writeAfterRound(
              () -> {
                steps.add("write");
                loops.execute(0, secondRound);
                for (int i = 1; i < waiting; i++) {
                  loops.execute(0, () -> {});
                }
              });
        });
    until(() -> steps.size() >= 5);
    assertThat(steps)
        .containsExactly(
            "asked: true",
            "write",
            "sync, with time: " + (waiting <= Loop.BACKLOG),
            "asked again: true",
            "sync, with time: true");
  }

  @Test
  void sync_runsAgain_whenItIsAskedForDuringItsTurn() throws IOException {
    Loops loops = start(1);
    AtomicInteger runs = new AtomicInteger();
    Runnable sync =
        new Runnable() {
          @Override
          public void run() {
            assertThat(runs.incrementAndGet() == 3 || Loops.syncAfterRound(this)).isTrue();
          }
        };
    loops.execute(0, () -> assertThat(Loops.syncAfterRound(sync)).isTrue());
    until(() -> runs.get() == 3);
  }

  @Test
  void lastThread_hasNoTimeToSync() throws IOException {
    Loops loops = start(1);
    for (int i = 0; i < Loop.MAX_HANGING; i++) {
      CompletableFuture<Boolean> begun = new CompletableFuture<>();
      loops.execute(0, () -> assertThat(begun.complete(true) && gate.join()).isTrue());
      begun.join();
      assertThat(looksTwice(loops)).isTrue();
    }

    assertThat(CompletableFuture.supplyAsync(Loops::hasTimeToSync, task -> loops.execute(0, task)))
        .succeedsWithin(CEILING)
        .isEqualTo(false);
  }

  @Test
  void hangingSync_leavesItsLoopToANewThread() throws IOException {
    Loops loops = start(1);
    CompletableFuture<Boolean> begun = new CompletableFuture<>();
    Runnable sync = () -> assertThat(begun.complete(true) && gate.join()).isTrue();
    loops.execute(0, () -> assertThat(Loops.syncAfterRound(sync)).isTrue());
    begun.join();

    assertThat(looksTwice(loops)).isTrue();
    assertThat(run(loops, 0)).succeedsWithin(CEILING);
  }

  @Test
  void busyMailboxAndBusySocket_starveNobody() throws IOException {
    Loops loops = start(1);
    Socket busy = new Socket(loops, SocketReader.Next.AT_ONCE);
    keepRunning(loops, () -> !gate.isDone());
    until(() -> busy.calls.get() > 3);

    Socket quiet = new Socket(loops, SocketReader.Next.WHEN_READABLE);
    quiet.send();
    CompletableFuture<Boolean> written = new CompletableFuture<>();
    loops.executeForApplication(0, () -> Loops.writeAfterRound(() -> written.complete(true)));

    assertThat(written).succeedsWithin(CEILING);
    assertThat(run(loops, 0)).succeedsWithin(CEILING);
    until(() -> quiet.bytes.get() == 1);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void quietMailbox_waitsForOneTurnOfEachBusyMailbox(boolean ofApplication) throws IOException {
    Loops loops = start(1);
    Executor queue = task -> Objects.requireNonNull(Loop.current()).offer(task, ofApplication);
    AtomicInteger turns = new AtomicInteger();
    CompletableFuture<Integer> turnsBeforeQuiet = new CompletableFuture<>();
    Runnable busy =
        new Runnable() {
          @Override
          public void run() {
            if (turns.incrementAndGet() < 10_000) {
              queue.execute(this);
            }
            if (turns.get() == 1_000) {
              queue.execute(() -> turnsBeforeQuiet.complete(turns.get() - 1_000));
            }
          }
        };

    loops.execute(0, () -> Collections.nCopies(50, busy).forEach(queue::execute));

    assertThat(turnsBeforeQuiet).succeedsWithin(CEILING).isEqualTo(50);
  }

  @Test
  void endlessBacklog_leavesRoomForWrites() throws IOException {
    Loops loops = start(1);
    CompletableFuture<Boolean> written = new CompletableFuture<>();
    loops.execute(
        0,
        () -> {
          for (int replica = 0; replica < 100; replica++) {
            keepRunning(loops, () -> !written.isDone() && !gate.isDone());
          }
          Loops.writeAfterRound(() -> written.complete(true));
        });
    assertThat(written).succeedsWithin(CEILING);
  }

  @Test
  void readerWithoutRoom_isRetried_withoutNewBytes() throws IOException {
    Socket socket = new Socket(start(1), SocketReader.Next.LATER);
    until(() -> socket.calls.get() > 3);
    socket.next = SocketReader.Next.WHEN_READABLE;
    socket.send();
    socket.send();
    until(() -> socket.bytes.get() == 2);
  }

  @Test
  void severalLoops_shareSocketsAndBacklogButKeepAWokenTask() throws IOException {
    Loops loops = start(3);
    Set<Thread> readers = ConcurrentHashMap.newKeySet();
    for (int i = 0; i < 3; i++) {
      Socket socket = new Socket(loops, SocketReader.Next.WHEN_READABLE);
      until(() -> readers.addAll(socket.readers));
    }
    CompletableFuture<CompletableFuture<Thread>> woken = new CompletableFuture<>();
    loops.execute(0, () -> woken.complete(run(loops, 1)));
    assertThat(woken.join().join()).isSameAs(run(loops, 0).join());

    Set<Thread> workers = ConcurrentHashMap.newKeySet();
    for (int i = 0; i < 12; i++) {
      keepRunning(loops, () -> workers.add(Thread.currentThread()) || workers.size() < 3);
    }
    until(() -> workers.equals(readers));
  }

  @Test
  void severalLoops_shareTheTasksOfTheApplication() throws IOException {
    Loops loops = start(3);
    Set<Thread> workers = ConcurrentHashMap.newKeySet();
    Runnable busy =
        new Runnable() {
          @Override
          public void run() {
            if (workers.add(Thread.currentThread()) || workers.size() < 3) {
              loops.executeForApplication(0, this);
            }
          }
        };
    for (int i = 0; i < 12; i++) {
      loops.executeForApplication(0, busy);
    }
    until(() -> workers.size() == 3);
  }

  @Test
  void newThread_getsSocketsTasksAndWrites_whenATurnHangs() throws IOException {
    Loops loops = start(1);
    Socket socket = new Socket(loops, SocketReader.Next.WHEN_READABLE);
    CompletableFuture<Thread> hung = new CompletableFuture<>();
    AtomicInteger writes = new AtomicInteger();
    loops.execute(
        0,
        () -> {
          Loops.writeAfterRound(writes::incrementAndGet);
          hung.complete(Thread.currentThread());
          gate.join();
          Loops.writeAfterRound(writes::incrementAndGet);
        });
    hung.join();
    socket.send();
    CompletableFuture<Thread> waiting = run(loops, 0);

    assertThat(loops.rescue()).as("the first look").isFalse();
    assertThat(loops.rescue()).isTrue();
    assertThat(waiting).succeedsWithin(CEILING).isNotSameAs(hung.join());
    until(() -> socket.bytes.get() == 1 && writes.get() == 1);

    gate.complete(true);
    until(() -> writes.get() == 2 && !hung.join().isAlive() && !loops.hasHangingTurns());
  }

  /** A reader logs a refused certificate or a damaged frame, and logging can block. */
  @Test
  void hangingReader_stopsOnlyItsSocket_untilItReturns() throws IOException {
    Loops loops = start(1);
    Socket hung = new Socket(loops, SocketReader.Next.WHEN_READABLE);
    Socket other = new Socket(loops, SocketReader.Next.WHEN_READABLE);
    AtomicInteger inside = new AtomicInteger();
    hung.beforeRead = () -> assertThat(inside.incrementAndGet() > 0 && gate.join()).isTrue();
    hung.send();
    hung.send();
    until(() -> inside.get() > 0);

    assertThat(looksTwice(loops)).isTrue();
    other.send();
    until(() -> other.bytes.get() == 1);
    assertThat(run(loops, 0)).succeedsWithin(CEILING);
    assertThat(inside).as("the threads in the reader").hasValue(1);

    gate.complete(true);
    until(() -> hung.bytes.get() == 2 && aliveThreads() == 1);
    hung.send();
    until(() -> hung.bytes.get() == 3);
  }

  @Test
  void hangingWrite_doesNotStopTheLoop() throws IOException {
    Loops loops = start(1);
    CompletableFuture<Boolean> begun = new CompletableFuture<>();
    Runnable write = () -> assertThat(begun.complete(true) && gate.join()).isTrue();
    loops.execute(0, () -> Loops.writeAfterRound(write));
    begun.join();

    assertThat(looksTwice(loops)).isTrue();
    assertThat(run(loops, 0)).succeedsWithin(CEILING);
  }

  @Test
  void write_isMade_whenEachRoundEndsInAHangingTurn() throws IOException {
    Loops loops = start(1);
    CompletableFuture<Boolean> begun = new CompletableFuture<>();
    CompletableFuture<Boolean> written = new CompletableFuture<>();
    loops.execute(
        0,
        () -> {
          Loops.writeAfterRound(() -> written.complete(true));
          loops.execute(0, gate::join);
          assertThat(begun.complete(true) && gate.join()).isTrue();
        });
    begun.join();

    assertThat(looksTwice(loops)).isTrue();
    assertThat(written).succeedsWithin(CEILING);
  }

  /** Each turn ends just as its rescue begins, so either thread may win the loop. */
  @Test
  void loop_keepsOneThread_whenRescuesRaceWithTheEndsOfTurns() throws IOException {
    Loops loops = start(1);
    for (int i = 0; i < 100; i++) {
      CompletableFuture<Boolean> begun = new CompletableFuture<>();
      CompletableFuture<Boolean> end = new CompletableFuture<>();
      loops.execute(0, () -> assertThat(begun.complete(true) && end.join()).isTrue());
      begun.join();
      assertThat(looksTwice(loops)).isTrue();
      end.complete(true);
    }
    until(() -> aliveThreads() == 1 && !loops.hasHangingTurns());
    assertThat(run(loops, 0)).succeedsWithin(CEILING);
  }

  @Test
  void hangingTurns_getABoundedNumberOfThreads() throws IOException {
    Loops loops = start(1);
    AtomicInteger begun = new AtomicInteger();
    for (int i = 0; i < 2 * Loop.MAX_HANGING; i++) {
      loops.execute(0, () -> assertThat(begun.incrementAndGet() > 0 && gate.join()).isTrue());
    }
    until(() -> !loops.rescue() && begun.get() > Loop.MAX_HANGING);
    assertThat(looksTwice(loops)).isFalse();

    gate.complete(true);
    until(() -> begun.get() == 2 * Loop.MAX_HANGING && aliveThreads() == 1);
  }

  @Test
  void failureOfATask_isReported_withoutEndingTheLoop() throws IOException {
    Loops loops = start(1);
    Error failure = new LinkageError("planted");
    loops.execute(
        0,
        () -> {
          throw failure;
        });
    assertThat(run(loops, 0)).succeedsWithin(CEILING);
    assertThat(reported.remove(failure)).isTrue();
  }

  @Test
  void errorOfAReader_isReported_unlessItsBytesMayBeTheCause() throws IOException {
    Loops loops = start(1);
    Error fatal = new OutOfMemoryError("planted");
    for (Error failure : List.of(new StackOverflowError("planted"), fatal)) {
      Socket socket = new Socket(loops, SocketReader.Next.LATER);
      socket.beforeRead =
          () -> {
            throw failure;
          };
      until(() -> !socket.pipe.source().isOpen());
    }
    assertThat(run(loops, 0)).succeedsWithin(CEILING);
    assertThat(reported).containsExactly(fatal);
    reported.clear();
  }

  @Test
  void interruptedMailbox_isNotReported() throws IOException {
    Loops loops = start(1);
    loops.execute(
        0, () -> LoopsTest.<RuntimeException>throwAsScalaDoes(new InterruptedException()));
    assertThat(run(loops, 0)).succeedsWithin(CEILING);
    assertThat(reported).isEmpty();
  }

  @SuppressWarnings("unchecked")
  private static <T extends Exception> void throwAsScalaDoes(Exception checked) throws T {
    throw (T) checked;
  }

  @Test
  void write_runsOnce_afterTheLoopsWereStopped() throws Exception {
    Loops loops = start(1);
    AtomicInteger runs = new AtomicInteger();
    loops.execute(
        0,
        () -> {
          loops.stop();
          Loops.writeAfterRound(runs::incrementAndGet);
        });
    assertThat(loops.awaitEnd(CEILING.toNanos())).isTrue();
    assertThat(runs).hasValue(1);
  }

  @Test
  void stoppedLoops_runAcceptedTasksAndCloseTheirSockets() throws Exception {
    Loops loops = start(2);
    Socket socket = new Socket(loops, SocketReader.Next.WHEN_READABLE);
    loops.execute(0, gate::join);
    CompletableFuture<Thread> accepted = run(loops, 0);

    loops.stop();
    gate.complete(true);

    assertThat(loops.awaitEnd(CEILING.toNanos())).isTrue();
    assertThat(accepted).isDone();
    assertThat(socket.pipe.source().isOpen()).isFalse();
    assertThatThrownBy(() -> loops.execute(0, () -> {}))
        .isInstanceOf(RejectedExecutionException.class);
    assertThatThrownBy(() -> loops.watch(socket.pipe.source(), socket))
        .hasMessageContaining("ended");
  }
}
