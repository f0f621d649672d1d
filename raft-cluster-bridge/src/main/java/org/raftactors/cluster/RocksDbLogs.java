package org.raftactors.cluster;

import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;
import org.raftactors.LogStore;
import org.raftactors.PartitionSettings;
import org.raftactors.RaftPartition;
import org.raftactors.cluster.internal.support.environment.NodeEnvironment;
import org.raftactors.cluster.internal.support.settings.NodePlugins;
import org.raftactors.cluster.internal.support.storage.MissedEnd;
import org.raftactors.cluster.internal.support.storage.RocksDbLogStore;
import org.raftactors.cluster.internal.support.storage.StorageSettings;
import org.raftactors.internal.support.pekko.OwnActors;
import org.raftactors.internal.support.settings.SettingNames;
import org.raftactors.persistence.rocksdb.RocksDbStore;

/**
 * Gives {@link RaftPartition#create} what it needs to keep a log in the library's RocksDB plugin,
 * without a node. {@link RaftGroup} uses this class by itself.
 */
public final class RocksDbLogs {

  private record Shared(LogStore logStore) implements Extension {}

  private static final ExtensionId<Shared> ID =
      new ExtensionId<>() {
        @Override
        public Shared createExtension(ActorSystem<?> system) {
          String path = StorageSettings.storePath(system.settings().config());
          RocksDbStore store = NodeEnvironment.of(system).stores().store(system, path);
          Executor blocking = OwnActors.blocking(system);
          // Journals of replicas that have not been spawned yet may lack their ends, too.
          MissedEnd missedEnd =
              new MissedEnd(() -> Set.copyOf(store.journals("")), blocking, blocking);
          return new Shared(
              new RocksDbLogStore(
                  system, id -> Optional.empty(), () -> false, missedEnd, () -> true));
        }
      };

  private RocksDbLogs() {}

  /**
   * Returns the log store for the RocksDB plugin. It stops a replica whose journal is damaged,
   * rejects commands before the disk is too full for votes, and makes a replica vote with caution
   * if a power failure may have cut off its last write.
   *
   * @param system an actor system that sets {@code raft-actors.persistence.rocksdb.store.directory}
   * @return the same instance at each call
   * @throws IllegalArgumentException if the directory is not set
   */
  public static LogStore logStore(ActorSystem<?> system) {
    requireDirectory(system);
    return system.registerExtension(ID).logStore();
  }

  private static void requireDirectory(ActorSystem<?> system) {
    String key = StorageSettings.storePath(system.settings().config()) + ".directory";
    if (system.settings().config().getString(key).isBlank()) {
      throw new IllegalArgumentException(
          key + " is not set. Set it to the directory that is to hold the data of the replicas");
    }
  }

  /**
   * Returns the settings of {@code raft-actors.partition} with the RocksDB plugin as the journal.
   * The snapshots are in the store's directory, unless {@code snapshot-directory} is set.
   *
   * @param system an actor system that sets {@code raft-actors.persistence.rocksdb.store.directory}
   * @return the settings
   * @throws IllegalArgumentException if a setting is wrong, or names another journal plugin
   */
  public static PartitionSettings settings(ActorSystem<?> system) {
    String key = "raft-actors.partition.journal-plugin-id";
    String journal = system.settings().config().getString(key);
    if (!journal.isEmpty() && !journal.equals(NodePlugins.JOURNAL)) {
      throw new IllegalArgumentException(
          "%s = %s: must be empty or %s here. For another journal, give the replica PartitionSettings.of(system) and a LogStore for that journal"
              .formatted(key, journal, NodePlugins.JOURNAL));
    }
    requireDirectory(system);
    SettingNames.checkAndWarn(system.settings().config());
    return StorageSettings.partitionSettings(system.settings().config());
  }
}
