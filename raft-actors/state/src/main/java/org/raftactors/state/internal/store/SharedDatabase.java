package org.raftactors.state.internal.store;

import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.raftactors.PartitionId;
import org.raftactors.ReplicaContext;
import org.raftactors.StorageFailure;
import org.raftactors.internal.support.memory.HeapShare;
import org.raftactors.internal.support.monitoring.StateStoreSample;
import org.raftactors.state.internal.rows.CachedRows;
import org.raftactors.state.internal.rows.Catalog;
import org.raftactors.state.internal.rows.Lease;
import org.raftactors.state.internal.rows.Leases;
import org.raftactors.state.internal.storage.Database;
import org.raftactors.state.internal.storage.Fault;
import org.raftactors.state.internal.storage.Storage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens and closes the database that the state machines of a node share.
 *
 * <p>Closing after a failure loses the unflushed rows of every replica, also of a sleeping replica
 * that saw no error. So a failure restarts all holders of leases, and the database is opened again
 * only when all leases are closed. Until then, {@link #acquire} fails at once, so that no thread
 * which a closing replica needs ever waits here. A state machine that hangs would never close its
 * lease, so the remaining leases are revoked after {@link #PATIENCE}.
 *
 * <p>This class has no threads. The first replica that needs the database opens it, and the owner
 * calls {@link #maintain} and {@link #reclaim} on threads that may block.
 */
public final class SharedDatabase implements Leases {

  /** The pause between two calls of {@link #maintain}. */
  public static final Duration MAINTENANCE_INTERVAL = Duration.ofSeconds(1);

  static final long FLUSH_INTERVAL = Duration.ofMinutes(1).toNanos();

  /** The time that state machines have for closing after a failure. */
  static final Duration PATIENCE = Duration.ofSeconds(10);

  private static final Logger LOG = LoggerFactory.getLogger(SharedDatabase.class);

  /** One opening. The monitor of the shared database guards its leases and its failure. */
  private static final class Use {
    private final Database database;
    private final Catalog catalog;
    private final long openedAt;
    private final Set<Holder> holders = new LinkedHashSet<>();
    private boolean failed;
    private long failedAt;
    private volatile @Nullable StorageFailure revocation;

    // Only maintain() uses these fields after the opening.
    private long flushedAt;
    private boolean keepsDamaged;
    private long unfinishedAt;

    Use(Database database, Catalog catalog, long now) {
      this.database = database;
      this.catalog = catalog;
      this.openedAt = now;
      this.flushedAt = now;
      this.unfinishedAt = now;
    }
  }

  private final Storage storage;
  private final HeapShare cache;
  private final LongSupplier nanoTime;
  private final RandomGenerator random;
  private final Supplier<Rebuilding> rebuilding;
  private final CompletableFuture<Void> closed = new CompletableFuture<>();

  private final Set<PartitionId> users = ConcurrentHashMap.newKeySet();
  private volatile Predicate<String> ended = replica -> false;

  /** The id of the node's cluster, once the node has started. */
  private volatile @Nullable String cluster;

  /** Held while the database is opened or closed. It is taken before the monitor, never after. */
  private final Object transition = new Object();

  // Guarded by this, which is never held during I/O.
  private final Health health = new Health();
  private @Nullable Use current;
  private boolean mustSetAside;
  private boolean stopped;
  private boolean severalClusters;

  /**
   * Makes a shared database that is not yet open.
   *
   * @param nanoTime a monotonic clock in nanoseconds
   * @param random must give other numbers on each node and in each process
   * @param rebuilding tells after damage how far the replicas have got
   */
  public SharedDatabase(
      Storage storage,
      HeapShare cache,
      LongSupplier nanoTime,
      RandomGenerator random,
      Supplier<Rebuilding> rebuilding) {
    this.storage = storage;
    this.cache = cache;
    this.nanoTime = nanoTime;
    this.random = random;
    this.rebuilding = rebuilding;
  }

  /**
   * Keeps the rows of all cluster ids, for an actor system without a node. Each of its groups has
   * an id of its own, whereas another id on a node is what a recovery has left.
   */
  synchronized void serveSeveralClusters() {
    severalClusters = true;
  }

  /**
   * Lets {@link #maintain} open an existing database, and delete the rows of other clusters. A node
   * may have no replica that would do so, and yet have rows that earlier processes have left.
   */
  void belongTo(String clusterId) {
    cluster = clusterId;
  }

  @Override
  public Lease acquire(ReplicaContext replica) {
    users.add(replica.spec().partition());
    return lease(replica);
  }

  /** Tells whether a partition has asked for the database since the process began. */
  boolean isUsedBy(PartitionId partition) {
    return users.contains(partition);
  }

  /** Lets {@link #maintain} delete the rows of the replicas whose persistence ids pass a test. */
  void deleteWhen(Predicate<String> hasEnded) {
    ended = hasEnded;
  }

  private Holder lease(@Nullable ReplicaContext replica) {
    Holder holder = join(replica);
    if (holder != null) {
      return holder;
    }
    synchronized (transition) {
      for (holder = join(replica); holder == null; holder = join(replica)) {
        reopen();
      }
      return holder;
    }
  }

  /** Gives a lease on the open database, or null if the database is to be opened now. */
  private synchronized @Nullable Holder join(@Nullable ReplicaContext replica) {
    if (stopped) {
      throw new StorageFailure("The state store in " + storage.location() + " is closed");
    }
    if (current != null && !current.failed) {
      Holder holder = new Holder(current, replica);
      current.holders.add(holder);
      return holder;
    }
    StorageFailure failure = health.failure();
    int holders =
        current == null || nanoTime.getAsLong() - current.failedAt >= PATIENCE.toNanos()
            ? 0
            : current.holders.size();
    if (failure != null && (holders > 0 || !health.mayOpen(nanoTime.getAsLong()))) {
      String when = holders > 0 ? "when " + holders + " state machines have closed" : "shortly";
      throw new StorageFailure(failure.getMessage() + ". It is opened again " + when, failure);
    }
    return null;
  }

  private void reopen() {
    closeCurrent();
    try {
      try {
        open();
      } catch (StorageFailure e) {
        if (Fault.of(e) != Fault.DAMAGED) {
          throw e;
        }
        couldNotOpen(e);
        open();
      }
    } catch (StorageFailure e) {
      couldNotOpen(e);
      throw e;
    }
  }

  private void couldNotOpen(StorageFailure failure) {
    synchronized (this) {
      health.failed(failure, nanoTime.getAsLong());
      mustSetAside |= Fault.of(failure) == Fault.DAMAGED;
    }
    LOG.error("{}. {}", failure.getMessage(), consequence(failure));
  }

  private void open() {
    setAsideIfDamaged();
    Database database = CachedRows.of(storage.open(), cache);
    Use opened;
    try {
      opened = new Use(database, Catalog.open(database, nanoTime, random), nanoTime.getAsLong());
      opened.keepsDamaged = storage.keepsDamaged();
    } catch (RuntimeException e) {
      database.close();
      throw e;
    }
    synchronized (this) {
      if (severalClusters) {
        opened.catalog.keepOtherClusters();
      }
      current = opened;
      health.opened(opened.keepsDamaged, storage.location());
    }
  }

  private void setAsideIfDamaged() {
    synchronized (this) {
      if (!mustSetAside) {
        return;
      }
    }
    storage.setAside();
    synchronized (this) {
      mustSetAside = false;
    }
  }

  private void closeCurrent() {
    Use last;
    List<Holder> hung;
    synchronized (this) {
      last = current;
      current = null;
      if (last == null) {
        return;
      }
      hung = List.copyOf(last.holders);
      last.holders.clear();
      last.revocation = hung.isEmpty() ? null : health.failure();
    }
    if (hung.isEmpty()) {
      last.database.close();
      return;
    }
    LOG.warn(
        "The state store in {} is opened again without {}, whose state machines have not closed"
            + " within {} s. Each of these replicas continues when its current call returns",
        storage.location(),
        hung.stream()
            .flatMap(holder -> Stream.ofNullable(holder.replica))
            .map(replica -> replica.spec().partition())
            .distinct()
            .toList(),
        PATIENCE.toSeconds());
    last.database.revoke();
  }

  private void fail(Use use, StorageFailure failure) {
    boolean damaged = Fault.of(failure) == Fault.DAMAGED;
    List<Holder> holders;
    synchronized (this) {
      if (use != current || (use.failed && (mustSetAside || !damaged))) {
        return;
      }
      if (use.failed) {
        health.worsened(failure);
      } else {
        use.failedAt = nanoTime.getAsLong();
        health.failed(failure, nanoTime.getAsLong());
      }
      holders = use.failed ? List.of() : List.copyOf(use.holders);
      use.failed = true;
      mustSetAside |= damaged;
    }
    LOG.error("{}. {}", failure.getMessage(), consequence(failure));
    for (Holder holder : holders) {
      if (holder.replica != null) {
        holder.replica.restart(failure);
      }
    }
  }

  private static String consequence(StorageFailure failure) {
    return switch (Fault.of(failure)) {
      case FULL -> "Its replicas restart, and continue when the disk has room";
      case DAMAGED -> "Its replicas restart, and rebuild their rows from their snapshots and logs";
      case OTHER -> "Its replicas restart, and it is opened again";
    };
  }

  /**
   * Flushes once a minute, deletes what is no longer needed, and opens a failed or left database
   * that no replica has asked for. One thread calls this at a time.
   */
  public void maintain() {
    boolean unused;
    synchronized (this) {
      unused = current == null && health.failure() == null;
    }
    if (unused && (cluster == null || !storage.exists())) {
      return;
    }
    Holder holder;
    try {
      holder = lease(null);
    } catch (StorageFailure notNow) {
      return;
    }
    try (holder) {
      inBackground(holder.use, () -> maintain(holder.use));
    }
  }

  private void maintain(Use use) {
    long now = nanoTime.getAsLong();
    boolean lacksRoom = storage.lacksRoom();
    boolean overcome;
    synchronized (this) {
      overcome = !use.failed && health.worked(now - use.openedAt, lacksRoom);
    }
    if (overcome) {
      LOG.info("The state store in {} works again", storage.location());
    }
    String own = cluster;
    if (own != null) {
      use.catalog.keepOnly(own);
      use.catalog.deleteEnded(ended);
    }
    if (now - use.flushedAt >= FLUSH_INTERVAL) {
      use.flushedAt = now;
      use.catalog.tidy();
      if (!lacksRoom) {
        use.catalog.flush();
      }
    }
    watchRebuilding(use, now);
  }

  private void watchRebuilding(Use use, long now) {
    synchronized (this) {
      if (!use.keepsDamaged && !health.isRebuilding()) {
        return;
      }
    }
    Rebuilding progress = rebuilding.get();
    if (progress == Rebuilding.UNDER_WAY) {
      use.unfinishedAt = now;
    }
    // A status is up to a second old, and a starting node has not yet spawned all its replicas.
    if (now - use.unfinishedAt < Health.PROVEN) {
      return;
    }
    if (progress == Rebuilding.DONE && use.keepsDamaged) {
      use.catalog.flush();
      use.keepsDamaged = false;
      deleteDamaged();
    } else {
      use.keepsDamaged = storage.keepsDamaged();
    }
    synchronized (this) {
      if (!use.failed) {
        health.rebuilt();
      }
    }
  }

  private void deleteDamaged() {
    try {
      storage.deleteDamaged();
      LOG.info(
          "All replicas have rebuilt their rows, so the damaged files in {} are deleted",
          storage.location());
    } catch (StorageFailure e) {
      LOG.warn("{}. No replica needs these files, so delete them by hand", e.getMessage());
    }
  }

  /** Gives back the space of deleted rows. It holds no lease, since the closing interrupts it. */
  public void reclaim() {
    Use use;
    synchronized (this) {
      use = current == null || current.failed || stopped ? null : current;
    }
    if (use != null) {
      inBackground(use, storage::reclaim);
    }
  }

  /**
   * Makes a purge, as {@link Storage#purge} does, which first deletes the rows that no replica
   * needs. It holds no lease while it compacts, since the closing interrupts that.
   */
  Supplier<String> purge() {
    return new Supplier<>() {
      private @Nullable Supplier<String> files;

      @Override
      public String get() {
        String own = cluster;
        if (own == null) {
          return "the state store does not know its cluster yet";
        } else if (files == null && storage.exists()) {
          try (Holder holder = lease(null)) {
            holder.catalog().keepOnly(own);
            holder.catalog().deleteEnded(ended);
            List<String> idle = holder.catalog().tidyForPurge();
            if (!idle.isEmpty()) {
              throw new StorageFailure(
                  "The state store has rows that no running replica uses, of " + idle.get(0));
            }
            files = storage.purge();
          }
        }
        return files == null ? "" : files.get();
      }
    };
  }

  private void inBackground(Use use, Runnable work) {
    try {
      work.run();
    } catch (StorageFailure e) {
      // Without room, the replicas can still serve reads. They fail when they need the room.
      if (Fault.of(e) == Fault.FULL) {
        LOG.debug("The upkeep of the state store waits for room", e);
      } else {
        fail(use, e);
      }
    }
  }

  /** Gives the condition and the figures. Does not block. */
  public StateStoreSample sample() {
    Storage.Figures figures = storage.figures();
    synchronized (this) {
      return health.sample(storage.location(), figures);
    }
  }

  /**
   * Grants no more leases, and flushes. The database is closed now or with its last lease, so a
   * state machine that hangs holds up nothing but the closing.
   *
   * @return completed when the database and its storage are closed
   */
  public CompletableFuture<Void> stop() {
    Holder own;
    synchronized (transition) {
      synchronized (this) {
        if (stopped) {
          return closed;
        }
        stopped = true;
        own = current == null ? null : new Holder(current, null);
        if (own != null) {
          own.use.holders.add(own);
        }
      }
    }
    if (own == null) {
      finish(null);
    } else {
      try (own) {
        flushAtTheEnd(own.use);
      }
    }
    return closed;
  }

  private void flushAtTheEnd(Use use) {
    synchronized (this) {
      if (use.failed) {
        return;
      }
    }
    try {
      use.catalog.flush();
    } catch (StorageFailure e) {
      synchronized (this) {
        use.failed = true;
        mustSetAside |= Fault.of(e) == Fault.DAMAGED;
      }
      LOG.warn("{}. The next start applies the newest commands again", e.getMessage());
    }
  }

  private void finish(@Nullable Use last) {
    try (storage) {
      if (last != null) {
        flushAtTheEnd(last);
      }
      closeCurrent();
      setAsideIfDamaged();
    } catch (StorageFailure e) {
      LOG.warn("{}", e.getMessage());
    } finally {
      closed.complete(null);
    }
  }

  /** The lease of a state machine, or of this class itself, which has no replica. */
  private final class Holder implements Lease {
    private final Use use;
    private final @Nullable ReplicaContext replica;

    Holder(Use use, @Nullable ReplicaContext replica) {
      this.use = use;
      this.replica = replica;
    }

    @Override
    public Catalog catalog() {
      return use.catalog;
    }

    @Override
    public @Nullable StorageFailure revocation() {
      return use.revocation;
    }

    @Override
    public void failed(StorageFailure failure) {
      fail(use, failure);
    }

    @Override
    public void close() {
      boolean last;
      synchronized (SharedDatabase.this) {
        last = use.holders.remove(this) && use.holders.isEmpty() && stopped;
      }
      if (last) {
        finish(use);
      }
    }
  }
}
