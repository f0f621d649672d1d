package org.raftactors.cluster.scenarios.requests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.raftactors.cluster.fixtures.RealCluster.LONG;
import static org.raftactors.cluster.fixtures.Tally.committed;
import static org.raftactors.fixtures.Await.done;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.PartitionId;
import org.raftactors.PartitionStatus;
import org.raftactors.ProposalResult;
import org.raftactors.ReadLevel;
import org.raftactors.Role;
import org.raftactors.SnapshotResult;
import org.raftactors.TransferLeadership;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.RaftSession;
import org.raftactors.cluster.RequestId;
import org.raftactors.cluster.Ticket;
import org.raftactors.cluster.TicketOutcome;
import org.raftactors.cluster.fixtures.RealCluster;
import org.raftactors.cluster.fixtures.Tally;
import org.raftactors.internal.support.format.FormatLevel;

/** Sessions, ids, tickets and timers while leaders die, nodes restart and one is replaced. */
@Tag("long")
class ExactlyOnceTest {
  private static final List<String> FIRST = List.of("n1", "n2", "n3");

  private static final Duration HOUR = Duration.ofHours(1);
  private static final int KEYS = 4;

  @TempDir private Path directory;
  private RealCluster cluster;
  private final List<CompletionStage<ProposalResult<String>>> outcomes = new ArrayList<>();

  @BeforeEach
  void create() {
    cluster = new RealCluster(directory, "n1", "n2", "n3", "n4");
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  @Test
  void requests_takeEffectOnce_acrossFaults() {
    FIRST.forEach(this::start);
    cluster.awaitReady();
    cluster.kill("n3");

    RaftSession<String, String> session = at("n1").renewingSession();
    assertThat(committed(session.propose("first", "first"))).as("a node is down").isEqualTo("1");
    start("n3");

    RequestId id = RequestId.of("order 7", "");
    ProposalResult<String> first = done(at("n2").proposeOnce("id", "id", id));
    Ticket kept = committed(at("n2").prepare("ticket", "ticket", HOUR));
    Ticket dropped = committed(at("n2").prepare("ticket", "ticket", HOUR));
    committed(at("n2").setTimer("far", "t", Instant.now().plus(HOUR), "far"));

    lead("n2");
    committed(at("n2").setTimer("near", "t", Instant.now().plusSeconds(1), "near"));
    during(session, () -> cluster.kill("n2"));
    start("n2");
    during(session, () -> lead("n3"));
    cluster.awaitReady();
    during(session, this::takeSnapshots);
    during(session, () -> cluster.kill("n3"));
    cluster.up(
        "n4",
        Tally.APPLICATION,
        "raft-actors.node { join = on, replaces = n3 }",
        cluster.nodes(List.of("n1", "n2")));
    CompletionStage<ProposalResult<String>> again = at("n4").proposeOnce("id", "id", id);
    cluster.awaitMoved("n4", "n3", "n4");
    during(session, () -> lead("n4"));

    for (int key = 0; key < KEYS; key++) {
      assertThat(count("key" + key)).isEqualTo(outcomes.size() / KEYS);
    }
    assertThat(done(again)).isEqualTo(first).isEqualTo(done(at("n4").proposeOnce("id", "id", id)));
    assertThat(count("id")).isOne();
    assertFirstDecisionCounts(kept, dropped);
    await().atMost(LONG).until(() -> count("near") > 0);
    assertThat(committed(at("n4").cancelTimer("far", "t"))).isTrue();
    assertThat(committed(at("n4").cancelTimer("near", "t"))).isFalse();
    assertThat(count("near")).isOne();
    assertThat(count("far")).isZero();

    List.of("n1", "n2", "n4").forEach(cluster::down);
    start("n1");
    await("the level is known without a majority")
        .atMost(LONG)
        .until(() -> cluster.get("n1").node().cluster().level() == FormatLevel.NEWEST);
    CompletionStage<ProposalResult<String>> waiting =
        at("n1").renewingSession().propose("a", "a", HOUR);
    cluster.down("n1");
    assertThat(done(waiting)).isInstanceOf(ProposalResult.Rejected.class);
  }

  private void assertFirstDecisionCounts(Ticket kept, Ticket dropped) {
    assertThat(count("ticket")).isZero();
    assertThat(committed(at("n4").commit(Ticket.parse(kept.asText()))))
        .isEqualTo(new TicketOutcome.Applied<>("1"))
        .isEqualTo(committed(at("n1").rollBack(kept)));
    assertThat(committed(at("n1").rollBack(dropped)))
        .isEqualTo(new TicketOutcome.RolledBack<>())
        .isEqualTo(committed(at("n4").commit(dropped)));
    assertThat(count("ticket")).isOne();
  }

  /** Keeps commands in flight until a fault is over. Each result must be its place for its key. */
  private void during(RaftSession<String, String> session, Runnable fault) {
    int checked = outcomes.size();
    CompletableFuture<Void> over = CompletableFuture.runAsync(fault);
    do {
      for (int i = 0; i < 25 * KEYS; i++) {
        outcomes.add(session.propose("key" + i % KEYS, "key" + i % KEYS));
      }
      done(outcomes.get(Math.max(0, outcomes.size() - 50 * KEYS)));
    } while (!over.isDone() && outcomes.size() - checked < 5_000);
    done(over);
    for (int i = checked; i < outcomes.size(); i++) {
      assertThat(committed(outcomes.get(i))).isEqualTo(String.valueOf(i / KEYS + 1));
    }
  }

  private void lead(String id) {
    cluster.awaitReady(id);
    for (PartitionId partition : cluster.get(id).node().partitionIds()) {
      await().atMost(LONG).until(() -> leadsOrIsAskedTo(cluster.status(id, partition)));
    }
  }

  private boolean leadsOrIsAskedTo(PartitionStatus status) {
    for (RealCluster.Running each : cluster.all()) {
      TransferLeadership transfer =
          new TransferLeadership(Optional.of(status.replica()), each.system().ignoreRef());
      each.node().partition(status.partition()).ifPresent(replica -> replica.tell(transfer));
    }
    return status.role() == Role.LEADER;
  }

  private void takeSnapshots() {
    for (RealCluster.Running each : cluster.all()) {
      for (PartitionId partition : each.node().partitionIds()) {
        await()
            .atMost(LONG)
            .until(
                () ->
                    !(done(each.node().takeSnapshot(partition, LONG))
                        instanceof SnapshotResult.NotTaken));
      }
    }
  }

  private void start(String id) {
    cluster.up(id, Tally.APPLICATION, RealCluster.ABRUPT, cluster.nodes(FIRST));
  }

  private RaftClient<String, String, String> at(String id) {
    return cluster.get(id).client();
  }

  private int count(String key) {
    return Integer.parseInt(cluster.read("n4", key, ReadLevel.LINEARIZABLE));
  }
}
