package org.raftactors.cluster.scenarios.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.ReadLevel;
import org.raftactors.cluster.fixtures.RealCluster;
import org.raftactors.cluster.internal.support.settings.NodeSettings;
import org.raftactors.fixtures.Await;
import org.raftactors.internal.support.loop.Loops;

/** Real nodes with several loops, without loops, and with Pekko's own executor. */
@Tag("long")
class NodeLoopsTest {

  private static final String PARTITIONS = "raft-actors.node.partitions = 8";

  @TempDir Path directory;

  private final Set<Thread> before = Thread.getAllStackTraces().keySet();

  private List<String> newThreads(String part) {
    return Thread.getAllStackTraces().keySet().stream()
        .filter(thread -> !before.contains(thread))
        .map(Thread::getName)
        .filter(name -> name.contains(part))
        .toList();
  }

  private static boolean runsOnALoop(ActorSystem<?> system) {
    Executor replicas =
        system.dispatchers().lookup(DispatcherSelector.fromConfig(NodeSettings.DISPATCHER));
    return Await.done(CompletableFuture.supplyAsync(Loops::isOnLoop, replicas));
  }

  /** Writes through all nodes at once, and checks that no callback runs on a loop. */
  private static void load(RealCluster cluster) {
    for (RealCluster.Running node : cluster.all()) {
      List<CompletionStage<Boolean>> onLoop =
          IntStream.range(0, 300)
              .mapToObj(i -> node.client().propose("k" + i, "k" + i + "=a"))
              .map(answer -> answer.thenApply(any -> Loops.isOnLoop()))
              .toList();
      assertThat(onLoop).map(Await::done).containsOnly(false);
    }
    cluster.put("n1", "k1", "last");
    assertThat(cluster.read("n3", "k1", ReadLevel.LINEARIZABLE)).isEqualTo("last");
  }

  @Test
  void severalLoops_readTheLinks_untilTheActorSystemEnds() {
    try (RealCluster cluster = new RealCluster(directory, "n1", "n2", "n3")) {
      cluster.up("n1", PARTITIONS, "raft-actors.node.loops = 4");
      cluster.up("n2", PARTITIONS, "raft-actors.node.loops = 2");
      cluster.up(
          "n3",
          PARTITIONS,
          "raft-actors.node.dispatcher.fork-join-executor { parallelism-min = 6, parallelism-max ="
              + " 6 }");
      cluster.awaitReady();
      load(cluster);

      await().atMost(RealCluster.LONG).until(() -> newThreads("dispatcher-loop").size() == 9);
      assertThat(newThreads("raft-links-in")).isEmpty();
    }
    await().atMost(RealCluster.LONG).until(() -> newThreads("raft-actors.node").isEmpty());
  }

  @Test
  void nodesWithoutLoops_stillHaveLinks() {
    try (RealCluster cluster = new RealCluster(directory, "n1", "n2", "n3")) {
      cluster.up("n1", "raft-actors.node.loops = 0");
      cluster.up("n2", "raft-actors.node.dispatcher.executor = fork-join-executor");
      cluster.up("n3");
      cluster.awaitReady();
      load(cluster);

      assertThat(cluster.all())
          .map(node -> runsOnALoop(node.system()))
          .containsExactly(false, false, true);
      await().atMost(RealCluster.LONG).until(() -> newThreads("raft-links-in").size() == 2);
    }
    await().atMost(RealCluster.LONG).until(() -> newThreads("raft-links").isEmpty());
  }
}
