package org.raftactors.examples.chaos;

import org.raftactors.Token;
import org.raftactors.testkit.internal.linearizability.RegisterInput;
import org.raftactors.testkit.internal.linearizability.RegisterOutput;

/**
 * An operation with a result, and where in a log the answer says it stands.
 *
 * @param input the request
 * @param output the result
 * @param level the freshness that it asked for
 * @param place place in the log that the answer names
 * @param began when it was sent, in nanoseconds of the run
 * @param ended when its answer was there
 */
record Placed(
    RegisterInput input, RegisterOutput output, Level level, Place place, long began, long ended) {

  /**
   * A place in a log.
   *
   * @param partition id of the partition
   * @param term of the entry
   * @param index of the entry that was written; for a read, of the last one that it saw
   * @param shown index of the write whose value a read shows, 0 for no value and for a write. It
   *     may be one of an earlier partition of the key
   * @param generation of the partition there
   */
  record Place(long partition, long term, long index, long shown, long generation) {

    private static final int INDEX_BITS = 40;

    /** A place in a partition whose range has never changed. */
    Place(long partition, long term, long index, long shown) {
      this(partition, term, index, shown, 1);
    }

    static Place of(Token token, long shown) {
      return new Place(
          token.partition().value(), token.term(), token.index(), shown, token.generation());
    }

    /** Orders the places of one key over all of its partitions: by generation, then by index. */
    long rank() {
      return ((generation - 1) << INDEX_BITS) + index;
    }

    @Override
    public String toString() {
      return "index "
          + index
          + " (term "
          + term
          + ") of partition "
          + partition
          + (generation == 1 ? "" : " in generation " + generation);
    }
  }

  boolean isWrite() {
    return !(input instanceof RegisterInput.Get);
  }

  /** True for a write, except a compare-and-set that did not swap. */
  boolean changed() {
    return output instanceof RegisterOutput.Written
        || output instanceof RegisterOutput.Deleted
        || (output instanceof RegisterOutput.Compared compared && compared.swapped());
  }

  @Override
  public String toString() {
    return "%s%s -> %s at %s [%d, %d]"
        .formatted(input, level.parameters(), output, place, began, ended);
  }
}
