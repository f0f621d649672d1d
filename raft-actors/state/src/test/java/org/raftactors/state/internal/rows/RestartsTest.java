package org.raftactors.state.internal.rows;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.raftactors.state.internal.rows.TestNode.KEYS;
import static org.raftactors.state.internal.rows.TestNode.context;

import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.raftactors.PartitionId;
import org.raftactors.SnapshotView;
import org.raftactors.StorageFailure;
import org.raftactors.internal.support.util.KeySpace;
import org.raftactors.state.internal.storage.Database;

/** What a replica finds after a stop, a crash or a fault, and what becomes of ended replicas. */
class RestartsTest {

  private final TestNode node = new TestNode();

  @Test
  void crashBetweenFlushes_leavesOlderRowsWithTheirOwnIndex() {
    for (int kept = 0; kept <= 3; kept++) {
      TestNode crashing = new TestNode();
      TestReplica replica = crashing.start(1);
      for (int i = 1; i <= 4; i++) {
        long clock = i;
        replica.put("a", "n", "" + i).apply(state -> state.raiseClock(clock)).end();
        if (i == 1) {
          crashing.catalog.flush();
        }
      }

      crashing.crash(kept);

      TestReplica restarted = crashing.start(1);
      assertThat(restarted.index).isEqualTo(2L * (kept + 1));
      assertThat(restarted.machine.durableDigest()).containsExactly(2 * (kept + 1));
      assertThat(restarted.clock()).isEqualTo(kept + 1L);
      assertThat(restarted.content()).isEqualTo(Map.of("a/n", "" + (kept + 1)));
    }
  }

  @Test
  void close_storesTheLastEndedBatchAndForgetsTheOpenBatch() {
    TestReplica replica = node.start(1).fill(1).apply(state -> {}).end().put("b", "n", "lost");

    replica.close();
    replica.close();

    assertThat(node.leases).isZero();
    assertThatThrownBy(replica::content).hasMessage("the state machine is closed");
    TestReplica restarted = node.start(1);
    assertThat(restarted.index).isEqualTo(2);
    assertThat(restarted.machine.durableDigest()).containsExactly(2);
    assertThat(restarted.content()).containsOnlyKeys("k0/n");
  }

  @Test
  void snapshot_makesItsIndexDurable() {
    TestReplica replica = node.start(1).fill(2).apply(state -> {}).end();
    try (SnapshotView view = replica.machine.snapshot()) {
      assertThat(node.database.flushes).isZero();
      TestReplica.bytesOf(view);
    }
    node.start(2).fill(1);
    replica.snapshot();
    assertThat(node.database.flushes).isEqualTo(1);

    node.crash(0);

    assertThat(node.start(1).index).isEqualTo(3);
  }

  @Test
  void snapshot_flushesWhatAnEarlierInstanceWrote() {
    node.start(1).fill(2).close();
    node.start(1).snapshot();

    node.crash(0);

    assertThat(node.start(1).index).isEqualTo(2);
  }

  @Test
  void smallRestore_waitsForTheNextFlush() throws IOException {
    node.start(1).restore(77, new TestNode().start(1).fill(50).snapshot());

    assertThat(node.rows()).isEqualTo(50);
    assertThat(node.database.flushes).isZero();
  }

  private static byte[] largeSnapshot(int keys) {
    String mebibyte = "v".repeat(1 << 20);
    return new TestNode().start(1).fill(keys - 1).put("large", "n", mebibyte).end().snapshot();
  }

  @Test
  void restore_isDurableAndReplacesTheOldRows() throws IOException {
    byte[] snapshot = largeSnapshot(50);
    node.start(1).put("old", "n", "v").end().close();

    node.start(1).restore(77, snapshot);

    assertThat(node.database.loaded).isEqualTo(50);
    assertThat(node.rows()).isEqualTo(50);
    node.crash(0);
    TestReplica restarted = node.start(1);
    assertThat(restarted.index).isEqualTo(77);
    assertThat(restarted.machine.durableDigest()).isEmpty();
    assertThat(restarted.snapshot()).isEqualTo(snapshot);
  }

  @Test
  void restore_leavesTheOldOrTheNewState_whenAnyWriteFails() throws IOException {
    byte[] snapshot = largeSnapshot(60);
    int failed = 0;
    for (int writes = 0; writes < 12; writes++) {
      for (boolean keepsAll : new boolean[] {false, true}) {
        TestNode failing = new TestNode();
        failing.start(1).fill(1).close();
        failing.catalog.flush();
        TestReplica replica = failing.start(1);
        failing.disk.failWriteAfter(writes);
        try {
          replica.restore(77, snapshot);
        } catch (StorageFailure e) {
          assertThat(failing.failures).containsExactly(e);
          failed++;
        }
        failing.disk.failWriteAfter(-1);

        failing.crash(keepsAll ? Integer.MAX_VALUE : 0);

        TestReplica restarted = failing.start(1);
        assertThat(restarted.index).isIn(1L, 77L);
        assertThat(restarted.content()).hasSize(restarted.index == 1 ? 1 : 60);
        assertThat(failing.rows()).isEqualTo(restarted.content().size());
      }
    }
    assertThat(failed).isBetween(6, 22);
  }

