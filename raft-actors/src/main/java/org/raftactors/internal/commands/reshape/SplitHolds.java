package org.raftactors.internal.commands.reshape;

import java.util.ArrayList;
import java.util.List;
import org.raftactors.PartitionId;

/**
 * The splits that a replica's log must not forget. It takes no snapshot behind one until the seed
 * is dealt with here and a majority of the child has its state. So no such snapshot is offered, and
 * no base passes the split. Belongs to the thread that applies; a replay makes it again.
 */
public final class SplitHolds {

  private final List<PartitionId> unseeded = new ArrayList<>();
  private final List<PartitionId> unsettled = new ArrayList<>();

  /** Begins without a hold. */
  public SplitHolds() {}

  /**
   * Notes a split that is applied.
   *
   * @param child the new partition
   */
  public void split(PartitionId child) {
    unseeded.add(child);
    unsettled.add(child);
  }

  /**
   * Notes that the seed is durable here, or not wanted.
   *
   * @param child the new partition
   */
  public void seeded(PartitionId child) {
    unseeded.remove(child);
  }

  /**
   * Notes that the child has committed an entry of its own.
   *
   * @param child the new partition
   */
  public void settled(PartitionId child) {
    unsettled.remove(child);
  }

  /** {@return true while a child may still be born here} */
  public boolean isSeeding() {
    return !unseeded.isEmpty();
  }

  /** {@return true if a snapshot of all that is applied may be taken} */
  public boolean allowsSnapshot() {
    return unseeded.isEmpty() && unsettled.isEmpty();
  }
}
