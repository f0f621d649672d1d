package org.raftactors.cluster.internal.operations.moves;

import java.time.Instant;
import java.util.function.Predicate;
import org.raftactors.PartitionId;
import org.raftactors.PartitionStatus;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.map.placement.MoveProgress;
import org.raftactors.cluster.internal.map.placement.MoveWatch;
import org.raftactors.cluster.internal.map.placement.NodeReport;
import org.raftactors.cluster.internal.map.placement.Planner;
import org.raftactors.cluster.internal.map.placement.Reports;
import org.raftactors.cluster.internal.map.placement.Shortages;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.cluster.internal.map.system.MappedReplica;
import org.raftactors.cluster.internal.map.system.Move;
import org.raftactors.cluster.internal.runtime.state.Presence;
import org.raftactors.cluster.internal.support.disk.DiskVerdict;

/**
 * The nodes as they are heard, with what they have reported.
 *
 * @param heard the sight of {@code presence}
 * @param trusted true of nodes that count as started whatever they report
 * @param notedAsLeaving true of nodes that are leaving according to the durable notes of this node
 * @param now the wall clock when this sight was taken
 */
record ReportedSight(
    Presence presence,
    Planner.Sight heard,
    Reports reports,
    Shortages shortages,
    MoveWatch moves,
    Predicate<NodeId> trusted,
    Predicate<NodeId> notedAsLeaving,
    Instant now)
    implements Planner.Sight {

  @Override
  public boolean isPresent(NodeId node) {
    return heard.isPresent(node);
  }

  @Override
  public boolean isLost(PartitionId partition, MappedReplica replica) {
    NodeId node = replica.node();
    return (!isWorking(node) || isDamaged(partition, node) || lacks(partition, node))
        && heard.isLost(partition, replica);
  }

  @Override
  public boolean isSuspected(NodeId node) {
    return heard.isSuspected(node) || disk(node).isSlow();
  }

  @Override
  public boolean areConnected(NodeId one, NodeId other) {
    return heard.areConnected(one, other);
  }

  @Override
  public DiskVerdict disk(NodeId node) {
    return heard.disk(node);
  }

  @Override
  public boolean staysFull(NodeId node) {
    return heard.staysFull(node);
  }

  @Override
  public boolean hangsBriefly(NodeId node) {
    return heard.hangsBriefly(node);
  }

  @Override
  public boolean isStopping(NodeId node) {
    return heard.isStopping(node);
  }

  @Override
  public boolean hasReported(NodeId node) {
    return reports.of(node).isPresent() || trusted.test(node);
  }

  @Override
  public MoveProgress progress(MappedPartition partition, PartitionStatus leader) {
    return moves.progress(partition, leader);
  }

  @Override
  public int failures(PartitionId partition, NodeId node) {
    return moves.failures(partition, node);
  }

  @Override
  public boolean isDamaged(PartitionId partition, NodeId node) {
    return presence.damaged(node).contains(partition);
  }

  @Override
  public boolean lacks(PartitionId partition, NodeId node) {
    return heard.lacks(partition, node);
  }

  @Override
  public boolean hasRunOutOfRoom(Move move, NodeId node) {
    return shortages.endsMove(move, node);
  }

  @Override
  public boolean wasPolledDuring(Move move) {
    return shortages.covers(move);
  }

  @Override
  public boolean hasStarted(NodeId node) {
    return reports.of(node).filter(NodeReport::started).isPresent() || trusted.test(node);
  }

  @Override
  public boolean isNotedAsLeaving(NodeId node) {
    return notedAsLeaving.test(node);
  }

  @Override
  public long room(NodeId node) {
    return Math.min(
        heard.room(node), reports.of(node).map(NodeReport::room).orElse(Long.MAX_VALUE));
  }

  @Override
  public long bytes(MappedPartition partition) {
    return reports.mostBytes(partition);
  }

  @Override
  public long storedBytes(MappedPartition partition) {
    return reports.mostStoredBytes(partition);
  }
}
