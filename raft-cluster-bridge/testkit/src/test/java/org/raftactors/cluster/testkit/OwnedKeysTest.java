package org.raftactors.cluster.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.PartitionId;
import org.raftactors.ProposalResult;
import org.raftactors.ReadLevel;
import org.raftactors.ReadResult;
import org.raftactors.cluster.ClusterPartitions;
import org.raftactors.cluster.NamedApplication;
import org.raftactors.cluster.NodeData;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.PartitionChange;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.RaftNode;
import org.raftactors.inspect.PastState;
import org.raftactors.inspect.ReplicaData;
import org.raftactors.internal.support.util.KeySpace;

/** {@code ApplyContext.owns} on a node: across splits and merges, restarts and inspection. */
@Tag("long")
class OwnedKeysTest {
  private static final NodeId N1 = new NodeId("n1");
  private static final PartitionId FIRST = new PartitionId(1);
  private static final Duration PATIENCE = Duration.ofMinutes(1);

  private static final List<String> IN_FIRST = keysOf(2, FIRST);
  private static final String LOW = IN_FIRST.get(0);
  private static final String HIGH = IN_FIRST.get(IN_FIRST.size() - 1);
  private static final String FOREIGN = keysOf(2, new PartitionId(2)).get(0);

  /** Returns some keys of an initial partition, in the order of their positions. */
  private static List<String> keysOf(int partitions, PartitionId partition) {
    KeySpace space = new KeySpace(partitions);
    return IntStream.range(0, 40)
        .mapToObj(number -> "k" + number)
        .filter(key -> space.initialPartition(space.position(key)).equals(partition))
        .sorted((one, other) -> Long.compareUnsigned(space.position(one), space.position(other)))
        .toList();
  }

  @Test
  void owns_followsTheRangeAndAnswersAlikeInEveryReplay(@TempDir Path directory)
      throws IOException {
    try (TestCluster cluster =
        TestCluster.builder(Notes.APPLICATION)
            .nodes(1)
            .directory(directory)
            .settings("raft-actors.node.partitions = 2")
            .timeout(Duration.ofMinutes(2))
            .start()) {
      assertThat(owned(cluster.client(N1, Notes.APPLICATION), LOW)).isEqualTo("true true false");
      cluster.stop(N1);
      assertThat(inspected(cluster.directory(N1), FIRST, LOW)).isEqualTo("true true false");
      cluster.start(N1);
      cluster.awaitReady();
      assertThat(read(cluster, LOW)).isEqualTo("true true false");

      ClusterPartitions partitions = cluster.node(N1).cluster().partitions();
      done(cluster, cluster.await(partitions.splitAt(HIGH)));
      assertThat(owned(cluster.client(N1, Notes.APPLICATION), LOW)).isEqualTo("true false false");
      assertThat(owned(cluster.client(N1, Notes.APPLICATION), HIGH)).isEqualTo("false true false");

      PartitionId child = partitions.ownerOf(HIGH).id();
      done(cluster, cluster.await(partitions.merge(child, new PartitionId(2))));
      assertThat(owned(cluster.client(N1, Notes.APPLICATION), HIGH)).isEqualTo("false true true");

      cluster.restart(N1);
      cluster.awaitReady();
      assertThat(read(cluster, LOW)).isEqualTo("true true false true false false");
      assertThat(read(cluster, HIGH)).isEqualTo("false true false false true true");
      assertThat(owned(cluster.client(N1, Notes.APPLICATION), FOREIGN))
          .isEqualTo("false true true");
    }
  }

  @Test
  void owns_usesTheKeySpaceOfANamedApplication(@TempDir Path directory) throws Exception {
    ActorSystem<Void> stopped;
    Path data;
    try (TestCluster cluster =
        TestCluster.builder(Notes.APPLICATION)
            .nodes(1)
            .directory(directory)
            .settings("raft-actors.node.partitions = 1")
            .timeout(Duration.ofMinutes(2))
            .start()) {
      stopped = cluster.system(N1);
      data = cluster.directory(N1);
    }
    var named = NamedApplication.of("notes", 2, Notes.APPLICATION);
    ActorSystem<Void> system =
        ActorSystem.create(Behaviors.empty(), stopped.name(), stopped.settings().config());
    PartitionId first;
    try {
      RaftNode node = RaftNode.get(system);
      var unused = node.start(Notes.APPLICATION, List.of(named));
      assertThat(owned(node.client(named), LOW)).isEqualTo("true true false");
      assertThat(owned(node.client(named), FOREIGN)).isEqualTo("false false true");
      assertThat(owned(node.client(Notes.APPLICATION), LOW)).isEqualTo("true true true");
      first = node.cluster().partitions().list(named).get(0).id();
    } finally {
      system.terminate();
      system.getWhenTerminated().toCompletableFuture().get(2, TimeUnit.MINUTES);
    }
    assertThat(inspected(data, first, LOW)).isEqualTo("true true false");
  }

  private static void done(TestCluster cluster, PartitionChange change) {
    assertThat(cluster.await(cluster.node(N1).cluster().partitions().whenDone(change)))
        .isInstanceOf(PartitionChange.Done.class);
  }

  /** Asks the partition of a key for three keys, by a plain command and then in a session. */
  private static String owned(RaftClient<String, String, String> client, String key) {
    return result(client.propose(key, key + ":?" + LOW, PATIENCE))
        + " "
        + result(client.renewingSession().propose(key + ":?" + HIGH))
        + " "
        + result(client.propose(key, key + ":?" + FOREIGN, PATIENCE));
  }

  private static String result(CompletionStage<ProposalResult<String>> stage) {
    ProposalResult<String> outcome = stage.toCompletableFuture().join();
    assertThat(outcome).isInstanceOf(ProposalResult.Committed.class);
    return ((ProposalResult.Committed<String>) outcome).result();
  }

  private static String read(TestCluster cluster, String key) {
    RaftClient<String, String, String> client = cluster.client(N1, Notes.APPLICATION);
    ReadResult<String> answer =
        cluster.await(client.read(key, key, ReadLevel.LINEARIZABLE, PATIENCE));
    return ((ReadResult.Answered<String>) answer).result();
  }

  private static String inspected(Path directory, PartitionId partition, String key)
      throws IOException {
    try (NodeData data = NodeData.open(directory)) {
      ReplicaData replica = data.replica(partition);
      try (PastState<String, String> state =
          replica.asOfUncommitted(
              replica.last().index(), Notes.CODECS.command(), Notes.APPLICATION.factory())) {
        return state.query(key);
      }
    }
  }
}
