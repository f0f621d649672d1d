package org.raftactors.persistence.rocksdb.internal;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Predicate;
import org.raftactors.persistence.rocksdb.internal.files.FileProblem;
import org.raftactors.persistence.rocksdb.internal.format.JournalDamage;

/**
 * The store of a process that has ended, opened without changing a byte of its directory. It shows
 * what the next start would find, also after a crash. No process can open the store for writing
 * until this is closed.
 *
 * <p>Needs no actor system. All methods block, are for one thread at a time, and fail with a {@link
 * org.raftactors.persistence.rocksdb.RocksDbStoreException}.
 */
public interface ReadOnlyStore extends AutoCloseable {

  /**
   * An event or a snapshot, as its serializer wrote it.
   *
   * @param sequenceNr its sequence number
   * @param serializerId identifier of the serializer
   * @param manifest type hint of the serializer
   * @param bytes the serialized object
   */
  @SuppressWarnings("ArrayRecordComponent") // Never compared; a defensive copy would cost.
  record Serialized(long sequenceNr, int serializerId, String manifest, byte[] bytes) {}

  /**
   * Opens a store. One that a start would refuse opens as far as it can be read, with {@link
   * #problems}.
   *
   * @param directory the setting {@code directory} of the store
   * @param markDirectory its setting {@code mark-directory}, or else the same
   * @return the store, to be closed
   * @throws org.raftactors.persistence.rocksdb.RocksDbStoreException with the reason {@code LOCKED}
   *     if it is in use, {@code DIRECTORY} if there is none, and {@code CORRUPTED} if nothing of it
   *     can be read
   */
  static ReadOnlyStore open(Path directory, Path markDirectory) {
    return ReadOnlyEngine.open(directory, markDirectory);
  }

  /** {@return the id of the store} */
  UUID storeId();

  /** {@return the number of the last batch that can be read} */
  long batch();

  /** {@return true if the end of its log is or was unreadable, and may have been acknowledged} */
  boolean mayLackItsEnd();

  /**
   * {@return the problems of the logs, the segments and the high-water mark, found at the opening}
   */
  List<FileProblem> problems();

  /**
   * Checks every block of the data files and the segments.
   *
   * @return a problem for each damaged file
   */
  List<FileProblem> verifyFiles();

  /** {@return all persistence ids with events or snapshots, in order} */
  List<String> persistenceIds();

  /**
   * Checks all events and snapshots of a persistence id: checksums, chain and gaps.
   *
   * @param persistenceId any persistence id
   * @return the first damage, or else the one that the store has noted earlier
   */
  Optional<JournalDamage> verify(String persistenceId);

  /**
   * Finds the data file or the segment of an event.
   *
   * @param persistenceId any persistence id
   * @param sequenceNr of the event
   * @return the file; the directory if the record is in a write-ahead log, or lost
   */
  Path fileOf(String persistenceId, long sequenceNr);

  /**
   * Reads the newest snapshot.
   *
   * @param persistenceId any persistence id
   * @return empty if there is none
   */
  Optional<Serialized> newestSnapshot(String persistenceId);

  /**
   * Reads and checks events in order. Fails at damage, after all events before it were visited.
   *
   * @param persistenceId any persistence id
   * @param fromSequenceNr the first event that is wanted; deleted ones are left out
   * @param visitor returns true to get the next one
   */
  void events(String persistenceId, long fromSequenceNr, Predicate<Serialized> visitor);

  @Override
  void close();
}
