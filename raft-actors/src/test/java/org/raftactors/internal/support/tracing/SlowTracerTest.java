package org.raftactors.internal.support.tracing;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.raftactors.internal.core.post.Trace;
import org.raftactors.internal.support.process.ProcessEnvironment;

/** What a slow tracer may take from the threads of requests. */
class SlowTracerTest {

  private static final Trace PARENT = new Trace(1, 2, 3, (byte) 1);

  private long now;
  private long inTracer;
  private long delay;
  private int spans;

  private final class Slow implements Tracer, Tracer.Open {
    @Override
    public boolean isSampling() {
      return true;
    }

    @Override
    public Open begin(
        String name, Kind kind, @Nullable Trace parent, Map<String, String> attributes) {
      now += delay;
      inTracer += delay;
      spans++;
      return this;
    }

    @Override
    public Trace trace() {
      return PARENT;
    }

    @Override
    public Runnable enter() {
      return () -> {};
    }

    @Override
    public void end(@Nullable String failure) {}
  }

  @Test
  void tracer_getsLittleTime_untilItIsFastAgain() {
    Tracing tracing = new Tracing(() -> now);
    tracing.install(new Slow());
    delay = MILLISECONDS.toNanos(50);

    run(tracing, 60_000);
    assertThat(inTracer).isLessThan(now / 15);

    delay = 0;
    run(tracing, 1_000);
    spans = 0;
    run(tracing, 100);
    assertThat(spans).isEqualTo(100);
  }

  @Test
  void singleSlowSpans_costNoOtherSpan() {
    Tracing tracing = new Tracing(() -> now);
    tracing.install(new Slow());

    for (int i = 1; i <= 100; i++) {
      delay = i % TracerPace.SLOW_SPANS_IN_A_ROW == 0 ? 0 : MILLISECONDS.toNanos(500);
      run(tracing, 1);
    }

    assertThat(spans).isEqualTo(100);
  }

  @Test
  void spans_waitWithinABound_whileTheExporterHangs() throws Exception {
    SpanEnds ends = new SpanEnds(ProcessEnvironment.real());
    Semaphore ended = new Semaphore(0);
    CompletableFuture<Boolean> exporter = new CompletableFuture<>();
    ends.add(
        () -> {
          ended.release();
          exporter.join();
          Thread.currentThread().interrupt();
          throw new IllegalStateException("the exporter has failed");
        });
    assertThat(ended.tryAcquire(3, MINUTES)).isTrue();

    for (int i = 0; i < SpanEnds.MOST_WAITING + 10; i++) {
      ends.add(ended::release);
    }
    exporter.complete(true);

    assertThat(ended.tryAcquire(SpanEnds.MOST_WAITING, 3, MINUTES)).isTrue();
    CompletableFuture<Integer> further = new CompletableFuture<>();
    ends.add(() -> further.complete(ended.availablePermits()));
    assertThat(further.get(3, MINUTES)).isZero();
  }

  /** Runs commands that take a millisecond each, and pass their trace on with or without a span. */
  private void run(Tracing tracing, int commands) {
    for (int i = 0; i < commands; i++) {
      Tracing.Span span = tracing.apply(PARENT, "command", 1, false);
      now += MILLISECONDS.toNanos(1);
      span.end(null);
      assertThat(span.trace()).isEqualTo(PARENT);
    }
  }
}
