package org.raftactors.cluster.internal.map.placement;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.raftactors.PartitionId;
import org.raftactors.PartitionStatus;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.cluster.internal.map.system.MappedReplica;
import org.raftactors.cluster.internal.map.system.Move;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.support.monitoring.SnapshotEffort;

/**
 * Follows the progress of open moves, and remembers the nodes on which a new voter made none. That
 * also covers the causes which no node reports, such as a cut between two nodes. Losing this memory
 * only delays the end of a move. Times are monotonic nanoseconds. For any thread.
 *
 * <p>A new replica that makes no progress for {@code repair-after} is given up, and a repair then
 * tries another node. Each part of its snapshot that is written, checked, sent or restored counts
 * as progress, unless that work keeps beginning again.
 *
 * <p>A new replica that has failed on the node of its predecessor is given up at once. The
 * predecessor runs only in an outage while the move is open, and the partition may need it after a
 * repair. A new replica that is silent while its predecessor keeps up is given up, too.
 */
public final class MoveWatch {

  /** The time without progress after which a move has stalled. No move is overdue earlier. */
  public static final Duration STALL = Duration.ofSeconds(10);

  /** A follower keeps up if it has what was committed between one and two of these times ago. */
  private static final long LAG = Duration.ofSeconds(2).toNanos();

  /** A restore may compute for long without reading, so it gets this many times the patience. */
  private static final int RESTORE_FACTOR = 10;

  private static final int MOST_DOUBLINGS = 8;

  /** A transfer may begin again so often, as under a new leader, and still count as progress. */
  private static final int MOST_RESTARTS = 3;

  /** A node needs two passes over a snapshot for a move. Endless retries are no progress. */
  private static final int MOST_PASSES = 2 * (1 + MOST_RESTARTS);

  /** The time that a move spends with the same members. */
  private static final class Stage {
    final Move move;
    final long membersIndex;
    final Map<ReplicaId, Long> smallestGaps = new HashMap<>();
    final Map<ReplicaId, Long> applied = new HashMap<>();
    final Map<ReplicaId, Long> smallestBacklogs = new HashMap<>();
    final Map<NodeId, SnapshotEffort.Sample> efforts = new HashMap<>();
    final Map<NodeId, Long> passes = new HashMap<>();
    long seenAt;
    long idleNanos;
    long unansweredNanos;
    long dueIndex;
    long nextDueIndex;
    long nextDueAt;
    List<NodeId> targets = List.of();
    @Nullable NodeId sender;
    boolean needsSnapshot;
    long receivedBytes;
    int restarts;
    boolean restoring;
    boolean hasFailedTrial;

    Stage(Move move, PartitionStatus leader, long now) {
      this.move = move;
      this.membersIndex = leader.membersIndex();
      this.seenAt = now;
      this.dueIndex = leader.commitIndex();
      this.nextDueIndex = dueIndex;
      this.nextDueAt = now + LAG;
    }

    /** Takes a node's counts, and tells whether its work on a snapshot has advanced. */
    boolean advances(NodeId node, SnapshotEffort.Sample now) {
      SnapshotEffort.Sample before = efforts.put(node, now);
      if (before == null || before.equals(now)) {
        return false;
      }
      // The counts begin again when the node restarts.
      long begun = now.parts() < before.parts() ? 1 : Math.max(0, now.passes() - before.passes());
      return passes.merge(node, begun, Long::sum) <= MOST_PASSES;
    }

    boolean sharesANodeWith(Stage other) {
      return (sender != null && sender.equals(other.sender))
          || targets.stream().anyMatch(other.targets::contains);
    }
  }

  private final long patienceNanos;
  private final Map<PartitionId, Stage> stages = new HashMap<>();
  private final Map<PartitionId, Map<NodeId, Integer>> failures = new HashMap<>();
  private @Nullable Long polledAt;

  public MoveWatch(Duration repairAfter) {
    this.patienceNanos = Math.max(repairAfter.toNanos(), STALL.toNanos());
  }

