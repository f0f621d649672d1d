package org.raftactors.cluster.nodesim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.cluster.nodesim.ApplicationCluster.KEYS;

import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import org.junit.jupiter.api.Test;
import org.raftactors.PartitionId;
import org.raftactors.PartitionStatus;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.state.StateDisk;
import org.raftactors.internal.support.monitoring.Monitor;

/** A node takes its periodic snapshots, although no process of it lives for a whole period. */
class SnapshotTimeTest {

  private final Map<String, Object> settings =
      new HashMap<>(
          Map.of(
              "raft-actors.partition.snapshot-after-time",
              "100s",
              "raft-actors.partition.snapshot-growth",
              0));

  @Test
  void stateOnTheHeap_isSavedAtItsTime_throughKills() {
    try (var cluster = new ApplicationCluster(1, settings).start()) {
      cluster.write(cluster.any(), KEYS, "a");
      var written = indexes(cluster, PartitionStatus::lastIndex);

      restartEvery30Seconds(cluster, 2, Machine::kill);
      assertThat(indexes(cluster, status -> status.snapshots().newestIndex()).values())
          .containsOnly(0L);

      restartEvery30Seconds(cluster, 2, Machine::kill);
      assertSaved(cluster, written);
    }
  }

  /** After a clean stop, the rows are ahead of the snapshots, and no entry is applied again. */
  @Test
  void stateOnDisk_isSavedInEachPeriod_throughCleanStops() {
    settings.put(StateDisk.SETTING, true);
    try (var cluster = new ApplicationCluster(1, settings).start()) {
      for (String entry : new String[] {"a", "b"}) {
        cluster.write(cluster.any(), KEYS, entry);
        var written = indexes(cluster, PartitionStatus::lastIndex);

        restartEvery30Seconds(cluster, 4, Machine::stop);

        assertSaved(cluster, written);
      }
    }
  }

  private static void restartEvery30Seconds(
      ApplicationCluster cluster, int times, Consumer<Machine> end) {
    for (int i = 0; i < times; i++) {
      end.accept(cluster.node(1));
      cluster.until("the process has ended", () -> cluster.node(1).process() == null);
      cluster.start().pass(27);
    }
  }

  private static void assertSaved(ApplicationCluster cluster, Map<PartitionId, Long> written) {
    assertThat(indexes(cluster, status -> status.snapshots().newestIndex()))
        .containsOnlyKeys(written.keySet())
        .hasSize(4)
        .allSatisfy((id, saved) -> assertThat(saved).isGreaterThanOrEqualTo(written.get(id)));
  }

  private static Map<PartitionId, Long> indexes(
      ApplicationCluster cluster, ToLongFunction<PartitionStatus> index) {
    Map<PartitionId, Long> all = new HashMap<>();
    for (var replica : Monitor.get(cluster.any().system()).replicas()) {
      all.put(replica.status().partition(), index.applyAsLong(replica.status()));
    }
    all.remove(new PartitionId(0)); // The system partition has further reasons for snapshots.
    return all;
  }
}
