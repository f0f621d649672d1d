package org.raftactors.journal.internal.reading;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.raftactors.ProposalResult;
import org.raftactors.ReadLevel;
import org.raftactors.ReadResult;
import org.raftactors.RejectCause;
import org.raftactors.UnknownReason;
import org.raftactors.journal.internal.connection.JournalCluster.Owner;
import org.raftactors.journal.internal.connection.QuerySettings;
import org.raftactors.journal.internal.machine.Answer;
import org.raftactors.journal.internal.machine.Command;
import org.raftactors.journal.internal.machine.Query;

/** A process with the real poll, in virtual time, on a network that delays, loses and doubles. */
final class ModelProcess implements Port {

  static final long INTERVAL_MILLIS = 50;
  private static final int[] LAGS = {0, 0, 0, 1, 2, 9};

  private record Timer(long due, Runnable task) {}

  final SharedPoll poll;
  final List<Query> queries = new ArrayList<>();
  final List<Command> commands = new ArrayList<>();
  boolean isCalm;
  int lagInACalm;
  private final ModelPartitions partitions;
  private final RandomGenerator random;
  private final List<Runnable> inFlight = new ArrayList<>();
  private final List<Timer> timers = new ArrayList<>();
  // The clock begins shortly before it overflows, as System.nanoTime may.
  private long now = Long.MAX_VALUE - 1_000_000_000;
  private int map;

  ModelProcess(ModelPartitions partitions, RandomGenerator random, long bufferBytes) {
    this.partitions = partitions;
    this.random = random;
    var settings =
        new QuerySettings(
            Duration.ofMillis(INTERVAL_MILLIS), Duration.ofSeconds(1), bufferBytes, true);
    this.poll = new SharedPoll(this, settings);
  }

  /** Lets time pass, and runs the timers that are due. */
  void pass(long millis) {
    now += millis * 1_000_000;
    for (Timer timer : List.copyOf(timers)) {
      if (now - timer.due >= 0) {
        timers.remove(timer);
        inFlight.add(timer.task);
      }
    }
  }

  /** Lets one request reach its partition, or one answer reach the process. */
  void deliverOne() {
    if (!inFlight.isEmpty()) {
      inFlight.remove(random.nextInt(inFlight.size())).run();
    }
  }

  /** Delivers messages until nothing happens without the passing of time. */
  void deliverAll() {
    for (int i = 0; !inFlight.isEmpty(); i++) {
      if (i > 100_000) {
        throw new AssertionError("sent requests without end");
      }
      deliverOne();
    }
  }

  void learnMap() {
    map = Math.max(map, partitions.newestMap() - lag());
  }

  @Override
  public long nanoTime() {
    return now;
  }

  @Override
  public void schedule(long delayNanos, Runnable task) {
    if (delayNanos == 0) {
      inFlight.add(task);
    } else {
      timers.add(new Timer(now + delayNanos, task));
    }
  }

  @Override
  public List<Owner> owners() {
    return partitions.map(map);
  }

  @Override
  public void read(Query query, ReadLevel level, Consumer<ReadResult<Answer>> then) {
    queries.add(query);
    // No page may depend on its token, so any replica may answer.
    boolean ignoresToken = query instanceof Query.ReadPage && happens(3);
    ReadLevel served = ignoresToken ? ReadLevel.stale(Duration.ofDays(1)) : level;
    inFlight.add(
        () -> {
          ReadResult<Answer> result =
              happens(15)
                  ? ReadResult.Rejected.of(RejectCause.NO_ANSWER, Duration.ZERO)
                  : partitions.read(query, served, route(), lag());
          inFlight.add(() -> then.accept(result));
        });
  }

  @Override
  public void propose(Command command, Consumer<ProposalResult<Answer>> then) {
    commands.add(command);
    if (happens(4)) {
      inFlight.add(() -> partitions.propose(command, route()));
    }
    inFlight.add(
        () -> {
          ProposalResult<Answer> result =
              happens(5)
                  ? new ProposalResult.Unknown<>(UnknownReason.RESULT_LOST)
                  : partitions.propose(command, route());
          inFlight.add(() -> then.accept(result));
        });
  }

  @Override
  public void waiting(String problem) {}

  // A request goes by its key, so the client may route it by a newer map than the poll has seen.
  private int route() {
    return Math.max(map, partitions.newestMap() - lag());
  }

  private int lag() {
    return isCalm ? lagInACalm : LAGS[random.nextInt(LAGS.length)];
  }

  private boolean happens(int oneIn) {
    return !isCalm && random.nextInt(oneIn) == 0;
  }

  @Override
  public boolean knowsRestores() {
    return false;
  }

  @Override
  public boolean isHeld() {
    return false;
  }
}
