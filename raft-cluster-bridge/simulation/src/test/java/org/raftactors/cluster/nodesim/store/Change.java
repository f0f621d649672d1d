package org.raftactors.cluster.nodesim.store;

import java.time.Instant;
import java.util.List;
import org.raftactors.persistence.rocksdb.internal.database.SnapshotSelection;

/** What one operation has changed in a store. */
public sealed interface Change {

  /** Returns the persistence id whose data has changed. */
  String persistenceId();

  /** Events were appended. */
  record Appended(String persistenceId, List<Stored> events) implements Change {}

  /** Events were deleted, up to and including a sequence number. */
  record EventsDeleted(String persistenceId, long toSequenceNr) implements Change {}

  /** A snapshot was saved, in place of any snapshot with the same sequence number. */
  record SnapshotSaved(String persistenceId, Stored snapshot) implements Change {}

  /** Snapshots were deleted. */
  record SnapshotsDeleted(String persistenceId, SnapshotSelection selection) implements Change {}

  /** The persistence id was deleted with all its data and its highest sequence number. */
  record Forgotten(String persistenceId, Instant when) implements Change {}
}
