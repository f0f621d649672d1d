package org.raftactors.cluster.nodesim.store;

/** What a crash leaves of the last batch of a store. */
public enum LastBatch {
  /** The batch is stored, even if it was still being written. */
  WHOLE,
  /** A batch that was still being written is gone. A synced batch stays. */
  ABSENT,
  /**
   * The batch that was being written is unreadable. If no batch was being written, the last synced
   * batch is unreadable, although it may have been acknowledged, unless the mark covers it.
   */
  UNREADABLE,
  /** A batch that was being written, or had only just begun, is unreadable. Synced batches stay. */
  TORN
}
