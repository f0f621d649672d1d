package org.raftactors.cluster;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.raftactors.ProposalResult;
import org.raftactors.ProposalResult.Committed;
import org.raftactors.RejectCause;
import org.raftactors.cluster.internal.client.once.Until;
import org.raftactors.internal.support.monitoring.ThrottledLog;
import org.slf4j.LoggerFactory;

/**
 * The proposals of one run of a {@link RaftFlow}. A command is sent only after the command before
 * it for the same key was committed, so the applied commands of a key never have a gap. The stream
 * bounds the number of open commands.
 *
 * <p>A full table of request ids has room again only when ids expire, which takes far longer than a
 * deadline. So each such rejection starts the deadline anew. That cannot double a command, because
 * the table has just said that it does not know the command.
 */
final class OrderedProposals<R> {

  private static final Duration SHORTEST_PAUSE = Duration.ofMillis(10);

  private final ThrottledLog log = new ThrottledLog(LoggerFactory.getLogger(RaftFlow.class));
  private final Duration within;
  private final boolean hasIds;
  private final LongSupplier nanoTime;

  private final BiConsumer<Duration, Runnable> scheduler;

  /** The newest command of each key that has an open or failed command. */
  private final Map<String, CompletableFuture<Committed<R>>> newest = new ConcurrentHashMap<>();

  private volatile boolean takesMore = true;
  private volatile boolean stopped;
  private volatile boolean hasMetAFullTable;

  OrderedProposals(
      Duration within,
      boolean hasIds,
      LongSupplier nanoTime,
      BiConsumer<Duration, Runnable> scheduler) {
    this.within = within;
    this.hasIds = hasIds;
    this.nanoTime = nanoTime;

    this.scheduler = scheduler;
  }

  /**
   * Proposes the next command of the stream. Called by one thread at a time.
   *
   * @param attempt sends the command with a deadline and an end
   * @return fails unless the command is committed; never completes after an earlier failure of its
   *     key
   */
  CompletionStage<Committed<R>> propose(
      String key,
      Object command,
      BiFunction<Duration, Until, CompletionStage<ProposalResult<R>>> attempt) {
    CompletableFuture<Committed<R>> turn = new CompletableFuture<>();
    if (!takesMore) {
      return turn;
    }
    CompletableFuture<Committed<R>> before = newest.put(key, turn);
    Runnable begin = new Sending(command, attempt, turn)::begin;
    if (before == null) {
      begin.run();
    } else {
      // After a failure, neither this command nor a later one is sent or completed. The stream
      // fails at the earlier command.
      var unused = before.thenRun(begin);
    }
    return turn.thenApply(
        committed -> {
          newest.remove(key, turn);
          return committed;
        });
  }

  /** Never sends the commands that are proposed from now on. Earlier commands continue. */
  void takeNoMore() {
    takesMore = false;
  }

  /** Sends no further command, because the stream has ended. */
  void stop() {
    stopped = true;
  }

  private static boolean isFullTable(RejectCause cause) {
    return cause.equals(RejectCause.TABLE_FULL) || cause.equals(RejectCause.TABLE_BUDGET_FULL);
  }

  /** One command. Its attempts follow each other, so its fields need no lock. */
  private final class Sending {
    private final Object command;
    private final BiFunction<Duration, Until, CompletionStage<ProposalResult<R>>> attempt;
    private final CompletableFuture<Committed<R>> turn;
    private long deadline;
    private boolean isOvertime;

    /**
     * The end of the last call. The calls of an overtime keep it, so they cannot double that call.
     */
    private Until until = new Until();

    /** An unknown outcome of an earlier attempt, which no later rejection takes back. */
    private @Nullable ProposalResult<R> doubt;

    Sending(
        Object command,
        BiFunction<Duration, Until, CompletionStage<ProposalResult<R>>> attempt,
        CompletableFuture<Committed<R>> turn) {
      this.command = command;
      this.attempt = attempt;
      this.turn = turn;
    }

    void begin() {
      isOvertime = false;
      sendFor(within);
    }

    private void sendFor(Duration time) {
      deadline = nanoTime.getAsLong() + time.toNanos();
      send(time);
    }

    private void send(Duration left) {
      if (stopped) {
        return;
      }
      until = isOvertime ? until : new Until();
      var unused =
          CompletableFuture.completedFuture(left)
              .thenCompose(time -> attempt.apply(time, until)) // also catches what a codec throws
              .thenAccept(outcome -> ended(outcome, left))
              .exceptionally(
                  failure -> {
                    turn.completeExceptionally(failure);
                    return null;
                  });
    }

    private void ended(ProposalResult<R> outcome, Duration allowed) {
      if (outcome instanceof Committed<R> committed) {
        turn.complete(committed);
      } else if (outcome instanceof ProposalResult.Rejected<R> rejected) {
        rejected(rejected);
      } else if (hasIds && hasMetAFullTable && !isOvertime) {
        // After a lost copy, the client reports a full table as an unknown outcome. A new call gets
        // the table's answer.
        doubt = outcome;
        isOvertime = true;
        until.fix();
        sendFor(allowed.dividedBy(2));
      } else {
        fail(outcome);
      }
    }

    private void rejected(ProposalResult.Rejected<R> rejected) {
      Duration pause =
          rejected.retryAfter().compareTo(SHORTEST_PAUSE) > 0
              ? rejected.retryAfter()
              : SHORTEST_PAUSE;
      Duration left = Duration.ofNanos(deadline - nanoTime.getAsLong()).minus(pause);
      if (isFullTable(rejected.cause())) {
        hasMetAFullTable = true;
        log.warn("a flow waits until request ids or sessions expire: {}", rejected.detail());
        scheduler.accept(pause, this::begin);
      } else if (rejected.retryCanHelp() && left.compareTo(SHORTEST_PAUSE) >= 0) {
        scheduler.accept(pause, () -> send(left));
      } else {
        fail(rejected);
      }
    }

    private void fail(ProposalResult<R> outcome) {
      turn.completeExceptionally(
          new ProposalFailedException(command, doubt != null ? doubt : outcome));
    }
  }
}
