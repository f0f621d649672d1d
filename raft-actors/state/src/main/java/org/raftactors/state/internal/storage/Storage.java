package org.raftactors.state.internal.storage;

import java.util.function.Supplier;

/**
 * The place where a node keeps its {@link Database} between openings, and at most one damaged
 * database that was set aside. Methods may block unless they say otherwise, and report a failure as
 * a {@code StorageFailure}. The defaults suit a database in memory.
 */
public interface Storage extends AutoCloseable {

  /** The figures of the storage, as {@code StateStoreSample} describes them. */
  record Figures(
      long diskBytes,
      long unflushedBytes,
      long cacheBytes,
      long cacheHits,
      long cacheMisses,
      long flushes) {

    /** The figures of a storage that measures nothing. */
    public static final Figures NONE = new Figures(0, 0, 0, 0, 0, 0);
  }

  /** Names the place for messages. Does not block. */
  String location();

  /** Tells whether an earlier opening may have left rows here. */
  boolean exists();

  /** Opens the database, or creates it. The previous opening has been closed. */
  Database open();

  /**
   * Durably replaces the closed database by an empty database. It keeps the old database, unless it
   * still keeps an earlier database, which then has the rows that are not yet rebuilt.
   */
  void setAside();

  /** Tells whether a database that was set aside is still kept, also from an earlier process. */
  default boolean keepsDamaged() {
    return false;
  }

  /** Deletes the database that was set aside. */
  default void deleteDamaged() {}

  /** Tells whether the disk has too little room for the rows to grow. */
  default boolean lacksRoom() {
    return false;
  }

  /**
   * Gives back the space that {@link Database#reclaim} has asked for. This may take minutes, and
   * returns early when the database is closed.
   */
  default void reclaim() {}

  /**
   * Makes a purge of the open database, which removes the rows that are deleted by now from all
   * files. Each of its calls may take minutes, and gives what it still waits for, or an empty text
   * at the end. It throws if files stay that it cannot delete.
   */
  default Supplier<String> purge() {
    return () -> "";
  }

  /** Gives the present figures on any thread, also after the closing. Does not block. */
  default Figures figures() {
    return Figures.NONE;
  }

  /** Releases what outlives an opening. The database has been closed. */
  @Override
  default void close() {}
}
