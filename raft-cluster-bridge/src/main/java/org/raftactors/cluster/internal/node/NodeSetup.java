package org.raftactors.cluster.internal.node;

import java.util.function.Consumer;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.operations.backup.Restoration;
import org.raftactors.cluster.internal.runtime.hosting.MergeWatch;
import org.raftactors.cluster.internal.runtime.hosting.PartitionSpawner;
import org.raftactors.cluster.internal.runtime.hosting.ReplicaEnding;
import org.raftactors.cluster.internal.runtime.hosting.SystemSpawner;
import org.raftactors.cluster.internal.runtime.state.Addresses;
import org.raftactors.cluster.internal.runtime.state.MapChanges;
import org.raftactors.cluster.internal.runtime.state.NodeState;
import org.raftactors.cluster.internal.support.settings.NodeSettings;
import org.raftactors.persistence.rocksdb.RocksDbStore;

/**
 * Parts that the actor of a node is made of.
 *
 * @param settings the checked settings
 * @param store its open store
 * @param journal plugin id
 * @param snapshots plugin id
 * @param addresses addresses of the other nodes
 * @param spawner makes replicas
 * @param systemSpawner makes the replica of the system partition
 * @param ending deletes the data of a replica that has left
 * @param merges stages the sources of merges
 * @param changes to the cluster's map
 * @param restoration the backup that was restored beside the store, if any
 * @param state the part of its state that other threads may read
 * @param giveWay called when the node should leave for the Pekko cluster of another one
 * @param quarantined called with the reason when only a new process can be with the others again
 * @param epoch reading of the monotonic clock that counts as 0
 */
public record NodeSetup(
    NodeSettings settings,
    RocksDbStore store,
    String journal,
    String snapshots,
    Addresses addresses,
    PartitionSpawner spawner,
    SystemSpawner systemSpawner,
    ReplicaEnding ending,
    MergeWatch merges,
    MapChanges changes,
    Restoration restoration,
    NodeState state,
    Consumer<NodeId> giveWay,
    Consumer<String> quarantined,
    long epoch) {

  /** Directory of the store, for messages. */
  String storePlace() {
    return store.directory().toString();
  }
}
