package org.raftactors.cluster.internal.node;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigValue;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.raftactors.cluster.internal.support.settings.NodePlugins;
import org.raftactors.persistence.rocksdb.RocksDbStores;

/**
 * Settings of the store's plugins that do not reach the partitions. Theirs are copies, made when
 * the configuration is resolved: what is put before a configuration that was resolved already, as
 * in {@code mine.withFallback(ConfigFactory.load())}, comes too late for them.
 */
final class MissedSettings {

  private MissedSettings() {}

  /** Their paths, sorted. */
  static List<String> in(Config config) {
    Config reference = ConfigFactory.defaultReference();
    List<String> missed = new ArrayList<>();
    collect(config, reference, RocksDbStores.JOURNAL_PLUGIN_ID, NodePlugins.JOURNAL, missed);
    collect(config, reference, RocksDbStores.SNAPSHOT_PLUGIN_ID, NodePlugins.SNAPSHOT, missed);
    missed.sort(null);
    return missed;
  }

  private static void collect(
      Config config, Config reference, String original, String copy, List<String> missed) {
    for (Map.Entry<String, ConfigValue> entry : config.getConfig(original).entrySet()) {
      String key = "." + entry.getKey();
      Object value = entry.getValue().unwrapped();
      Object usual = value(reference, original + key);
      boolean isChanged = !value.equals(usual);
      boolean isCopied = Objects.equals(usual, value(reference, copy + key));
      if (isChanged && isCopied && Objects.equals(usual, value(config, copy + key))) {
        missed.add(original + key);
      }
    }
  }

  private static @Nullable Object value(Config config, String path) {
    return config.hasPath(path) ? config.getValue(path).unwrapped() : null;
  }
}
