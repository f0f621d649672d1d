package org.raftactors.state.internal.storage;

import org.jspecify.annotations.Nullable;

/** Reads entries whose keys are ordered by their unsigned bytes. */
public interface Reader {

  /** Gives the value of a key, or null if there is no such entry. */
  byte @Nullable [] get(byte[] key);

  /** Opens a cursor over the keys from {@code start} up to but without {@code end}. */
  Cursor cursor(byte[] start, byte[] end, boolean descending);

  /** Visits entries as they were when it was opened. It stands before the first entry at first. */
  interface Cursor extends AutoCloseable {

    /** Moves to the next entry. A failed read throws, and is never reported as the end. */
    boolean next();

    /** Gives the key of the current entry, which the caller must not change. */
    byte[] key();

    /** Gives the value of the current entry, which the caller must not change. */
    byte[] value();

    /**
     * Reads a counter that grows during {@link #next} by the deleted entries that it passes over.
     * The counter may also grow at other times. It stays 0 where deleted entries cost nothing.
     */
    default long deletionsPassed() {
      return 0;
    }

    @Override
    void close();
  }
}
