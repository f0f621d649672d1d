package org.raftactors.examples.benchmark;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import org.HdrHistogram.Recorder;
import org.raftactors.ProposalResult;
import org.raftactors.ReadResult;

/**
 * Keeps a window of requests to a client in flight, in the way that the manual asks of a peer's
 * generator. One plain thread sends. The callback of an answer records its latency and frees its
 * place in the window. A {@link LoadGenerator} would add the time in its mailbox to each latency,
 * and would share the threads of the partitions, which no peer's generator does.
 */
final class ClosedLoop {

  /** Each stage completes with the outcome of a client, whose result is the request's number. */
  interface Requests {
    /** Proposes a command, which is encoded before this returns. */
    CompletionStage<?> write(Sample sample);

    CompletionStage<?> read(long number);
  }

  /** The place of a failure stays empty for a moment, so that refusals do not keep a core busy. */
  private static final Executor AFTER_PAUSE =
      CompletableFuture.delayedExecutor(10, TimeUnit.MILLISECONDS, Runnable::run);

  private final LoadGenerator.Plan plan;
  private final Requests requests;
  private final long from;
  private final long until;
  private final Semaphore places;
  private final Recorder writes = new Recorder(TimeUnit.SECONDS.toNanos(120), 3);
  private final Recorder reads = new Recorder(TimeUnit.SECONDS.toNanos(120), 3);
  private final LongAdder errors = new LongAdder();

  ClosedLoop(LoadGenerator.Plan plan, Requests requests) {
    this.plan = plan;
    this.requests = requests;
    this.from = plan.measureFrom();
    this.until = plan.measureUntil();
    this.places = new Semaphore(plan.load().cell().window());
  }

  /** Sends until the time is over. Answers that are missing some seconds later are errors. */
  LoadGenerator.Result run(int graceSeconds) throws InterruptedException {
    Sample sample = Sample.over(new byte[plan.load().cell().payload()]);
    int readShare = 0;
    for (long number = 1; takePlace(); number++) {
      long start = System.nanoTime();
      readShare += plan.load().readPercent();
      if (readShare >= 100) {
        readShare -= 100;
        await(requests.read(number), number, start, reads);
      } else {
        await(requests.write(sample.next(number)), number, start, writes);
      }
    }
    int window = plan.load().cell().window();
    if (!places.tryAcquire(window, graceSeconds, TimeUnit.SECONDS)) {
      errors.add(window - places.availablePermits());
    }
    return new LoadGenerator.Result(
        writes.getIntervalHistogram(), reads.getIntervalHistogram(), errors.sum());
  }

  private boolean takePlace() throws InterruptedException {
    while (System.nanoTime() - until < 0) {
      if (places.tryAcquire(200, TimeUnit.MILLISECONDS)) {
        return true;
      }
    }
    return false;
  }

  private void await(CompletionStage<?> answer, long number, long start, Recorder latencies) {
    var unused =
        answer.whenComplete(
            (outcome, failure) -> {
              long now = System.nanoTime();
              if (failure != null || numberOf(outcome) != number) {
                errors.increment();
                AFTER_PAUSE.execute(places::release);
                return;
              }
              plan.completed().incrementAndGet();
              if (now - from >= 0 && now - until < 0) {
                latencies.recordValue(now - start);
              }
              places.release();
            });
  }

  /** Returns 0, which no request has, for anything but a success. */
  private static long numberOf(Object outcome) {
    if (outcome instanceof ProposalResult.Committed<?> committed) {
      return (Long) committed.result();
    }
    return outcome instanceof ReadResult.Answered<?> answered ? (Long) answered.result() : 0;
  }
}
