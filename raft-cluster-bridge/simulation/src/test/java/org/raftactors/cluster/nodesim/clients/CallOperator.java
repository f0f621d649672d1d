package org.raftactors.cluster.nodesim.clients;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.raftactors.cluster.ClusterChange;
import org.raftactors.cluster.internal.operations.calls.CallControl;
import org.raftactors.cluster.nodesim.calls.Provider;
import org.raftactors.cluster.nodesim.machine.NodeProcess;
import org.raftactors.cluster.nodesim.money.Bank;
import org.raftactors.cluster.nodesim.money.CallHistory;
import org.raftactors.cluster.nodesim.money.CallHistory.Call;

/**
 * The operator who pauses the kinds of one cluster, and cancels single calls. It tells the judges
 * what it asks for, and what the cluster has confirmed. It changes one pause at a time.
 */
public final class CallOperator {

  /** Decides whether a cluster has such an operator, which is otherwise drawn. */
  public static final String SETTING = "simulation.operator-of-calls";

  /** Counts the pauses that all nodes have confirmed while calls of their kind were pending. */
  public static final String PAUSED = "calls: pause confirmed";

  private static final Duration PATIENCE = Duration.ofMinutes(2);

  private enum Answer {
    DONE,
    NOT_DONE,
    UNKNOWN
  }

  private final Calls calls;
  private final CallHistory history;
  private final RandomGenerator random;
  private final Set<String> mayBePaused = new HashSet<>();

  /** The kinds with a request to pause or to unpause that may yet take effect. */
  private final Set<String> openPauses = new HashSet<>();

  private final Set<String> openUnpauses = new HashSet<>();
  private BooleanSupplier isBusy = () -> false;

  CallOperator(Calls calls) {
    this.calls = calls;
    this.history = calls.chronicle.money().calls();
    this.random = calls.world.random("operator of calls of " + calls.chronicle.cluster());
  }

  /** A recovered cluster may have kept a pause. */
  boolean mayHavePaused(String kind) {
    return mayBePaused.contains(kind) || openPauses.contains(kind) || history.isInherited();
  }

  void actSometimes() {
    NodeProcess at = calls.anyNode(random);
    String kind = Provider.KINDS.get(random.nextInt(Provider.KINDS.size()));
    boolean unpauses = mayBePaused.contains(kind);
    if (at != null && random.nextInt(12) == 0) {
      cancelAny(at);
    } else if (at != null && !isBusy.getAsBoolean() && random.nextInt(unpauses ? 20 : 40) == 0) {
      calls.watch(unpauses ? unpause(at, kind) : pause(at, kind));
    }
  }

  private CompletableFuture<?> pause(NodeProcess at, String kind) {
    mayBePaused.add(kind);
    boolean isOnlyRequest = openPauses.add(kind);
    return change(at, "pauses " + kind, control -> control.pause(kind))
        .thenAccept(
            answer -> {
              if (answer != Answer.UNKNOWN && isOnlyRequest) {
                openPauses.remove(kind);
              }
              if (answer == Answer.DONE && !openUnpauses.contains(kind)) {
                history.starts(kind).setPaused(true);
                if (history.owed().stream().anyMatch(call -> call.order().other().equals(kind))) {
                  calls.world.count(PAUSED);
                }
              }
            });
  }

  /** Tells whether the answer was definite. After a success, no earlier request can unpause. */
  private CompletableFuture<Boolean> unpause(NodeProcess at, String kind) {
    history.starts(kind).setPaused(false);
    openUnpauses.add(kind);
    return change(at, "unpauses " + kind, control -> control.unpause(kind))
        .thenApply(
            answer -> {
              if (answer == Answer.DONE) {
                openUnpauses.remove(kind);
                mayBePaused.remove(kind);
              }
              return answer != Answer.UNKNOWN;
            });
  }

  private CompletableFuture<Answer> change(
      NodeProcess at, String what, Function<CallControl, CompletionStage<?>> request) {
    CompletableFuture<Answer> answer = ask(at, what, request);
    isBusy = () -> !answer.isDone() && at.process().isAlive();
    return answer;
  }

  private void cancelAny(NodeProcess at) {
    List<Call> pending =
        history.perhapsPending().stream()
            .filter(each -> Bank.MAIN_ACCOUNTS.contains(each.order().account()))
            .toList();
    if (pending.isEmpty()) {
      return;
    }
    Call call = pending.get(random.nextInt(pending.size()));
    boolean silently = random.nextBoolean();
    history.operatorCancels(call, silently);
    calls.judge(
        ask(
            at,
            "cancels " + call + (silently ? " silently" : ""),
            control ->
                control.cancel(call.order().account(), call.id(), Optional.empty(), silently)),
        answer -> {
          if (answer == Answer.DONE) {
            history.confirmCancellation(call, silently);
          }
        });
  }

  /** Ends all pauses. The cluster must have healed. */
  void finish() {
    long end = calls.world.now() + PATIENCE.toNanos();
    for (String kind : Provider.KINDS) {
      while (mayHavePaused(kind) && !triesToUnpause(kind)) {
        if (calls.world.now() > end) {
          calls.world.fail(CallHistory.JUDGE, kind + " stays paused, although all has healed");
        }
        calls.world.runFor(Duration.ofSeconds(2));
      }
    }
  }

  private boolean triesToUnpause(String kind) {
    NodeProcess at = calls.anyNode(random);
    if (at == null || isBusy.getAsBoolean()) {
      return false;
    }
    CompletableFuture<Boolean> isDecided = unpause(at, kind);
    calls.await(isDecided::isDone, PATIENCE);
    return isDecided.getNow(false);
  }

  /** The answer never comes if the process ends first. */
  private CompletableFuture<Answer> ask(
      NodeProcess at, String what, Function<CallControl, CompletionStage<?>> request) {
    calls.world.trace().add("operator", what + " through " + at.process());
    return CompletableFuture.supplyAsync(
            () -> request.apply(at.node().cluster().calls()), at.process())
        .thenCompose(stage -> stage.handle(CallOperator::answerOf))
        .thenApply(
            answer -> {
              calls.world.trace().add("operator", what + ": " + answer);
              return answer;
            });
  }

  private static Answer answerOf(@Nullable Object result, @Nullable Throwable failure) {
    if (failure != null) {
      boolean isWrong = Calls.causeOf(failure) instanceof IllegalArgumentException;
      return isWrong ? Answer.NOT_DONE : Answer.UNKNOWN;
    }
    boolean isRefusedOrOpen =
        result instanceof ClusterChange && !(result instanceof ClusterChange.Accepted);
    return isRefusedOrOpen ? Answer.UNKNOWN : Answer.DONE;
  }
}
