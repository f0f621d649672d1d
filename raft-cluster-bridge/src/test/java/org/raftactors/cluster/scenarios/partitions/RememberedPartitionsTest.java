package org.raftactors.cluster.scenarios.partitions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.fixtures.Await.done;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.ProposalResult;
import org.raftactors.ReadLevel;
import org.raftactors.ReadResult;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.fixtures.RealCluster;

/** A cluster whose settings name another number of partitions than it was created with. */
@Tag("release")
@Tag("nodes")
class RememberedPartitionsTest {

  private static final int KEYS = 20;

  @TempDir private Path directory;

  /** The client is used before the node knows its cluster. */
  @Test
  void keys_stayInTheirPartitions() {
    try (RealCluster cluster = new RealCluster(directory, "n1")) {
      cluster.up("n1", "raft-actors.node.partitions = 5");
      for (int i = 0; i < KEYS; i++) {
        cluster.put("n1", "k" + i, "old");
      }
      cluster.down("n1");

      RaftClient<String, String, String> client =
          cluster.up("n1", "raft-actors.node.partitions = 3").client();
      List<CompletionStage<ReadResult<String>>> reads = new ArrayList<>();
      List<CompletionStage<ProposalResult<String>>> proposals = new ArrayList<>();
      for (int i = 0; i < KEYS; i++) {
        reads.add(client.read("k" + i, "k" + i, ReadLevel.LINEARIZABLE));
        proposals.add(client.propose("new" + i, "new" + i + "=x"));
      }

      reads.forEach(
          read ->
              assertThat(done(read))
                  .isInstanceOfSatisfying(
                      ReadResult.Answered.class,
                      answer -> assertThat(answer.result()).isEqualTo("old")));
      proposals.forEach(
          proposal -> assertThat(done(proposal)).isInstanceOf(ProposalResult.Committed.class));
      for (int i = 0; i < KEYS; i++) {
        assertThat(cluster.read("n1", "new" + i, ReadLevel.LINEARIZABLE)).isEqualTo("x");
      }
    }
  }
}
