package org.raftactors.cluster.scenarios.disks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.raftactors.cluster.fixtures.RealCluster.LONG;
import static org.raftactors.fixtures.Await.done;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.PartitionId;
import org.raftactors.PartitionStatus;
import org.raftactors.PartitionStatus.State;
import org.raftactors.ProposalResult;
import org.raftactors.ReadLevel;
import org.raftactors.cluster.NodeHealth;
import org.raftactors.cluster.fixtures.KeptRegisters;
import org.raftactors.cluster.fixtures.RealCluster;
import org.raftactors.cluster.fixtures.StoppedStore;
import org.rocksdb.RocksDBException;

/** Nodes with a bit changed in one record of a journal: its replica fails, and nothing is lost. */
@Tag("release")
@Tag("nodes")
class DamagedJournalTest {

  /** Entries soon leave memory, and a restart soon begins behind them. */
  private static final String SMALL =
      """
      raft-actors.node.partitions = 1
      raft-actors.partition {
        max-entry-bytes = 1 KiB
        max-append-bytes = 4 KiB
        max-write-bytes = 4 KiB
        max-apply-batch-bytes = 4 KiB
        tail-bytes = 4 KiB
        log-state-every-bytes = 8 KiB
      }
      """;

  private static final PartitionId FIRST = new PartitionId(1);

  @TempDir Path directory;

  private RealCluster cluster;

  @BeforeEach
  void create() {
    cluster = new RealCluster(directory, "n1", "n2", "n3");
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  @Test
  @DisplayName("L-20: damage in one partition fails its replica and no other")
  void damagedReplica_failsInRecoveryAndTheOthersServe() throws Exception {
    List.of("n1", "n2", "n3").forEach(cluster::up);
    cluster.awaitReady();
    for (int i = 0; i < 20; i++) {
      cluster.put("n1", "key" + i, "text" + i);
    }
    PartitionId partition = cluster.get("n1").node().partitionFor("key0");
    awaitApplied("n3", partition);
    cluster.down("n3");
    StoppedStore.Found damaged = damage("n3", "key0=text0");

    done(cluster.up("n3").started());

    awaitFailed("n3", partition, damaged);
    cluster.awaitReady("n1", "n2");
    for (int i = 0; i < 20; i++) {
      assertThat(cluster.read("n2", "key" + i, ReadLevel.LINEARIZABLE)).isEqualTo("text" + i);
      cluster.put("n1", "key" + i, "new" + i);
    }
    cluster.put("n3", "key0", "by the others");
    assertThat(cluster.read("n3", "key0", ReadLevel.LINEARIZABLE)).isEqualTo("by the others");
    PartitionId other = new PartitionId(3 - partition.value());
    await().atMost(LONG).until(() -> cluster.status("n3", other).state() == State.RUNNING);
    assertCountsInNoMajority("n3", "n2");
    cluster.down("n3");
    try (StoppedStore store = new StoppedStore(directory.resolve("n3"))) {
      assertThat(store.journalRecord("ey0=text0").value()).isEqualTo(damaged.value());
    }
  }

  @Test
  void leader_failsAndAnotherLeads_whenItReadsDamageForAFollower() throws Exception {
    KeptRegisters n1 = new KeptRegisters();
    cluster.up("n1", n1.application(), SMALL);
    cluster.up("n2", SMALL);
    cluster.up("n3", SMALL);
    cluster.awaitReady();
    // With ids, n1 would read its log again at its start, and meet the damage too early.
    cluster.putWithoutId("n1", "before", "text");
    cluster.down("n3");
    for (int i = 0; i < 40; i++) {
      cluster.putWithoutId("n2", "key" + i, "text" + i + " ".repeat(800));
    }
    awaitApplied("n1", FIRST);
    cluster.down("n1");
    StoppedStore.Found damaged = damage("n1", "key0=text0");
    try (StoppedStore store = new StoppedStore(directory.resolve("n1"))) {
      assertThat(store.hasSnapshotBehind(damaged)).isTrue(); // recovery will not see the damage
    }
    cluster.up("n1", n1.application(), SMALL);
    cluster.awaitReady("n1", "n2");
    cluster.down("n2"); // Only n1 can win an election now, because the log of n3 is shorter.

    cluster.up("n3", SMALL);

    awaitFailed("n1", FIRST, damaged);
    done(cluster.up("n2", SMALL).started());
    assertThat(cluster.awaitLeader(FIRST)).isNotEqualTo("n1");
    cluster.awaitReady("n2", "n3");
    for (int i = 0; i < 40; i++) {
      assertThat(cluster.read("n3", "key" + i, ReadLevel.LINEARIZABLE)).startsWith("text" + i);
    }
    cluster.putWithoutId("n1", "after", "text");
    assertCountsInNoMajority("n1", "n3");
  }

  private StoppedStore.Found damage(String id, String text) throws RocksDBException {
    try (StoppedStore store = new StoppedStore(directory.resolve(id))) {
      return store.damage(text);
    }
  }

  private void awaitApplied(String id, PartitionId partition) {
    await()
        .atMost(LONG)
        .until(
            () ->
                cluster.status(id, partition).appliedIndex()
                    == cluster.status(cluster.awaitLeader(partition), partition).commitIndex());
  }

  private void awaitFailed(String id, PartitionId partition, StoppedStore.Found damaged) {
    await().atMost(LONG).until(() -> cluster.status(id, partition).state() == State.FAILED);
    PartitionStatus status = cluster.status(id, partition);
    assertThat(status.detail())
        .contains("the journal is damaged")
        .contains(directory.resolve(id).toString())
        .contains("sequence number " + damaged.sequenceNumber())
        .contains("Start the node again only with everything that it has acknowledged");
    NodeHealth health = done(cluster.get(id).node().health());
    assertThat(health.live()).isTrue();
    assertThat(health.ready()).isFalse();
  }

  /** With the other one gone, too, two of three are running, but only one of them takes part. */
  private void assertCountsInNoMajority(String failed, String goes) {
    cluster.down(goes);
    ProposalResult<String> result =
        done(cluster.get(failed).client().propose("key0", "key0=alone", Duration.ofSeconds(5)));
    assertThat(result).isNotInstanceOf(ProposalResult.Committed.class);
    PartitionId partition = cluster.get(failed).node().partitionFor("key0");
    assertThat(cluster.status(failed, partition).state()).isEqualTo(State.FAILED);
  }
}
