package org.raftactors.cluster.internal.support.environment;

import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.Done;
import org.raftactors.persistence.rocksdb.RocksDbCleanup;

/** The operations of {@link RocksDbCleanup} that a node uses. */
public interface StoreCleanup {

  /**
   * Deletes events, as {@link RocksDbCleanup#deleteEventsTo} does.
   *
   * @param persistenceId the persistence id
   * @param toSequenceNr the last sequence number to delete
   * @return completed when the deletion is durable
   */
  CompletionStage<Done> deleteEventsTo(String persistenceId, long toSequenceNr);

  /**
   * Deletes snapshots, as {@link RocksDbCleanup#deleteSnapshotsTo} does.
   *
   * @param persistenceId the persistence id
   * @param toSequenceNr the last sequence number to delete
   * @return completed when the deletion is durable
   */
  CompletionStage<Done> deleteSnapshotsTo(String persistenceId, long toSequenceNr);

  /**
   * Deletes a persistence id with all its data, as {@link RocksDbCleanup#forget} does.
   *
   * @param persistenceId the persistence id
   * @return completed when the deletion is durable
   */
  CompletionStage<Done> forget(String persistenceId);

  /**
   * Tells when a persistence id was last forgotten, as {@link RocksDbCleanup#forgotten} does.
   *
   * @param persistenceId the persistence id
   * @return the time; empty if it was never forgotten
   */
  CompletionStage<Optional<Instant>> forgotten(String persistenceId);

  /**
   * Makes a purge of the files, as {@link RocksDbCleanup#purge} does.
   *
   * @return blocks, and gives what it still waits for
   */
  Supplier<String> purge();
}
