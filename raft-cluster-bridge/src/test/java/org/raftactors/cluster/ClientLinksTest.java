package org.raftactors.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.raftactors.fixtures.Await.done;

import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.raftactors.PartitionId;
import org.raftactors.ProposalResult;
import org.raftactors.ReadLevel;
import org.raftactors.ReadResult;
import org.raftactors.clientlink.ClientLinks;
import org.raftactors.loop.Loops;

/** The client of a real node sends its requests to the leader's node over a link. */
@Tag("long")
class ClientLinksTest {

  private static final String ONE_PARTITION = "raft-actors.node.partitions = 1";
  private static final Duration LONG = RealCluster.LONG;

  @TempDir Path directory;

  private int ids;

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void requestsAndAnswers_goByTheLink(boolean withTls) {
    try (RealCluster cluster =
        new RealCluster(directory, "n1", "n2").through(withTls ? Via.REMOTE_TLS : Via.NODE)) {
      cluster.up("n1", ONE_PARTITION);
      cluster.up("n2", ONE_PARTITION);
      cluster.awaitReady();
      boolean firstLeads = cluster.awaitLeader(new PartitionId(1)).equals("n1");
      RealCluster.Running leader = cluster.get(firstLeads ? "n1" : "n2");
      RealCluster.Running other = cluster.get(firstLeads ? "n2" : "n1");
      RaftClient<String, String, String> client = other.node().client(Register.APPLICATION);

      awaitLinked(leader, other, () -> client.propose("k", "k=a", LONG));
      awaitLinked(
          leader,
          other,
          () -> client.proposeOnce("k", "k=b", RequestId.of("id" + ++ids, ""), LONG));
      awaitLinked(leader, other, () -> client.read("k", "k", ReadLevel.LINEARIZABLE, LONG));

      // The answer to this small request exceeds a frame of remoting, and comes in parts.
      String large = "x".repeat(900_000);
      assertThat(done(client.propose("k", "k=" + large, LONG)))
          .isInstanceOf(ProposalResult.Committed.class);
      assertThat(done(client.read("k", "k", ReadLevel.LINEARIZABLE, LONG)))
          .isInstanceOfSatisfying(
              ReadResult.Answered.class, answer -> assertThat(answer.result()).isEqualTo(large));
    }
  }

  /** Retries a request until both it and its answer have gone by links. */
  private static void awaitLinked(
      RealCluster.Running leader, RealCluster.Running asker, Supplier<CompletionStage<?>> request) {
    ClientLinks there = ClientLinks.get(leader.system());
    ClientLinks here = ClientLinks.get(asker.system());
    await()
        .atMost(LONG)
        .until(
            () -> {
              long requests = there.received();
              long answers = here.received();
              CompletionStage<?> outcome = request.get();
              boolean isOnLoop = done(outcome.thenApply(any -> Loops.isOnLoop()));
              assertThat(isOnLoop).isFalse();
              Object result = done(outcome);
              return (result instanceof ProposalResult.Committed
                      || result instanceof ReadResult.Answered)
                  && there.received() > requests
                  && here.received() > answers;
            });
  }
}
