package org.raftactors.internal.actor;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.raftactors.PartitionStatus.State;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.core.write.Written;

/** A power cut destroys the last write of a log, whose entry the state machine has stored. */
class StorageAheadOfLogTest {

  @RegisterExtension static final TestSystem kit = new TestSystem();

  private static final ReplicaId ONE = new ReplicaId(1);

  private final Map<ReplicaId, StoredLedger.Database> databases = new ConcurrentHashMap<>();

  private StoredLedger machine(ReplicaId id) {
    return new StoredLedger(database(id));
  }

  private StoredLedger.Database database(ReplicaId id) {
    return databases.computeIfAbsent(id, none -> new StoredLedger.Database());
  }

  private void awaitRows(TestPartition partition, String... rows) {
    TestPartition.await(
        () -> partition.ids().stream().allMatch(id -> database(id).rows().equals(List.of(rows))));
  }

  /** Commits two commands, takes the second from the log of r1, and starts all replicas again. */
  private TestPartition afterPowerCut(int size) {
    TestPartition partition = new TestPartition(kit, size, this::machine, "");
    partition.ids().forEach(partition::start);
    partition.commitOnce("a");
    partition.commitOnce("b");
    awaitRows(partition, "a", "b");
    TestPartition.await(() -> partition.describe(ONE).appliedIndex() == lastIndex(partition));
    partition.stopAll();
    long lost = database(ONE).index();
    while (lastIndex(partition) >= lost) {
      partition.store(ONE).loseLastEvent();
    }
    partition.ids().forEach(partition::start);
    return partition;
  }

  private static long lastIndex(TestPartition partition) {
    List<Written> events = partition.events(ONE);
    return events.get(events.size() - 1).lastIndex();
  }

  private void moveStorageAside(TestPartition partition) {
    partition.stop(ONE);
    databases.remove(ONE);
    partition.start(ONE);
    partition.awaitState(ONE, State.RUNNING);
  }

  @Test
  void failedReplica_catchesUp_whenItsStorageIsMovedAside() {
    TestPartition partition = afterPowerCut(3);

    partition.awaitState(ONE, State.FAILED);
    assertThat(partition.describe(ONE).detail())
        .contains("claims to have applied index", "power cut", "storage aside");

    moveStorageAside(partition);
    partition.commitOnce("c");
    awaitRows(partition, "a", "b", "c");
    partition.stopAll();
  }

  @Test
  void onlyReplica_lacksTheWrite_whenItsStorageIsMovedAside() {
    TestPartition partition = afterPowerCut(1);

    partition.awaitState(ONE, State.FAILED);
    moveStorageAside(partition);
    partition.commitOnce("c");
    awaitRows(partition, "a", "c");
    partition.stopAll();
  }
}
