package org.raftactors.testkit.internal.actors;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.random.RandomGenerator;
import org.raftactors.Codec;
import org.raftactors.internal.commands.calls.CallKind;
import org.raftactors.internal.commands.calls.StoredCall;
import org.raftactors.internal.commands.calls.StoredCalls;
import org.raftactors.internal.commands.calls.attempts.Attempts;

/**
 * Stands between the replicas of a {@link Run} and the application's handlers, as a network stands
 * between a node and a provider. The replicas make their attempts with the production code. An
 * attempt that is on its way reaches the handler even if its node has given it up, or has crashed.
 */
final class UnreliableCalls {

  private static final long TRAVEL_NANOS = 50_000_000;
  private static final long LATE_NANOS = 10_000_000_000L;

  /** A call whose handler has failed so often is left to its deadline. */
  private static final int ENOUGH_FAILURES = 5;

  final CallJudge judge = new CallJudge();

  private final EventLoop loop;
  private final RandomGenerator random;
  private final Codec<?> commands;
  private final Trace trace;
  private final Findings findings;
  private int onTheirWay;
  private boolean calm;

  UnreliableCalls(
      EventLoop loop, RandomGenerator random, Codec<?> commands, Trace trace, Findings findings) {
    this.loop = loop;
    this.random = random;
    this.commands = commands;
    this.trace = trace;
    this.findings = findings;
  }

  CallKind around(CallKind real) {
    CallKind.Handler handler = (call, request) -> begin(new TestedCall(real, call, request));
    return new CallKind(
        real.name(),
        real.type(),
        real.codec(),
        handler,
        real.places(),
        real.timeout(),
        real.spacingNanos());
  }

  /** Makes the runners of a new process. */
  Attempts attemptsOf(String lane, NodeClock clock, BlockingThreads process) {
    return new Attempts(new NodeCalls(loop, lane, clock, random, process));
  }

  /** From now on, each attempt reaches its handler at once, and gets its answer. */
  void calm() {
    calm = true;
  }

  private CompletionStage<?> begin(TestedCall attempt) {
    CompletableFuture<Object> stage = new CompletableFuture<>();
    try {
      judge.begins(attempt);
    } catch (Mistake e) {
      findings.violated(Checks.CALLS, e.toString());
      return stage;
    }
    if (calm) {
      run(attempt, stage, "");
      return stage;
    }
    long most = random.nextInt(4) == 0 ? LATE_NANOS : TRAVEL_NANOS;
    int fate = random.nextInt(8);
    if (fate < 3) {
      Runnable loss = () -> stage.completeExceptionally(new IOException("the outcome is lost"));
      loop.after(fate == 0 ? 0 : most, loss); // The first lets the next attempt overlap this one.
    }
    onTheirWay++;
    loop.after(
        Randoms.between(random, 0, most),
        () -> {
          onTheirWay--;
          CompletableFuture<Object> answer = new CompletableFuture<>();
          run(attempt, answer, fate < 3 ? " (the outcome is lost)" : "");
          if (fate >= 3) {
            loop.after(Randoms.skewed(random, 0, most), () -> pass(answer, stage));
          }
        });
    return stage;
  }

  private static void pass(CompletableFuture<Object> answer, CompletableFuture<Object> stage) {
    var unused =
        answer.handle(
            (command, failure) ->
                failure == null ? stage.complete(command) : stage.completeExceptionally(failure));
  }

  private void run(TestedCall attempt, CompletableFuture<Object> stage, String remark) {
    TestedCall.Answer answer;
    try {
      answer = attempt.run(commands);
    } catch (AssertionError e) {
      findings.violated(Checks.RULES, e instanceof Mistake ? e.toString() : attempt + " -> " + e);
      return;
    }
    trace.add("handler", attempt + " -> " + answer + remark);
    judge.answered(attempt, answer);
    Throwable failure = answer.failure();
    if (failure == null) {
      stage.complete(answer.command());
    } else {
      stage.completeExceptionally(failure);
    }
  }

  boolean hasAttemptsOnTheirWay() {
    return onTheirWay > 0;
  }

  /** Lists the calls of a replica that a run must wait for. */
  List<StoredCall> awaited(StoredCalls stored) {
    List<StoredCall> awaited = new ArrayList<>();
    byte[] from = null;
    do {
      StoredCalls.Page page = stored.scan(0, -1, from, Integer.MAX_VALUE);
      for (var call : page.calls()) {
        StoredCall found = stored.find(call.key(), call.id());
        if (found != null
            && (found.deadlineMillis() == StoredCall.NO_DEADLINE
                || judge.failuresOf(call.id()) < ENOUGH_FAILURES)) {
          awaited.add(found);
        }
      }
      from = page.next();
    } while (from != null);
    return awaited;
  }
}
