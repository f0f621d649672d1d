package org.raftactors.examples.benchmark;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAccumulator;
import java.util.concurrent.atomic.LongAdder;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;
import org.raftactors.ProposalResult;
import org.raftactors.RejectReason;

/**
 * Counts the outcomes of proposals that follow a schedule of {@link Arrivals}. Latencies count from
 * the moment at which a proposal was due. Thread-safe.
 */
final class OpenLoad {

  private static final long BEAT_NANOS = 1_000_000;

  private final Semaphore places = new Semaphore(Integer.MAX_VALUE);
  private final LongAccumulator longestNanos = new LongAccumulator(Math::max, 0);
  private final AtomicBoolean hasFailed = new AtomicBoolean();
  private final AtomicLong offers = new AtomicLong();
  private final LongAdder offered = new LongAdder();
  private final LongAdder overloaded = new LongAdder();
  private final LongAdder retryAfterNanos = new LongAdder();
  private final LongAdder failed = new LongAdder();
  private final Recorder committed = new Recorder(2);
  private long countedAt = System.nanoTime();

  /** Obeys {@code offer PAYLOAD RATE} until the next such command; rate 0 only ends the last. */
  void offer(ClientTarget.Writer writer, List<String> words) {
    long offer = offers.incrementAndGet();
    Sample sample = Sample.over(new byte[Integer.parseInt(words.get(1))]);
    double rate = Double.parseDouble(words.get(2));
    if (rate > 0) {
      Arrivals.even(rate, BEAT_NANOS)
          .run(
              due -> offers.get() == offer,
              (i, due) -> add(writer.propose(ClientTarget.key(i + 1), sample.next(i + 1)), due));
    }
  }

  void add(CompletionStage<? extends ProposalResult<?>> proposal, long due) {
    offered.increment();
    places.acquireUninterruptibly();
    var unused =
        proposal.whenComplete(
            (outcome, failure) -> {
              count(failure == null ? outcome : failure, System.nanoTime() - due);
              places.release();
            });
  }

  int inFlight() {
    return Integer.MAX_VALUE - places.availablePermits();
  }

  /** Waits until at most so many proposals are in flight. Each proposal has a deadline. */
  void awaitAtMost(int proposals) throws InterruptedException {
    places.acquire(Integer.MAX_VALUE - proposals);
    places.release(Integer.MAX_VALUE - proposals);
  }

  private void count(Object outcome, long nanos) {
    longestNanos.accumulate(nanos);
    if (outcome instanceof ProposalResult.Committed) {
      committed.recordValue(nanos / 1000);
    } else if (outcome instanceof ProposalResult.Rejected<?> no
        && no.reason() == RejectReason.OVERLOADED) {
      overloaded.increment();
      retryAfterNanos.add(no.retryAfter().toNanos());
    } else {
      failed.increment();
      if (!hasFailed.getAndSet(true)) {
        System.err.println("benchmark: a write has failed: " + outcome);
      }
    }
  }

  /** Waits for all answers, and returns this load's longest wait beside the others' latency. */
  ObjectNode waitsBeside(OpenLoad others) throws InterruptedException {
    awaitAtMost(0);
    others.awaitAtMost(0);
    Histogram micros = others.committed.getIntervalHistogram();
    return JsonNodeFactory.instance
        .objectNode()
        .put("writes", offered.sum() + others.offered.sum())
        .put(
            "errors",
            failed.sum() + overloaded.sum() + others.failed.sum() + others.overloaded.sum())
        .put("longest_wait_ms", longestNanos.get() / 1_000_000)
        .put("others_p50_us", micros.getValueAtPercentile(50))
        .put("others_p99_us", micros.getValueAtPercentile(99));
  }

  /** The outcomes since the last call: a word, and JSON without a space. */
  synchronized String outcomes() {
    long now = System.nanoTime();
    double seconds = (now - countedAt) / 1e9;
    countedAt = now;
    Histogram micros = committed.getIntervalHistogram();
    long refused = overloaded.sumThenReset();
    return "outcomes "
        + JsonNodeFactory.instance
            .objectNode()
            .put("offered_s", Math.round(offered.sumThenReset() / seconds))
            .put("ops_s", Math.round(micros.getTotalCount() / seconds))
            .put("overloaded_s", Math.round(refused / seconds))
            .put("errors", failed.sumThenReset())
            .put("retry_after_us", retryAfterNanos.sumThenReset() / Math.max(1, refused) / 1000)
            .put("p50_us", micros.getValueAtPercentile(50))
            .put("p99_us", micros.getValueAtPercentile(99));
  }
}
