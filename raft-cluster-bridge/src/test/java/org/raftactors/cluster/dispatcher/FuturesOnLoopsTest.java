package org.raftactors.cluster.dispatcher;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.raftactors.cluster.internal.support.settings.NodePlugins;
import org.raftactors.cluster.internal.support.settings.NodeSettings;
import org.raftactors.internal.support.loop.Loops;

/** An actor of the application runs on the node's dispatcher, and starts futures there. */
class FuturesOnLoopsTest {

  private static final Duration CEILING = Duration.ofSeconds(60);
  private static final DispatcherSelector NODE =
      DispatcherSelector.fromConfig(NodeSettings.DISPATCHER);

  /** Stands for a task with an entity whose lazy collection cannot be loaded any more. */
  private record Detached(CompletableFuture<Boolean> ran) implements Runnable {
    @Override
    public void run() {
      ran.complete(true);
    }

    @Override
    public boolean equals(Object other) {
      throw new IllegalStateException("no session");
    }

    @Override
    public int hashCode() {
      throw new IllegalStateException("no session");
    }
  }

  private final ActorTestKit kit =
      ActorTestKit.create(
          ConfigFactory.parseString(
                  """
                  pekko.actor.provider = local
                  pekko.actor.testkit.typed.system-shutdown-default = 60s
                  raft-actors.node.loops = 1
                  """)
              .withFallback(ConfigFactory.load()));
  private final Executor dispatcher = kit.system().dispatchers().lookup(NODE);
  private final Executor fromTheApplication = startingIn("application");

  /** Returns an executor whose tasks an actor with this name submits. */
  private Executor startingIn(String name) {
    ActorRef<Runnable> actor =
        kit.spawn(
            Behaviors.receiveMessage(
                (Runnable task) -> {
                  dispatcher.execute(task);
                  return Behaviors.same();
                }),
            name,
            NODE);
    return actor::tell;
  }

  @AfterEach
  void stop() {
    kit.shutdownTestKit();
  }

  /** Runs a future that waits for a later task. On a loop, that takes until the loop's rescue. */
  private boolean waitsOnALoop() {
    Supplier<Boolean> waiting =
        () -> {
          if (!Loops.isOnLoop()) {
            return false;
          }
          CompletableFuture<Boolean> later = new CompletableFuture<>();
          fromTheApplication.execute(() -> later.complete(true));
          return later.join();
        };
    return CompletableFuture.supplyAsync(waiting, fromTheApplication).join();
  }

  @Test
  void futuresOfTheApplication_leaveTheLoop_whenTheyAreSlow() {
    Executor fromTheNode = startingIn(NodePlugins.SNAPSHOT);
    await().atMost(CEILING).until(() -> !waitsOnALoop());

    assertThat(CompletableFuture.supplyAsync(Loops::isOnLoop, fromTheNode))
        .as("a future of the same class that the node has started")
        .succeedsWithin(CEILING)
        .isEqualTo(true);
  }

  @Test
  void task_runs_whenItsHashCodeThrows() {
    Detached task = new Detached(new CompletableFuture<>());
    fromTheApplication.execute(task);
    assertThat(task.ran()).succeedsWithin(CEILING);
  }
}
