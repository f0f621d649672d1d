package org.raftactors.internal.actor;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.raftactors.ProposalResult;
import org.raftactors.ReadLevel;
import org.raftactors.ReadResult;
import org.raftactors.Role;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.fixtures.Await;
import org.raftactors.fixtures.Retry;

/** A replica whose journal another process may have gone on with, until that is ruled out. */
class DoubtfulJournalTest {

  @RegisterExtension static final TestSystem kit = new TestSystem();

  @Test
  @Tag("long")
  void doubtfulReplica_neitherAcknowledgesNorVotes_untilTheDoubtIsRuledOut() {
    TestPartition partition = new TestPartition(kit, 3, TestPartition.FIXED_LEADER, Ledger::new);
    ReplicaId third = partition.ids().get(0);
    ReplicaId leader = partition.ids().get(1);
    ReplicaId doubtful = partition.ids().get(2);
    partition.start(third);
    partition.start(leader);
    long index = partition.commit("a").token().index();
    // With the usual timeouts it would vote soon, but it cannot depose the leader of the other two.
    partition.reconfigure("");
    partition.start(doubtful);
    partition.awaitConverged();
    TestPartition.await(() -> partition.describe(doubtful).durableIndex() >= index);
    partition.doubtful.add(doubtful);
    int events = partition.events(doubtful).size();

    partition.commit("b"); // by the other two
    partition.stop(leader);
    partition.stop(third);
    partition.start(third); // It now has the usual timeouts, and campaigns.
    TestPartition.await(() -> partition.describe(third).role() == Role.PRE_CANDIDATE);
    assertThat(partition.events(doubtful)).hasSize(events);

    ReadLevel anyAge = ReadLevel.stale(Duration.ofDays(1));
    assertThat(partition.read(doubtful, anyAge))
        .as("the age of a state is unknown after a standstill")
        .isInstanceOf(ReadResult.Rejected.class);

    partition.doubtful.clear();
    partition.commit("c");
    assertThat(partition.answer(doubtful, anyAge)).startsWith("a");
    assertThat(partition.awaitConverged()).contains("a", "b", "c");
    assertThat(partition.crashes()).isEmpty();
    partition.stopAll();
  }

  @Test
  void writeInFlight_isAcknowledged_onceTheDoubtIsRuledOut() {
    // A write that an election has rejected was never in flight.
    ProposalResult<String> outcome =
        Retry.repeat(
            DoubtfulJournalTest::doubtDuringAWrite, ProposalResult.Rejected.class::isInstance);

    assertThat(outcome).isInstanceOf(ProposalResult.Unknown.class);
  }

  private static CompletableFuture<ProposalResult<String>> doubtDuringAWrite() {
    TestPartition partition = TestPartition.started(kit, 3);
    partition.commit("a");
    partition.awaitConverged();
    ReplicaId leader = partition.awaitLeader();
    ReplicaId doubtful = partition.other(leader);
    partition.ids().stream()
        .filter(id -> !id.equals(leader) && !id.equals(doubtful))
        .forEach(partition::stop);
    partition.store(doubtful).hold();
    CompletableFuture<ProposalResult<String>> result =
        partition.propose(leader, "b").toCompletableFuture();
    TestPartition.await(
        () ->
            partition.store(doubtful).heldOperations() > 0
                || (result.isDone() && result.join() instanceof ProposalResult.Rejected));
    partition.doubtful.add(doubtful);
    partition.store(doubtful).release();
    assertThat(Await.done(result)).isNotInstanceOf(ProposalResult.Committed.class);

    partition.doubtful.clear();
    partition.commit("c");
    partition.assertNoEffectIfRejected("b", Await.done(result));
    assertThat(partition.crashes()).isEmpty();
    partition.stopAll();
    return result;
  }
}
