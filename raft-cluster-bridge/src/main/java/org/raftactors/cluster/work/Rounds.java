package org.raftactors.cluster.work;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Function;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.PreRestart;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.jspecify.annotations.Nullable;
import org.raftactors.internal.support.monitoring.LastingProblems;
import org.raftactors.internal.support.monitoring.LastingProblems.Problem;
import org.raftactors.internal.support.monitoring.LogText;
import org.raftactors.internal.support.process.ProcessEnvironment;
import org.raftactors.internal.support.process.Stages;

/** The actor of a worker. For each of its subjects, it runs one round of tasks after another. */
final class Rounds {
  private static final Duration WHEN_IDLE = Duration.ofMillis(250);
  private static final Duration AFTER_FAILURE = Duration.ofSeconds(1);
  private static final Duration STUCK_AFTER = Duration.ofSeconds(30);

  sealed interface Message {}

  private record Begin(String subject) implements Message {}

  private record Ended(String subject, boolean again, @Nullable Throwable failure)
      implements Message {}

  private final ActorContext<Message> context;
  private final TimerScheduler<Message> timers;
  private final String name;
  private final Function<String, CompletionStage<Boolean>> round;
  private final ProcessEnvironment process;

  /** The time at which each unfinished round has begun. {@code explain} reads it on any thread. */
  private final Map<String, Long> begunAt = new ConcurrentSkipListMap<>();

  private Rounds(
      ActorContext<Message> context,
      TimerScheduler<Message> timers,
      String name,
      Function<String, CompletionStage<Boolean>> round) {
    this.context = context;
    this.timers = timers;
    this.name = name;
    this.round = round;
    this.process = ProcessEnvironment.of(context.getSystem());
  }

  /** A round gives true if the next round of its subject should begin without a pause. */
  static Behavior<Message> of(
      String name, List<String> subjects, Function<String, CompletionStage<Boolean>> round) {
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(
                timers -> {
                  context.setLoggerName(Rounds.class);
                  Rounds rounds = new Rounds(context, timers, name, round);
                  LastingProblems.get(context.getSystem()).watch(rounds, rounds::problems);
                  subjects.forEach(rounds::begin);
                  return Behaviors.receive(Message.class)
                      .onMessage(Begin.class, next -> rounds.begin(next.subject()))
                      .onMessage(Ended.class, rounds::ended)
                      .onSignal(PostStop.class, any -> rounds.stopped())
                      .onSignal(PreRestart.class, any -> rounds.stopped())
                      .build();
                }));
  }

  /** Waits for all tasks, even if some fail, so that rounds never pile up. */
  static <T> CompletionStage<Boolean> handleAll(
      List<T> tasks, Function<T, CompletionStage<Boolean>> handle) {
    List<CompletableFuture<Boolean>> all =
        tasks.stream()
            .map(task -> CompletableFuture.completedFuture(task).thenCompose(handle))
            .toList();
    return CompletableFuture.allOf(all.toArray(CompletableFuture<?>[]::new))
        .thenApply(done -> all.stream().anyMatch(CompletableFuture::join));
  }

  private Behavior<Message> begin(String subject) {
    begunAt.put(subject, process.nanoTime());
    context.pipeToSelf(
        CompletableFuture.completedFuture(subject).thenCompose(round),
        (again, failure) -> new Ended(subject, failure == null && again, failure));
    return Behaviors.same();
  }

  private Behavior<Message> ended(Ended last) {
    begunAt.remove(last.subject());
    if (last.again()) {
      return begin(last.subject());
    }
    Throwable failure = last.failure();
    if (failure != null) {
      context
          .getLog()
          .warn(
              "'{}' will retry the tasks of {}: {}",
              name,
              last.subject(),
              LogText.redact(Objects.requireNonNull(Stages.cause(failure))).toString());
    }
    timers.startSingleTimer(new Begin(last.subject()), failure == null ? WHEN_IDLE : AFTER_FAILURE);
    return Behaviors.same();
  }

  private Behavior<Message> stopped() {
    LastingProblems.get(context.getSystem()).end(this);
    return Behaviors.same();
  }

  private List<Problem> problems() {
    long now = process.nanoTime();
    List<Map.Entry<String, Long>> stuck =
        begunAt.entrySet().stream()
            .filter(each -> now - each.getValue() >= STUCK_AFTER.toNanos())
            .sorted(Comparator.comparingLong(each -> each.getValue() - now))
            .toList();
    if (stuck.isEmpty()) {
      return List.of();
    }
    Duration waited = Duration.ofNanos(now - stuck.get(0).getValue());
    String text =
        "runs the worker '%s', which has waited for %s s for a task of %s, and begins no other task there%s"
            .formatted(
                name,
                waited.toSeconds(),
                LogText.key(stuck.get(0).getKey()),
                stuck.size() == 1
                    ? ""
                    : ". It waits in the same way for " + (stuck.size() - 1) + " more of its keys");
    String remedy =
        "Give the worker's stages a timeout, or use Rows.call, whose attempts have one. To begin"
            + " the tasks again now, transfer the leadership of the key's partition, or restart the"
            + " node.";
    return List.of(
        Problem.of(LastingProblems.Kind.WORKER_STUCK, text, remedy)
            .withFigure("waitMillis", waited.toMillis()));
  }
}
