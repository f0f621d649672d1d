package org.raftactors.cluster.internal.map.placement;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.cluster.internal.map.system.MappedReplica;
import org.raftactors.cluster.internal.map.system.Move;
import org.raftactors.cluster.internal.map.system.ReplicaRole;

/**
 * The nodes that have reported too little room for a partition while it moves. Only reports from
 * the time of a move count against that move. Immutable; losing it only delays the end of a move.
 */
public final class Shortages {

  /** No node is short of room. */
  public static final Shortages NONE = new Shortages(Map.of(), List.of());

  private record Place(long move, NodeId node) {}

  /**
   * A lack of room.
   *
   * @param since time of its first report, in monotonic nanoseconds
   * @param endsMove true if the move is not to wait for room any longer
   */
  private record Shortage(long since, boolean endsMove) {}

  private final Map<Place, Shortage> found;

  /** The moves that were open at the last poll. */
  private final List<Move> moves;

  private Shortages(Map<Place, Shortage> found, List<Move> moves) {
    this.found = found;
    this.moves = moves;
  }

  /**
   * Takes in a poll. A disk without any room ends a move at once, since the new replica's data
   * endangers the other replicas there. A disk with less room than the partition needs may hold
   * most of the partition already, so it gets time. So does the small system partition.
   *
   * @param moving the partitions with open moves
   * @param patience time for which a move waits for room
   * @param now in monotonic nanoseconds
   */
  public Shortages after(
      List<MappedPartition> moving, Reports reports, Duration patience, long now) {
    Map<Place, Shortage> next = new HashMap<>();
    for (MappedPartition partition : moving) {
      boolean isSystem = partition.id().equals(ClusterMap.SYSTEM);
      long needed =
          isSystem ? 0 : reports.mostBytes(partition) + reports.mostStoredBytes(partition);
      for (MappedReplica replica : partition.replicas()) {
        Place place = new Place(partition.move().orElseThrow().id(), replica.node());
        Optional<NodeReport> report = reports.of(replica.node());
        if (replica.role() == ReplicaRole.VOTER
            && report.isPresent()
            && report.get().room() <= needed) {
          long since = found.getOrDefault(place, new Shortage(now, false)).since();
          // A node reports no room until its store is open, too.
          boolean isFull = !isSystem && report.get().room() == 0 && report.get().started();
          next.put(place, new Shortage(since, isFull || now - since >= patience.toNanos()));
        }
      }
    }
    return new Shortages(next, moving.stream().flatMap(each -> each.move().stream()).toList());
  }

  /** Tells whether a move was open at the last poll. */
  public boolean covers(Move move) {
    return moves.contains(move);
  }

  /** Tells whether a node had too little room for a moving partition at the last poll. */
  public boolean isShort(Move move, NodeId node) {
    return found.containsKey(new Place(move.id(), node));
  }

  /** Tells whether a move is to stop waiting for the voter that it wants on a node. */
  public boolean endsMove(Move move, NodeId node) {
    Shortage shortage = found.get(new Place(move.id(), node));
    return shortage != null && shortage.endsMove();
  }
}
