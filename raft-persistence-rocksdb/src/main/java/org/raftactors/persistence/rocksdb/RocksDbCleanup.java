package org.raftactors.persistence.rocksdb;

import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.Done;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.apache.pekko.annotation.InternalApi;
import org.raftactors.persistence.rocksdb.internal.CleanupOperations;
import org.raftactors.persistence.rocksdb.internal.StoreRegistry;

/**
 * Deletes events and snapshots, also of persistence ids without a running actor. Each stage
 * completes when the deletion is durable; the disk space returns a little later, in the background
 * (setting {@code reclaim-after}).
 *
 * <p>The highest sequence number outlives the events, so an actor that comes back goes on where it
 * stopped. Only the two operations that say so forget it. Do not delete events that a running actor
 * still needs for its recovery: this class cannot know.
 *
 * <p>A read that starts at a deleted event begins with the first remaining event. If events are
 * deleted while a stream or recovery is reading towards them, it fails with {@link
 * RocksDbStoreException.Reason#DELETED}.
 */
public final class RocksDbCleanup {

  private final CleanupOperations deletions;

  /**
   * Cleans up in the store at {@link RocksDbStores#DEFAULT_STORE_PATH}.
   *
   * @param system a typed or classic actor system
   */
  public RocksDbCleanup(ClassicActorSystemProvider system) {
    this(system, RocksDbStores.DEFAULT_STORE_PATH);
  }

  /**
   * Cleans up in a store.
   *
   * @param system a typed or classic actor system
   * @param configPath configuration path of the store's settings
   */
  public RocksDbCleanup(ClassicActorSystemProvider system, String configPath) {
    this.deletions = new CleanupOperations(StoreRegistry.get(system).engine(configPath));
  }

  /**
   * Deletes the events up to and including a sequence number.
   *
   * @param persistenceId persistence id of the events
   * @param toSequenceNr the last one to delete
   * @return completed when the deletion is durable
   */
  public CompletionStage<Done> deleteEventsTo(String persistenceId, long toSequenceNr) {
    return deletions.eventsTo(persistenceId, toSequenceNr);
  }

  /**
   * Deletes all events but remembers the highest sequence number.
   *
   * @param persistenceId persistence id of the events
   * @return completed when the deletion is durable
   */
  public CompletionStage<Done> deleteAllEvents(String persistenceId) {
    return deletions.eventsTo(persistenceId, Long.MAX_VALUE);
  }

  /**
   * Deletes the snapshots up to and including a sequence number.
   *
   * @param persistenceId persistence id of the snapshots
   * @param toSequenceNr the last one to delete
   * @return completed when the deletion is durable
   */
  public CompletionStage<Done> deleteSnapshotsTo(String persistenceId, long toSequenceNr) {
    return deletions.snapshotsTo(persistenceId, toSequenceNr);
  }

  /**
   * Deletes all snapshots.
   *
   * @param persistenceId persistence id of the snapshots
   * @return completed when the deletion is durable
   */
  public CompletionStage<Done> deleteAllSnapshots(String persistenceId) {
    return deletions.snapshotsTo(persistenceId, Long.MAX_VALUE);
  }

  /**
   * Deletes all events and snapshots in one step but remembers the highest sequence number.
   *
   * @param persistenceId persistence id of the events and snapshots
   * @return completed when the deletion is durable
   */
  public CompletionStage<Done> deleteAll(String persistenceId) {
    return deletions.all(persistenceId, false);
  }

  /**
   * Deletes all events and snapshots and the persistence id itself, with its highest sequence
   * number, in one step. No actor may be running under it. One that is started later begins at
   * sequence number 1, so consumers that remember sequence numbers would be misled.
   *
   * <p>A small note stays that there was one, see {@link #forgotten}: a hash of the persistence id,
   * and the time.
   *
   * @param persistenceId the persistence id to forget
   * @return completed when the deletion is durable
   */
  public CompletionStage<Done> forget(String persistenceId) {
    return deletions.all(persistenceId, true);
  }

  /**
   * Tells whether a persistence id was ever forgotten in this store, also if it was used again
   * since. For those whose journal is a promise to others: an empty one that was forgotten is not a
   * new one.
   *
   * @param persistenceId the persistence id to look up
   * @return when it was forgotten last; empty if it never was. Failed if the store is not open or
   *     the note cannot be read
   */
  public CompletionStage<Optional<Instant>> forgotten(String persistenceId) {
    return deletions.forgotten(persistenceId);
  }

  /**
   * Makes a purge, which removes all that is deleted by its first call from the store's files.
   *
   * @return each call blocks, and gives what the purge still waits for, or an empty text at the end
   */
  @InternalApi
  public Supplier<String> purge() {
    return deletions.purge();
  }
}
