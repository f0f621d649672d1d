package org.raftactors.examples.recipes;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.jspecify.annotations.Nullable;
import org.raftactors.Leadership;
import org.raftactors.cluster.ClusterPartitions;
import org.raftactors.cluster.NamedApplication;
import org.raftactors.cluster.RaftLeaders;
import org.raftactors.cluster.RaftNode;

/**
 * A worker that a leader owns. It polls the state machine for tasks, with one query for each of a
 * fixed set of keys. The worker has no state of its own, so the next leader simply finds the
 * unfinished tasks again. Workers can overlap, so each task must be safe to handle twice.
 *
 * @param <T> tasks
 */
public final class KeyWorker<T> {

  /** The stored state depends on these keys and on {@link #keyOf}, so neither may ever change. */
  public static final List<String> KEYS =
      IntStream.range(0, 16).mapToObj(group -> "group-" + group).toList();

  private static final Duration WHEN_IDLE = Duration.ofMillis(250);
  private static final Duration AFTER_FAILURE = Duration.ofSeconds(1);

  private sealed interface Message {}

  private record Poll(String key) implements Message {}

  private record Polled(String key, boolean advanced, @Nullable Throwable failure)
      implements Message {}

  private final Function<String, CompletionStage<List<T>>> find;
  private final Function<T, CompletionStage<Boolean>> handle;

  /**
   * Creates a worker that does not run yet. Neither function may block.
   *
   * @param find reads a bounded number of a key's tasks
   * @param handle handles one task, and gives true if the worker should poll again at once
   */
  public KeyWorker(
      Function<String, CompletionStage<List<T>>> find,
      Function<T, CompletionStage<Boolean>> handle) {
    this.find = find;
    this.handle = handle;
  }

  /** Returns the key of an entity. {@code String.hashCode} is the same in every JVM. */
  public static String keyOf(String id) {
    return KEYS.get(Math.floorMod(id.hashCode(), KEYS.size()));
  }

  // #run
  /** Runs the worker for the main application. Call this on every node. */
  public RaftLeaders.Registration run(RaftNode node, String name) {
    return node.leaders()
        .run(name, leader -> pollers(key -> node.partitionFor(key).equals(leader.partition())));
  }

  // #run

  /** Runs the worker for a named application. Call this on every node. */
  public RaftLeaders.Registration run(
      RaftNode node, String name, NamedApplication<?, ?, ?> application) {
    ClusterPartitions partitions = node.cluster().partitions();
    return node.leaders()
        .run(
            name,
            application,
            leader -> pollers(key -> leads(leader, partitions, application, key)));
  }

  private static boolean leads(
      Leadership leader, ClusterPartitions partitions, NamedApplication<?, ?, ?> app, String key) {
    return partitions.ownerOf(app, key).orElseThrow().id().equals(leader.partition());
  }

  /** The keys are chosen once, because a split or merge creates the actor again. */
  private Behavior<Message> pollers(Predicate<String> owned) {
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(
                timers -> {
                  context.setLoggerName(KeyWorker.class);
                  KEYS.stream().filter(owned).forEach(key -> poll(context, key));
                  return Behaviors.receive(Message.class)
                      .onMessage(Poll.class, next -> poll(context, next.key()))
                      .onMessage(Polled.class, last -> pause(context, timers, last))
                      .build();
                }));
  }

  private Behavior<Message> poll(ActorContext<Message> context, String key) {
    context.pipeToSelf(
        find.apply(key).thenCompose(this::handleAll),
        (advanced, failure) -> new Polled(key, failure == null && advanced, failure));
    return Behaviors.same();
  }

  /** Waits for all tasks, even if some fail, so that the rounds of one key never pile up. */
  private CompletionStage<Boolean> handleAll(List<T> tasks) {
    List<CompletableFuture<Boolean>> all =
        tasks.stream()
            .map(task -> CompletableFuture.completedFuture(task).thenCompose(handle))
            .toList();
    return CompletableFuture.allOf(all.toArray(CompletableFuture<?>[]::new))
        .thenApply(done -> all.stream().anyMatch(CompletableFuture::join));
  }

  private Behavior<Message> pause(
      ActorContext<Message> context, TimerScheduler<Message> timers, Polled last) {
    if (last.advanced()) {
      return poll(context, last.key());
    }
    Throwable failure = last.failure();
    if (failure != null) {
      context.getLog().warn("the tasks of {} will be retried: {}", last.key(), failure.toString());
    }
    Duration pause = failure == null ? WHEN_IDLE : AFTER_FAILURE;
    timers.startSingleTimer(new Poll(last.key()), pause);
    return Behaviors.same();
  }
}
