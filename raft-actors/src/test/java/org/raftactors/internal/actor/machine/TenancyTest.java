package org.raftactors.internal.actor.machine;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.raftactors.PartitionStatus;
import org.raftactors.ReadLevel;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.actor.Gate;
import org.raftactors.internal.actor.StoredLedger;
import org.raftactors.internal.actor.StoredLedger.Database;
import org.raftactors.internal.actor.TestPartition;
import org.raftactors.internal.actor.TestSystem;

/** Work that an incarnation left on other threads ends before the next state machine is made. */
class TenancyTest {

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

  @RegisterExtension static final TestSystem kit = new TestSystem();

  private final Map<ReplicaId, Database> databases = new ConcurrentHashMap<>();

  private Database database(ReplicaId id) {
    return databases.computeIfAbsent(id, one -> new Database());
  }

  private TestPartition partition(int size) {
    TestPartition partition =
        new TestPartition(kit, size, id -> new StoredLedger(database(id)), EAGER);
    partition.ids().forEach(partition::start);
    return partition;
  }

  private void assertEachWasAlone(TestPartition partition) {
    partition.stopAll();
    assertThat(databases.values())
        .allSatisfy(
            database -> {
              assertThat(database.intrusions()).isEmpty();
              assertThat(database.isInUse()).as("closed at last").isFalse();
            });
  }

  private static void awaitWaiting(TestPartition partition, ReplicaId id) {
    TestPartition.await(
        () -> partition.describe(id).detail().contains("waiting for its state machine"));
  }

  @Test
  void restartedReplica_losesNothing_afterACrashWhileRestoring() throws Exception {
    TestPartition partition = partition(3);
    partition.commit("a");
    ReplicaId away = partition.other(partition.awaitLeader());
    partition.stop(away);
    for (int i = 0;
        partition.describe(partition.awaitLeader()).snapshots().baseIndex() <= 30;
        i++) {
      partition.commit("b" + i);
    }
    Gate gate = database(away).holdNextRestore();
    partition.start(away);
    gate.awaitEntered();
    partition.store(away).failNextWrite(false);
    partition.commit("x");
    awaitWaiting(partition, away);
    long last = partition.commit("y").token().index();
    gate.open();

    TestPartition.await(
        () -> {
          PartitionStatus status = partition.describe(away);
          return status.state() == PartitionStatus.State.RUNNING && status.appliedIndex() >= last;
        });
    assertThat(partition.answer(away, ReadLevel.LINEARIZABLE)).contains("a,b0", "x,y");
    assertEachWasAlone(partition);
  }

  @Test
  void nextInstance_isMade_onceTheLastViewOfTheOldOneIsClosed() throws Exception {
    ReplicaId one = new ReplicaId(1);
    Gate gate = database(one).holdNextView();
    TestPartition partition = partition(1);
    for (int i = 0; i < 20; i++) {
      partition.commit("a" + i);
    }
    gate.awaitEntered();
    partition.store(one).failNextWrite(false);
    partition.proposed(one, "x");
    awaitWaiting(partition, one);
    gate.open();

    partition.commit("y");
    assertThat(partition.crashes()).hasSize(1);
    assertEachWasAlone(partition);
  }

  @Test
  void restartedReplica_waitsForCallsOfTheStoppedOne() throws Exception {
    ReplicaId one = new ReplicaId(1);
    Gate gate = database(one).holdNextView();
    TestPartition partition = partition(1);
    for (int i = 0; i < 20; i++) {
      partition.commit("a" + i);
    }
    gate.awaitEntered();
    partition.stop(one);
    partition.start(one);
    awaitWaiting(partition, one);
    gate.open();

    partition.commit("y");
    assertEachWasAlone(partition);
  }
}
