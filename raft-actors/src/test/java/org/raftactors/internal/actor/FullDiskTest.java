package org.raftactors.internal.actor;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.raftactors.ProposalResult;
import org.raftactors.ReadLevel;
import org.raftactors.ReadResult;
import org.raftactors.RejectReason;
import org.raftactors.Rejection;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.fixtures.Await;
import org.raftactors.fixtures.Retry;
import org.raftactors.internal.commands.stream.LogFeed;

/** Replicas whose disks are full or nearly so. */
@Tag("long")
class FullDiskTest {

  @RegisterExtension static final TestSystem kit = new TestSystem();

  @Test
  void fullLeader_refusesProposalsAndServesReads_untilThereIsRoom() {
    TestPartition partition = TestPartition.started(kit, 3);
    partition.commit("a");
    partition.ids().forEach(id -> partition.full(id, true));
    ReplicaId leader = partition.awaitLeader();

    ProposalResult<String> outcome =
        Retry.repeat(
            () -> partition.proposeAtLeader("never"),
            each -> each instanceof Rejection no && no.reason() != RejectReason.NO_SPACE);
    assertThat(outcome)
        .isInstanceOfSatisfying(
            ProposalResult.Rejected.class,
            rejected -> assertThat(rejected.reason()).isEqualTo(RejectReason.NO_SPACE));
    TestPartition.await(
        () ->
            partition.read(partition.awaitLeader(), ReadLevel.LINEARIZABLE)
                instanceof ReadResult.Answered);
    // They still elect: a vote and a first entry need next to nothing.
    partition.stop(leader);
    TestPartition.await(() -> !partition.awaitLeader().equals(leader));

    partition.ids().forEach(id -> partition.full(id, false));
    partition.commit("b");
    partition.start(leader);
    assertThat(partition.awaitConverged()).contains("a", "b").doesNotContain("never");
    assertThat(partition.crashes()).isEmpty();
    partition.stopAll();
  }

  @Test
  void fullLeader_handsOverToAReplicaWithRoom() {
    TestPartition partition = TestPartition.started(kit, 3);
    partition.commit("a");
    partition.awaitConverged();
    ReplicaId leader = partition.awaitLeader();
    partition.full(leader, true);

    partition.commit("b"); // asks again and again, whoever leads

    assertThat(partition.awaitLeader()).isNotEqualTo(leader);
    partition.full(leader, false);
    assertThat(partition.awaitConverged()).contains("a", "b");
    assertThat(partition.crashes()).isEmpty();
    partition.stopAll();
  }

  @Test
  void fullFollower_takesNoEntries_untilThereIsRoom() {
    TestPartition partition = TestPartition.started(kit, 3, TestPartition.FIXED_LEADER);
    partition.commit("a");
    partition.awaitConverged();
    ReplicaId follower = partition.other(partition.awaitLeader());
    partition.brimful(follower, true);
    long last = partition.describe(follower).lastIndex();

    partition.commit("b"); // by the other two
    assertThat(partition.describe(follower).lastIndex()).isEqualTo(last);

    partition.brimful(follower, false);
    assertThat(partition.awaitConverged()).contains("a", "b");
    assertThat(partition.crashes()).isEmpty();
    partition.stopAll();
  }

  @Test
  void leader_rejectsWaitingProposals_whenItsDiskFillsUp() {
    TestPartition partition = TestPartition.started(kit, 3, TestPartition.FIXED_LEADER);
    partition.commit("a");
    partition.awaitConverged();
    ReplicaId leader = partition.awaitLeader();
    long last = partition.describe(leader).lastIndex();
    partition.ids().forEach(id -> partition.brimful(id, !id.equals(leader)));
    var appended = partition.propose(leader, "b");
    TestPartition.await(() -> partition.describe(leader).lastIndex() > last);
    var waiting = partition.propose(leader, "never");
    assertThat(partition.describe(leader).lastIndex()).isEqualTo(last + 1);

    partition.brimful(leader, true);

    assertThat(Await.done(waiting))
        .isInstanceOfSatisfying(
            ProposalResult.Rejected.class,
            rejected -> assertThat(rejected.reason()).isEqualTo(RejectReason.NO_SPACE));
    partition.ids().forEach(id -> partition.brimful(id, false));
    assertThat(Await.done(appended)).isInstanceOf(ProposalResult.Committed.class);
    assertThat(partition.awaitConverged()).contains("a", "b").doesNotContain("never");
    partition.stopAll();
  }

  @Test
  void nearlyFullFollowers_takeEntriesInFlight() {
    TestPartition partition = TestPartition.started(kit, 3, TestPartition.FIXED_LEADER);
    partition.commit("a");
    partition.awaitConverged();
    ReplicaId leader = partition.awaitLeader();
    partition.ids().stream()
        .filter(id -> !id.equals(leader))
        .forEach(id -> partition.full(id, true));

    partition.commit("b");

    assertThat(partition.awaitConverged()).contains("a", "b");
    partition.stopAll();
  }

  @Test
  void replicas_takeSnapshotsLongBeforeTheyAreDue_whileTheDiskIsFull() {
    TestPartition partition =
        TestPartition.started(kit, 3, "raft-actors.partition.log-kept-entries = 2");
    for (String command : List.of("a", "b", "c")) {
      partition.commit(command);
    }
    partition.awaitConverged();
    assertThat(partition.ids())
        .allSatisfy(id -> assertThat(partition.describe(id).snapshots().newestIndex()).isZero());

    partition.ids().forEach(id -> partition.full(id, true));

    for (ReplicaId id : partition.ids()) {
      TestPartition.await(() -> partition.describe(id).snapshots().baseIndex() > 0);
    }
    assertThat(partition.crashes()).isEmpty();
    partition.stopAll();
  }

  @Test
  void holdOfALaggingReader_shrinks_whileTheDiskStaysFull() {
    TestPartition partition =
        TestPartition.started(kit, 1, "raft-actors.partition.log-kept-for-readers-bytes = 4 MiB");
    for (int i = 0; i < 70; i++) {
      partition.commit(i + "x".repeat(50_000));
    }
    ReplicaId only = partition.awaitLeader();
    LogReadersTest.pageAfter(
        kit, partition, only, LogFeed.start(partition.describe(only).partition()));

    partition.full(only, true);

    TestPartition.await(() -> partition.describe(only).snapshots().baseIndex() > 10);
    assertThat(partition.describe(only).snapshots().baseIndex()).isLessThan(60);
    partition.stopAll();
  }
}
