package org.raftactors.cluster.internal.client.waiting;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.pekko.actor.Cancellable;
import org.jspecify.annotations.Nullable;
import org.raftactors.ReadResult;
import org.raftactors.RejectCause;
import org.raftactors.Rejection;
import org.raftactors.cluster.internal.client.routing.ClientEnvironment;
import org.raftactors.cluster.internal.client.routing.Inbox;
import org.raftactors.cluster.internal.client.routing.Owner;
import org.raftactors.cluster.internal.client.routing.Rejections;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.support.memory.HeapShare;
import org.raftactors.internal.support.process.TestClock;
import org.raftactors.internal.support.process.ThreadContext;

/**
 * The waits of one client. Its public methods are for any thread, and all else runs in tasks of its
 * own {@link Inbox}. Nothing is durable.
 *
 * <p>A wait reads at once, and again whenever the {@link Watcher} of its partition reports its key.
 * Without a watch, it polls.
 *
 * <p>Waits take no place of the client's other requests. A share of the heap bounds their number,
 * and their reads take turns, so that a change of many keys floods no replica.
 */
public final class WaitingReads {

  /** Reads linearizably, with retries. The stage never fails. */
  public interface Reader {
    CompletionStage<ReadResult<byte[]>> read(Question question);
  }

  public static final Duration LONGEST = Duration.ofDays(1);

  /** What a wait takes on the heap in addition to its key and query. */
  private static final int OVERHEAD = 1024;

  private static final int READS_OF_A_PARTITION = 32;

  /** Beyond this number, each partition still has one read in flight. */
  private static final int READS = 256;

  private static final long FIRST_PAUSE = Duration.ofMillis(20).toNanos();
  private static final long LONGEST_PAUSE = Duration.ofSeconds(1).toNanos();

  /**
   * Many paused reads lengthen the pauses, so that a client polls at most about 2,000 times a
   * second.
   */
  private static final long PAUSE_FOR_EACH = Duration.ofMillis(1).toNanos() * 2 / 3;

  private final ClientEnvironment environment;
  private final Reader reader;
  private final HeapShare heap;
  private final Inbox inbox;
  private final Map<Question, SharedRead> shared = new HashMap<>();
  private final Map<Owner, PartitionWaits> partitions = new LinkedHashMap<>();

  private int reading;
  private int paused;
  private volatile @Nullable RejectCause closedFor;

  /** False until the first wait, so that a client without waits runs no task. */
  private volatile boolean isUsed;

  public WaitingReads(ClientEnvironment environment, Reader reader, HeapShare heap) {
    this.environment = environment;
    this.reader = reader;
    this.heap = heap;
    this.inbox = new Inbox(environment.executor());
  }

  /** Returns the time of a wait, or throws if it is out of range. */
  public static Duration checked(Duration within) {
    if (within.isZero() || within.isNegative() || within.compareTo(LONGEST) > 0) {
      throw new IllegalArgumentException(
          "within = " + within + ": a wait must last more than zero, and at most a day");
    }
    return within;
  }

  /**
   * Begins a wait. Whatever completes or cancels the stage ends it.
   *
   * @param within a time that is {@link #checked}
   * @return a stage that fails only if the decoder or the condition throws
   */
  public <R> CompletionStage<ReadResult<R>> await(
      Question question,
      Function<ReadResult<byte[]>, ReadResult<R>> decoder,
      Predicate<? super R> condition,
      ThreadContext context,
      Duration within) {
    isUsed = true;
    Waiter<R> waiter = new Waiter<>(decoder, condition, context);
    long bytes = OVERHEAD + question.bytes();
    long used = heap.add(bytes);
    RejectCause closed = closedFor;
    // The last fifth of the share is for the watches of this process's replicas.
    if (closed != null || (used > bytes && used > heap.limit() / 5 * 4)) {
      heap.add(-bytes);
      waiter.reject(
          closed != null
              ? Rejections.of(closed)
              : ReadResult.Rejected.of(RejectCause.TOO_MANY_WAITS, Duration.ofSeconds(1)));
      return waiter.outcome;
    }
    long endsAt = environment.now() + within.toNanos();
    inbox.put(() -> add(question, waiter, endsAt));
    Cancellable deadline = expireAfter(question, waiter, within);
    var unused =
        waiter.outcome.whenComplete(
            (result, failure) -> {
              deadline.cancel();
              heap.add(-bytes);
              run(() -> remove(question, waiter));
            });
    return waiter.outcome;
  }

