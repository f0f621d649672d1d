package org.raftactors.cluster.internal.support.environment;

import java.nio.file.Path;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.raftactors.persistence.rocksdb.RocksDbStore;
import org.raftactors.persistence.rocksdb.RocksDbStores;
import org.raftactors.persistence.rocksdb.internal.ReadOnlyStore;

/**
 * Every way in which a node reaches its store, apart from the plugins of Pekko Persistence, which
 * the configuration names. A {@code configPath} is the path of the settings of a store.
 */
public interface NodeStores {

  /**
   * Returns a store without waiting for it to open, as {@link RocksDbStores#store} does.
   *
   * @param system a typed or classic actor system
   * @param configPath the path of the settings of the store
   * @return the store in its present state
   */
  RocksDbStore store(ClassicActorSystemProvider system, String configPath);

  /**
   * Blocks until a store is open, as {@link RocksDbStores#open(String)} does.
   *
   * @param system a typed or classic actor system
   * @param configPath the path of the settings of the store
   * @return the open store
   */
  RocksDbStore open(ClassicActorSystemProvider system, String configPath);

  /**
   * Tells whether anything in an actor system has begun to open a store.
   *
   * @param system a typed or classic actor system
   * @param configPath the path of the settings of the store
   * @return true if the store cannot be opened read-only any more
   */
  default boolean isUsed(ClassicActorSystemProvider system, String configPath) {
    return false;
  }

  /**
   * Returns the deletions of a store.
   *
   * @param system a typed or classic actor system
   * @param configPath the path of the settings of the store
   * @return the deletions
   */
  StoreCleanup cleanup(ClassicActorSystemProvider system, String configPath);

  /**
   * Opens the store of a stopped node, as {@link ReadOnlyStore#open} does.
   *
   * @param directory the directory of the store
   * @param markDirectory the directory of its high-water mark
   * @return the store, to be closed
   */
  ReadOnlyStore readOnly(Path directory, Path markDirectory);
}
