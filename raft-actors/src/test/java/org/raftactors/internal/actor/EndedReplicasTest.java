package org.raftactors.internal.actor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.raftactors.LogStore;
import org.raftactors.PartitionSettings;
import org.raftactors.PartitionStatus;
import org.raftactors.PartitionStatus.State;
import org.raftactors.RaftPartition;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.fixtures.Await;
import org.raftactors.fixtures.InMemorySnapshots;
import org.raftactors.internal.core.write.Written;

/** A replica that has left is whole or ended, never an empty one that could vote once more. */
class EndedReplicasTest {

  private static final String EAGER =
      """
      raft-actors.partition {
        snapshot-after-entries = 20
        snapshot-growth = 0
        log-kept-entries = 5
        log-kept-bytes = 1
        log-kept-for-followers-bytes = 1
      }
      """;

  private static final ReplicaId THREE = new ReplicaId(3);

  /** Fails when it is to delete, as at the end of a process. */
  private static final LogStore DIES_BEFORE_DELETING =
      new LogStore() {
        @Override
        public boolean isDamage(Throwable failure) {
          return false;
        }

        @Override
        public CompletionStage<Done> delete(
            ActorSystem<?> system,
            PartitionSettings settings,
            String persistenceId,
            long eventsTo,
            long snapshotsTo) {
          return CompletableFuture.failedFuture(new IllegalStateException("the process ends"));
        }
      };

  @RegisterExtension static final TestSystem kit = new TestSystem();

  /** Three replicas with saved states and snapshots, of which the third has stopped. */
  private static TestPartition withoutThree() {
    TestPartition partition = TestPartition.started(kit, 3, EAGER);
    for (int i = 0; i < 100; i++) {
      partition.commit("c" + i);
    }
    partition.awaitConverged();
    TestPartition.await(() -> partition.describe(THREE).snapshots().newestIndex() > 0);
    partition.stop(THREE);
    return partition;
  }

  private static void end(TestPartition partition, LogStore store) {
    Await.done(RaftPartition.end(kit.system(), partition.settings(), partition.spec(THREE), store));
  }

  private static void assertRemoved(TestPartition partition) {
    partition.start(THREE);
    partition.awaitState(THREE, State.FAILED);
    PartitionStatus status = partition.describe(THREE);
    assertThat(status.removed()).isTrue();
    assertThat(status.detail()).startsWith("REMOVED");
    partition.stop(THREE);
  }

  @Test
  @DisplayName("78: a replica that was removed stays so, however often it is started")
  void endedReplica_staysEnded_whenItIsStarted() throws Exception {
    TestPartition partition = withoutThree();
    end(partition, failure -> false);

    assertThat(partition.events(THREE)).containsExactly(Written.END);
    assertThat(
            new InMemorySnapshots()
                .open(kit.system(), partition.settings(), partition.spec(THREE))
                .names())
        .isEmpty();
    assertRemoved(partition);
    assertRemoved(partition);
    end(partition, failure -> false);
    assertRemoved(partition);
    partition.stopAll();
  }

  @Test
  void replica_isWhole_whenItsEndWasNotWritten() {
    TestPartition partition = withoutThree();
    partition.store(THREE).failNextWrite(false);
    assertThatThrownBy(() -> end(partition, failure -> false)).hasMessageContaining("disk fails");

    partition.start(THREE);
    partition.commit("later");
    assertThat(partition.awaitConverged()).endsWith("later");
    partition.stopAll();
  }

  @Test
  void replica_isEnded_whenACrashCameBeforeTheDeletion() {
    TestPartition partition = withoutThree();
    assertThatThrownBy(() -> end(partition, DIES_BEFORE_DELETING)).hasMessageContaining("ends");
    assertThat(partition.events(THREE).size()).isGreaterThan(1);
    assertRemoved(partition);

    end(partition, failure -> false);
    assertThat(partition.events(THREE)).containsExactly(Written.END);
    partition.stopAll();
  }

  @Test
  void unusedReplicaId_isEnded_beforeItsFirstStart() {
    TestPartition partition = new TestPartition(kit, 3, "", Ledger::new);
    end(partition, failure -> false);
    assertRemoved(partition);
  }

  @Test
  void emptyJournal_isNoNewOne_whenItHasHadEvents() {
    TestPartition partition = TestPartition.started(kit, 1);
    ReplicaId one = partition.ids().get(0);
    partition.commit("a");
    partition.stop(one);
    partition.store(one).loseEvents();
    partition.start(one);
    partition.awaitState(one, State.FAILED);
    assertThat(partition.describe(one).detail()).contains("all are gone");
    assertThat(partition.describe(one).removed()).isFalse();
    partition.stopAll();
  }
}
