package org.raftactors;

/**
 * The partition was merged into another or removed, and its log is deleted. After a merge, {@link
 * RangeChange#follows} at the survivor tells whether the consumer had got all of it.
 */
public final class PartitionGoneException extends LogStreamException {

  private static final long serialVersionUID = 1L;

  /**
   * Names the partition.
   *
   * @param partition one that no longer exists
   */
  public PartitionGoneException(PartitionId partition) {
    super(partition + " was merged into another partition or removed, and its log is deleted");
  }
}
