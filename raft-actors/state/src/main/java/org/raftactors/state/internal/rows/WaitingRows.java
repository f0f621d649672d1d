package org.raftactors.state.internal.rows;

/**
 * The changes of ended batches that the database does not have yet. They include no split or merge.
 * The next batch takes the overlay over, and adds its own changes to it.
 *
 * @param record belongs to the last of these batches, and is written together with the rows
 */
record WaitingRows(Overlay rows, ReplicaRecord record) {

  /** The memory of the objects around the changes. */
  static final int OVERHEAD = 512;
}
