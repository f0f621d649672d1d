package org.raftactors.internal.actor;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.raftactors.PartitionStatus;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.actor.shared.Alarms;
import org.raftactors.internal.core.message.StateDigest;
import org.raftactors.internal.support.codec.PeerMessage;

/** A replica that has applied something else than the others. */
class DifferingReplicaTest {

  @RegisterExtension static final TestSystem kit = new TestSystem();

  @Test
  void replica_stopsForGood_whenItDiffersFromAMajority() {
    TestPartition partition =
        TestPartition.started(kit, 3, "raft-actors.partition.compare-state-every = 1");
    partition.commit("a");
    partition.awaitConverged();
    assertThat(partition.crashes()).as("equal states are fine").isEmpty();
    assertThat(Alarms.of(kit.system()).stateDifferences()).isZero();
    ReplicaId odd = partition.ids().get(0);
    long index = partition.describe(odd).appliedIndex();
    for (ReplicaId other : partition.ids()) {
      if (!other.equals(odd)) {
        partition
            .ref(odd)
            .tell(
                new PeerMessage(
                    PeerMessage.group(partition.spec(odd)),
                    other,
                    odd,
                    new StateDigest(0, index, 4711)));
      }
    }
    partition.awaitState(odd, PartitionStatus.State.FAILED);
    assertThat(partition.describe(odd).detail()).contains("its state is not that of the others");
    assertThat(Alarms.of(kit.system()).stateDifferences()).isPositive();
    partition.commit("b"); // the others go on

    partition.stop(odd);
    partition.start(odd);
    partition.awaitState(odd, PartitionStatus.State.FAILED);
    assertThat(partition.describe(odd).detail()).contains("before this start");
    partition.stopAll();
  }
}
