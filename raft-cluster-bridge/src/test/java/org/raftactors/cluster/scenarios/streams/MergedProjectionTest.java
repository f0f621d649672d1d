package org.raftactors.cluster.scenarios.streams;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.raftactors.cluster.fixtures.ManualControl.granted;
import static org.raftactors.cluster.fixtures.RealCluster.LONG;
import static org.raftactors.fixtures.Await.done;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.stream.Materializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.PartitionId;
import org.raftactors.cluster.ClusterPartitions;
import org.raftactors.cluster.RaftNode;
import org.raftactors.cluster.fixtures.RealCluster;
import org.raftactors.cluster.fixtures.Register;

/** A lagging projection runs as the leader's work of a partition that is merged away. */
@Tag("release")
@Tag("nodes")
class MergedProjectionTest {
  private static final PartitionId SURVIVOR = new PartitionId(1);
  private static final PartitionId SOURCE = new PartitionId(2);

  @TempDir private Path directory = Path.of("");

  private final List<String> seen = new CopyOnWriteArrayList<>();
  private final CompletableFuture<Done> began = new CompletableFuture<>();
  private final CompletableFuture<Done> mayGoOn = new CompletableFuture<>();
  private final CompletableFuture<Done> stopped = new CompletableFuture<>();

  private Behavior<Void> projection(RaftNode node) {
    return Behaviors.setup(
        context -> {
          var unused =
              node.streams(Register.APPLICATION)
                  .fromStart(SOURCE)
                  .mapAsync(
                      1,
                      entry -> {
                        began.complete(Done.getInstance());
                        return mayGoOn.thenApply(now -> entry);
                      })
                  .groupedWithin(500, Duration.ofMillis(50))
                  .runForeach(
                      entries -> entries.forEach(entry -> seen.addAll(entry.commands())),
                      Materializer.createMaterializer(context));
          return Behaviors.receive(Void.class)
              .onSignal(
                  PostStop.class,
                  signal -> {
                    stopped.complete(Done.getInstance());
                    return Behaviors.same();
                  })
              .build();
        });
  }

  /** Writes, and merges the source away while the projection stands at its first command. */
  private List<String> mergeAhead(RealCluster cluster) {
    RaftNode node = cluster.up("a", "raft-actors.reshaping.give-up-after = 10m").node();
    cluster.awaitReady();
    List<String> keys =
        IntStream.range(0, 999)
            .mapToObj(number -> "k" + number)
            .filter(key -> node.partitionFor(key).equals(SOURCE))
            .limit(10)
            .toList();
    cluster.put("a", keys.get(0), "1");
    node.leaders()
        .run("work", led -> led.partition().equals(SOURCE) ? projection(node) : Behaviors.empty());
    done(began);
    keys.stream().skip(1).forEach(key -> cluster.put("a", key, "1"));
    ClusterPartitions partitions = node.cluster().partitions();
    granted(() -> partitions.merge(SURVIVOR, SOURCE));
    await().atMost(LONG).until(() -> !node.partitionIds().contains(SOURCE));
    cluster.put("a", keys.get(0), "at the survivor");
    return keys.stream().map(key -> key + "=1").toList();
  }

  @Test
  void work_getsEveryCommandOfTheSource_beforeItIsStopped() {
    try (RealCluster cluster = new RealCluster(directory, "a")) {
      List<String> written = mergeAhead(cluster);
      mayGoOn.complete(Done.getInstance());

      done(stopped);
      assertThat(seen).isEqualTo(written);
    }
  }
}
