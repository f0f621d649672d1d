package org.raftactors.examples.embedding;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.ApplyContext;
import org.raftactors.Codecs;
import org.raftactors.PartitionId;
import org.raftactors.PlainCodecs;
import org.raftactors.ReadLevel;
import org.raftactors.ReplicaContext;
import org.raftactors.ReplicaSpec;
import org.raftactors.SnapshotView;
import org.raftactors.StorageFailure;
import org.raftactors.cluster.NamedApplication;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.RequestId;
import org.raftactors.cluster.internal.runtime.explain.Finding;
import org.raftactors.cluster.testkit.TestCluster;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.fixtures.Retry;
import org.raftactors.internal.support.monitoring.Monitor;
import org.raftactors.internal.support.monitoring.StateStoreSample.Condition;
import org.raftactors.internal.support.util.KeySpace;
import org.raftactors.state.DiskMachine;
import org.raftactors.state.DiskState;
import org.raftactors.state.RowRange;
import org.raftactors.state.Rows;
import org.raftactors.state.StateStore;
import org.raftactors.state.internal.store.UnrecordedRows;

/** A real node repairs a damaged state store by itself, and tells its operator. */
@Tag("release")
@Tag("nodes")
class StateStoreRepairTest {

  private static final Codecs<String, String, String> CODECS =
      new Codecs<>(PlainCodecs.TEXT, PlainCodecs.TEXT, PlainCodecs.TEXT);
  private static final Duration PATIENCE = Duration.ofMinutes(1);
  private static final List<String> KEYS = List.of("a", "b", "c", "d", "e", "f");

  /** Holds the replay back, so that the test can look at a node that is being repaired. */
  private volatile CompletableFuture<Boolean> gate = CompletableFuture.completedFuture(true);

  private final Set<String> struck = ConcurrentHashMap.newKeySet();
  private final CompletableFuture<Boolean> hang = new CompletableFuture<>();
  private final CompletableFuture<RuntimeException> endOfScan = new CompletableFuture<>();
  private volatile @Nullable ActorSystem<?> victim;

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

  @Test
  void node_becomesReadyAfterDamage_whileOtherApplicationsHangAndFail() throws IOException {
    try (TestCluster cluster =
        TestCluster.builderPerSystem(this::application)
            .namedPerSystem(system -> List.of(broken("hangs", system), broken("fails", system)))
            .settings("raft-actors.node.partitions = 1")
            .nodes(3)
            .start()) {
      NodeId node = cluster.nodes().get(0);
      Retry.commit(id -> client(cluster, node).proposeOnce("a", "a", RequestId.of(id, "")));
      var hanging = broken("hangs", cluster.system(node));
      cluster.leaderOf(hanging, "hangs");
      Retry.commit(
          id -> cluster.client(node, hanging).proposeOnce("hangs", "hangs", RequestId.of(id, "")));
      try {
        for (String name : List.of("hangs", "fails")) {
          var named = broken(name, cluster.system(node));
          cluster.leaderOf(named, name);
          victim = cluster.system(node);
          var unused = cluster.client(node, named).proposeOnce(name, name, RequestId.of(name, ""));
        }
        await().atMost(PATIENCE).until(() -> struck.size() == 2);

        damageWhileRunning(cluster, node);

        await().atMost(PATIENCE).until(() -> condition(cluster, node) == Condition.HEALTHY);
        cluster.awaitReady(node);
        assertThat(cluster.directory(node).resolve("state/damaged")).exists();
      } finally {
        hang.complete(true);
      }
      assertThat(cluster.await(endOfScan)).isInstanceOf(StorageFailure.class);
    }
  }

  /** Lets a further state machine of the store read its record from a damaged file. */
  private void damageWhileRunning(TestCluster cluster, NodeId node) throws IOException {
    ActorSystem<?> system = cluster.system(node);
    ReplicaId self = new ReplicaId(1);
    String id = Monitor.get(system).cluster().orElseThrow();
    var spec = new ReplicaSpec(id, new PartitionId(99), self, List.of(self));
    var factory = UnrecordedRows.factory(system, new SharingMachine<>(new Marks()));
    var probe = factory.create(ReplicaContext.of(spec, new KeySpace(1)));
    probe.endBatch(1);
    try (SnapshotView flushing = probe.snapshot()) {
      flushing.writeTo(OutputStream.nullOutputStream());
    }
    damage(cluster.directory(node).resolve("state/current"));
    assertThatThrownBy(
            () -> {
              probe.close();
              factory.create(ReplicaContext.of(spec, new KeySpace(1)));
            })
        .isInstanceOf(StorageFailure.class);
  }

  private NamedApplication<String, String, String> broken(String name, ActorSystem<?> system) {
    var factory = UnrecordedRows.factory(system, new SharingMachine<>(new Broken(system)));
    return NamedApplication.of(name, 1, RaftApplication.of(CODECS, factory));
  }

  /** Throws on one node, or hangs there with an open cursor. */
  private final class Broken implements DiskMachine<String, String, String> {
    private final ActorSystem<?> system;

    /** Typed actor systems are equal if they have the same name. */
    private boolean isVictim() {
      ActorSystem<?> chosen = victim;
      return chosen != null && chosen.classicSystem().equals(system.classicSystem());
    }

    Broken(ActorSystem<?> system) {
      this.system = system;
    }

    @Override
    public String apply(ApplyContext context, String key, DiskState state) {
      Rows rows = state.of(key);
      if (isVictim() && key.equals("fails")) {
        struck.add(key);
        throw new IllegalStateException("a bug of this application");
      } else if (isVictim()) {
        try {
          rows.scan(RowRange.all(), row -> struck.add(key) && hang.join());
        } catch (RuntimeException e) {
          endOfScan.complete(e);
        }
      }
      rows.put("row", PlainCodecs.TEXT, key);
      return key;
    }

    @Override
    public String query(String key, DiskState state) {
      return "";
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
    return RaftApplication.of(
        CODECS, UnrecordedRows.factory(system, new SharingMachine<>(new Marks())));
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
