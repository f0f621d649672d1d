package org.raftactors.cluster.scenarios.requests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.raftactors.fixtures.Await.done;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.ApplyContext;
import org.raftactors.CborCodec;
import org.raftactors.Codecs;
import org.raftactors.PartitionId;
import org.raftactors.PartitionStatus;
import org.raftactors.ProposalResult;
import org.raftactors.ReadLevel;
import org.raftactors.ReadResult;
import org.raftactors.RejectReason;
import org.raftactors.Role;
import org.raftactors.SnapshotReader;
import org.raftactors.SnapshotView;
import org.raftactors.StateMachine;
import org.raftactors.UnknownReason;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.fixtures.RealCluster;
import org.raftactors.fixtures.Await;

/** Answers to a client where trying again would not help, on one node as on many. */
@Tag("release")
@Tag("nodes")
class HonestOutcomesTest {

  private static final int ROOM = 16 << 20;

  /** Gives as many characters as it is asked for, null for none, and throws at other questions. */
  private static final class Echo implements StateMachine<String, String, String> {
    private final AtomicInteger asked;

    private Echo(AtomicInteger asked) {
      this.asked = asked;
    }

    @SuppressWarnings("NullAway") // a result that its codec refuses
    private static String characters(String text) {
      int number = Integer.parseInt(text);
      return number == 0 ? null : "x".repeat(number);
    }

    @Override
    public String apply(ApplyContext context, String command) {
      return characters(command);
    }

    @Override
    public String query(String query) {
      asked.incrementAndGet();
      return characters(query);
    }

    @Override
    public SnapshotView snapshot() {
      throw new UnsupportedOperationException();
    }

    @Override
    public void restore(SnapshotReader in) {
      throw new UnsupportedOperationException();
    }
  }

  @TempDir private Path directory;

  private final AtomicInteger asked = new AtomicInteger();
  private RealCluster cluster;

  private final RaftApplication<String, String, String> application =
      RaftApplication.of(
          new Codecs<>(
              CborCodec.of(String.class), CborCodec.of(String.class), CborCodec.of(String.class)),
          partition -> new Echo(asked));

  @BeforeEach
  void make() {
    cluster = new RealCluster(directory, "n1");
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  private RaftClient<String, String, String> alone() {
    // After that timeout, the client would send a query again.
    RaftClient<String, String, String> client =
        cluster.up("n1", application, "raft-actors.node.client.read-attempt-timeout = 1m").client();
    cluster.awaitReady();
    return client;
  }

  private static void assertRejected(ReadResult<String> result, RejectReason reason) {
    assertThat(result)
        .isInstanceOfSatisfying(
            ReadResult.Rejected.class, no -> assertThat(no.reason()).isEqualTo(reason));
  }

  @Test
  void throwingQuery_isTriedOnce() {
    RaftClient<String, String, String> client = alone();
    assertRejected(
        Await.done(client.read("k", "many", ReadLevel.LINEARIZABLE, RealCluster.LONG)),
        RejectReason.UNAVAILABLE);
    assertThat(asked).hasValue(1);
  }

  @Test
  void oversizedResult_isLostToOtherNodesOnly() {
    cluster = new RealCluster(directory, "n1", "n2");
    cluster.up("n1", application);
    cluster.up("n2", application);
    cluster.awaitReady();
    List<ProposalResult<String>> results =
        await()
            .atMost(RealCluster.LONG)
            .until(this::proposeWithinOneTerm, Optional::isPresent)
            .orElseThrow();

    ProposalResult<String> lost = new ProposalResult.Unknown<>(UnknownReason.RESULT_LOST);
    assertThat(results.get(0)).as("oversized, elsewhere").isEqualTo(lost);
    assertThat(results.get(1)).as("large, elsewhere").isInstanceOf(ProposalResult.Committed.class);
    assertThat(results.get(2))
        .as("oversized, at the leader")
        .isInstanceOfSatisfying(
            ProposalResult.Committed.class, yes -> assertThat((String) yes.result()).hasSize(ROOM));
    assertThat(results.get(3)).as("null").isEqualTo(lost);
  }

  /** Empty after an election, which leaves open which of the two clients was at the leader. */
  private Optional<List<ProposalResult<String>>> proposeWithinOneTerm() {
    PartitionId partition = cluster.get("n1").node().partitionFor("k");
    String leader = cluster.awaitLeader(partition);
    PartitionStatus before = cluster.status(leader, partition);
    RaftClient<String, String, String> here = cluster.get(leader).client();
    RaftClient<String, String, String> elsewhere =
        cluster.get(leader.equals("n1") ? "n2" : "n1").client();
    List<ProposalResult<String>> results =
        List.of(
            Await.done(elsewhere.propose("k", "" + ROOM)),
            Await.done(elsewhere.propose("k", "" + (1 << 20))),
            Await.done(here.propose("k", "" + ROOM)),
            Await.done(here.propose("k", "0")));
    PartitionStatus after = cluster.status(leader, partition);
    boolean led = before.role() == Role.LEADER && after.role() == Role.LEADER;
    boolean timedOut =
        results.contains(new ProposalResult.Unknown<String>(UnknownReason.TIMED_OUT));
    return led && !timedOut && after.term() == before.term()
        ? Optional.of(results)
        : Optional.empty();
  }

  @Test
  void largeResult_isReadOnItsOwnNode() {
    RaftClient<String, String, String> client = alone();
    assertThat(Await.done(client.read("k", "" + ROOM, ReadLevel.LINEARIZABLE)))
        .isInstanceOf(ReadResult.Answered.class);
  }

  @Test
  void unreadableCommand_isThrownBackAtItsProposer() {
    RaftClient<String, String, String> client = alone();
    assertThatThrownBy(() -> client.propose("k", "\ud800"))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("surrogate");
    assertThat(Await.done(client.propose("k", "1"))).isInstanceOf(ProposalResult.Committed.class);
  }

  @Test
  void cluster_hasNoLeader_withoutAMajority() {
    cluster = new RealCluster(directory, "n1", "n2");
    RaftClient<String, String, String> client = cluster.up("n1", application).client();
    cluster.up("n2", application);
    cluster.awaitReady();
    cluster.down("n2");
    await()
        .atMost(RealCluster.LONG)
        .until(
            () -> {
              ProposalResult<String> result =
                  done(client.propose("k", "1", Duration.ofMillis(300)));
              assertThat(result).isNotInstanceOf(ProposalResult.Committed.class);
              return result;
            },
            result ->
                result instanceof ProposalResult.Rejected<String> no
                    && no.leader().isEmpty()
                    && no.reason() == RejectReason.NOT_LEADER);
  }
}
