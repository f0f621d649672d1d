package org.raftactors.state.internal.store;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.raftactors.persistence.rocksdb.RocksDbStores;
import org.raftactors.state.internal.storage.RocksSettings;

/** Reads the section of the state store, and what it shares with the store of the logs. */
final class StateSettings {

  static final String PATH = "raft-actors.state";

  private static final String CACHE = "cache-size";
  private static final String BUFFER = "write-buffer-size";
  private static final String NODE_STORE = "raft-actors.node.journal.store";
  private static final long MIB = 1L << 20;

  private StateSettings() {}

  /** Gives the settings, or throws an {@link IllegalArgumentException} that names a wrong one. */
  static RocksSettings read(Config config) {
    long buffer = size(config, BUFFER, MIB, 1024 * MIB);
    long cache = size(config, CACHE, 8 * MIB, 1024 * 1024 * MIB);
    if (cache < (RocksSettings.WRITE_BUFFERS + 1) * buffer) {
      throw refusal(config, CACHE, "at least four times " + PATH + "." + BUFFER, null);
    }
    Set<String> unknown = new TreeSet<>(config.getObject(PATH).keySet());
    unknown.removeAll(List.of(CACHE, BUFFER));
    if (!unknown.isEmpty()) {
      throw new IllegalArgumentException(
          "%s.%s is no setting; the settings of %s are %s, %s"
              .formatted(PATH, String.join(", ", unknown), PATH, CACHE, BUFFER));
    }
    String path =
        config.getString(
            config.hasPath(NODE_STORE) ? NODE_STORE : RocksDbStores.JOURNAL_PLUGIN_ID + ".store");
    Config own = config.getConfig(path);
    String directory = own.hasPath("directory") ? own.getString("directory") : "";
    if (directory.isBlank()) {
      throw new IllegalArgumentException(
          path
              + ".directory is not set. Set it to the directory that is to hold the data of this"
              + " node. The state store keeps its rows in the folder \"state\" of that directory");
    }
    Config store = own.withFallback(config.getConfig(RocksDbStores.DEFAULT_STORE_PATH));
    return new RocksSettings(
        Path.of(directory).toAbsolutePath().normalize().resolve("state"),
        cache,
        buffer,
        store.getBytes("min-free-disk") / 2,
        store.getInt("max-background-jobs"));
  }

  private static long size(Config config, String key, long min, long max) {
    String rule =
        "a size from %d MiB to %d MiB, written as a number and a unit such as MiB or GiB"
            .formatted(min / MIB, max / MIB);
    long value;
    try {
      value = config.getBytes(PATH + "." + key);
    } catch (ConfigException e) {
      throw refusal(config, key, rule, e);
    }
    if (value < min || value > max) {
      throw refusal(config, key, rule, null);
    }
    return value;
  }

  private static IllegalArgumentException refusal(
      Config config, String key, String rule, @Nullable Exception cause) {
    String path = PATH + "." + key;
    Object value = config.hasPath(path) ? config.getValue(path).unwrapped() : "(missing)";
    return new IllegalArgumentException(path + " = " + value + " must be " + rule, cause);
  }
}
