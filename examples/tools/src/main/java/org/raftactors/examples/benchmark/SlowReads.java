package org.raftactors.examples.benchmark;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/**
 * One node's share of a peak of slow reads. Requests come at fixed rates, and nobody retries them.
 * Three nodes can answer 150 of these reads a second, and get 250 during the peak and 30 after it.
 */
final class SlowReads {

  static final int PATIENCE_IN_PEAKS = 6;

  private static final long SECOND = TimeUnit.SECONDS.toNanos(1);
  private static final int QUERY_MILLIS = 20;
  private static final long STEP_IN_PEAK = 3 * SECOND / 250;
  private static final long STEP_AFTER_PEAK = 3 * SECOND / 30;
  private static final long STEP_OF_WRITES = 3 * SECOND / 6;
  private static final long PROOF_OF_SERVICE = 2 * SECOND;

  /** The stage completes within a second. It is empty unless the request has succeeded by then. */
  record Sent(long at, boolean isWrite, CompletableFuture<OptionalLong> answeredAt) {}

  private final LedgerLoads ledger;
  private final List<Sent> sent = new ArrayList<>();
  private long nextRead = System.nanoTime();
  private long nextWrite = nextRead;

  SlowReads(LedgerLoads ledger) {
    this.ledger = ledger;
  }

  ObjectNode run(Duration peak) {
    long end = System.nanoTime() + peak.toNanos();
    while (nextRead < end) {
      send(STEP_IN_PEAK);
    }
    List<Sent> writes = sent.stream().filter(Sent::isWrite).toList();
    sent.clear();
    long patience = PATIENCE_IN_PEAKS * peak.toNanos();
    OptionalLong back = OptionalLong.empty();
    while (back.isEmpty() && nextRead < end + patience + PROOF_OF_SERVICE) {
      send(STEP_AFTER_PEAK);
      back = returnOfService(sent);
    }
    return Results.figures()
        .put("ms", (back.orElse(end + patience) - end) / 1_000_000)
        .put("gave_up", back.isEmpty() ? 1 : 0)
        .put("writes", writes.size())
        .put(
            "timely_writes",
            writes.stream().filter(it -> it.answeredAt.join().isPresent()).count());
  }

  /** Returns the time of the answer from which on all requests of two seconds were timely. */
  static OptionalLong returnOfService(List<Sent> requests) {
    Sent first = null;
    for (Sent each : requests) {
      if (!each.answeredAt.isDone()) {
        break;
      } else if (each.answeredAt.join().isEmpty()) {
        first = null;
      } else if (first == null) {
        first = each;
      } else if (each.at - first.at >= PROOF_OF_SERVICE) {
        return first.answeredAt.join();
      }
    }
    return OptionalLong.empty();
  }

  private void send(long step) {
    Callers.waitUntil(nextRead);
    nextRead += step;
    int account = ThreadLocalRandom.current().nextInt(1_000);
    note(false, ledger.balance(account, QUERY_MILLIS));
    if (nextWrite < nextRead) {
      nextWrite += STEP_OF_WRITES;
      note(true, ledger.write(new Ledger.Deposit(Work.account(account)), 0).send());
    }
  }

  private void note(boolean isWrite, CompletionStage<Long> answer) {
    var answeredAt =
        answer
            .handle(
                (_, failure) ->
                    failure == null ? OptionalLong.of(System.nanoTime()) : OptionalLong.empty())
            .toCompletableFuture()
            .completeOnTimeout(OptionalLong.empty(), 1, TimeUnit.SECONDS);
    sent.add(new Sent(System.nanoTime(), isWrite, answeredAt));
  }
}
