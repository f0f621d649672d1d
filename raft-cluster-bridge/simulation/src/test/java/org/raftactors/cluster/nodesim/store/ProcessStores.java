package org.raftactors.cluster.nodesim.store;

import com.typesafe.config.Config;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.raftactors.cluster.internal.support.environment.NodeEnvironment;
import org.raftactors.cluster.internal.support.environment.NodeStores;
import org.raftactors.cluster.internal.support.environment.StoreCleanup;
import org.raftactors.internal.support.process.ProcessEnvironment;
import org.raftactors.persistence.rocksdb.RocksDbStore;
import org.raftactors.persistence.rocksdb.RocksDbStoreException;
import org.raftactors.persistence.rocksdb.internal.ReadOnlyStore;

/**
 * The stores that one process has opened, with their locks. Pass this to {@link
 * NodeEnvironment#withStores}. As in reality, each actor system opens a store for itself, and
 * closes that store when it terminates.
 */
public final class ProcessStores implements NodeStores {

  private record Key(ClassicActorSystemProvider system, String configPath) {}

  private final StoreDevice device;
  private final ProcessEnvironment process;
  private final Map<Key, ModelStore> opened = new LinkedHashMap<>();
  private final List<String> readLocks = new ArrayList<>();

  ProcessStores(StoreDevice device, ProcessEnvironment process) {
    this.device = device;
    this.process = process;
  }

  /** Returns the store that a plugin of an actor system uses. */
  static ModelStore of(ClassicActorSystemProvider system, Config plugin) {
    if (NodeEnvironment.of(system).stores() instanceof ProcessStores stores) {
      return stores.model(system, plugin.getString("store"));
    }
    throw new IllegalStateException(
        "The plugins of the modelled store need a NodeEnvironment with ProcessStores.");
  }

  /**
   * Ends the process without any shutdown, and frees its locks. A batch that is being written is
   * whole or absent, by chance. This may write to files, so call it while the process still can.
   */
  public void kill() {
    synchronized (device.stores()) {
      end(process.random().nextBoolean() ? LastBatch.WHOLE : LastBatch.ABSENT);
    }
  }

  @Override
  public RocksDbStore store(ClassicActorSystemProvider system, String configPath) {
    return model(system, configPath);
  }

  @Override
  public RocksDbStore open(ClassicActorSystemProvider system, String configPath) {
    ModelStore store = model(system, configPath);
    try {
      process.join(store.writer().whenOpen());
      return store;
    } catch (CompletionException e) {
      throw e.getCause() instanceof RocksDbStoreException failure ? failure : e;
    }
  }

  @Override
  public StoreCleanup cleanup(ClassicActorSystemProvider system, String configPath) {
    return model(system, configPath);
  }

  @Override
  public ReadOnlyStore readOnly(Path directory, Path markDirectory) {
    Path locked = directory.toAbsolutePath().normalize();
    synchronized (device.stores()) {
      ReadOnlyStore store =
          ModelReadOnlyStore.open(device, locked, markDirectory, () -> unlock(locked));
      readLocks.add(locked.toString());
      return store;
    }
  }

  private void unlock(Path directory) {
    synchronized (device.stores()) {
      readLocks.remove(directory.toString());
    }
  }

  private ModelStore model(ClassicActorSystemProvider system, String configPath) {
    synchronized (device.stores()) {
      Key key = new Key(system.classicSystem(), configPath);
      ModelStore store = opened.get(key);
      if (store == null) {
        store = new ModelStore(device, process, system, configPath);
        opened.put(key, store);
        system.classicSystem().registerOnTermination((Runnable) store.writer()::close);
        store.writer().start();
      }
      return store;
    }
  }

  boolean isWriteInFlight() {
    return opened.values().stream().anyMatch(store -> store.writer().isWriteInFlight());
  }

  boolean excludes(Path directory, boolean forWriting) {
    String name = directory.toString(); // Each process may have its own file system object.
    return (forWriting && readLocks.contains(name))
        || opened.values().stream()
            .anyMatch(
                store -> store.writer().isOpen() && store.directory().toString().equals(name));
  }

  List<Batch> end(LastBatch fate) {
    List<Batch> lost = new ArrayList<>();
    opened.values().forEach(store -> store.writer().crash(fate).ifPresent(lost::add));
    device.ended(this);
    return lost;
  }
}