  /** Takes the status of the leader of a moving partition. */
  public synchronized void leaderSeen(MappedPartition partition, PartitionStatus leader, long now) {
    Move move = partition.move().orElseThrow();
    Stage stage = stages.get(partition.id());
    if (stage == null || !stage.move.equals(move) || stage.membersIndex != leader.membersIndex()) {
      if (stage != null && stage.move.equals(move)) {
        noteOutcome(partition, leader, stage);
      }
      stage = new Stage(move, leader, now);
      stage.targets =
          Occupancy.voters(partition).stream()
              .filter(voter -> !leader.voters().contains(voter.id()))
              .map(MappedReplica::node)
              .toList();
      stages.put(partition.id(), stage);
    }
    MappedReplica leading = partition.replica(leader.replica());
    stage.sender = leading == null ? null : leading.node();
    stage.needsSnapshot = leader.peers().stream().anyMatch(peer -> peer.state().equals("SNAPSHOT"));
    // Without a leader, or while another node directed the move, nobody was to blame.
    stage.idleNanos += Math.min(now - stage.seenAt, LAG);
    stage.unansweredNanos += Math.min(now - stage.seenAt, LAG);
    stage.seenAt = now;
    if (now - stage.nextDueAt >= 0) {
      stage.dueIndex = now - stage.nextDueAt < LAG ? stage.nextDueIndex : leader.commitIndex();
      stage.nextDueIndex = leader.commitIndex();
      stage.nextDueAt = now + LAG;
    }
    for (PartitionStatus.Peer peer : leader.peers()) {
      long gap = peer.matchIndex() >= stage.dueIndex ? 0 : leader.commitIndex() - peer.matchIndex();
      if (gap < stage.smallestGaps.getOrDefault(peer.replica(), Long.MAX_VALUE)) {
        stage.smallestGaps.put(peer.replica(), gap);
        stage.idleNanos = 0;
      }
    }
  }

  private void noteOutcome(MappedPartition partition, PartitionStatus leader, Stage ended) {
    for (MappedReplica voter : Occupancy.voters(partition)) {
      boolean isGivenUp =
          !leader.voters().contains(voter.id()) && !leader.learners().contains(voter.id());
      if (isGivenUp && ended.idleNanos >= STALL.toNanos()) {
        failures
            .computeIfAbsent(partition.id(), any -> new HashMap<>())
            .merge(voter.node(), 1, Integer::sum);
      } else if (leader.voters().contains(voter.id()) && failures.containsKey(partition.id())) {
        failures.get(partition.id()).remove(voter.node());
      }
    }
  }

  /**
   * Returns the followers whose state machines must prove that they work, which no leader can tell.
   * These are the new voters, and a voter that is to be left alone. A leader whose own state
   * machine does not work has nothing to lose.
   */
  public static List<MappedReplica> onTrial(MappedPartition partition, PartitionStatus leader) {
    if (partition.id().equals(ClusterMap.SYSTEM) || !leader.detail().isEmpty()) {
      return List.of();
    }
    List<MappedReplica> wanted = Occupancy.voters(partition);
    return wanted.stream()
        .filter(voter -> wanted.size() == 1 || !leader.voters().contains(voter.id()))
        .filter(
            voter -> leader.peers().stream().anyMatch(peer -> peer.replica().equals(voter.id())))
        .toList();
  }

  /** Takes the status of a follower that is {@linkplain #onTrial on trial}. */
  public synchronized void trialSeen(PartitionStatus follower) {
    Stage stage = stages.get(follower.partition());
    if (stage == null) {
      return;
    }
    stage.unansweredNanos = 0;
    if (follower.state() != PartitionStatus.State.RUNNING || !follower.detail().isEmpty()) {
      stage.applied.remove(follower.replica());
      stage.hasFailedTrial |= follower.state() == PartitionStatus.State.FAILED;
      return;
    }
    stage.applied.put(follower.replica(), follower.appliedIndex());
    long backlog = Math.max(0, stage.dueIndex - follower.appliedIndex());
    if (backlog < stage.smallestBacklogs.getOrDefault(follower.replica(), Long.MAX_VALUE)) {
      stage.smallestBacklogs.put(follower.replica(), backlog);
      stage.idleNanos = 0;
    }
  }

  /** Takes the status of a follower that is sent a snapshot, whose progress no leader tells. */
  public synchronized void receiverSeen(PartitionStatus receiver) {
    Stage stage = stages.get(receiver.partition());
    if (stage != null) {
      stage.unansweredNanos = 0;
      stage.restoring = receiver.snapshots().installing();
      long bytes = receiver.snapshots().receivedBytes();
      if (bytes > stage.receivedBytes) {
        stage.receivedBytes = bytes;
        snapshotAdvances(stage);
      } else if (bytes < stage.receivedBytes && stage.restarts < MOST_RESTARTS) {
        stage.receivedBytes = bytes;
        stage.restarts++;
      }
    }
  }

