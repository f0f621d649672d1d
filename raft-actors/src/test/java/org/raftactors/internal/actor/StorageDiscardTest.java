package org.raftactors.internal.actor;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.Done;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.raftactors.PartitionId;
import org.raftactors.PartitionSettings;
import org.raftactors.ReplicaSpec;
import org.raftactors.StateMachine;
import org.raftactors.StateMachineFactory;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.actor.machine.Tenancies;
import org.raftactors.internal.actor.machine.Tenancy;
import org.raftactors.internal.support.process.ProcessEnvironment;

/** The deletion of storage takes its turn between the replicas of a partition on one node. */
class StorageDiscardTest {
  @RegisterExtension static final TestSystem kit = new TestSystem();

  private final Optional<String> node = Optional.of(UUID.randomUUID().toString());
  private final Gate deleting = new Gate();

  private final StateMachineFactory<String, String, String> factory =
      new StateMachineFactory<>() {
        @Override
        public StateMachine<String, String, String> create(PartitionId partition) {
          return new Ledger();
        }

        @Override
        public void discard(PartitionId partition) {
          Gate.pass(deleting);
        }
      };

  private static PartitionSettings settings(String stallTimeout) {
    return PartitionSettings.of(
        ConfigFactory.parseString(
                "raft-actors.partition { read-journal-plugin-id = none, apply-stall-timeout = %s }"
                    .formatted(stallTimeout))
            .withFallback(ConfigFactory.defaultReference()));
  }

  private static ReplicaSpec spec(long replica) {
    ReplicaId id = new ReplicaId(replica);
    return new ReplicaSpec("c", new PartitionId(1), id, List.of(id));
  }

  private Tenancy replica(long id) {
    return Tenancies.of(ProcessEnvironment.real())
        .request(kit.system(), settings("1h"), spec(id), node);
  }

  private CompletableFuture<Done> discard(String stallTimeout) {
    return StorageDiscard.after(
            kit.system(),
            settings(stallTimeout),
            spec(1),
            factory,
            node,
            () -> CompletableFuture.completedStage(Done.getInstance()))
        .toCompletableFuture();
  }

  @Test
  void successor_waits_whileTheStorageIsDeleted() {
    Tenancy ended = replica(1);
    CompletableFuture<Done> discarded = discard("1h");
    Tenancy successor = replica(4);
    ended.leave();

    deleting.awaitEntered();
    assertThat(successor.opened()).isNotDone();
    deleting.open();
    assertThat(discarded).succeedsWithin(TestPartition.CEILING);
    assertThat(successor.opened()).succeedsWithin(TestPartition.CEILING);
    successor.leave();
  }

  @Test
  void discard_failsWithoutACall_whileTheLastStateMachineHangs() {
    Tenancy ended = replica(1);
    ended.begin(Tenancy.Use.RUNNING);
    ended.leave();

    assertThat(discard("2s"))
        .failsWithin(TestPartition.CEILING)
        .withThrowableThat()
        .withMessageContaining("is in a call of apply");
    ended.end(Tenancy.Use.RUNNING);
    Tenancy successor = replica(4);
    assertThat(successor.opened()).isDone();
    successor.leave();
  }
}
