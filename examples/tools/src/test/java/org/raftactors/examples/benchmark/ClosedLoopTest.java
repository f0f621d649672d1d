package org.raftactors.examples.benchmark;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.PartitionId;
import org.raftactors.ProposalResult;
import org.raftactors.ReadResult;
import org.raftactors.Token;

@Tag("long")
class ClosedLoopTest {

  private static final Token TOKEN = new Token(new PartitionId(1), 1, 1, 1);
  private static final int WINDOW = 3;

  private final AtomicLong completed = new AtomicLong();
  private final AtomicLong writes = new AtomicLong();
  private final AtomicLong reads = new AtomicLong();

  private LoadGenerator.Result run(int readPercent, LongFunction<CompletionStage<?>> answers)
      throws InterruptedException {
    Load load = new Load(new Cell(16, WINDOW), Mode.CLIENT, readPercent, Reads.STALE, 0, 0, 1);
    ClosedLoop.Requests requests =
        new ClosedLoop.Requests() {
          @Override
          public CompletionStage<?> write(Sample sample) {
            writes.incrementAndGet();
            return answers.apply(sample.number());
          }

          @Override
          public CompletionStage<?> read(long number) {
            reads.incrementAndGet();
            return CompletableFuture.completedStage(new ReadResult.Answered<>(number, TOKEN));
          }
        };
    return new ClosedLoop(new LoadGenerator.Plan(load, System.nanoTime(), completed), requests)
        .run(0);
  }

  private static CompletionStage<?> committed(long number) {
    return CompletableFuture.completedStage(new ProposalResult.Committed<>(number, TOKEN));
  }

  @Test
  void answers_areCountedByTheirKind() throws Exception {
    LoadGenerator.Result result = run(75, ClosedLoopTest::committed);

    assertThat(result.errors()).isZero();
    assertThat(completed).hasValue(writes.get() + reads.get());
    assertThat(reads.get() - 3 * writes.get()).isBetween(-3L, 0L);
    // The last answer may come after the end.
    assertThat(writes.get() - result.writes().getTotalCount()).isBetween(0L, 1L);
    assertThat(reads.get() - result.reads().getTotalCount()).isBetween(0L, 1L);
  }

  @Test
  void missingAnswers_holdTheWindowAndAreErrors() throws Exception {
    LoadGenerator.Result result = run(0, number -> new CompletableFuture<>());

    assertThat(writes.get()).isLessThanOrEqualTo(WINDOW);
    assertThat(result.errors()).isEqualTo(writes.get());
  }

  @Test
  void failuresAndAnswersOfOthers_areErrorsWithoutLatency() throws Exception {
    LoadGenerator.Result result =
        run(
            0,
            number ->
                number % 2 == 0
                    ? committed(number + 1)
                    : CompletableFuture.failedStage(new IllegalStateException()));

    assertThat(result.errors()).isGreaterThanOrEqualTo(writes.get());
    assertThat(result.writes().getTotalCount()).isZero();
    assertThat(completed).hasValue(0);
  }
}
