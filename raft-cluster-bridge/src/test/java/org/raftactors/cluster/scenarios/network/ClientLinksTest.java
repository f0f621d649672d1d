package org.raftactors.cluster.scenarios.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.raftactors.fixtures.Await.done;

import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.raftactors.PartitionId;
import org.raftactors.ProposalResult;
import org.raftactors.ReadLevel;
import org.raftactors.ReadResult;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.RaftRemote;
import org.raftactors.cluster.RequestId;
import org.raftactors.cluster.fixtures.RealCluster;
import org.raftactors.cluster.fixtures.Register;
import org.raftactors.cluster.fixtures.Via;
import org.raftactors.fixtures.Retry;
import org.raftactors.internal.network.clientlink.ClientLinks;
import org.raftactors.internal.support.loop.Loops;

/** Real clients send their requests to the leader's node over a link. */
@Tag("long")
class ClientLinksTest {

  private static final String ONE_PARTITION = "raft-actors.node.partitions = 1";
  private static final PartitionId PARTITION = new PartitionId(1);
  private static final Duration LONG = RealCluster.LONG;

  @TempDir Path directory;

  private final Map<String, RaftClient<String, String, String>> clients = new HashMap<>();
  private int ids;

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void requestsAndAnswers_goByTheLink(boolean withTls) {
    try (RealCluster cluster =
        new RealCluster(directory, "n1", "n2").through(withTls ? Via.REMOTE_TLS : Via.NODE)) {
      cluster.up("n1", ONE_PARTITION);
      cluster.up("n2", ONE_PARTITION);
      cluster.awaitReady();
      awaitLinked(cluster, client -> client.propose("k", "k=a", LONG));
      awaitLinked(
          cluster, client -> client.proposeOnce("k", "k=b", RequestId.of("id" + ++ids, ""), LONG));
      awaitLinked(cluster, client -> client.read("k", "k", ReadLevel.LINEARIZABLE, LONG));

      // The answer to this small request exceeds a frame of remoting, and comes in parts.
      String large = "x".repeat(900_000);
      var client = clientOf(cluster, otherThan(cluster.awaitLeader(PARTITION)));
      Retry.commit(unusedId -> client.propose("k", "k=" + large, LONG));
      assertThat(Retry.read(() -> client.read("k", "k", ReadLevel.LINEARIZABLE)).result())
          .isEqualTo(large);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void clientWithoutAReplica_usesTheLinkInBothDirections(boolean withTls) {
    try (RealCluster cluster =
        new RealCluster(directory, "n1").through(withTls ? Via.REMOTE_TLS : Via.NODE)) {
      ClientLinks there = ClientLinks.get(cluster.up("n1", ONE_PARTITION).system());
      cluster.awaitReady();
      ActorSystem<Void> remote = cluster.remote();
      ClientLinks here = ClientLinks.get(remote);
      var client = RaftRemote.get(remote).mainClient(Register.APPLICATION.codecs());

      await()
          .atMost(LONG)
          .until(
              () -> {
                long requests = there.received();
                long answers = here.received();
                var id = RequestId.of("id" + ++ids, "");
                return done(client.proposeOnce("k", "k=a", id, LONG))
                        instanceof ProposalResult.Committed
                    && done(client.read("k", "k", ReadLevel.LINEARIZABLE, LONG))
                        instanceof ReadResult.Answered
                    && there.received() >= requests + 2
                    && here.received() >= answers + 2;
              });
    }
  }

  private RaftClient<String, String, String> clientOf(RealCluster cluster, String node) {
    return clients.computeIfAbsent(node, id -> cluster.get(id).node().client(Register.APPLICATION));
  }

  private static String otherThan(String node) {
    return node.equals("n1") ? "n2" : "n1";
  }

  /** Retries a request until both it and its answer have gone by links. */
  private void awaitLinked(
      RealCluster cluster,
      Function<RaftClient<String, String, String>, CompletionStage<?>> request) {
    await()
        .atMost(LONG)
        .until(
            () -> {
              String leader = cluster.awaitLeader(PARTITION);
              RealCluster.Running asker = cluster.get(otherThan(leader));
              ClientLinks there = ClientLinks.get(cluster.get(leader).system());
              ClientLinks here = ClientLinks.get(asker.system());
              var client = clientOf(cluster, otherThan(leader));
              // A read goes to the leader only once a write has found it.
              done(client.propose("other", "other=a", LONG));
              long requests = there.received();
              long answers = here.received();
              CompletionStage<?> outcome = request.apply(client);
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
