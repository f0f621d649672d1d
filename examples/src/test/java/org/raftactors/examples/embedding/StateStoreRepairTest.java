package org.raftactors.examples.embedding;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.ApplyContext;
import org.raftactors.Codecs;
import org.raftactors.PlainCodecs;
import org.raftactors.ReadLevel;
import org.raftactors.cluster.Finding;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.testkit.TestCluster;
import org.raftactors.monitoring.StateStoreSample.Condition;
import org.raftactors.state.DiskMachine;
import org.raftactors.state.DiskState;
import org.raftactors.state.StateStore;

/** A real node repairs a damaged state store by itself, and tells its operator. */
@Tag("long")
class StateStoreRepairTest {

  private static final Codecs<String, String, String> CODECS =
      new Codecs<>(PlainCodecs.TEXT, PlainCodecs.TEXT, PlainCodecs.TEXT);
  private static final Duration PATIENCE = Duration.ofMinutes(1);
  private static final List<String> KEYS = List.of("a", "b", "c", "d", "e", "f");

  /** Holds the replay back, so that the test can look at a node that is being repaired. */
  private volatile CompletableFuture<Boolean> gate = CompletableFuture.completedFuture(true);

  /** Appends each key to a row of that key, so that a command applied twice would show. */
  private final class Marks implements DiskMachine<String, String, String> {
    @Override
    public String apply(ApplyContext context, String key, DiskState state) {
      gate.join();
      String before = query(key, state);
      state.of(key).put("row", PlainCodecs.TEXT, before + key);
      return before;
    }

    @Override
    public String query(String key, DiskState state) {
      return state.of(key).get("row", PlainCodecs.TEXT).orElse("");
    }
  }

  @Test
  void node_rebuildsItsRowsAndSaysSo_whenAFileIsDamaged() throws IOException {
    try (TestCluster cluster = TestCluster.builderPerSystem(this::application).nodes(1).start()) {
      NodeId node = cluster.nodes().get(0);
      for (String key : KEYS) {
        assertThat(cluster.await(client(cluster, node).propose(key, key)).resultOrThrow())
            .isEmpty();
      }
      cluster.stop(node);
      Path state = cluster.directory(node).resolve("state");
      damage(state.resolve("current"));
      gate = new CompletableFuture<Boolean>().completeOnTimeout(true, 3, TimeUnit.MINUTES);
      cluster.start(node);

      await().atMost(PATIENCE).untilAsserted(() -> assertReportsDamage(cluster, node));
      await().atMost(PATIENCE).until(() -> Files.exists(state.resolve("damaged")));
      gate.complete(true);

      for (String key : KEYS) {
        var read = client(cluster, node).read(key, key, ReadLevel.LINEARIZABLE);
        assertThat(cluster.await(read).resultOrThrow()).isEqualTo(key);
      }
      await().atMost(PATIENCE).until(() -> condition(cluster, node) == Condition.HEALTHY);
      assertThat(state.resolve("damaged")).doesNotExist();
      cluster.awaitReady();
    }
  }

  private static void assertReportsDamage(TestCluster cluster, NodeId node) {
    assertThat(cluster.await(cluster.node(node).health()).problems())
        .anyMatch(problem -> problem.contains("state store is damaged"));
    assertThat(cluster.await(cluster.node(node).cluster().explain()).findings())
        .extracting(Finding::code)
        .contains("state-store-damaged");
  }

  private RaftApplication<String, String, String> application(ActorSystem<?> system) {
    return RaftApplication.of(CODECS, StateStore.get(system).factory(new Marks()));
  }

  private RaftClient<String, String, String> client(TestCluster cluster, NodeId node) {
    return cluster.client(node, application(cluster.system(node)));
  }

  private static Condition condition(TestCluster cluster, NodeId node) {
    return StateStore.get(cluster.system(node)).statistics().condition();
  }

  /** Changes the first block of each data file. */
  private static void damage(Path database) throws IOException {
    try (Stream<Path> files = Files.list(database)) {
      for (Path file : files.filter(each -> each.toString().endsWith(".sst")).toList()) {
        byte[] bytes = Files.readAllBytes(file);
        bytes[10] ^= 1;
        Files.write(file, bytes);
      }
    }
  }
}
