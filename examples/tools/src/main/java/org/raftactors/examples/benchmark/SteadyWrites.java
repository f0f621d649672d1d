package org.raftactors.examples.benchmark;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;
import org.raftactors.ProposalResult;
import org.raftactors.cluster.RaftSession;

/**
 * Writes of one session at a fixed rate, or with rate 0 in a full window, to keys of all partitions
 * in turn. Each latency counts from the time at which its write was due. One thread writes; answers
 * come on any.
 */
final class SteadyWrites {

  private static final int VALUE_BYTES = 16;
  private static final int WINDOW = 1_024;
  private static final long BEAT_NANOS = 200_000;

  private final RaftSession<String, String> session;
  private final Predicate<String> isAffected;
  private final Recorder affected = new Recorder(2);
  private final Recorder others = new Recorder(2);
  private final AtomicLong failed = new AtomicLong();
  private final Semaphore answered = new Semaphore(0);
  private final Semaphore affectedPlaces = new Semaphore(WINDOW / 4);
  private final Semaphore otherPlaces = new Semaphore(WINDOW - WINDOW / 4);

  /** Keeps the latencies of the affected keys apart from those of the others. */
  SteadyWrites(RaftSession<String, String> session, Predicate<String> isAffected) {
    this.session = session;
    this.isAffected = isAffected;
  }

  /** Writes until something has ended, waits for all answers, and returns the figures. */
  ObjectNode until(CompletableFuture<?> end, long rate) throws InterruptedException {
    long start = System.nanoTime();
    int sent = 0;
    long turn = 0;
    while (!end.isDone()) {
      String key = ClientTarget.key(turn);
      long now = System.nanoTime();
      long due = rate == 0 ? now : start + (long) (turn * 1e9 / (double) rate);
      if (due > now) {
        LockSupport.parkNanos(BEAT_NANOS);
        continue;
      }
      turn++;
      if (rate > 0 || takePlace(key)) {
        write(key, rate > 0 ? due : System.nanoTime());
        sent++;
      }
    }
    double seconds = (System.nanoTime() - start) / 1e9;
    answered.acquire(sent); // each has a deadline
    Histogram rest = others.getIntervalHistogram();
    return JsonNodeFactory.instance
        .objectNode()
        .put("seconds", Results.thousandths(seconds))
        .put("writes", sent)
        .put("errors", failed.get())
        .put("longest_wait_ms", affected.getIntervalHistogram().getMaxValue() / 1000)
        .put("others_p50_us", rest.getValueAtPercentile(50))
        .put("others_p99_us", rest.getValueAtPercentile(99));
  }

  /** Skips affected keys while theirs are taken: those that wait must not relieve the others. */
  private boolean takePlace(String key) throws InterruptedException {
    if (isAffected.test(key)) {
      return affectedPlaces.tryAcquire();
    }
    otherPlaces.acquire();
    return true;
  }

  private void write(String key, long due) {
    boolean isOfAffected = isAffected.test(key);
    Recorder latencies = isOfAffected ? affected : others;
    var unused =
        session
            .propose(key, key + " " + VALUE_BYTES)
            .whenComplete(
                (outcome, failure) -> {
                  latencies.recordValue((System.nanoTime() - due) / 1000);
                  if (!(outcome instanceof ProposalResult.Committed)
                      && failed.getAndIncrement() == 0) {
                    System.err.println(
                        "benchmark: a write has failed: " + (failure == null ? outcome : failure));
                  }
                  (isOfAffected ? affectedPlaces : otherPlaces).release();
                  answered.release();
                });
  }
}
