package org.raftactors.journal.internal.streams;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorSystem;
import org.raftactors.ProposalResult;
import org.raftactors.ReadLevel;
import org.raftactors.ReadResult;
import org.raftactors.RejectCause;
import org.raftactors.internal.core.step.StepBound;
import org.raftactors.internal.support.pekko.OwnActors;
import org.raftactors.journal.JournalException;
import org.raftactors.journal.internal.connection.Connection;
import org.raftactors.journal.internal.connection.JournalCluster;
import org.raftactors.journal.internal.machine.Answer;
import org.raftactors.journal.internal.machine.Command;
import org.raftactors.journal.internal.machine.Query;
import org.raftactors.journal.internal.reading.Port;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Gives the poll the cluster and the scheduler, and runs its tasks one at a time. */
final class SystemPort implements Port {

  private static final Logger LOG = LoggerFactory.getLogger(SystemPort.class);
  private static final Duration POLL_WITHIN = Duration.ofSeconds(5);
  private static final Duration WRITE_WITHIN = Duration.ofSeconds(2);
  private static final long END_OF_A_PROBLEM_NANOS = Duration.ofSeconds(10).toNanos();
  private static final long FIRST_WARNING_NANOS = Duration.ofSeconds(10).toNanos();
  private static final long NEXT_WARNING_NANOS = Duration.ofMinutes(1).toNanos();
  private static final StepBound TASKS_IN_A_TURN =
      new StepBound("tasks in a turn of the queries", 64, 1);

  private final Connection connection;
  private final ActorSystem<?> system;
  private final Consumer<RuntimeException> onFailure;
  // It holds a few tasks for each query and each partition, since they wait for their answers.
  private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
  private final AtomicInteger unfinished = new AtomicInteger();
  private volatile String problem = "no partition has answered";
  private long problemAt;
  private long warnAt;

  SystemPort(Connection connection, Consumer<RuntimeException> onFailure) {
    this.connection = connection;
    this.system = connection.system();
    this.onFailure = onFailure;
    this.problemAt = connection.setup().nanoTime() - END_OF_A_PROBLEM_NANOS;
  }

  /** Runs a task after all earlier tasks. Any thread may call this. */
  void execute(Runnable task) {
    tasks.add(task);
    if (unfinished.getAndIncrement() == 0) {
      OwnActors.executor(system).execute(this::runTasks);
    }
  }

  private void runTasks() {
    for (int i = 0; i < TASKS_IN_A_TURN.get(); i++) {
      try {
        tasks.remove().run();
      } catch (RuntimeException e) {
        onFailure.accept(new JournalException("the queries of the journal have failed: " + e, e));
      }
      if (unfinished.decrementAndGet() == 0) {
        return;
      }
    }
    OwnActors.executor(system).execute(this::runTasks);
  }

  String lastProblem() {
    return problem;
  }

  @Override
  public long nanoTime() {
    return connection.setup().nanoTime();
  }

  @Override
  public void schedule(long delayNanos, Runnable task) {
    if (delayNanos == 0) {
      execute(task);
    } else {
      Duration delay = Duration.ofNanos(delayNanos);
      system.scheduler().scheduleOnce(delay, () -> execute(task), OwnActors.executor(system));
    }
  }

  @Override
  public List<JournalCluster.Owner> owners() {
    return connection.cluster().owners();
  }

  @Override
  public void read(Query query, ReadLevel level, Consumer<ReadResult<Answer>> then) {
    // A page may need longer than a poll on a slow link, and a new call would fetch it again.
    Duration within = query instanceof Query.Poll ? POLL_WITHIN : connection.settings().deadline();
    send(
        () -> connection.cluster().read(query, level, within),
        ReadResult.Rejected::asReadResult,
        then);
  }

  @Override
  public void propose(Command command, Consumer<ProposalResult<Answer>> then) {
    send(
        () -> connection.cluster().propose(command, WRITE_WITHIN),
        ReadResult.Rejected::asProposalResult,
        then);
  }

  // The client fails a stage only if it cannot decode the answer, which a retry would not change.
  private <T> void send(
      Supplier<CompletionStage<T>> request,
      Function<ReadResult.Rejected<Answer>, T> rejection,
      Consumer<T> then) {
    var unused =
        CompletableFuture.completedStage(request)
            .thenCompose(Supplier::get)
            .exceptionally(failure -> rejection.apply(unreadable(failure)))
            .thenAccept(result -> execute(() -> then.accept(result)));
  }

  private static ReadResult.Rejected<Answer> unreadable(Throwable failure) {
    LOG.warn("A request of a journal query has failed", failure);
    return ReadResult.Rejected.of(
        RejectCause.ANSWER_UNREADABLE, failure.toString(), Optional.empty(), Duration.ZERO);
  }

  @Override
  public void waiting(String problem) {
    long now = nanoTime();
    if (now - problemAt >= END_OF_A_PROBLEM_NANOS) {
      warnAt = now + FIRST_WARNING_NANOS;
    }
    this.problem = problem;
    problemAt = now;
    if (now - warnAt >= 0) {
      warnAt = now + NEXT_WARNING_NANOS;
      LOG.warn("Queries of the journal wait, and will go on by themselves: {}", problem);
    }
  }

  @Override
  public boolean knowsRestores() {
    return connection.cluster().knowsRestores();
  }

  @Override
  public boolean isHeld() {
    return connection.cluster().isHeld();
  }
}
