package org.raftactors.examples.kv;

import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;

/** Results of commands and queries. */
sealed interface KvResult {

  /**
   * A put was done.
   *
   * @param version number of writes to the key since it was created, this one included
   */
  record Written(long version) implements KvResult {}

  /**
   * A delete was done.
   *
   * @param existed true if there was a value to remove
   */
  record Deleted(boolean existed) implements KvResult {}

  /**
   * A compare-and-set was decided.
   *
   * @param swapped true if the update was stored
   * @param actual the value that the key held when it was decided, null if it was absent
   */
  record Compared(boolean swapped, @Nullable String actual) implements KvResult {}

  /** A compare-and-set met a value that is not UTF-8 text; nothing was changed. */
  record NotText() implements KvResult {}

  /**
   * An addition was done.
   *
   * @param value the sum, which the key holds now
   * @param version number of writes to the key since it was created, this one included
   */
  record Added(long value, long version) implements KvResult {}

  /** An addition met a value that is no {@link Decimal}; nothing was changed. */
  record NotANumber() implements KvResult {}

  /**
   * The sum of an addition needs more than 64 bits; nothing was changed.
   *
   * @param actual the number that the key holds
   */
  record Overflow(long actual) implements KvResult {}

  /**
   * The key is there.
   *
   * @param value value of the key
   * @param index the log index of its last write, in the partition that held the key then
   * @param version number of writes to the key since it was created
   */
  record Found(ByteString value, long index, long version) implements KvResult {}

  /** The key is not there. */
  record Absent() implements KvResult {}

  /**
   * A summary of a partition's state. Two replicas with the same generation and {@code index} must
   * agree in all of it. On disk, the commands are counted with their keys, so a split takes part of
   * {@code commands} and {@code history} to the child, and may lower {@code index}.
   *
   * @param index the log index of the last command that was applied
   * @param commands number of commands that were applied, here or in partitions that were merged
   *     into this one
   * @param keys number of keys
   * @param history a hash over all commands in the order applied, with their indexes
   * @param content a hash over all keys and values
   */
  record Digest(long index, long commands, long keys, long history, long content)
      implements KvResult {}
}
