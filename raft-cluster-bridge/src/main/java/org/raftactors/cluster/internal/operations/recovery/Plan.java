package org.raftactors.cluster.internal.operations.recovery;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.raftactors.cluster.internal.map.bootstrap.NodeRecord;

/**
 * Contents of a {@link RecoveryPlan}.
 *
 * @param id of the plan, and of the cluster that it makes
 * @param recoveredFrom the clusters whose place that takes, the oldest first
 * @param survivors by node id
 * @param lost the other members, by id
 * @param warnings about the plan as a whole
 * @param partitions by id, the system partition first
 * @param map of the recovered cluster, encoded
 */
record Plan(
    String id,
    List<String> recoveredFrom,
    List<Member> survivors,
    List<String> lost,
    List<String> warnings,
    List<PlannedPartition> partitions,
    String map) {

  /** The beginning of each plan's id. */
  static final String PREFIX = "recovered-";

  /** A survivor, with what its {@link Survivor} said. */
  record Member(String node, String store, String fingerprint, String fencedBy) {}

  /** Makes the record of the recovered cluster. */
  NodeRecord record() {
    Map<String, String> stores = new HashMap<>();
    survivors.forEach(each -> stores.put(each.node(), each.store()));
    return new NodeRecord(
        id, RecoveryFiles.decode(map).initialPartitions(), stores, "", Optional.of(recoveredFrom));
  }
}
