package org.raftactors.cluster.internal.support.storage;

import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.raftactors.persistence.rocksdb.RocksDbStore;
import org.raftactors.persistence.rocksdb.RocksDbStoreException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The replicas of a node whose store may lack the end of its log. The store knows of that until all
 * of them have caught up, each in its own time; then it is told that nothing is missing. What has
 * caught up is kept in memory only: after a restart of the node all of them begin again.
 */
public final class MissedEnd {

  private static final Logger LOG = LoggerFactory.getLogger(MissedEnd.class);

  private final Supplier<Set<String>> replicas;
  private final Executor blocking;
  private final Executor listing;
  private final Set<String> caughtUp = new HashSet<>();
  private final Set<String> left = new HashSet<>();

  /** Missing at the last look at all replicas. The next look is due when none of them is. */
  private final Set<String> waited = new HashSet<>();

  /** The ends that this is about, in the words of the store. */
  private String ends = "";

  /**
   * Of one node.
   *
   * @param replicas gives the persistence ids of the replicas on the node
   * @param blocking for deleting files
   */
  public MissedEnd(Supplier<Set<String>> replicas, Executor blocking) {
    this(replicas, blocking, Runnable::run);
  }

  /**
   * The same for a supplier that blocks.
   *
   * @param listing calls the supplier
   */
  public MissedEnd(Supplier<Set<String>> replicas, Executor blocking, Executor listing) {
    this.listing = listing;
    this.replicas = replicas;
    this.blocking = blocking;
  }

  /** Tells whether a replica that starts may lack what it acknowledged. */
  synchronized boolean concerns(RocksDbStore store, String persistenceId) {
    if (!store.mayLackItsEnd()) {
      return false;
    }
    String now = store.verdict().detail();
    if (!now.equals(ends)) {
      ends = now;
      caughtUp.clear();
      LOG.warn("{}", text(store));
    }
    return !caughtUp.contains(persistenceId);
  }

  /** A replica has all that it ever acknowledged and that is committed. */
  synchronized void caughtUp(RocksDbStore store, String persistenceId) {
    waited.remove(persistenceId);
    if (caughtUp.add(persistenceId)) {
      listing.execute(() -> trustIfAllHave(store));
    }
  }

  /** A replica has left, and what it had is deleted. */
  synchronized void left(RocksDbStore store, String persistenceId) {
    left.add(persistenceId);
    waited.remove(persistenceId);
    if (store.mayLackItsEnd()) {
      listing.execute(() -> trustIfAllHave(store));
    }
  }

  private synchronized void trustIfAllHave(RocksDbStore store) {
    if (!waited.isEmpty()) {
      return;
    }
    waited.addAll(replicas.get());
    waited.removeAll(left);
    waited.removeAll(caughtUp);
    if (waited.isEmpty()) {
      blocking.execute(() -> trust(store));
    }
  }

  private static void trust(RocksDbStore store) {
    try {
      store.trustEnd();
      LOG.info(
          "All replicas of the store at {} have caught up: what it may have lost is there again",
          store.directory());
    } catch (RocksDbStoreException e) {
      LOG.warn("The next start will have its replicas catch up once more: {}", e.getMessage());
    }
  }

  /** The consequence for the replicas, and the way out if a node does not come back. */
  public static String text(RocksDbStore store) {
    return "the store at %s may lack the last write that it acknowledged. %s Until its replicas have caught up with leaders that are elected from now on, they vote only for a log at least as complete as those of all other initial nodes, so each of these should be up. If one is gone for good and partitions have no leader, stop this node, delete that file and start it: then that write may be lost"
        .formatted(store.directory(), store.verdict().detail());
  }
}
