package org.raftactors.cluster.internal.map.system;

import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.raftactors.PartitionId;
import org.raftactors.ReplicaSpec;
import org.raftactors.cluster.NodeId;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.core.log.LogPosition;

/**
 * A partition in the {@link ClusterMap}.
 *
 * @param id never given again
 * @param range positions of its keys; empty if the partition goes by its name, or is retired
 * @param name empty if the partition has a range, or had one
 * @param generation of the range: grows with each split, merge or attempt at one
 * @param genesis its first configuration
 * @param replicas by id, those that are to join or to leave among them
 * @param lastReplica the highest replica id ever given: one up to there that is not listed is gone
 * @param settledIndex index, in the partition's log, of the configuration that its replicas were
 *     last compared with
 * @param move the open plan to change them
 * @param factor own replication factor, 0 for that of the cluster
 * @param eager true if its replicas start with their nodes, not when they are needed
 * @param plan the open split, merge or removal; never beside a move
 * @param part empty unless the partition belongs to a named application
 */
public record MappedPartition(
    PartitionId id,
    Optional<PositionRange> range,
    Optional<String> name,
    long generation,
    Genesis genesis,
    List<MappedReplica> replicas,
    long lastReplica,
    long settledIndex,
    Optional<Move> move,
    int factor,
    boolean eager,
    Optional<Plan> plan,
    Optional<ApplicationPart> part) {

  /** Copies the replicas. */
  public MappedPartition {
    replicas = List.copyOf(replicas);
  }

  /** A partition as it is created: without a plan, and without settings of its own. */
  public MappedPartition(
      PartitionId id,
      Optional<PositionRange> range,
      Optional<String> name,
      long generation,
      Genesis genesis,
      List<MappedReplica> replicas,
      long lastReplica) {
    this(
        id,
        range,
        name,
        generation,
        genesis,
        replicas,
        lastReplica,
        0,
        Optional.empty(),
        0,
        false,
        Optional.empty(),
        Optional.empty());
  }

  /** The same partition with other replicas. */
  public MappedPartition with(
      List<MappedReplica> other, long last, long comparedAt, Optional<Move> openMove) {
    return new MappedPartition(
        id,
        range,
        name,
        generation,
        genesis,
        other,
        last,
        comparedAt,
        openMove,
        factor,
        eager,
        plan,
        part);
  }

  /** The same partition with other settings. */
  MappedPartition tuned(int ownFactor, boolean startEagerly) {
    return new MappedPartition(
        id,
        range,
        name,
        generation,
        genesis,
        replicas,
        lastReplica,
        settledIndex,
        move,
        ownFactor,
        startEagerly,
        plan,
        part);
  }

  /** Names the command that changes this partition's number of voters, for use in a remedy. */
  public String factorCommand() {
    return factor == 0 ? "`replication-factor`" : "`replication-factor --partition ID`";
  }

  /** The same partition in another generation. */
  MappedPartition reshaped(Optional<PositionRange> held, long next) {
    return new MappedPartition(
        id,
        held,
        name,
        next,
        genesis,
        replicas,
        lastReplica,
        settledIndex,
        move,
        factor,
        eager,
        plan,
        part);
  }

  /** The same partition with another plan, or without one. */
  MappedPartition planning(Optional<Plan> open) {
    return new MappedPartition(
        id,
        range,
        name,
        generation,
        genesis,
        replicas,
        lastReplica,
        settledIndex,
        move,
        factor,
        eager,
        open,
        part);
  }

  /** The same partition as a part of a named application, or of none. */
  MappedPartition as(Optional<ApplicationPart> marked) {
    return new MappedPartition(
        id,
        range,
        name,
        generation,
        genesis,
        replicas,
        lastReplica,
        settledIndex,
        move,
        factor,
        eager,
        plan,
        marked);
  }

  /** Returns the name of its application; empty for the main application. */
  public Optional<String> application() {
    return part.map(ApplicationPart::application);
  }

  /** Returns whether a move, split, merge or removal is open. No other one can begin then. */
  public boolean isBusy() {
    return move.isPresent() || plan.isPresent();
  }

  /** Returns whether it was merged into another one, and only stays to lend its sealed state. */
  public boolean isRetired() {
    return range.isEmpty() && name.isEmpty() && !id.equals(ClusterMap.SYSTEM);
  }

  /** Returns a replica; null if it is not listed. */
  public @Nullable MappedReplica replica(ReplicaId replica) {
    for (int i = 0; i < replicas.size(); i++) {
      if (replicas.get(i).id().equals(replica)) {
        return replicas.get(i);
      }
    }
    return null;
  }

  /**
   * Returns the replica on a node; null if it has none. Of two, the younger one: it takes over from
   * the other on the same node.
   */
  public @Nullable MappedReplica replicaOn(NodeId node) {
    for (int i = replicas.size() - 1; i >= 0; i--) {
      if (replicas.get(i).node().equals(node)) {
        return replicas.get(i);
      }
    }
    return null;
  }

  /**
   * Tells whether a younger replica is on the node of a replica. Normally only the younger replica
   * runs, so what that node reports about the partition says nothing about the older replica.
   */
  public boolean hasSuccessor(MappedReplica replica) {
    return !replica.equals(replicaOn(replica.node()));
  }

  /**
   * Identity of a replica for its actor, its journal and its snapshots. That of a split's child
   * names no voters, so that it cannot campaign without the state.
   *
   * @param cluster the id of the cluster
   * @param replica one of this partition
   * @param beginning position that the partition began at
   */
  public ReplicaSpec spec(String cluster, ReplicaId replica, LogPosition beginning) {
    if (genesis.origin().isPresent()) {
      return ReplicaSpec.ofChild(cluster, id, replica);
    }
    return new ReplicaSpec(
        cluster,
        id,
        replica,
        genesis.voters(),
        beginning,
        genesis.learners(),
        genesis.isFounder(replica));
  }

  /**
   * Identity of the replica on a node; empty if it has none.
   *
   * @param node any node
   * @param cluster the id of the cluster
   * @param beginning position that the partition began at
   */
  public Optional<ReplicaSpec> specOn(NodeId node, String cluster, LogPosition beginning) {
    return Optional.ofNullable(replicaOn(node))
        .map(replica -> spec(cluster, replica.id(), beginning));
  }
}
