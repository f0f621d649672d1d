package org.raftactors.persistence.rocksdb;

/**
 * The shortage of space on a store's disk, in steps that tell writers when to hold back. Each step
 * includes the ones before it.
 */
public enum StorePressure {
  /** Nothing to hold back for. */
  NONE,
  /**
   * Less than {@code min-free-disk} is free: stop taking on new work. Nothing is refused yet, so
   * what is under way can be finished.
   */
  LOW,
  /**
   * Less than half of it is free: the store refuses writes with {@link
   * RocksDbStoreException.Reason#NO_SPACE}, except those with the hint {@link
   * org.raftactors.persistence.rocksdb.internal.RocksDbWriteHints#RESERVED}.
   */
  RESERVED_ONLY,
  /** A write or an opening has failed for lack of space: all are refused until there is some. */
  FULL
}