  @Test
  void restoreWithoutRoom_givesItsRowsBackAndRestartsNoOtherReplica() throws IOException {
    byte[] snapshot = largeSnapshot(60);
    node.start(1).fill(1).close();
    node.database.roomForLoads = 50;
    TestReplica replica = node.start(1);

    assertThatThrownBy(() -> replica.restore(77, snapshot)).isInstanceOf(StorageFailure.class);

    assertThat(node.failures).isEmpty();
    assertThat(node.rows()).isEqualTo(1);
    assertThat(node.database.reclaims).isEqualTo(1);
    replica.close();
    node.database.roomForLoads = Integer.MAX_VALUE;
    assertThat(node.start(1).restore(77, snapshot).content()).hasSize(60);
  }

  @Test
  void failedWrite_isReportedAndEndsAllWrites() {
    TestReplica replica = node.start(1).fill(1).apply(state -> {}).end().put("a", "n", "v");
    node.disk.failWriteAfter(0);

    assertThatThrownBy(replica::end).isInstanceOf(StorageFailure.class);
    replica.close();

    assertThat(node.failures).hasSize(1);
    assertThat(node.database.writes).isEqualTo(2);
    assertThat(node.leases).isZero();
  }

  @Test
  void damagedFile_failsTheSnapshotTheStartAndTheDiscard() {
    node.start(2).fill(1).close();
    TestReplica replica = node.start(1).fill(1);
    node.disk.damage();

    assertThatThrownBy(replica::snapshot).isInstanceOf(StorageFailure.class);
    assertThatThrownBy(() -> node.start(2)).isInstanceOf(StorageFailure.class);
    assertThatThrownBy(() -> node.factory.discard(context(2))).isInstanceOf(StorageFailure.class);

    replica.close();
    assertThat(node.failures).hasSize(3);
    assertThat(node.leases).isZero();
    node.database.close();
  }

  @Test
  void firstReplica_deletesTheRowsOfTheOldCluster_afterARecovery() {
    node.start(context("c1", 1, 1, KEYS)).fill(3);
    node.start(context("c1", 2, 1, KEYS)).fill(3);
    node.crash(Integer.MAX_VALUE);

    assertThat(node.start(context("c", 1, 1, KEYS)).index).isZero();

    assertThat(node.disk.entries()).isEmpty();
  }

  @Test
  void discard_keepsTheRowsOfTheNewCluster_whenItNamesTheOldCluster() {
    node.start(1).fill(3);
    node.crash(Integer.MAX_VALUE);

    node.factory.discard(context("old", 1, 1, KEYS));

    assertThat(node.start(1).content()).hasSize(3);
  }

  @Test
  void start_dropsRowsOfAnotherKeySpace() {
    node.start(1).fill(3).close();

    assertThat(node.start(context("c", 1, 1, new KeySpace(4))).index).isZero();
    assertThat(node.disk.entries()).isEmpty();
  }

  @Test
  void opening_dropsAnUnknownRecordWithItsRows() {
    node.start(1).fill(3);
    node.start(2).fill(2);
    try (Database.Batch batch = node.database.batch()) {
      batch.put(Layout.record("c|1|1"), new byte[] {2, 0, 0});
      batch.write();
    }

    node.crash(Integer.MAX_VALUE);

    assertThat(node.records()).isEqualTo(1);
    assertThat(node.rows()).isEqualTo(2);
    assertThat(node.start(1).index).isZero();
  }

  @Test
  void opening_readsNoRows() {
    node.start(1).fill(300);
    node.start(2).fill(300);

    node.crash(Integer.MAX_VALUE);
    node.start(1);

    assertThat(node.database.steps).isLessThan(20);
    assertThat(node.database.writes).isZero();
  }

  @Test
  void discard_deletesTheReplicaAndItsPredecessorsForGood() {
    node.start(context("c", 1, 1, KEYS)).fill(300).close();
    node.start(context("c", 1, 2, KEYS)).fill(3).close();
    node.start(11).fill(5).close();
    node.catalog.flush();

    node.factory.discard(context("c", 1, 2, KEYS));
    node.factory.discard(context("c", 1, 2, KEYS));

    assertThat(node.database.reclaims).isEqualTo(2);
    assertThat(node.leases).isZero();
    assertThat(node.rows()).isEqualTo(5);
    node.crash(0);
    assertThat(node.records()).isEqualTo(1);
    assertThat(node.start(11).content()).hasSize(5);
  }

  @Test
  void rowsInUse_areNeitherDiscardedNorOpenedTwice() {
    TestReplica running = node.start(context("c", 1, 1, KEYS)).fill(3);

    node.factory.discard(context("c", 1, 2, KEYS));

    assertThatThrownBy(() -> node.start(1)).hasMessageContaining("c|1|1 are in use");
    assertThatThrownBy(() -> node.factory.discard(context(1))).hasMessageContaining("in use");
    assertThat(node.leases).isEqualTo(1);
    assertThat(running.content()).hasSize(3);
  }

  @Test
  void factory_namesTheMethodToCall_whenAWrapperHidesTheReplica() {
    assertThatThrownBy(() -> node.factory.create(new PartitionId(1)))
        .hasMessageContaining("create that takes a ReplicaContext");
  }
}
