package org.raftactors.cluster.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.KeySpace;
import org.raftactors.PartitionId;
import org.raftactors.ProposalResult;
import org.raftactors.ReadLevel;
import org.raftactors.ReadResult;
import org.raftactors.cluster.ClusterPartitions;
import org.raftactors.cluster.NodeData;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.PartitionChange;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.RaftClient;
import org.raftactors.inspect.PastState;
import org.raftactors.inspect.ReplicaData;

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
      assertThat(owned(cluster, Notes.APPLICATION, LOW)).isEqualTo("true true false");
      cluster.stop(N1);
      assertThat(inspected(cluster, FIRST, LOW)).startsWith("true true false");
      cluster.start(N1);
      cluster.awaitReady();
      assertThat(read(cluster, LOW)).isEqualTo("true true false");

      ClusterPartitions partitions = cluster.node(N1).cluster().partitions();
      done(cluster, cluster.await(partitions.splitAt(HIGH)));
      assertThat(owned(cluster, Notes.APPLICATION, LOW)).isEqualTo("true false false");
      assertThat(owned(cluster, Notes.APPLICATION, HIGH)).isEqualTo("false true false");

      PartitionId child = partitions.ownerOf(HIGH).id();
      done(cluster, cluster.await(partitions.merge(child, new PartitionId(2))));
      assertThat(owned(cluster, Notes.APPLICATION, HIGH)).isEqualTo("false true true");

      cluster.restart(N1);
      cluster.awaitReady();
      assertThat(read(cluster, LOW)).isEqualTo("true true false true false false");
      assertThat(read(cluster, HIGH)).isEqualTo("false true false false true true");
      assertThat(owned(cluster, Notes.APPLICATION, FOREIGN)).isEqualTo("false true true");
    }
  }

  private static void done(TestCluster cluster, PartitionChange change) {
    assertThat(cluster.await(cluster.node(N1).cluster().partitions().whenDone(change)))
        .isInstanceOf(PartitionChange.Done.class);
  }

  /** Asks the partition of a key for three keys, by a plain command and then in a session. */
  private static String owned(
      TestCluster cluster, RaftApplication<String, String, String> application, String key) {
    RaftClient<String, String, String> client = cluster.client(N1, application);
    return result(cluster.await(client.propose(key, key + ":?" + LOW, PATIENCE)))
        + " "
        + result(cluster.await(client.renewingSession().propose(key + ":?" + HIGH)))
        + " "
        + result(cluster.await(client.propose(key, key + ":?" + FOREIGN, PATIENCE)));
  }

  private static String result(ProposalResult<String> outcome) {
    assertThat(outcome).isInstanceOf(ProposalResult.Committed.class);
    return ((ProposalResult.Committed<String>) outcome).result();
  }

  private static String read(TestCluster cluster, String key) {
    RaftClient<String, String, String> client = cluster.client(N1, Notes.APPLICATION);
    ReadResult<String> answer =
        cluster.await(client.read(key, key, ReadLevel.LINEARIZABLE, PATIENCE));
    return ((ReadResult.Answered<String>) answer).result();
  }

  private static String inspected(TestCluster cluster, PartitionId partition, String key)
      throws IOException {
    try (NodeData data = NodeData.open(cluster.directory(N1))) {
      ReplicaData replica = data.replica(partition);
      try (PastState<String, String> state =
          replica.asOfUncommitted(
              replica.last().index(), Notes.CODECS.command(), Notes.APPLICATION.factory())) {
        return state.query(key);
      }
    }
  }
}
