package org.raftactors.journal.plugin;

import static java.util.concurrent.CompletableFuture.completedStage;
import static org.raftactors.journal.testing.JournalNodes.await;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import org.raftactors.ProposalResult;
import org.raftactors.ReadLevel;
import org.raftactors.ReadResult;
import org.raftactors.RejectCause;
import org.raftactors.UnknownReason;
import org.raftactors.journal.internal.connection.JournalCluster;
import org.raftactors.journal.internal.machine.Answer;
import org.raftactors.journal.internal.machine.Command;
import org.raftactors.journal.internal.machine.Query;
import org.raftactors.journal.internal.reading.ModelPartitions;

/**
 * Two partitions in memory, which answer at once unless a test holds a request back. Reads that are
 * not linearizable see an empty replica. The plugins' clock moves only when the test says so.
 */
final class ScriptedCluster implements JournalCluster {

  /** A request that waits for the test to decide its fate. */
  final class Held {
    private final Predicate<Object> selects;
    private final CompletableFuture<Object> request = new CompletableFuture<>();
    private final CompletableFuture<Object> outcome = new CompletableFuture<>();

    private Held(Predicate<Object> selects) {
      this.selects = selects;
    }

    /** Waits until the request has been sent. */
    Object request() {
      return await(request);
    }

    boolean hasArrived() {
      return request.isDone();
    }

    void deliver() {
      outcome.complete(run(request(), ReadLevel.LINEARIZABLE));
    }

    /** Applies the command without answering, now or as a late copy. */
    Answer apply() {
      return ScriptedCluster.this.apply((Command) request());
    }

    /** Answers that the outcome is unknown, which makes the plugin retry. */
    void timeOut() {
      var unused = request();
      outcome.complete(new ProposalResult.Unknown<>(UnknownReason.TIMED_OUT));
    }

    /** Answers that the outcome is unknown after the deadline, which makes the plugin give up. */
    void fail() {
      var unused = request();
      passDeadline();
      timeOut();
    }

    void reject(RejectCause cause) {
      outcome.complete(
          request() instanceof Command
              ? ProposalResult.Rejected.of(cause, Duration.ZERO)
              : ReadResult.Rejected.of(cause, Duration.ZERO));
    }
  }

  private final ModelPartitions partitions = new ModelPartitions(2);
  private final List<Held> traps = new ArrayList<>();
  private final List<Object> sent = new ArrayList<>();
  private final AtomicLong nanos = new AtomicLong();
  private boolean withholdsEvents;

  /** Sends no events with a snapshot, like release 0.8.0, so that a recovery needs two reads. */
  synchronized void withholdEvents() {
    withholdsEvents = true;
  }

  /** Holds back the next request of a type. */
  Held hold(Class<?> type) {
    return holdIf(type::isInstance);
  }

  /** Holds back the next request that matches. */
  synchronized Held holdIf(Predicate<Object> selects) {
    Held held = new Held(selects);
    traps.add(held);
    return held;
  }

  /** Lists the requests of a type that the plugins have sent. */
  synchronized <T> List<T> sent(Class<T> type) {
    return sent.stream().filter(type::isInstance).map(type::cast).toList();
  }

  /** Applies the command of another process. */
  synchronized Answer apply(Command command) {
    return partitions.propose(command, 0).resultOrThrow();
  }

  /** Reads as another process. */
  synchronized Answer ask(Query query) {
    return partitions.read(query, ReadLevel.LINEARIZABLE, 0, 0).resultOrThrow();
  }

  synchronized String rowsBeside(String id) {
    return partitions.rowsBeside(id);
  }

  void passDeadline() {
    nanos.addAndGet(Duration.ofMinutes(1).toNanos());
  }

  long nanoTime() {
    return nanos.get();
  }

  @Override
  public CompletionStage<ProposalResult<Answer>> propose(Command command, Duration within) {
    return receive(command, ReadLevel.LINEARIZABLE);
  }

  @Override
  public CompletionStage<ReadResult<Answer>> read(Query query, ReadLevel level, Duration within) {
    return receive(query, level);
  }

  @Override
  public List<Owner> owners() {
    return partitions.map(0);
  }

  @SuppressWarnings("unchecked") // a command gets a ProposalResult, and a query a ReadResult
  private synchronized <T> CompletionStage<T> receive(Object request, ReadLevel level) {
    sent.add(request);
    for (Held held : traps) {
      if (!held.hasArrived() && held.selects.test(request)) {
        held.request.complete(request);
        return (CompletionStage<T>) held.outcome;
      }
    }
    return completedStage((T) run(request, level));
  }

  private synchronized Object run(Object request, ReadLevel level) {
    if (request instanceof Command command) {
      return partitions.propose(command, 0);
    }
    ReadResult<Answer> result = partitions.read((Query) request, level, 0, Integer.MAX_VALUE);
    return withholdsEvents
            && result instanceof ReadResult.Answered<Answer> answered
            && answered.result() instanceof Answer.Recovery recovery
        ? new ReadResult.Answered<Answer>(recovery.found(), answered.token())
        : result;
  }
}
