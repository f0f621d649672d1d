package org.raftactors.cluster.internal.support.storage;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigValueFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.raftactors.PartitionSettings;
import org.raftactors.cluster.NodeStartException;
import org.raftactors.cluster.internal.support.settings.NodePlugins;
import org.raftactors.internal.support.settings.PartitionSection;
import org.raftactors.persistence.rocksdb.RocksDbStores;
import org.raftactors.snapshot.LocalSnapshotStore;

/**
 * The settings of the store, and of the partitions that keep their logs and snapshots in its
 * directory.
 */
public final class StorageSettings {

  /** Ends each message about a node with another journal. */
  public static final String OTHER_JOURNALS =
      "For a log in another journal, such as SQLite, use a RaftGroup instead of a node";

  private static final String PARTITION = "raft-actors.partition.";
  private static final String SNAPSHOT_DIRECTORY = PARTITION + "snapshot-directory";

  private StorageSettings() {}

  /**
   * The settings of the partitions. Their log must be in the store whose identity the node checks,
   * so the plugins are given. Their snapshots are in the directory of that store, unless they are
   * configured to be elsewhere, and leave to it the space that only votes and deletions may use.
   */
  public static PartitionSettings partitionSettings(Config config) {
    Config with = withPlugin(config, "journal-plugin-id", NodePlugins.JOURNAL);
    with = withPlugin(with, "snapshot-plugin-id", NodePlugins.SNAPSHOT);
    with = withPlugin(with, "read-journal-plugin-id", RocksDbStores.READ_JOURNAL_PLUGIN_ID);
    return PartitionSection.read(withSnapshotReserve(withSnapshotDirectory(with)));
  }

  private static Config withSnapshotReserve(Config config) {
    String path = PARTITION + "snapshot-min-free-disk";
    // A store of the application's own leaves out what it has in common with the default one.
    Config store =
        config
            .getConfig(storePath(config))
            .withFallback(config.getConfig(RocksDbStores.DEFAULT_STORE_PATH));
    long reserve = store.getBytes("min-free-disk") / 2;
    if (!config.getString(path).isBlank() || reserve == 0) {
      return config;
    }
    return config.withValue(path, ConfigValueFactory.fromAnyRef(reserve + " B"));
  }

  private static Config withSnapshotDirectory(Config config) {
    String store = config.getString(storePath(config) + ".directory");
    return hasSnapshotDirectory(config) || store.isBlank()
        ? config
        : withSnapshotDirectory(config, new NodeDirectory(Path.of(store)).snapshots());
  }

  private static Config withSnapshotDirectory(Config config, Path directory) {
    return config.withValue(
        SNAPSHOT_DIRECTORY, ConfigValueFactory.fromAnyRef(directory.toString()));
  }

  private static boolean hasSnapshotDirectory(Config config) {
    return !config.getString(SNAPSHOT_DIRECTORY).isBlank();
  }

  /**
   * The same with the place where the snapshots really are. Blocks; the store must be open.
   *
   * @throws NodeStartException if they cannot be read and written there
   */
  public static PartitionSettings settled(Config config, Path store, long replica) {
    NodeDirectory directory = new NodeDirectory(store);
    SnapshotPlace place = new SnapshotPlace(directory, replica);
    PartitionSettings settings = partitionSettings(config);
    if (!settings.snapshots().store().equals(LocalSnapshotStore.Factory.class.getName())) {
      // A store of somebody's own: only that knows what may be moved.
      return hasSnapshotDirectory(config) || !Files.exists(directory.earlierSnapshots())
          ? settings
          : partitionSettings(withSnapshotDirectory(config, directory.earlierSnapshots()));
    }
    if (hasSnapshotDirectory(config)) {
      place.check(store.getFileSystem().getPath(settings.snapshots().directory()).toAbsolutePath());
      return settings;
    }
    return partitionSettings(withSnapshotDirectory(config, place.settle()));
  }

  /**
   * Path of the settings of the store: the journal's, and the same for snapshots and for the read
   * journal, which would not find the entries that a slow follower lacks in another one.
   */
  public static String storePath(Config config) {
    String journal = config.getString(NodePlugins.JOURNAL + ".store");
    for (String plugin : List.of(NodePlugins.SNAPSHOT, RocksDbStores.READ_JOURNAL_PLUGIN_ID)) {
      String other = config.getString(plugin + ".store");
      if (!journal.equals(other)) {
        throw new IllegalArgumentException(
            plugin
                + ".store = "
                + other
                + " must be the same as "
                + NodePlugins.JOURNAL
                + ".store = "
                + journal
                + ": a node has one store");
      }
    }
    return journal;
  }

  /** Time that a process may take to close the store. */
  public static Duration closeTimeout(Config config) {
    return config
        .getConfig(storePath(config))
        .withFallback(config.getConfig(RocksDbStores.DEFAULT_STORE_PATH))
        .getDuration("close-timeout");
  }

  /** The directory of the store's high-water mark, if that is not the store's own. */
  public static Optional<String> markDirectory(Config config) {
    Config store =
        config
            .getConfig(storePath(config))
            .withFallback(config.getConfig(RocksDbStores.DEFAULT_STORE_PATH));
    return Optional.of(store.getString("mark-directory")).filter(text -> !text.isEmpty());
  }

  /** The directory of the store, which holds all of a node. */
  public static String storeDirectory(Config config) {
    String key = storePath(config) + ".directory";
    String directory = config.getString(key);
    if (directory.isBlank()) {
      throw new IllegalArgumentException(
          key + " is not set. Set it to the directory that is to hold the data of this node");
    }
    return directory;
  }

  private static Config withPlugin(Config config, String key, String plugin) {
    String path = PARTITION + key;
    String configured = config.hasPath(path) ? config.getString(path) : "";
    if (!configured.isEmpty() && !configured.equals(plugin)) {
      throw new IllegalArgumentException(
          path
              + " = "
              + configured
              + " must be empty or "
              + plugin
              + " on a node: the identity of its store is what protects the cluster from a node"
              + " that lost its data. "
              + OTHER_JOURNALS);
    }
    return config.withValue(path, ConfigValueFactory.fromAnyRef(plugin));
  }
}
