package org.raftactors.examples.kv;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.raftactors.ProposalResult;

/**
 * The full load of {@code chaos} within one node: a closed loop of additions for each of many new
 * keys. A round has all its additions in flight together, and the next one begins with its last
 * answer. A key stops for good at an outcome other than the expected sum. Thread-safe; nothing of
 * it is durable.
 */
final class ChaosFlood {

  private final Function<KvCommand, CompletionStage<ProposalResult<KvResult>>> session;
  private final List<Long> amounts;
  private final long roundAmount;
  private final List<Loop> loops;
  private final AtomicLong slowestMillis = new AtomicLong();

  /** Time at which no more rounds begin, so that a flood whose driver is gone ends by itself. */
  private volatile long leaseEnd = System.nanoTime();

  /**
   * A flood that does not run yet.
   *
   * @param session proposes a command
   * @param keys that nothing else writes
   * @param amounts of the additions of a round
   */
  ChaosFlood(
      Function<KvCommand, CompletionStage<ProposalResult<KvResult>>> session,
      List<String> keys,
      List<Long> amounts) {
    this.session = session;
    this.amounts = List.copyOf(amounts);
    this.roundAmount = amounts.stream().mapToLong(Long::longValue).sum();
    this.loops = keys.stream().map(key -> new Loop(key)).toList();
  }

  /** Lets rounds begin for a time from now on. Zero lets those in flight be the last. */
  void runFor(Duration lease) {
    leaseEnd = System.nanoTime() + lease.toNanos();
    if (!lease.isZero()) {
      loops.forEach(Loop::resume);
    }
  }

  /**
   * Tells the complete {@code rounds} of each key, the {@code failures} by key, and if all are
   * {@code idle}.
   */
  ObjectNode report() {
    // The flags are read first: the figures of an idle loop are final.
    ObjectNode json =
        Answers.object().put("idle", loops.stream().noneMatch(loop -> loop.busy.get()));
    ObjectNode failures = json.putObject("failures");
    ArrayNode rounds = json.putArray("rounds");
    for (Loop loop : loops) {
      JsonNode failure = loop.failure;
      if (failure != null) {
        failures.set(loop.key, failure);
      }
      rounds.add(loop.rounds.get());
    }
    return json;
  }

  /** Longest time that a round has taken. */
  long slowestMillis() {
    return slowestMillis.get();
  }

  private static JsonNode describe(CompletableFuture<ProposalResult<KvResult>> done) {
    return done.handle(
            (outcome, failure) -> {
              ObjectNode json = Answers.object();
              if (outcome instanceof ProposalResult.Committed<KvResult> committed) {
                return json.put(
                    "result", committed.result() instanceof KvResult.Added sum ? sum.value() : -1);
              }
              return json.put(
                  outcome instanceof ProposalResult.Rejected<KvResult> ? "rejected" : "unknown",
                  String.valueOf(failure == null ? outcome : failure));
            })
        .join();
  }

  private final class Loop {
    private final String key;
    private final AtomicBoolean busy = new AtomicBoolean();
    private final AtomicLong rounds = new AtomicLong();
    private volatile @Nullable JsonNode failure;

    Loop(String key) {
      this.key = key;
    }

    void resume() {
      if (busy.compareAndSet(false, true)) {
        next();
      }
    }

    private void next() {
      if (failure != null || System.nanoTime() - leaseEnd >= 0) {
        busy.set(false);
        return;
      }
      long beganMillis = System.currentTimeMillis();
      List<CompletableFuture<ProposalResult<KvResult>>> round = new ArrayList<>();
      for (long amount : amounts) {
        round.add(propose(amount));
      }
      var unused =
          CompletableFuture.allOf(round.toArray(CompletableFuture[]::new))
              .whenComplete((all, any) -> end(round, beganMillis));
    }

    private CompletableFuture<ProposalResult<KvResult>> propose(long amount) {
      try {
        return session.apply(new KvCommand.Add(key, amount)).toCompletableFuture();
      } catch (RuntimeException e) {
        return CompletableFuture.failedFuture(e);
      }
    }

    private void end(List<CompletableFuture<ProposalResult<KvResult>>> round, long beganMillis) {
      long endedMillis = System.currentTimeMillis();
      slowestMillis.accumulateAndGet(endedMillis - beganMillis, Math::max);
      if (hasExpectedSums(round)) {
        rounds.incrementAndGet();
      } else {
        ObjectNode json = Answers.object().put("ended", endedMillis);
        json.putArray("outcomes").addAll(round.stream().map(ChaosFlood::describe).toList());
        failure = json;
      }
      next();
    }

    private boolean hasExpectedSums(List<CompletableFuture<ProposalResult<KvResult>>> round) {
      long expected = rounds.get() * roundAmount;
      for (int step = 0; step < round.size(); step++) {
        expected += amounts.get(step);
        if (round.get(step).isCompletedExceptionally()
            || !(round.get(step).join() instanceof ProposalResult.Committed<KvResult> committed
                && committed.result() instanceof KvResult.Added sum
                && sum.value() == expected)) {
          return false;
        }
      }
      return true;
    }
  }
}