  /** Gives each wait to the present owner of its key. */
  public void mapChanged() {
    if (isUsed) {
      run(this::followMap);
    }
  }

  /** Rejects all waits, and those that come later. */
  public void close(RejectCause cause) {
    closedFor = cause;
    if (isUsed) {
      inbox.put(
          () -> {
            List<Waiter<?>> all = new ArrayList<>();
            partitions.values().forEach(of -> of.all.forEach(it -> all.addAll(it.waiters())));
            return () -> all.forEach(waiter -> waiter.reject(Rejections.of(cause)));
          });
    }
  }

  private static void nothing() {}

  private void run(Runnable task) {
    inbox.put(
        () -> {
          task.run();
          return WaitingReads::nothing;
        });
  }

  /** A test's clock can overtake the news of a change, so a last read comes first there. */
  private Cancellable expireAfter(Question question, Waiter<?> waiter, Duration within) {
    Inbox.Task expiry = () -> expire(question, waiter, within);
    TestClock clock = environment.testClock();
    if (clock == null) {
      return environment.schedule(within.toNanos(), expiry);
    }
    Consumer<ReadResult<byte[]>> end =
        last -> {
          if (last instanceof ReadResult.Answered<byte[]> answer) {
            waiter.test(answer);
          }
          inbox.put(expiry);
        };
    return clock.after(
        within,
        () -> {
          var unused = reader.read(question).thenAccept(end);
          clock.work().mayHaveBegun();
        });
  }

  private Runnable add(Question question, Waiter<?> waiter, long endsAt) {
    RejectCause closed = closedFor;
    if (closed != null) {
      return () -> waiter.reject(Rejections.of(closed));
    }
    SharedRead read = shared.get(question);
    if (read == null) {
      read = new SharedRead(question, partitionOf(question));
      shared.put(question, read);
      read.partition.add(read);
    }
    read.add(waiter, endsAt);
    proceed(read);
    return WaitingReads::nothing;
  }

  private PartitionWaits partitionOf(Question question) {
    ClusterMap map = environment.routes().map();
    return partitions.computeIfAbsent(
        Owner.of(question.partitionIn(map), map),
        owner -> new PartitionWaits(owner, it -> new Watcher(environment, owner, new Watched(it))));
  }

  private final class Watched implements Watcher.Client {
    private final PartitionWaits partition;

    Watched(PartitionWaits partition) {
      this.partition = partition;
    }

    @Override
    public Set<Long> keys() {
      return partition.keys();
    }

    @Override
    public Optional<ReplicaId> leader() {
      return environment.leaders().of(partition.owner.id());
    }

    @Override
    public void changed(long key) {
      partition.readsOf(key).forEach(WaitingReads.this::changed);
    }

    @Override
    public void blinded() {
      List.copyOf(partition.all).forEach(WaitingReads.this::proceed);
    }

    @Override
    public void moved() {
      followMap();
    }

    @Override
    public void run(Runnable task) {
      WaitingReads.this.run(task);
    }
  }

  private void remove(Question question, Waiter<?> waiter) {
    SharedRead read = shared.get(question);
    if (read != null) {
      read.remove(waiter);
      if (read.isEmpty()) {
        shared.remove(question);
        endPause(read);
        leave(read);
        if (read.underWay != null) {
          read.underWay.complete(Rejections.NO_ANSWER.asReadResult());
        }
      }
    }
  }

