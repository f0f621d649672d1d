package org.raftactors.internal.commands.post;

import org.jspecify.annotations.Nullable;
import org.raftactors.internal.commands.recording.ResultStore;

/**
 * The results of a state machine on disk, with room for one checkpoint of the replica's
 * exactly-once state. The checkpoint is deleted whenever the rows are replaced or deleted.
 */
public interface CheckpointStore extends ResultStore {

  /** Returns the checkpoint, or null if there is none. */
  byte @Nullable [] checkpoint();

  /**
   * Replaces the checkpoint, with the next batch or before the next view for a snapshot. A store
   * that is short of room only deletes the old checkpoint.
   *
   * @param checkpoint null to delete it
   */
  void replaceCheckpoint(byte @Nullable [] checkpoint);
}
