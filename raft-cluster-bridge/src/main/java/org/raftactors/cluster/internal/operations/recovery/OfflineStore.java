package org.raftactors.cluster.internal.operations.recovery;

import com.typesafe.config.Config;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.apache.pekko.actor.typed.ActorSystem;
import org.raftactors.PartitionId;
import org.raftactors.PartitionSettings;
import org.raftactors.ReplicaSpec;
import org.raftactors.cluster.internal.map.rollback.StoredReplica;
import org.raftactors.cluster.internal.operations.inspect.NodeFiles;
import org.raftactors.cluster.internal.support.environment.NodeEnvironment;
import org.raftactors.cluster.internal.support.environment.NodeStores;
import org.raftactors.cluster.internal.support.environment.StoreCleanup;
import org.raftactors.cluster.internal.support.storage.SnapshotOwners;
import org.raftactors.cluster.internal.support.storage.StorageSettings;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.commands.snapshot.Snapshots;
import org.raftactors.internal.offline.recovery.JournalAppender;
import org.raftactors.internal.offline.recovery.ReplicaWriter;
import org.raftactors.internal.support.process.ProcessEnvironment;
import org.raftactors.internal.support.process.Stages;
import org.raftactors.persistence.rocksdb.RocksDbStore;

/**
 * The store and the snapshots of a stopped node, open for writing in an actor system without a
 * network. No node can start on it until it is closed. Blocks.
 */
final class OfflineStore implements AutoCloseable {

  private final ProcessEnvironment process = ProcessEnvironment.ofCaller();
  private final ActorSystem<Void> system;
  private final RocksDbStore store;
  private final StoreCleanup cleanup;
  private final PartitionSettings settings;

  /**
   * Opens them as a start of the node does.
   *
   * @param firstReplica the id of the replicas that the node began with, 0 if it has joined
   */
  OfflineStore(Config config, long firstReplica) {
    String path = StorageSettings.storePath(config);
    system = process.newActorSystem("recovery", config);
    try {
      NodeStores stores = NodeEnvironment.of(system).stores();
      store = stores.open(system, path);
      cleanup = stores.cleanup(system, path);
      settings = StorageSettings.settled(config, store.directory(), firstReplica);
    } catch (RuntimeException e) {
      terminate();
      throw e;
    }
  }

  /** Returns the id by which the snapshots of the first release are found. */
  static long firstReplica(NodeFiles files) throws IOException {
    return List.copyOf(files.record().stores().keySet()).indexOf(files.node()) + 1L;
  }

  /** Names a replica as far as its journal and its snapshots are found by that. */
  static ReplicaSpec spec(String cluster, long partition, long replica) {
    return new ReplicaSpec(cluster, new PartitionId(partition), new ReplicaId(replica), List.of());
  }

  ReplicaWriter writer(ReplicaSpec spec, long term) {
    return new ReplicaWriter(system, settings, spec, term);
  }

  /** Refuses a journal that somebody has written to between its reading and the opening of this. */
  void requireUnchanged(String persistenceId, long events) throws IOException {
    try (JournalAppender journal = new JournalAppender(system, settings, persistenceId)) {
      if (journal.foundEvents() != events) {
        throw new RecoveryRefusedException(
            "the store in "
                + store.directory()
                + " has changed a moment ago: keep its node stopped, and try again");
      }
    }
  }

  /** Appends an event durably, and so that its loss would be noticed. */
  void append(String persistenceId, Object event) throws IOException {
    try (JournalAppender journal = new JournalAppender(system, settings, persistenceId)) {
      journal.append(event);
    }
    process.join(store.syncMark());
  }

  /**
   * Deletes the replicas of some clusters. Each journal goes after its snapshots, which are found
   * by it.
   */
  void delete(Predicate<String> clusters) throws IOException {
    for (String id : store.journals("")) {
      String cluster = id.substring(0, Math.max(0, id.indexOf('|')));
      Optional<StoredReplica> replica = StoredReplica.of(cluster, id);
      if (replica.isPresent() && clusters.test(cluster)) {
        Snapshots.deleteAll(
            system, settings, spec(cluster, replica.get().partition(), replica.get().replica()));
        process.join(cleanup.forget(id));
      }
    }
  }

  /**
   * Deletes all snapshots of a cluster. A replica that a split or a backup has given a snapshot has
   * no journal until its first write, so {@link #delete} would not find that snapshot.
   */
  void deleteSnapshots(String cluster) throws IOException {
    Path root = process.path(settings.snapshots().directory());
    for (ReplicaSpec replica : SnapshotOwners.in(root, cluster)) {
      Snapshots.deleteAll(system, settings, replica);
    }
  }

  @Override
  public void close() {
    terminate();
  }

  private void terminate() {
    system.terminate();
    process.join(Stages.plain(system.getWhenTerminated()));
  }
}
