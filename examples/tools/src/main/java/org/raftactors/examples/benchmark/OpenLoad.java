package org.raftactors.examples.benchmark;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;
import org.jspecify.annotations.Nullable;
import org.raftactors.ProposalResult;
import org.raftactors.RejectReason;

/**
 * Proposes at a fixed rate, without a window and whatever the answers are, as many independent
 * users do. Latencies count from the moment at which a proposal was due. Thread-safe.
 */
final class OpenLoad {

  private static final long BEAT_NANOS = 1_000_000;

  private final ClientTarget.Writer writer;
  private final AtomicLong offers = new AtomicLong();
  private final LongAdder offered = new LongAdder();
  private final LongAdder overloaded = new LongAdder();
  private final LongAdder retryAfterNanos = new LongAdder();
  private final LongAdder failed = new LongAdder();
  private final Recorder committed = new Recorder(2);
  private long countedAt = System.nanoTime();

  OpenLoad(ClientTarget.Writer writer) {
    this.writer = writer;
  }

  /** Obeys {@code offer PAYLOAD RATE} until the next such command; rate 0 only ends the last. */
  void offer(List<String> words) {
    long offer = offers.incrementAndGet();
    Sample sample = Sample.over(new byte[Integer.parseInt(words.get(1))]);
    double rate = Double.parseDouble(words.get(2));
    long start = System.nanoTime();
    long now = start;
    long number = 0;
    while (rate > 0 && offers.get() == offer) {
      long due = start + (long) (number * 1e9 / rate);
      if (due <= now) {
        propose(sample.next(++number), due);
      } else {
        LockSupport.parkNanos(BEAT_NANOS);
        now = System.nanoTime();
      }
    }
  }

  private void propose(Sample sample, long due) {
    offered.increment();
    var unused =
        writer
            .propose(ClientTarget.key(sample.number()), sample)
            .whenComplete((outcome, failure) -> count(outcome, due));
  }

  private void count(@Nullable ProposalResult<Long> outcome, long due) {
    if (outcome instanceof ProposalResult.Committed) {
      committed.recordValue((System.nanoTime() - due) / 1000);
    } else if (outcome instanceof ProposalResult.Rejected<Long> no
        && no.reason() == RejectReason.OVERLOADED) {
      overloaded.increment();
      retryAfterNanos.add(no.retryAfter().toNanos());
    } else {
      failed.increment();
    }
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
