package org.raftactors.persistence.rocksdb;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.apache.pekko.Done;
import org.apache.pekko.annotation.InternalApi;
import org.raftactors.persistence.rocksdb.internal.RocksDbCounters;
import org.raftactors.persistence.rocksdb.internal.format.JournalDamage;

/**
 * An open store: a data directory with a RocksDB database and, by default, the segment files of the
 * log. The plugins of an actor system share it.
 *
 * <p>The store never passes damaged data off as valid. It makes these checks:
 *
 * <ul>
 *   <li>Each read checks the record's checksum over its key and its bytes, which finds changed bits
 *       and misplaced records.
 *   <li>Each event holds the checksum of the previous event, even of a deleted event. Reading a
 *       journal in order therefore finds missing and outdated events.
 *   <li>The newest event of a persistence id is read before its first write or recovery.
 *   <li>When the store opens, its log must be complete, except for its last write. The log is in
 *       segment files, or in RocksDB's write-ahead log, as the setting {@code log-form} says. The
 *       store is also compared with its high-water mark, which finds a truncated or missing log,
 *       and outdated files. {@link StoreVerdict} tells these faults apart.
 *   <li>A {@linkplain #scrub() scrub} finds damage in records that nobody reads.
 * </ul>
 *
 * <p>A damaged store does not open, and its files are left unchanged. It is tried again only by
 * {@link RocksDbStores#open(String)} or a restart. If RocksDB's compaction meets damaged files, the
 * store closes and writes a file named {@code DAMAGED}, which keeps it closed. Delete that file
 * only if you are sure that no data is missing.
 *
 * <p>If the disk fills up completely, the write in flight fails, and may or may not be stored. The
 * store closes, and reopens by itself when there is room, with all confirmed writes. While a disk
 * hangs, the store neither confirms nor fails a write. A process that cannot wait may be killed,
 * and its unconfirmed writes may or may not be stored.
 *
 * <p>After a kill or a failure, a scrub checks all data in the background. At each start, RocksDB
 * unpacks its native library into the folder for temporary files. If that folder is read-only or
 * mounted {@code noexec}, set the environment variable {@code ROCKSDB_SHAREDLIB_DIR} to an existing
 * folder that no other process uses.
 */
public interface RocksDbStore {

  /**
   * The directory of the database.
   *
   * @return an absolute path
   */
  Path directory();

  /**
   * The identity minted when the store was created and durable in it ever since. A directory that
   * was emptied, replaced or not mounted shows another one.
   *
   * @return the store's id
   */
  UUID storeId();

  /**
   * Tells whether this actor system created the store because the directory held none.
   *
   * @return true if the store did not exist before
   */
  boolean newlyCreated();

  /**
   * Brings the high-water mark up to everything that was handed to the store before: from then on,
   * losing any of it (a log cut off, removed, or replaced by an older copy) is noticed when the
   * store opens. Without this call the mark follows after {@code mark-interval}.
   *
   * @return completed when the mark is synced; at once, and without effect, with {@code sync = off}
   */
  CompletionStage<Done> syncMark();

  /**
   * Tells how far the store is synced: the number of its last batch, which only grows, also over
   * restarts and crashes. A copy of the directory that was made earlier has a lower one. No I/O.
   *
   * @return the number; empty before the store has opened, and with {@code sync = off}
   */
  default OptionalLong syncedBatch() {
    return OptionalLong.empty();
  }

  /**
   * Finds journals by the beginning of their persistence ids, also those whose events have all been
   * deleted, unless they were forgotten. Blocks: not for an actor's thread.
   *
   * @param prefix beginning of the persistence ids
   * @return their persistence ids, in order
   * @throws RocksDbStoreException if the store is not open, or cannot be read
   */
  default List<String> journals(String prefix) {
    throw new UnsupportedOperationException("this store does not tell");
  }

  /**
   * Tells how much room the disk has left, so that a writer holds back before it is refused. No
   * I/O: the writer measures, at least twice a second.
   *
   * @return the step reached; {@code NONE} while there is room
   */
  StorePressure pressure();

  /**
   * Tells what is known about the store as a whole. No I/O.
   *
   * @return the verdict of the last opening, or of what has happened since
   */
  StoreVerdict verdict();

  /**
   * Tells whether the end of the log could not be read and was cut off. A power cut leaves such an
   * end of the write that it interrupted; but one that was acknowledged and damaged later looks the
   * same. It is one write at most, and none that had the hint {@link
   * org.raftactors.persistence.rocksdb.internal.RocksDbWriteHints#MARKED}. Whoever promised
   * something on the strength of this store gets from others what may be missing, and then calls
   * {@link #trustEnd}. Remembered over restarts. No I/O.
   *
   * <p>The store keeps the unreadable batch in a file {@code *.log.unreadable}. A Raft Actors node
   * calls {@code trustEnd} by itself. A last batch that is merely incomplete is normal after a
   * crash, and is not reported. More than one unreadable batch means damage, and the store does not
   * open.
   *
   * @return true if acknowledged writes may be missing, as the detail of {@link #verdict} says
   */
  default boolean mayLackItsEnd() {
    return false;
  }

  /**
   * Tells the store that nothing acknowledged is missing at its end: it deletes what it had cut off
   * and kept. Blocks for a moment.
   *
   * @throws RocksDbStoreException if that cannot be deleted
   */
  default void trustEnd() {}

  /**
   * Tells which persistence ids have damaged or missing records, as far as any reader, scrub or
   * earlier run has met them. No I/O.
   *
   * @return the damage by persistence id; empty if none is known
   */
  @InternalApi
  Map<String, JournalDamage> damages();

  /**
   * Tells whether a persistence id has damaged or missing records, as {@link #damages()}.
   *
   * @param persistenceId persistence id of the data
   * @return the damage, if any is known
   */
  @InternalApi
  Optional<JournalDamage> damage(String persistenceId);

  /**
   * Tells as soon as the data of a persistence id cannot be trusted any more: it is damaged, see
   * {@link #damage}, or the store as a whole is, see {@link #verdict}. At once, if that is known
   * already.
   *
   * @param persistenceId persistence id of the data
   * @param listener told once at most, on any thread, what is damaged and where; only hands it over
   * @return ends this
   */
  Runnable watchDamage(String persistenceId, Consumer<String> listener);

  /**
   * Reads everything that is stored, beside its other work and at most {@code
   * scrub-bytes-per-second}, and checks it: the checksum of each record, that none is missing, and
   * that each event follows the one before it. What is damaged is remembered, see {@link
   * #damages()}. The store does this by itself after it was not stopped properly.
   *
   * @return the findings; failed if the store closes meanwhile
   */
  CompletionStage<ScrubReport> scrub();

  /**
   * The same for one persistence id.
   *
   * @param persistenceId persistence id of the events and snapshots
   * @return the findings; failed if the store closes meanwhile
   */
  CompletionStage<ScrubReport> scrub(String persistenceId);

  /**
   * Tells how far the scrub is that was started last, by the store or on request.
   *
   * @return its state of this moment, or its result; empty if there was none
   */
  Optional<ScrubReport> scrubProgress();

  /**
   * Tells why operations fail at present. A store that is not open tries to open again by itself;
   * {@link RocksDbStores#open(String)} makes it try at once.
   *
   * @return the cause; empty while the store is open
   */
  Optional<RocksDbStoreException> whyUnavailable();

  /**
   * Counts what the store has done so far.
   *
   * @return figures of this moment
   */
  @InternalApi
  RocksDbCounters counters();
}
