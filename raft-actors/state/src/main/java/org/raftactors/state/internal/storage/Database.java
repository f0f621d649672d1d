package org.raftactors.state.internal.storage;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One opening of the sorted store that holds the rows of all replicas of a node. Many threads use
 * it at once. Every method reports a failure of the storage as a {@code StorageFailure}.
 *
 * <p>There is no write-ahead log. A crash keeps the batches up to some batch, each of them whole,
 * and at least the batches before the last {@link #flush}.
 */
public interface Database extends Reader, AutoCloseable {

  /** Lets a simulated database throw if a read was saved by assuming a wrong value. */
  default void verify(byte[] key, byte @Nullable [] cached) {}

  /** Begins a batch, whose changes take effect in their order. */
  Batch batch();

  /**
   * Tells whether the disk has room for changes that could also wait. Even a deletion takes room
   * until it is compacted.
   */
  boolean hasRoomForOptional(int changes, int bytesOfEach);

  /** Freezes the entries as they are now, for reading on another thread. */
  View view();

  /** Begins to add many entries to a range that has never had any. */
  Load load();

  /** Blocks until all batches that were written before the call are durable. */
  void flush();

  /**
   * Estimates the bytes that the keys from {@code start} up to {@code end} take. Does not block.
   */
  long approximateBytes(byte[] start, byte[] end);

  /**
   * Asks for the disk space of a deleted range to be given back soon. The deletion must have been
   * written, and the range must never get entries again. Does not block.
   */
  void reclaim(byte[] start, byte[] end);

  /**
   * Deletes the data files that lie within some ranges, at once, durably, and without needing room.
   * Afterwards any entry of these ranges may be gone, and any deleted entry may be back. No view
   * may be open. A database without files does nothing.
   *
   * @param bounds the start and the exclusive end of each range, in turn
   */
  default void dropFiles(List<byte[]> bounds) {}

  /**
   * Closes without a flush, although a user hangs. That user's cursors and views are taken away,
   * and its further reads and writes throw a {@code StorageFailure}.
   */
  default void revoke() {
    close();
  }

  /** Closes without a flush. All batches, views, loads and cursors must be closed before. */
  @Override
  void close();

  /** Changes that become visible, and later durable, all at once. */
  interface Batch extends AutoCloseable {

    /** Adds the writing of an entry. The caller does not change the arrays afterwards. */
    void put(byte[] key, byte[] value);

    /** Adds the deletion of an entry. */
    void delete(byte[] key);

    /** Adds the deletion of the keys from {@code start} up to but without {@code end}. */
    void deleteRange(byte[] start, byte[] end);

    /** Makes the changes visible. It is called at most once. */
    void write();

    @Override
    void close();
  }

  /** The entries as they were at one moment. Its cursors do not fill the cache. */
  interface View extends Reader, AutoCloseable {

    @Override
    void close();
  }

  /**
   * Entries that arrive in ascending order. Any of them may become visible and durable before
   * {@link #finish}, and before batches that were written earlier.
   */
  interface Load extends AutoCloseable {

    /** Adds an entry whose key is greater than all keys before it. May block. */
    void add(byte[] key, byte[] value);

    /**
     * Makes all entries visible, and durable no later than any batch that is written afterwards.
     */
    void finish();

    @Override
    void close();
  }
}
