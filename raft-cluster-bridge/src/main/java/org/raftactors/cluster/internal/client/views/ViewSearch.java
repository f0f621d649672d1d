package org.raftactors.cluster.internal.client.views;

import static org.raftactors.cluster.internal.client.projection.Frontier.rejected;
import static org.raftactors.cluster.internal.client.views.ViewMessages.NONE;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.raftactors.ReadLevel;
import org.raftactors.ReadResult;
import org.raftactors.RejectCause;
import org.raftactors.Rejection;
import org.raftactors.Token;
import org.raftactors.cluster.internal.client.projection.Reach;
import org.raftactors.cluster.internal.client.views.ViewMessages.Answer;
import org.raftactors.cluster.internal.client.views.ViewMessages.Find;
import org.raftactors.cluster.internal.client.views.ViewMessages.Item;
import org.raftactors.cluster.internal.client.views.ViewMessages.Status;
import org.raftactors.cluster.internal.client.views.ViewMessages.StatusOf;
import org.raftactors.internal.commands.post.RowPage;
import org.raftactors.internal.support.codec.bounded.CodecCalls;
import org.raftactors.internal.support.monitoring.ApplicationFailures;
import org.raftactors.internal.support.process.ThreadContext;
import org.raftactors.internal.support.tracing.Tracing;
import org.raftactors.internal.support.util.BackOff;
import org.raftactors.state.RaftView;
import org.raftactors.state.RowRange;
import org.raftactors.state.Search;
import org.raftactors.state.ViewPage;
import org.raftactors.state.internal.views.Entries;

/**
 * One search. It takes the tokens of all partitions, and meanwhile reads the entries together with
 * the view's status. It returns them only if that status covers the tokens, so the order of these
 * reads does not matter. Otherwise it waits for such a status, and reads again at any replica that
 * has it. Its steps follow one another, and none blocks.
 */
final class ViewSearch<V> {
  /** A search waits for a view with fewer rows to be built, because that will not take long. */
  private static final int FEW_ROWS = 10_000;

  /** A search that waited for room in its own process would make these bounds useless. */
  private static final List<RejectCause> OWN_BOUNDS =
      List.of(RejectCause.CLIENT_FULL, RejectCause.PARTITION_BACKLOG, RejectCause.TOO_MANY_WAITS);

  private static final Duration PAUSE = Duration.ofMillis(20);

  /**
   * Each new wait reads the status, because a watch at a follower learns of the last commit only
   * with the next heartbeat. It also shows whether a merge has outdated the tokens.
   */
  private static final BackOff WAITS = BackOff.of(Duration.ofMillis(8), Duration.ofMillis(500));

  final CompletableFuture<ReadResult<ViewPage<V>>> result = new CompletableFuture<>();
  private final Views views;
  private final RaftView<V> view;
  private final ViewCheck check;
  private final Find find;
  private final boolean isStale;
  private final ThreadContext caller;
  private final long endsAt;
  private List<Token> tokens = List.of();
  private BackOff waits = WAITS;

  /** The best reason so far, which a last request with hardly any time must not replace. */
  private @Nullable Rejection reason;

  ViewSearch(Views views, RaftView<V> view, Search search, boolean isStale, Duration within) {
    RowRange range = search.entries();
    byte[] end = range.end().orElse(NONE);
    this.views = views;
    this.view = view;
    this.check = views.checkOf(view);
    this.find = new Find(view.name(), range.start(), end, range.isDescending(), search.pageSize());
    this.isStale = isStale;
    this.caller = Tracing.get(views.system).ofCaller();
    this.endsAt = views.process.nanoTime() + within.toNanos();
  }

  void begin() {
    if (views.frontier.isHeld()) {
      reject(
          rejected(RejectCause.VIEW_BUILDING, "The view is rebuilt once the cluster is resumed."));
    } else if (isStale) {
      onAnswer(read(ReadLevel.LINEARIZABLE), this::judge);
    } else {
      var entries = read(ReadLevel.LINEARIZABLE);
      onAnswer(
          views.frontier.take(left()),
          taken -> {
            tokens = taken.result();
            onAnswer(entries, this::judge);
          });
    }
  }

  private CompletionStage<ReadResult<Answer>> read(ReadLevel level) {
    return views.table.read(find, level, left());
  }

  private void judge(ReadResult.Answered<Answer> answer) {
    Status status = answer.result().status();
    CompletableFuture<?> sample = check.proceed(status);
    Rejection obstacle = obstacleIn(status);
    if (obstacle == null && check.agrees(status)) {
      deliver(answer);
    } else if (obstacle == null) {
      reason = rejected(RejectCause.VIEW_BEHIND, "The function has not been compared yet.");
      var ended = views.process.completeOnTimeout(sample.thenApply(any -> true), false, left());
      after(ended, any -> retryUnless(check.agrees(status), () -> judge(answer)));
    } else if (isFinal(obstacle, status)) {
      reject(obstacle);
    } else {
      reason = obstacle;
      views.reachOf(status).lacking(tokens).forEach(views.frontier::announce);
      await();
    }
  }

