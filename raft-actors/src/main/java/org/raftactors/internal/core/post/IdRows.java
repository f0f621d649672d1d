package org.raftactors.internal.core.post;

import org.jspecify.annotations.Nullable;

/**
 * The rows in which a state machine on disk keeps request ids. A row belongs to the position of its
 * request's key, so splits and merges move it with that key. Sections are numbered from 0 to 3.
 */
public interface IdRows {

  byte @Nullable [] get(int section, long position, byte[] name);

  void put(int section, long position, byte[] name, byte[] value);

  /** Deletes all rows of the sections whose bits are set. */
  void drop(int sections);
}
