package org.raftactors.cluster.internal.map.placement;

import java.util.List;
import java.util.Optional;
import org.raftactors.PartitionId;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.support.disk.NodeCondition;
import org.raftactors.internal.support.monitoring.SnapshotEffort;
import org.raftactors.internal.support.monitoring.StateSize;

/**
 * Disk room of a node, and load and size of some partitions as it sees them. It fits any frame of
 * remoting, however many partitions there are.
 *
 * @param started true once its replicas have started
 * @param room bytes that the disks of its store and of its snapshots can both take; 0 if it is
 *     short of room, the highest value if unknown
 * @param measured false before it has counted requests for a whole interval
 * @param partitions those that were asked for, and the busiest and largest if these were
 * @param otherBytes upper bound of the size of all others that it leads
 * @param otherStoredBytes upper bound of the stored bytes of these others
 * @param slowDisk is false and unused, because the condition tells of a slow disk
 * @param condition of the node; empty before its store has opened
 */
public record NodeReport(
    NodeId node,
    boolean started,
    long room,
    boolean measured,
    List<Figures> partitions,
    long otherBytes,
    long otherStoredBytes,
    boolean slowDisk,
    Optional<NodeCondition> condition) {

  /** Most partitions that a poll asks for. */
  public static final int MOST_ASKED = 96;

  /** Number of the busiest partitions in a report. */
  public static final int BUSIEST = 32;

  /** Number of the largest partitions in a report. */
  public static final int LARGEST = 16;

  /** Most quantiles of a partition. */
  static final int QUANTILES = 32;

  /** The same report with no more room than a second disk has, and with the node's condition. */
  public NodeReport with(long mostRoom, Optional<NodeCondition> latest) {
    return new NodeReport(
        node,
        started,
        Math.min(room, mostRoom),
        measured,
        partitions,
        otherBytes,
        otherStoredBytes,
        slowDisk,
        latest);
  }

  /**
   * A partition as one node sees it.
   *
   * @param requests per second, of the clients on that node
   * @param quantiles positions that each stand for an equal share of these; only of the busiest
   * @param size empty unless the node leads the partition
   * @param storedBytes the disk space of the leader's state machine, beside snapshots and log; 0
   *     from other nodes
   * @param effort the work of the node's replica on snapshots; only in answers to polls that do not
   *     ask for the busiest and largest partitions
   */
  public record Figures(
      PartitionId partition,
      double requests,
      List<Long> quantiles,
      Optional<StateSize> size,
      long storedBytes,
      Optional<SnapshotEffort.Sample> effort) {}
}