  private void await() {
    Duration wait = Duration.ofNanos(Math.min(left().toNanos(), waits.pause()));
    waits = waits.doubled();
    after(views.table.readWhen(new StatusOf(view.name()), this::endsWait, wait), this::waited);
  }

  private boolean endsWait(Answer answer) {
    Rejection obstacle = obstacleIn(answer.status());
    return obstacle == null || isFinal(obstacle, answer.status());
  }

  private void waited(ReadResult<Answer> end) {
    boolean goesOn = !isOver() && !views.frontier.isOutdated(tokens);
    if (end instanceof ReadResult.Answered<Answer>(_, Token at)) {
      retryUnless(goesOn, () -> onAnswer(read(ReadLevel.atLeast(at)), this::judge));
    } else if (end instanceof Rejection no && !no.cause().equals(RejectCause.WAIT_EXPIRED)) {
      refused(no);
    } else if (waits.isLongest()) {
      retryUnless(goesOn, () -> onAnswer(read(ReadLevel.LINEARIZABLE), this::judge));
    } else {
      retryUnless(goesOn, this::await);
    }
  }

  private @Nullable Rejection obstacleIn(Status status) {
    Reach reach = views.reachOf(status);
    if (check.differs(status)) {
      return rejected(RejectCause.VIEW_CHANGED);
    } else if (status.isHalted()) {
      return rejected(status.isTooLarge() ? RejectCause.VIEW_TOO_LARGE : RejectCause.VIEW_STOPPED);
    } else if (status.generation() == 0) {
      return rejected(RejectCause.VIEW_BUILDING, Views.ABSENT);
    } else if (!reach.isComplete()) {
      return rejected(
          RejectCause.VIEW_BUILDING,
          "The view is being built, and has " + reach.percent() + " percent of the keys.");
    }
    return isStale || (reach.covers(tokens) && !status.content().partial())
        ? null
        : rejected(RejectCause.VIEW_BEHIND);
  }

  private static boolean isFinal(Rejection obstacle, Status status) {
    return obstacle.cause().equals(RejectCause.VIEW_BUILDING)
        ? status.content().rows() >= FEW_ROWS
        : !obstacle.cause().equals(RejectCause.VIEW_BEHIND);
  }

  private void deliver(ReadResult.Answered<Answer> answer) {
    List<Item> entries = answer.result().items();
    List<ViewPage.Found<V>> rows = new ArrayList<>();
    for (Item entry : entries) {
      String key = Entries.keyOf(entry.name());
      V value = valueIfListedRightly(entry);
      if (value == null) {
        check.differsAt(answer.result().status(), RowPage.cursorAt(views.keys().position(key)));
        reject(rejected(RejectCause.VIEW_CHANGED));
        return;
      }
      rows.add(new ViewPage.Found<>(key, Entries.rowNameOf(entry.name()), value));
    }
    Optional<String> next =
        answer.result().more()
            ? Optional.of(Entries.tokenOf(entries.getLast().name()))
            : Optional.empty();
    result.complete(
        new ReadResult.Answered<>(new ViewPage<>(List.copyOf(rows), next), answer.token()));
  }

  private @Nullable V valueIfListedRightly(Item entry) {
    try {
      V value = CodecCalls.decode(view.codec(), entry.value());
      return Entries.isUnder(entry.name(), view.storedTermsOf(value)) ? value : null;
    } catch (Throwable e) {
      ApplicationFailures.rethrowIfFatal(e);
      return null;
    }
  }

  private <T> void onAnswer(
      CompletionStage<ReadResult<T>> step, Consumer<ReadResult.Answered<T>> next) {
    after(
        step,
        outcome -> {
          if (outcome instanceof ReadResult.Answered<T> answer) {
            next.accept(answer);
          } else {
            refused((Rejection) outcome);
          }
        });
  }

  private void refused(Rejection no) {
    if (no.cause().equals(RejectCause.APPLICATION_MISSING)) {
      reject(rejected(RejectCause.VIEW_BUILDING, Views.ABSENT));
    } else if (!no.retryCanHelp() || OWN_BOUNDS.contains(no.cause())) {
      reject(no);
    } else {
      reason = reason != null && isOver() ? reason : no;
      retryUnless(false, this::begin);
    }
  }

  /** Takes a step if a condition holds, and otherwise begins again while there is time. */
  private void retryUnless(boolean goesOn, Runnable step) {
    if (goesOn) {
      step.run();
    } else if (isOver()) {
      reject(reason == null ? rejected(RejectCause.VIEW_BEHIND) : reason);
    } else {
      after(views.process.timer(PAUSE.toNanos()), any -> begin());
    }
  }

  private <T extends @Nullable Object> void after(CompletionStage<T> step, Consumer<T> next) {
    var unused =
        step.thenAccept(value -> caller.run(() -> next.accept(value)))
            .exceptionally(
                failure -> {
                  result.completeExceptionally(failure);
                  return null;
                });
  }

  private void reject(Rejection rejection) {
    result.complete(rejection.asReadResult());
  }

  private boolean isOver() {
    return left().compareTo(PAUSE) <= 0;
  }

  private Duration left() {
    return Duration.ofNanos(Math.max(1_000_000, endsAt - views.process.nanoTime()));
  }
}