  /**
   * Returns the partitions whose nodes are to be asked now for their work on snapshots. These are
   * the partitions whose new voters seem to stand still, and they are returned every few seconds.
   */
  public synchronized List<MappedPartition> toPoll(ClusterMap map, long now) {
    if (polledAt != null && now - polledAt < LAG) {
      return List.of();
    }
    polledAt = now;
    return stages.entrySet().stream()
        .filter(each -> each.getValue().idleNanos >= LAG && !each.getValue().targets.isEmpty())
        .flatMap(each -> Stream.ofNullable(map.partition(each.getKey())))
        .filter(partition -> partition.move().isPresent())
        .limit(NodeReport.MOST_ASKED)
        .toList();
  }

  /** Takes the answers. The leader's work counts only while a follower awaits its snapshot. */
  public synchronized void effortsSeen(Reports reports) {
    stages.forEach(
        (id, stage) -> {
          List<NodeId> nodes = new ArrayList<>(stage.targets);
          if (stage.needsSnapshot && stage.sender != null) {
            nodes.add(stage.sender);
          }
          for (NodeId node : nodes) {
            if (reports.effort(id, node).filter(now -> stage.advances(node, now)).isPresent()) {
              snapshotAdvances(stage);
            }
          }
        });
  }

  private void snapshotAdvances(Stage stage) {
    stage.idleNanos = 0;
    stage.smallestGaps.clear(); // The log grows meanwhile.
    stage.smallestBacklogs.clear();
    excuseMovesBeside(stage);
  }

  /** A node sends and receives only a few snapshots at a time, so other moves may have to wait. */
  private void excuseMovesBeside(Stage busy) {
    stages.forEach(
        (id, other) -> {
          // A waiting move of the system partition must still give way to a node that joins.
          if (!id.equals(ClusterMap.SYSTEM)
              && other.receivedBytes == 0
              && other.needsSnapshot
              && other.sharesANodeWith(busy)) {
            other.idleNanos = 0;
          }
        });
  }

  /** Each failure on a node doubles the patience with it, so that even the slowest copy ends. */
  public synchronized MoveProgress progress(MappedPartition partition, PartitionStatus leader) {
    Stage stage = stages.get(partition.id());
    if (stage == null) {
      return MoveProgress.atFirstSight(leader);
    }
    int earlier =
        Occupancy.voters(partition).stream()
            .mapToInt(voter -> failures(partition.id(), voter.node()))
            .max()
            .orElse(0);
    long idle = stage.idleNanos / (stage.restoring ? RESTORE_FACTOR : 1);
    Set<ReplicaId> lagging = new TreeSet<>(MoveProgress.lacking(leader, stage.dueIndex));
    long due = Math.min(stage.dueIndex, leader.appliedIndex());
    onTrial(partition, leader).stream()
        .map(MappedReplica::id)
        .filter(voter -> stage.applied.getOrDefault(voter, -1L) < due)
        .forEach(lagging::add);
    boolean isSilent = Math.min(stage.idleNanos, stage.unansweredNanos) >= STALL.toNanos();
    boolean blocksARepair =
        partition.replicas().stream()
            .filter(partition::hasSuccessor)
            .anyMatch(old -> stage.hasFailedTrial || (isSilent && !lagging.contains(old.id())));
    return new MoveProgress(
        lagging,
        stage.idleNanos >= STALL.toNanos(),
        blocksARepair || (idle >> Math.min(earlier, MOST_DOUBLINGS)) >= patienceNanos);
  }

  /** Tells whether the open move of a partition has stalled, with more patience for a restore. */
  public synchronized boolean standsStill(MappedPartition partition) {
    Stage stage = stages.get(partition.id());
    return stage != null
        && partition.move().equals(Optional.of(stage.move))
        && stage.idleNanos / (stage.restoring ? RESTORE_FACTOR : 1) >= STALL.toNanos();
  }

  /** Returns how many stalled voters of a partition were given up on a node in a row. */
  public synchronized int failures(PartitionId partition, NodeId node) {
    return failures.getOrDefault(partition, Map.of()).getOrDefault(node, 0);
  }

  /** Forgets the moves that have ended, and the partitions that are gone. */
  public synchronized void follow(ClusterMap map) {
    failures.keySet().removeIf(id -> map.partition(id) == null);
    stages
        .keySet()
        .removeIf(
            id -> {
              MappedPartition partition = map.partition(id);
              return partition == null || partition.move().isEmpty();
            });
  }
}
