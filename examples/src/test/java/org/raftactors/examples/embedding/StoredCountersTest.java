package org.raftactors.examples.embedding;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.PartitionId;
import org.raftactors.ProposalResult;
import org.raftactors.SnapshotResult;
import org.raftactors.cluster.PartitionChange;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.RaftNode;
import org.raftactors.examples.NodeConfig;
import org.raftactors.examples.process.FreePorts;

/** The state machine with storage of its own of src-docs/state-machine.md, on a node. */
class StoredCountersTest {
  private static final Duration LONG = Duration.ofSeconds(60);
  private static final PartitionId FIRST = new PartitionId(1);

  @TempDir private Path directory = Path.of("");
  @TempDir private Path databases = Path.of("");

  private final int port = FreePorts.find(1).get(0);
  private final List<ActorSystem<Void>> systems = new ArrayList<>();

  private RaftApplication<String, String, Long> application() {
    return RaftApplication.of(Counters.CODECS, new StoredCounters.Factory(databases));
  }

  private RaftNode start() throws Exception {
    String host = "127.0.0.1";
    NodeConfig config =
        new NodeConfig("n1", host, port, host, List.of("n1@" + host + ":" + port), directory, 1);
    systems.add(ActorSystem.create(Behaviors.empty(), "counters", config.load(Map.of())));
    RaftNode node = RaftNode.get(systems.get(0));
    get(node.start(application()));
    return node;
  }

  @AfterEach
  void stop() throws Exception {
    while (!systems.isEmpty()) {
      ActorSystem<Void> system = systems.remove(0);
      system.terminate();
      get(system.getWhenTerminated());
    }
  }

  private long count(RaftNode node) throws Exception {
    ProposalResult<Long> result = get(node.client(application()).propose("a", "a", LONG));
    return ((ProposalResult.Committed<Long>) result).result();
  }

  @Test
  void counters_surviveRestarts_untilTheirPartitionIsRemoved() throws Exception {
    RaftNode node = start();
    assertThat(count(node)).isEqualTo(1);
    assertThat(get(node.takeSnapshot(FIRST, LONG))).isInstanceOf(SnapshotResult.Taken.class);
    assertThat(count(node)).isEqualTo(2);
    stop();
    assertThat(count(start())).as("from the database").isEqualTo(3);
    stop();
    new StoredCounters.Factory(databases).discard(FIRST);
    node = start();
    assertThat(count(node)).as("from the snapshot and the log").isEqualTo(4);

    var partitions = node.cluster().partitions();
    PartitionChange made =
        await()
            .atMost(LONG)
            .until(() -> get(partitions.create("tenant")), PartitionChange.Done.class::isInstance);
    PartitionId tenant = ((PartitionChange.Done) made).partition();
    get(node.client(application()).forPartition(tenant).propose("a", "a", LONG));
    Path file = databases.resolve(tenant + ".db");
    assertThat(file).exists();
    get(partitions.remove("tenant"));
    await().atMost(LONG).until(() -> Files.notExists(file));
  }

  private static <T> T get(CompletionStage<T> stage) throws Exception {
    return stage.toCompletableFuture().get(LONG.toSeconds(), TimeUnit.SECONDS);
  }
}
