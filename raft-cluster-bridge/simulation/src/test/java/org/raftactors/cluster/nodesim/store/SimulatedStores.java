package org.raftactors.cluster.nodesim.store;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.raftactors.cluster.internal.support.settings.NodePlugins;
import org.raftactors.persistence.rocksdb.RocksDbStores;
import org.raftactors.persistence.rocksdb.internal.StoreRules.HighMark;

/**
 * All stores of one simulation. The batches are here, in memory. The directory of a store holds
 * only small files that name its last batch and its high-water mark. So wiping, moving or copying a
 * directory by any means acts on the store as it really would, and a copy keeps the state of the
 * moment at which it was made.
 *
 * <p>The whole model synchronizes on this object, so it also works with ordinary threads.
 */
public final class SimulatedStores {

  private static final Config PLUGINS =
      ConfigFactory.parseMap(
          Map.of(
              RocksDbStores.JOURNAL_PLUGIN_ID + ".class", ModelJournal.class.getName(),
              NodePlugins.JOURNAL + ".class", ModelJournal.class.getName(),
              RocksDbStores.SNAPSHOT_PLUGIN_ID + ".class", ModelSnapshotStore.class.getName(),
              NodePlugins.SNAPSHOT + ".class", ModelSnapshotStore.class.getName(),
              RocksDbStores.READ_JOURNAL_PLUGIN_ID + ".class", ModelReadJournal.class.getName()));

  private final List<Batch> batches = new ArrayList<>();

  /**
   * Returns the settings that put the model's plugins in place of the RocksDB plugins. A node needs
   * them, and so do the settings that are given to {@code ClusterRecovery}.
   */
  public static Config plugins() {
    return PLUGINS;
  }

  /** Creates the disk of a further machine. */
  public StoreDevice newDevice() {
    return new StoreDevice(this);
  }

  /** Returns the last durable batch of the store in a directory; empty if there is no store. */
  public synchronized Optional<Batch> lastBatch(Path directory) {
    try {
      return Optional.ofNullable(new StoreFiles(this, directory, directory).lastBatch());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Makes the last batches of a stopped store unreadable, although they were acknowledged. If that
   * is one batch that the mark does not cover, the store opens and may lack its end. Otherwise it
   * refuses to open.
   */
  public synchronized void damageEnd(Path directory, int batchCount) {
    cutOffEnd(directory, batchCount);
    try {
      new StoreFiles(this, directory, directory).leaveUnreadable(batchCount);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Removes the last batches of a stopped store without a trace, as a disk does that has lied about
   * its syncs. The store notices that only if the mark covers one of these batches.
   */
  public synchronized void cutOffEnd(Path directory, int batchCount) {
    Batch last = lastBatch(directory).orElseThrow();
    for (int i = 0; i < batchCount; i++) {
      last = last.previous();
    }
    try (StoreFiles files = new StoreFiles(this, directory, directory)) {
      files.writeLastBatch(last);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  Batch batch(int id) {
    return batches.get(id);
  }

  Batch newStore(UUID storeId) {
    return keep(new Batch(batches.size(), storeId));
  }

  Batch append(Batch previous, HighMark mark, List<Change> changes) {
    return keep(new Batch(batches.size(), previous, mark, changes));
  }

  private Batch keep(Batch batch) {
    batches.add(batch);
    return batch;
  }
}
