package org.raftactors.examples.embedding;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.ApplyContext;
import org.raftactors.Codecs;
import org.raftactors.PlainCodecs;
import org.raftactors.ReadLevel;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.RequestId;
import org.raftactors.cluster.Restore;
import org.raftactors.cluster.internal.runtime.explain.Finding;
import org.raftactors.cluster.testkit.TestCluster;
import org.raftactors.fixtures.Retry;
import org.raftactors.state.DiskMachine;
import org.raftactors.state.DiskState;
import org.raftactors.state.internal.store.UnrecordedRows;

/** The remedy that the log and the manual give for replicas of which no majority agrees. */
@Tag("release")
@Tag("nodes")
class DifferingReplicasTest {

  private static final Codecs<String, String, String> CODECS =
      new Codecs<>(PlainCodecs.TEXT, PlainCodecs.TEXT, PlainCodecs.TEXT);
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  /** Writes another value on each replica. */
  private record Random() implements DiskMachine<String, String, String> {
    @Override
    public String apply(ApplyContext context, String key, DiskState state) {
      state.of(key).put("value", PlainCodecs.TEXT, UUID.randomUUID().toString());
      return "done";
    }

    @Override
    public String query(String key, DiskState state) {
      return state.of(key).get("value", PlainCodecs.TEXT).orElse("");
    }
  }

  @Test
  void restoredBackup_givesAllReplicasOneState(@TempDir Path scratch) throws IOException {
    try (TestCluster cluster =
        TestCluster.builderPerSystem(
                system -> RaftApplication.of(CODECS, UnrecordedRows.factory(system, new Random())))
            .settings("raft-actors.node.partitions = 1, raft-actors.node.client.deadline = 30s")
            .start()) {
      var client = cluster.remote().client(CODECS);
      Retry.commit(id -> client.proposeOnce("a", "a", RequestId.forCommand(id)));
      await().atMost(PATIENCE).until(() -> findings(cluster).contains("states-differ"));
      List<String> before = valueOfEachNode(cluster);
      assertThat(before).doesNotHaveDuplicates();

      Path backup = scratch.resolve("backup");
      try (InputStream in = cluster.node(cluster.nodes().get(0)).backup(PATIENCE)) {
        Files.copy(in, backup);
      }
      cluster.nodes().forEach(cluster::kill);
      for (NodeId node : cluster.nodes()) {
        cluster.wipe(node);
        Restore.restore(backup, cluster.directory(node));
      }
      cluster.nodes().forEach(cluster::start);
      cluster.awaitReady();

      List<String> after = valueOfEachNode(cluster);
      assertThat(after).containsOnly(after.get(0)).isSubsetOf(before);
      assertThat(findings(cluster)).doesNotContain("states-differ");
    }
  }

  private static List<String> valueOfEachNode(TestCluster cluster) {
    return cluster.nodes().stream().map(node -> valueAt(cluster, node)).toList();
  }

  private static String valueAt(TestCluster cluster, NodeId node) {
    var factory = UnrecordedRows.factory(cluster.system(node), new Random());
    var client = cluster.client(node, RaftApplication.of(CODECS, factory));
    return await()
        .atMost(PATIENCE)
        .ignoreException(IllegalStateException.class)
        .until(
            () -> cluster.await(client.read("a", "a", ReadLevel.stale(PATIENCE))).resultOrThrow(),
            value -> !value.isEmpty());
  }

  private static List<String> findings(TestCluster cluster) {
    var explanation = cluster.await(cluster.node(cluster.nodes().get(0)).cluster().explain());
    return explanation.findings().stream().map(Finding::code).toList();
  }
}
