package org.raftactors.internal.support.monitoring;

/**
 * The condition and the figures of a node's state store, which is the database that holds the rows
 * of its state machines on disk. Counts begin with the actor system.
 *
 * @param directory the folder of the state store
 * @param condition whether it works
 * @param problem the latest failure, or an empty text if the condition is {@link Condition#HEALTHY}
 * @param diskBytes the size of its data files, and of a damaged database that is still kept
 * @param unflushedBytes the memory of the write buffers, whose rows are not yet in data files
 * @param cacheBytes the memory that the cache uses, which includes the write buffers. A cache that
 *     the application shares with other databases counts as a whole
 * @param cacheHits the reads of a block that were served from the cache
 * @param cacheMisses the reads of a block that had to use a data file
 * @param flushes how often a write buffer was written to a data file
 * @param failures how often the database has failed, or could not be opened
 */
public record StateStoreSample(
    String directory,
    Condition condition,
    String problem,
    long diskBytes,
    long unflushedBytes,
    long cacheBytes,
    long cacheHits,
    long cacheMisses,
    long flushes,
    long failures) {

  /** Tells whether a state store works, and if not, why. */
  public enum Condition {
    /** No failure is known. The database is open, or no replica has needed it yet. */
    HEALTHY,
    /** The disk has too little room. The replicas apply no commands until there is room again. */
    FULL,
    /** A file was damaged. The replicas are rebuilding their rows from snapshots and logs. */
    DAMAGED,
    /** The database has failed for another reason, and is opened again after a back-off. */
    FAILING
  }
}
