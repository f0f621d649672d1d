package org.raftactors.cluster.internal.map.rollback;

import java.util.OptionalLong;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * The batch that a store counts as having reached, when it is compared with what other nodes
 * remember. A store that opened with an unreadable end has reached that batch, too: the write may
 * have been synced, and told to others. Its replicas vote cautiously for that write, so it is no
 * reason to take the store for an older copy. The next write takes the number of the lost batch,
 * and nothing is told to others before that write. Used by one thread.
 */
public final class ReachedBatch implements Supplier<OptionalLong> {

  private final Supplier<OptionalLong> synced;
  private final BooleanSupplier mayLackItsEnd;

  /** The batch that the store had reached before it opened; negative until that is known. */
  private long before = -1;

  /**
   * For one run of a node.
   *
   * @param synced gives the last batch that is synced, or nothing if the store does not sync
   * @param mayLackItsEnd tells whether the store has found its last write unreadable
   */
  public ReachedBatch(Supplier<OptionalLong> synced, BooleanSupplier mayLackItsEnd) {
    this.synced = synced;
    this.mayLackItsEnd = mayLackItsEnd;
  }

  @Override
  public OptionalLong get() {
    OptionalLong batch = synced.get();
    if (batch.isEmpty()) {
      return batch;
    }
    if (before < 0) {
      before = batch.getAsLong() + (mayLackItsEnd.getAsBoolean() ? 1 : 0);
    }
    return OptionalLong.of(Math.max(before, batch.getAsLong()));
  }
}
