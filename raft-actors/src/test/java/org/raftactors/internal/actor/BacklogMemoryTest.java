package org.raftactors.internal.actor;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.raftactors.RejectReason;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.fixtures.Await;
import org.raftactors.internal.support.memory.HeapShare;
import org.raftactors.internal.support.memory.HeapUse;
import org.raftactors.internal.support.memory.MemoryPlan;

/** The entries that wait for a state machine count towards the memory plan of the whole node. */
class BacklogMemoryTest {

  private static final ReplicaId ONE = new ReplicaId(1);
  private static final String COMMAND = "x".repeat(40_000);
  private static final String SETTINGS =
      "raft-actors.partition.state-machine-dispatcher = pekko.actor.default-blocking-io-dispatcher";

  @RegisterExtension static final TestSystem kit = new TestSystem();

  private final HeapShare backlog = MemoryPlan.share(kit.system(), HeapUse.BACKLOG);
  private final TestPartition partition = new TestPartition(kit, 1, SETTINGS, GatedLedger::new);

  @Test
  void leader_rejectsProposalsEarly_whenOtherReplicasHaveUsedUpThePlan() {
    try (HeapShare.Holding others = backlog.hold()) {
      others.set(backlog.limit());
      partition.start(ONE);
      partition.commit("first");
      Gate gate = GatedLedger.of(partition, ONE).holdApplies();
      var proposals = Stream.generate(() -> partition.propose(ONE, COMMAND)).limit(21).toList();
      var unused = partition.describe(ONE); // The replica has now seen all proposals.
      gate.open();

      // The replica's own backlog changes meanwhile, so any single proposal may find room.
      assertThat(proposals)
          .map(each -> Await.done(each))
          .anySatisfy(
              each ->
                  assertThat(each).hasFieldOrPropertyWithValue("reason", RejectReason.OVERLOADED));
    } finally {
      partition.stopAll();
    }
  }

  @Test
  void stoppedReplica_givesItsBacklogBack() {
    partition.start(ONE);
    partition.commit("first");
    Gate gate = GatedLedger.of(partition, ONE).holdApplies();
    var unused = partition.propose(ONE, COMMAND);
    gate.awaitEntered();
    TestPartition.await(() -> backlog.used() > 0);

    var stopped = CompletableFuture.runAsync(partition::stopAll);
    try {
      TestPartition.await(() -> backlog.used() == 0);
    } finally {
      gate.open();
      Await.done(stopped);
    }
  }
}
