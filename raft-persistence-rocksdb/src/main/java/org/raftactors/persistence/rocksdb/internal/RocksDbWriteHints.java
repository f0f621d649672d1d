package org.raftactors.persistence.rocksdb.internal;

/**
 * Tags with which an event asks the journal for special treatment. A typed actor gives them with
 * {@code EventSourcedBehavior.tagsFor}, others by an event adapter that returns a {@code Tagged}
 * event. They are not stored. A write of several events has the hints of all of them.
 */
public final class RocksDbWriteHints {

  /**
   * The high-water mark covers the write before it is acknowledged, at the price of a second sync.
   * For what must never be forgotten without being noticed, such as a vote.
   */
  public static final String MARKED = "raft-actors.persistence.rocksdb.marked";

  /**
   * The write may use the space that {@code min-free-disk} keeps free. For the few small writes
   * that must still be possible when the disk is nearly full. A snapshot of up to 1 MiB that
   * follows such a write may use that space, too, so that the earlier events can be deleted.
   */
  public static final String RESERVED = "raft-actors.persistence.rocksdb.reserved";

  private RocksDbWriteHints() {}
}
