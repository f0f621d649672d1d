package org.raftactors.internal.actor;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.raftactors.PartitionStatus.State;
import org.raftactors.core.membership.ReplicaId;

/** State machines with storage of their own, which the factory finds by the partition alone. */
class KeptStateOfFormerReplicaTest {

  @RegisterExtension static final TestSystem kit = new TestSystem();

  private static final ReplicaId FOUR = new ReplicaId(4);

  /** r4 begins where a former replica has left a database that is at index 3. */
  private final TestPartition partition = new TestPartition(kit, 3, this::machine, "");

  private Ledger machine(ReplicaId id) {
    return new Ledger() {
      @Override
      public long durableIndex() {
        return id.equals(FOUR) && partition.discards.isEmpty() ? 3 : 0;
      }
    };
  }

  /** A restart takes a log with entries as proof that the storage is this replica's. */
  @Test
  void joiningReplica_storesNothing_untilTheStorageIsEmpty() {
    partition.ids().forEach(partition::start);
    partition.commit("a");
    Gate discard = new Gate();
    partition.beforeDiscard = discard;
    partition.startJoining(FOUR);
    try {
      discard.awaitEntered();
      partition.changeMembers(partition.ids(), List.of(FOUR));
      TestPartition.await(() -> partition.describe(FOUR).leader().isPresent());
      for (int i = 0; i < 200; i++) {
        partition.commit("b" + i);
      }
      assertThat(partition.describe(FOUR).lastIndex()).isZero();
    } finally {
      discard.open();
    }
    TestPartition.await(() -> partition.describe(FOUR).appliedIndex() > 200);
  }

  @Test
  void joiningReplica_findsNothingOfAFormerOne() {
    partition.ids().forEach(partition::start);
    partition.commit("a");
    partition.commit("b");
    partition.awaitConverged();

    partition.startJoining(FOUR);
    partition.changeMembers(partition.ids(), List.of(FOUR));
    TestPartition.await(() -> partition.describe(FOUR).state() != State.RESTORING);

    assertThat(partition.describe(FOUR).detail()).isEmpty();
    assertThat(partition.describe(FOUR).state()).isEqualTo(State.RUNNING);
    assertThat(partition.discards).containsExactly(FOUR);
  }
}