  private void leave(SharedRead read) {
    PartitionWaits partition = read.partition;
    partition.remove(read);
    if (partition.all.isEmpty()) {
      partitions.remove(partition.owner);
    }
  }

  private void followMap() {
    ClusterMap map = environment.routes().map();
    for (PartitionWaits partition : List.copyOf(partitions.values())) {
      if (!partition.owner.isIn(map)) {
        for (SharedRead read : List.copyOf(partition.all)) {
          leave(read);
          read.partition = partitionOf(read.question);
          read.partition.add(read);
          changed(read);
        }
      }
    }
  }

  private Runnable expire(Question question, Waiter<?> waiter, Duration within) {
    SharedRead read = shared.get(question);
    String detail = "No answer has met the condition within " + within + ".";
    if (read != null && read.trouble != null) {
      detail += " The last read was rejected as " + read.trouble + ".";
    }
    Rejection expired =
        ReadResult.Rejected.of(RejectCause.WAIT_EXPIRED, detail, Optional.empty(), Duration.ZERO);
    return () -> waiter.reject(expired);
  }

  private void changed(SharedRead read) {
    read.outdate();
    proceed(read);
  }

  /** Gives a read its next step: a turn if it needs one, or else a pause if it must poll. */
  private void proceed(SharedRead read) {
    if (read.underWay != null || read.isEmpty()) {
      return;
    }
    if (read.needsRead()) {
      read.partition.due.add(read);
      startReads(read.partition);
    } else if (read.partition.mustPoll(read)) {
      pause(read);
    }
  }

  private void pause(SharedRead read) {
    if (read.isPaused() || closedFor != null) {
      return;
    }
    long doubled = Math.min(LONGEST_PAUSE, FIRST_PAUSE << read.pauses);
    read.pauses += doubled < LONGEST_PAUSE ? 1 : 0;
    long pause = Math.max(doubled, paused * PAUSE_FOR_EACH);
    read.pauseUntil(
        environment.schedule(
            pause - environment.random().nextLong(pause / 2),
            () -> {
              endPause(read);
              changed(read);
              return WaitingReads::nothing;
            }));
    paused++;
  }

  private void endPause(SharedRead read) {
    paused -= read.isPaused() ? 1 : 0;
    read.endPause();
  }

  private void startReads(PartitionWaits partition) {
    while (!partition.due.isEmpty()
        && closedFor == null
        && partition.reading < (reading < READS ? READS_OF_A_PARTITION : 1)) {
      SharedRead read = partition.due.take();
      if (read.isOutdated()) {
        endPause(read);
      }
      partition.reading++;
      reading++;
      List<Waiter<?>> readers = read.beginRead();
      read.underWay = reader.read(read.question).toCompletableFuture();
      var unused =
          read.underWay.thenAccept(
              result -> inbox.put(() -> () -> tell(partition, read, readers, result)));
    }
  }

  /** Runs after a task. The read keeps its turn meanwhile, so no condition runs twice at once. */
  private void tell(
      PartitionWaits turn, SharedRead read, List<Waiter<?>> readers, ReadResult<byte[]> result) {
    if (result instanceof ReadResult.Answered<byte[]> answer) {
      readers.forEach(waiter -> waiter.test(answer));
    } else if (result instanceof Rejection rejection && !rejection.retryCanHelp()) {
      readers.forEach(waiter -> waiter.reject(rejection));
    }
    run(() -> ended(turn, read, result instanceof Rejection no ? no.cause() : null));
  }

  private void ended(PartitionWaits turn, SharedRead read, @Nullable RejectCause trouble) {
    turn.reading--;
    reading--;
    read.underWay = null;
    read.trouble = trouble;
    if (trouble != null && !read.isEmpty()) {
      pause(read);
    }
    proceed(read);
    startReads(turn);
  }
}
