package org.raftactors.cluster.work;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.jspecify.annotations.Nullable;
import org.raftactors.monitoring.LogText;
import org.raftactors.process.Stages;

/** The actor of a worker. For each of its subjects, it runs one round of tasks after another. */
final class Rounds {
  private static final Duration WHEN_IDLE = Duration.ofMillis(250);
  private static final Duration AFTER_FAILURE = Duration.ofSeconds(1);

  sealed interface Message {}

  private record Begin(String subject) implements Message {}

  private record Ended(String subject, boolean again, @Nullable Throwable failure)
      implements Message {}

  private final ActorContext<Message> context;
  private final TimerScheduler<Message> timers;
  private final String name;
  private final Function<String, CompletionStage<Boolean>> round;

  private Rounds(
      ActorContext<Message> context,
      TimerScheduler<Message> timers,
      String name,
      Function<String, CompletionStage<Boolean>> round) {
    this.context = context;
    this.timers = timers;
    this.name = name;
    this.round = round;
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
                  subjects.forEach(rounds::begin);
                  return Behaviors.receive(Message.class)
                      .onMessage(Begin.class, next -> rounds.begin(next.subject()))
                      .onMessage(Ended.class, rounds::ended)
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
    context.pipeToSelf(
        CompletableFuture.completedFuture(subject).thenCompose(round),
        (again, failure) -> new Ended(subject, failure == null && again, failure));
    return Behaviors.same();
  }

  private Behavior<Message> ended(Ended last) {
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
}
