package org.raftactors.persistence.rocksdb.internal;

import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.typed.ActorSystem;
import org.raftactors.persistence.rocksdb.RocksDbStores;

/** A disk below a running store whose syncs return only once it is released. */
public final class StuckDisk {

  private StuckDisk() {}

  /** Holds up every write from now on, until a future completes. */
  public static void until(ActorSystem<?> system, CompletableFuture<?> released) {
    StoreRegistry.get(system)
        .engine(RocksDbStores.DEFAULT_STORE_PATH)
        .committer(
            (database, batch) -> {
              released.join();
              BatchCommitter.writeAndSync(database, batch);
            });
  }
}
