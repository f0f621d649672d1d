package org.raftactors.cluster.internal.operations.recovery;

import com.typesafe.config.Config;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.raftactors.cluster.internal.map.bootstrap.NodeRecord;
import org.raftactors.cluster.internal.map.bootstrap.RecordActor;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.cluster.internal.map.system.ReplicaRole;
import org.raftactors.cluster.internal.operations.inspect.NodeFiles;
import org.raftactors.cluster.internal.support.storage.SnapshotOwners;
import org.raftactors.inspect.ReplicaData;
import org.raftactors.internal.offline.inspect.Finding;

/**
 * The logs and snapshots that a node still has from before a recovery. Nothing runs on them, so a
 * deletion that is cut short may be repeated.
 */
final class OldLogs {

  private final NodeRecord cluster;
  private final int recordEvents;
  private final long firstReplica;
  private int count;
  private boolean anyIsLeft;

  /** Finds them, and refuses if one of them may still be needed. Changes nothing. */
  OldLogs(NodeFiles files) throws IOException {
    cluster = files.record();
    recordEvents = files.events().size();
    firstReplica = OfflineStore.firstReplica(files);
    for (String earlier : cluster.recoveredFrom().orElse(List.of())) {
      count += files.replicas(earlier).size();
      // A node that has only just imported a backup has snapshots, and no journal yet.
      anyIsLeft |= count > 0 || !SnapshotOwners.in(files.snapshotDirectory(), earlier).isEmpty();
    }
    String need = anyIsLeft ? need(files) : "";
    if (!need.isEmpty()) {
      throw new RecoveryRefusedException(
          "node " + files.node() + " keeps its logs from before the recovery: " + need);
    }
  }

  private static String need(NodeFiles files) throws IOException {
    NodeHistory history = NodeHistory.of(files.events());
    Optional<ClusterMap> map = files.map();
    if (history.awaitsFirstStart() || history.fencedBy().isPresent() || map.isEmpty()) {
      return "it does not run in the recovered cluster";
    }
    for (MappedPartition partition : map.get().partitions().all()) {
      long voters =
          partition.replicas().stream().filter(each -> each.role() == ReplicaRole.VOTER).count();
      long certain = partition.move().isPresent() ? voters - 1 : voters;
      if (certain < Math.min(2, map.get().factorOf(partition))) {
        return partition.id()
            + " is not known to have a second replica yet. Start the node, and let another one"
            + " join";
      }
    }
    for (ReplicaData replica : files.replicas()) {
      Optional<Finding> damage = replica.verify().stream().filter(Finding::isDamage).findFirst();
      if (damage.isPresent()) {
        return "a new one is damaged: " + damage.get();
      }
    }
    return "";
  }

  int count() {
    return count;
  }

  /** Deletes them, after the node's files were closed. */
  void delete(Config config) throws IOException {
    if (anyIsLeft) {
      try (OfflineStore store = new OfflineStore(config, firstReplica)) {
        store.requireUnchanged(RecordActor.PERSISTENCE_ID, recordEvents);
        for (String earlier : cluster.recoveredFrom().orElse(List.of())) {
          store.deleteSnapshots(earlier);
        }
        store.delete(cluster::supersedes);
      }
    }
  }
}
