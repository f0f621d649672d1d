package org.raftactors.cluster.scenarios.requests;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.raftactors.ProposalResult;
import org.raftactors.ReadLevel;
import org.raftactors.RejectReason;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.RaftSession;
import org.raftactors.cluster.fixtures.RealCluster;
import org.raftactors.cluster.fixtures.Via;
import org.raftactors.fixtures.Await;

/** Commands, results and queries far beyond a frame of remoting, with just one key set. */
@Tag("release")
@Tag("nodes")
class LargeCommandsTest {

  private static final int MAX = 8 << 20;
  private static final String[] CONFIG = {
    "raft-actors.partition.max-entry-bytes = 8 MiB",
    "raft-actors.node.client.read-attempt-timeout = 20s" // for a busy machine
  };

  @TempDir private Path directory;

  @ParameterizedTest
  @EnumSource(names = {"NODE", "REMOTE"})
  void largestCommand_worksFromAnyNodeAndReachesAReplicaWithoutLinks(Via via) {
    try (RealCluster cluster = new RealCluster(directory, "n1", "n2", "n3").through(via)) {
      List.of("n1", "n2", "n3").forEach(id -> cluster.up(id, CONFIG));
      cluster.awaitReady();
      cluster.awaitIntroduced();
      cluster.down("n3");
      for (String id : List.of("n1", "n2")) {
        RaftClient<String, String, String> client = cluster.get(id).client();
        String value = id.repeat(MAX / 2 - 1);
        // This command fills a whole entry, so it goes without an id.
        assertThat(cluster.putWithoutId(id, "k", value).result().endsWith(" " + value)).isTrue();
        assertThat(cluster.read(id, "k", ReadLevel.LINEARIZABLE).equals(value)).isTrue();
        assertThat(cluster.read(id, "q".repeat(1 << 20), ReadLevel.LINEARIZABLE))
            .isEqualTo("(none)");
        assertThat(Await.done(client.propose("k", "k=x" + value)))
            .isInstanceOfSatisfying(
                ProposalResult.Rejected.class,
                no -> assertThat(no.reason()).isEqualTo(RejectReason.TOO_LARGE));
        try (RaftSession<String, String> session = client.renewingSession()) {
          String mebibyte = value.substring(0, 1 << 20);
          assertThat(echoes(session.propose("k", "s=" + mebibyte, RealCluster.LONG), mebibyte))
              .isTrue();
        }
      }

      cluster.up("n3", CONFIG[0], CONFIG[1], "raft-actors.replication-link.enabled = off");
      cluster.awaitReady();
      cluster.down("n1");
      cluster.put("n3", "k", "needs the whole log on n3");
    }
  }

  private static boolean echoes(CompletionStage<ProposalResult<String>> outcome, String value) {
    return Await.done(outcome) instanceof ProposalResult.Committed<String> committed
        && committed.result().endsWith(" " + value);
  }
}
