package org.raftactors.cluster.internal.runtime.hosting;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiPredicate;
import org.apache.pekko.Done;
import org.raftactors.PartitionId;
import org.raftactors.PartitionStatus;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.cluster.internal.map.system.MappedReplica;
import org.raftactors.cluster.internal.map.system.Move;
import org.raftactors.cluster.internal.map.system.ReplicaRole;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.support.monitoring.ReplicaSample;

/**
 * Decides which replica runs while a move replaces a replica on its own node. The two replicas
 * share the state machine's storage, so only one of them can run, and normally the successor does.
 *
 * <p>The predecessor remains a voter until the members have changed, and only a leader can change
 * them or give the move up. So if the successor knows no leader that commits, the predecessor gets
 * a turn. It stays until the move is given up, which takes some seconds. A predecessor whose log
 * fails is not tried again during that move. A successor that is a member may have become a voter
 * without knowing it, so the two replicas then take turns until the partition has a leader.
 *
 * <p>Each replica has its own journal, so no turn loses a vote or an entry. The predecessor only
 * votes and stores entries, and makes its state machine after the move is given up. Otherwise it
 * could hang, or leave a wrong state that the successor would adopt. Nothing is durable.
 */
final class Predecessors {

  /** The time without a leader after which the successor makes way. */
  private static final Duration TURN_OF_SUCCESSOR = Duration.ofSeconds(10);

  /** The time without a leader after which the predecessor makes way for a member. */
  private static final Duration TURN_OF_PREDECESSOR = Duration.ofSeconds(15);

  private static final class Renewal {
    final Move move;
    final ReplicaId predecessor;
    final ReplicaId successor;
    boolean runsPredecessor;
    boolean hasFailed;
    boolean maySuccessorVote;
    long committed;
    Duration leaderless = Duration.ZERO;

    Renewal(Move move, ReplicaId predecessor, ReplicaId successor) {
      this.move = move;
      this.predecessor = predecessor;
      this.successor = successor;
    }

    ReplicaId chosen() {
      return runsPredecessor ? predecessor : successor;
    }

    boolean endsTurn(ReplicaSample sample, Duration elapsed) {
      PartitionStatus status = sample.status();
      boolean isReadingItsLog =
          status.state() == PartitionStatus.State.RESTORING && !sample.hasLog();
      boolean hasFailedNow = status.state() == PartitionStatus.State.FAILED;
      // A leader is of no use if too few voters can store its entries.
      boolean commits =
          status.commitIndex() > committed || status.lastIndex() <= status.commitIndex();
      boolean isLed = status.leader().isPresent() && commits && !hasFailedNow;
      committed = status.commitIndex();
      leaderless = isLed || isReadingItsLog ? Duration.ZERO : leaderless.plus(elapsed);
      if (runsPredecessor) {
        hasFailed = hasFailedNow;
        return hasFailed || (maySuccessorVote && leaderless.compareTo(TURN_OF_PREDECESSOR) >= 0);
      }
      // Only a member gets entries, and a replica that does not run does not know its log.
      maySuccessorVote = !sample.hasLog() || status.lastIndex() > 0;
      boolean isReplaced = votes(status, successor) && !votes(status, predecessor);
      return !hasFailed && !isReplaced && leaderless.compareTo(TURN_OF_SUCCESSOR) >= 0;
    }

    private static boolean votes(PartitionStatus status, ReplicaId replica) {
      return status.voters().contains(replica)
          || status.outgoing().filter(voters -> voters.contains(replica)).isPresent();
    }
  }

  /** A predecessor that was started without its state machine. */
  private record Held(PartitionId partition, ReplicaId replica, CompletableFuture<Done> mayStart) {}

  private final NodeId self;
  private final Map<PartitionId, Held> held = new TreeMap<>();
  private Map<PartitionId, Renewal> renewals = Map.of();

  Predecessors(NodeId self) {
    this.self = self;
  }

  /** Takes the open moves of a map. */
  void follow(ClusterMap map) {
    Map<PartitionId, Renewal> open = new HashMap<>();
    for (MappedPartition partition : map.partitions().moving()) {
      MappedReplica successor = partition.replicaOn(self);
      Move move = partition.move().orElse(null);
      for (MappedReplica replica : partition.replicas()) {
        if (move != null
            && successor != null
            && successor.role() == ReplicaRole.VOTER
            && replica.node().equals(self)
            && !replica.equals(successor)) {
          Renewal known = renewals.get(partition.id());
          boolean isKnown = known != null && known.move.equals(move);
          open.put(
              partition.id(), isKnown ? known : new Renewal(move, replica.id(), successor.id()));
        }
      }
    }
    renewals = open;
  }

  /** Returns the predecessor that is to run in place of a successor, if it is its turn. */
  Optional<ReplicaId> inPlaceOf(PartitionId partition, ReplicaId successor) {
    return Optional.ofNullable(renewals.get(partition))
        .filter(renewal -> renewal.runsPredecessor && renewal.successor.equals(successor))
        .map(Renewal::chosen);
  }

  /** Tells whether a replica is a predecessor that is to run. */
  boolean hasItsTurn(PartitionId partition, ReplicaId replica) {
    Renewal renewal = renewals.get(partition);
    return renewal != null && renewal.runsPredecessor && renewal.predecessor.equals(replica);
  }

  /** Tells when a replica that is being spawned may make its state machine. */
  CompletionStage<Done> machineMayStart(PartitionId partition, ReplicaId replica) {
    if (!hasItsTurn(partition, replica)) {
      return CompletableFuture.completedStage(Done.done());
    }
    Held predecessor = new Held(partition, replica, new CompletableFuture<>());
    held.put(partition, predecessor);
    return predecessor.mayStart();
  }

  /** Lets the predecessors that have outlasted their moves make their state machines. */
  void releaseMachines(BiPredicate<PartitionId, ReplicaId> keepsRunning) {
    for (Held each : List.copyOf(held.values())) {
      if (!hasItsTurn(each.partition(), each.replica())) {
        held.remove(each.partition());
        if (keepsRunning.test(each.partition(), each.replica())) {
          each.mayStart().complete(Done.done());
        }
      }
    }
  }

  /** Returns the predecessors on this node, by partition. */
  Map<PartitionId, ReplicaId> all() {
    Map<PartitionId, ReplicaId> all = new TreeMap<>();
    renewals.forEach((partition, renewal) -> all.put(partition, renewal.predecessor));
    return all;
  }

  /** Notes that the node hears no other voter of a partition, so that no turn would help. */
  void noteAlone(PartitionId partition) {
    Renewal renewal = renewals.get(partition);
    if (renewal != null) {
      renewal.leaderless = Duration.ZERO;
    }
  }

  /**
   * Takes the status of the running replica, and tells whether the other replica is to run now.
   *
   * @param elapsed the time since the last call for this partition
   */
  boolean changesTurn(ReplicaSample sample, Duration elapsed) {
    PartitionStatus status = sample.status();
    Renewal renewal = renewals.get(status.partition());
    if (renewal == null
        || !renewal.chosen().equals(status.replica())
        || !renewal.endsTurn(sample, elapsed)) {
      return false;
    }
    renewal.runsPredecessor = !renewal.runsPredecessor;
    renewal.leaderless = Duration.ZERO;
    return true;
  }
}
