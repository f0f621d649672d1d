package org.raftactors.actor;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.raftactors.ApplyContext;
import org.raftactors.PartitionStatus;
import org.raftactors.TransferLeadership;
import org.raftactors.core.TransferOutcome;
import org.raftactors.core.membership.ReplicaId;

/** A replica that still applies its log after a start leaves leadership to one that is done. */
class ReplayingLeaderTest {

  private static final String OWN_THREADS =
      "raft-actors.partition.state-machine-dispatcher ="
          + " \"pekko.actor.default-blocking-io-dispatcher\"";

  @RegisterExtension static final TestSystem kit = new TestSystem();

  private static volatile boolean checked;

  /** Needs 20 s for 200 commands unless all is checked, and returns from each call at once. */
  private static final class Slow extends Ledger {
    @Override
    public synchronized String apply(ApplyContext context, String command) {
      if (!checked) {
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(100));
      }
      return super.apply(context, command);
    }
  }

  @Test
  void replayingReplica_isNotHandedLeadership_whileAnotherHasAppliedAll() {
    AtomicReference<@Nullable ReplicaId> slow = new AtomicReference<>();
    TestPartition partition =
        new TestPartition(
            kit, 3, id -> id.equals(slow.get()) ? new Slow() : new Ledger(), OWN_THREADS);
    partition.ids().forEach(partition::start);
    for (int i = 0; i < 200; i++) {
      partition.commit("c" + i);
    }
    partition.awaitConverged();
    ReplicaId leader = partition.awaitLeader();
    ReplicaId restarted = partition.other(leader);
    slow.set(restarted);
    partition.stop(restarted);
    partition.start(restarted);
    TestPartition.await(
        () ->
            partition.describe(restarted).state() == PartitionStatus.State.RUNNING
                && partition.describe(restarted).commitIndex()
                    == partition.describe(leader).commitIndex());

    var ended = kit.<TransferOutcome>createTestProbe();
    // On a busy machine, a transfer can time out, or the same replica can be elected again.
    TestPartition.await(
        () -> {
          partition.ref(leader).tell(new TransferLeadership(Optional.empty(), ended.getRef()));
          ended.receiveMessage(TestPartition.CEILING);
          return !partition.awaitLeader().equals(leader);
        });
    assertThat(partition.awaitLeader()).isNotEqualTo(restarted);
    partition.commit("after");
    checked = true;
    partition.stopAll();
  }
}
