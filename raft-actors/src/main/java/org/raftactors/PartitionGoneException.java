package org.raftactors;

/**
 * The partition was merged into another or removed, and its log is deleted. After a merge, {@link
 * RangeChange#follows} at the survivor tells whether the consumer had got all of it.
 *
 * <p>In Pekko Streams, a failure discards the elements that later stages have buffered. A stream
 * therefore fails with this exception only when its consumer asks for more, and no sooner than
 * three seconds after its last element. If your stages need longer to empty their buffers, put
 * {@code onErrorComplete(PartitionGoneException.class)} directly after the source.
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
