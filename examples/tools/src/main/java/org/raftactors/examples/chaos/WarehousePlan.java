package org.raftactors.examples.chaos;

import java.nio.file.Path;
import java.util.List;

/** The times and settings of a run of the warehouse, which scale with its length. */
record WarehousePlan(int seconds) {

  /** In a shorter run, the request ids do not level off within the first third. */
  boolean isFull() {
    return seconds >= AgingPlan.FULL_SECONDS;
  }

  int deployments() {
    return isFull() ? 4 : 1;
  }

  /** Returns {@code forget-pairs-after}, which is also the time between two samples. */
  long periodMillis() {
    return Math.max(5_000, seconds * 1_000L / 60);
  }

  long payMillis() {
    return 2 * periodMillis();
  }

  long idMillis() {
    return Math.max(60_000, 3 * periodMillis());
  }

  /** Returns the time after which the pairs and the request ids of an order should be gone. */
  long goneMillis() {
    return Math.max(7 * periodMillis(), 2 * idMillis());
  }

  List<String> settings(Path root) {
    return List.of(
        "warehouse.time-to-pay=" + payMillis() + "ms",
        "warehouse.database=" + OrdersDatabase.url(root),
        "raft-actors.node.partitions=4",
        // A partition lists the entries without effect for as long as its log has them.
        "raft-actors.partition.snapshot-after-entries=500",
        "raft-actors.partition.snapshot-growth=0",
        "raft-actors.partition.log-kept-entries=100",
        "raft-actors.recording.command-timeout=5s",
        "raft-actors.background-work.forget-pairs-after=" + periodMillis() + "ms",
        "raft-actors.node.client.exactly-once.id-time-to-live=" + idMillis() + "ms");
  }
}
