package org.raftactors.cluster.internal.support.storage;

import java.time.Instant;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.raftactors.LogStore;
import org.raftactors.PartitionSettings;
import org.raftactors.cluster.internal.support.environment.NodeEnvironment;
import org.raftactors.cluster.internal.support.environment.NodeStores;
import org.raftactors.cluster.internal.support.environment.StoreCleanup;
import org.raftactors.internal.support.util.KeptJournals;
import org.raftactors.persistence.rocksdb.RocksDbStore;
import org.raftactors.persistence.rocksdb.StorePressure;
import org.raftactors.persistence.rocksdb.internal.RocksDbWriteHints;

/** Services of a node's RocksDB store to the replicas whose logs are in it. */
public final class RocksDbLogStore implements KeptJournals {

  private static final Set<String> MARKED = Set.of(RocksDbWriteHints.MARKED);
  private static final Set<String> RESERVED = Set.of(RocksDbWriteHints.RESERVED);
  private static final Set<String> BOTH =
      Set.of(RocksDbWriteHints.MARKED, RocksDbWriteHints.RESERVED);

  private final RocksDbStore store;
  private final StoreCleanup cleanup;
  private final Function<String, Optional<String>> lost;
  private final BooleanSupplier mayBeDeleted;
  private final MissedEnd missedEnd;
  private final BooleanSupplier mayPromise;
  private final boolean usesReserve;

  /**
   * In the store of a system.
   *
   * @param system configured for a node
   * @param lost tells by persistence id why a journal that looks new is a lost one
   * @param mayBeDeleted gives true if a replica may have run before whose journal is empty now
   * @param missedEnd of the node
   * @param mayPromise gives true if nobody else can have gone on with the store
   */
  public RocksDbLogStore(
      ActorSystem<?> system,
      Function<String, Optional<String>> lost,
      BooleanSupplier mayBeDeleted,
      MissedEnd missedEnd,
      BooleanSupplier mayPromise) {
    this.mayPromise = mayPromise;
    this.lost = lost;
    this.mayBeDeleted = mayBeDeleted;
    this.missedEnd = missedEnd;
    String path = StorageSettings.storePath(system.settings().config());
    NodeStores stores = NodeEnvironment.of(system).stores();
    this.store = stores.store(system, path);
    this.cleanup = stores.cleanup(system, path);
    this.usesReserve = false;
  }

  private RocksDbLogStore(RocksDbLogStore ordinary) {
    this.mayPromise = ordinary.mayPromise;
    this.lost = ordinary.lost;
    this.mayBeDeleted = ordinary.mayBeDeleted;
    this.missedEnd = ordinary.missedEnd;
    this.store = ordinary.store;
    this.cleanup = ordinary.cleanup;
    this.usesReserve = true;
  }

  /**
   * Returns the same services for the system partition, which takes proposals until only half of
   * {@code min-free-disk} is left. Its commands are small, and they are the way out of a full disk:
   * a node joins, replicas move, a partition is removed.
   */
  public LogStore forSystemPartition() {
    return new RocksDbLogStore(this);
  }

  @Override
  public boolean isDamage(Throwable failure) {
    return StoreDamage.isIn(failure);
  }

  @Override
  public Runnable watchDamage(
      ActorSystem<?> system, String persistenceId, Consumer<String> listener) {
    Optional<String> reason = lost.apply(persistenceId);
    if (reason.isPresent()) {
      listener.accept(reason.get());
      return () -> {};
    }
    return store.watchDamage(persistenceId, listener);
  }

  /** A starting node checks only the replicas of its stored map, which may lack new partitions. */
  @Override
  public CompletionStage<Optional<Instant>> deletedAt(ActorSystem<?> system, String persistenceId) {
    return mayBeDeleted.getAsBoolean()
        ? cleanup.forgotten(persistenceId)
        : KeptJournals.super.deletedAt(system, persistenceId);
  }

  /**
   * A node notices the loss of its store by itself. Without remoting, all replicas of a partition
   * share this store, so none of them can have kept its journal.
   */
  @Override
  public boolean isEmptyJournalNew(ActorSystem<?> system) {
    return system.address().hasLocalScope()
        || !system.settings().config().getString("raft-actors.node.node-id").isBlank();
  }

  @Override
  public boolean mayLackEnd(ActorSystem<?> system, String persistenceId) {
    return missedEnd.concerns(store, persistenceId);
  }

  @Override
  public void caughtUp(ActorSystem<?> system, String persistenceId) {
    missedEnd.caughtUp(store, persistenceId);
  }

  @Override
  public boolean mayPromise(ActorSystem<?> system) {
    return mayPromise.getAsBoolean();
  }

  @Override
  public boolean hasRoom(ActorSystem<?> system) {
    return usesReserve ? hasRoomToFinish(system) : store.pressure() == StorePressure.NONE;
  }

  @Override
  public boolean hasRoomToFinish(ActorSystem<?> system) {
    return store.pressure().compareTo(StorePressure.LOW) <= 0;
  }

  @Override
  public Set<String> tags(boolean changesVote, boolean hasCommands) {
    // A command that was taken just above the limit must not be refused by the store.
    boolean reserved = usesReserve || !hasCommands;
    if (changesVote) {
      return reserved ? BOTH : MARKED;
    }
    return reserved ? RESERVED : Set.of();
  }

  @Override
  public CompletionStage<Done> destroy(
      ActorSystem<?> system, PartitionSettings settings, String persistenceId) {
    return KeptJournals.super
        .destroy(system, settings, persistenceId)
        .thenApply(
            done -> {
              missedEnd.left(store, persistenceId);
              return done;
            });
  }

  @Override
  public CompletionStage<Done> delete(
      ActorSystem<?> system,
      PartitionSettings settings,
      String persistenceId,
      long eventsTo,
      long snapshotsTo) {
    return cleanup
        .deleteEventsTo(persistenceId, eventsTo)
        .thenCompose(done -> cleanup.deleteSnapshotsTo(persistenceId, snapshotsTo));
  }
}
