package org.raftactors.cluster.internal.client.projection;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeoutException;
import org.apache.pekko.Done;
import org.jspecify.annotations.Nullable;
import org.raftactors.ReadResult;
import org.raftactors.RejectCause;
import org.raftactors.Rejection;
import org.raftactors.Token;
import org.raftactors.internal.support.pekko.OwnActors;
import org.raftactors.internal.support.process.ProcessEnvironment;
import org.raftactors.internal.support.tracing.Tracing;
import org.raftactors.internal.support.util.BackOff;

/**
 * Waits until the stored offset of a projection has reached the {@link Frontier}. The runner may be
 * in any process, so this asks the offset store again and again. All waits of a projection share
 * each of these calls. Thread-safe, and nothing is durable.
 */
public final class CatchingUp {
  private static final BackOff PAUSES = BackOff.of(Duration.ofMillis(2), Duration.ofMillis(200));

  private final Frontier frontier;
  private final Target target;
  private @Nullable CompletableFuture<Reach> loading;
  private @Nullable CompletableFuture<ClusterMarks> groupMarks;
  private long groupEpoch;

  public CatchingUp(ClientLogs logs, Target target) {
    this.frontier = new Frontier(logs);
    this.target = target;
  }

  /** Returns a stage that completes by the deadline, and fails only if the store does. */
  public CompletionStage<ReadResult<Done>> await(Duration within) {
    var context = Tracing.get(frontier.system()).ofCaller();
    var wait = new Wait();
    var result = new CompletableFuture<ReadResult<Done>>();
    var unused =
        wait.process
            .orTimeout(wait.end, within)
            .whenComplete(
                (done, failure) ->
                    context.run(
                        () -> {
                          if (failure == null) {
                            result.complete(done);
                          } else if (failure instanceof TimeoutException) {
                            result.complete(wait.last.asReadResult());
                          } else {
                            result.completeExceptionally(failure);
                          }
                        }));
    wait.begin(within);
    return result;
  }

  private synchronized CompletableFuture<Reach> load() {
    if (loading == null || loading.isDone()) {
      var system = frontier.system();
      Executor threads = OwnActors.blocking(system);
      var offset = new CompletableFuture<String>();
      loading = offset.thenCombine(marks(), Reach::new);
      Tracing.get(system).outsideRequests(threads).execute(() -> Runner.call(target::load, offset));
    }
    return loading;
  }

  /** A runner of an earlier deployment may still copy the rows of another prefix. */
  private boolean isComplete(Reach reach) {
    Target.RowCopy rows = target.rows();
    return reach.isComplete() && (rows == null || reach.isOfRows(rows.pages().prefix()));
  }

  /** Asking a group for its id appends to its log, so the answer is kept. */
  private CompletableFuture<ClusterMarks> marks() {
    long epoch = frontier.logs.groupEpoch();
    if (epoch == 0) {
      return CompletableFuture.completedFuture(frontier.logs.marks());
    } else if (groupMarks == null || epoch != groupEpoch || groupMarks.isCompletedExceptionally()) {
      groupMarks = frontier.logs.groupMarks().toCompletableFuture();
      groupEpoch = epoch;
    }
    return groupMarks;
  }

  /** One wait, whose steps follow one another. */
  private final class Wait {
    final ProcessEnvironment process = frontier.logs.engine.process();
    final CompletableFuture<ReadResult<Done>> end = new CompletableFuture<>();
    volatile Rejection last = expired("has not reached all acknowledged writes");
    private BackOff pauses = PAUSES;

    void begin(Duration within) {
      var unused = frontier.take(within).thenAccept(taken -> took(taken, within));
    }

    private void took(ReadResult<List<Token>> taken, Duration within) {
      if (taken instanceof ReadResult.Answered<List<Token>> tokens) {
        tokens.result().forEach(frontier::announce);
        poll(tokens, within);
      } else if (taken instanceof Rejection no && no.retryCanHelp()) {
        last = no;
        later(() -> begin(within));
      } else {
        end.complete(((Rejection) taken).asReadResult());
      }
    }

    private void poll(ReadResult.Answered<List<Token>> tokens, Duration within) {
      var unused =
          load()
              .whenComplete(
                  (reach, failure) -> {
                    if (failure != null) {
                      end.completeExceptionally(failure);
                    } else if (isComplete(reach) && reach.covers(tokens.result())) {
                      end.complete(new ReadResult.Answered<>(Done.getInstance(), tokens.token()));
                    } else {
                      last = expired(isComplete(reach) ? "is behind" : "is not completely built");
                      boolean isOutdated = frontier.isOutdated(tokens.result());
                      later(isOutdated ? () -> begin(within) : () -> poll(tokens, within));
                    }
                  });
    }

    private void later(Runnable step) {
      Duration pause = pauses.duration();
      pauses = pauses.doubled();
      if (!end.isDone()) {
        process.delayed(pause).execute(step);
      }
    }
  }

  private static Rejection expired(String state) {
    return Frontier.rejected(RejectCause.WAIT_EXPIRED, "The projection " + state + ".");
  }
}
