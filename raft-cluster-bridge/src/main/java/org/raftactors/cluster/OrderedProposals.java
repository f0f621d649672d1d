package org.raftactors.cluster;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.raftactors.ProposalResult;
import org.raftactors.ProposalResult.Committed;

/**
 * The proposals of one run of a {@link RaftFlow}. A command is sent only after the command before
 * it for the same key was committed, so the applied commands of a key never have a gap. The stream
 * bounds the number of open commands.
 */
final class OrderedProposals<R> {

  private static final Duration SHORTEST_PAUSE = Duration.ofMillis(10);

  private final Duration within;
  private final LongSupplier nanoTime;
  private final BiConsumer<Duration, Runnable> scheduler;

  /** The newest command of each key that has an open or failed command. */
  private final Map<String, CompletableFuture<Committed<R>>> newest = new ConcurrentHashMap<>();

  private boolean takesMore = true;
  private volatile boolean stopped;

  OrderedProposals(
      Duration within, LongSupplier nanoTime, BiConsumer<Duration, Runnable> scheduler) {
    this.within = within;
    this.nanoTime = nanoTime;
    this.scheduler = scheduler;
  }

  /**
   * Proposes the next command of the stream. Called by one thread at a time.
   *
   * @param attempt sends the command with a deadline
   * @return fails unless the command is committed; never completes after an earlier failure of its
   *     key
   */
  CompletionStage<Committed<R>> propose(
      String key, Function<Duration, CompletionStage<ProposalResult<R>>> attempt) {
    CompletableFuture<Committed<R>> turn = new CompletableFuture<>();
    if (!takesMore) {
      return turn;
    }
    CompletableFuture<Committed<R>> before = newest.put(key, turn);
    Runnable begin = () -> send(attempt, nanoTime.getAsLong() + within.toNanos(), within, turn);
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

  private void send(
      Function<Duration, CompletionStage<ProposalResult<R>>> attempt,
      long deadline,
      Duration left,
      CompletableFuture<Committed<R>> turn) {
    if (stopped) {
      return;
    }
    var unused =
        CompletableFuture.completedFuture(left)
            .thenCompose(attempt) // also catches what a codec throws
            .thenAccept(outcome -> ended(outcome, attempt, deadline, turn))
            .exceptionally(
                failure -> {
                  turn.completeExceptionally(failure);
                  return null;
                });
  }

  private void ended(
      ProposalResult<R> outcome,
      Function<Duration, CompletionStage<ProposalResult<R>>> attempt,
      long deadline,
      CompletableFuture<Committed<R>> turn) {
    if (outcome instanceof Committed<R> committed) {
      turn.complete(committed);
      return;
    }
    if (outcome instanceof ProposalResult.Rejected<R> rejected && rejected.retryCanHelp()) {
      Duration pause =
          rejected.retryAfter().compareTo(SHORTEST_PAUSE) > 0
              ? rejected.retryAfter()
              : SHORTEST_PAUSE;
      Duration left = Duration.ofNanos(deadline - nanoTime.getAsLong()).minus(pause);
      if (left.compareTo(SHORTEST_PAUSE) >= 0) {
        scheduler.accept(pause, () -> send(attempt, deadline, left, turn));
        return;
      }
    }
    turn.completeExceptionally(new ProposalFailedException(outcome));
  }
}
