package org.raftactors.cluster.internal.map.placement;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.cluster.internal.map.system.MappedReplica;
import org.raftactors.cluster.internal.support.disk.DiskVerdict;
import org.raftactors.core.membership.ReplicaId;

/**
 * The one check that every proposed set of voters must pass. A joint configuration needs a majority
 * of the new voters, and cannot be taken back. So these rules must hold before it is appended:
 *
 * <ul>
 *   <li>Each new voter stores commands.
 *   <li>A majority of the proposed voters keeps up with the leader, and is at least as able as the
 *       best majority of the present voters.
 *   <li>If a present voter can accept writes as the leader, a proposed voter can, too.
 *   <li>If a present voter has good connections to a majority, a proposed voter has, too.
 * </ul>
 *
 * <p>A new voter keeps up only when its state machine has applied the log, because a replica can
 * store the log although its state machine hangs or is about to throw. The same holds for a voter
 * that is to become the only voter.
 *
 * <p>If the removal of a voter fails this check, the cluster removes the weakest voter instead. It
 * does so at once if that voter has a bad disk or connection, and after {@code repair-after} if
 * that voter is silent or lags. A leaving node keeps its voter for as long as the partition would
 * otherwise depend on a bad disk. It leaves when that disk is well again, a healthy node can take
 * the voter, or the replication factor is lowered so that the partition needs neither voter.
 *
 * @param present the voters that the partition has now
 */
record VoterCheck(
    MappedPartition partition,
    List<ReplicaId> present,
    Planner.Sight sight,
    MoveProgress progress) {

  /** Makes the check for a move that has not begun, when nothing is known of the followers' lag. */
  static VoterCheck beforeAMove(MappedPartition partition, Planner.Sight sight) {
    List<ReplicaId> voters = Occupancy.voters(partition).stream().map(MappedReplica::id).toList();
    return new VoterCheck(partition, voters, sight, new MoveProgress(Set.of(), false, false));
  }

  /** Returns the reason why the partition must not get these voters now. */
  Optional<PlanWait> objection(List<ReplicaId> proposed) {
    List<ReplicaId> unable =
        proposed.stream()
            .filter(each -> !present.contains(each) && !ability(each).stores())
            .toList();
    if (!unable.isEmpty()) {
      return Optional.of(troubles("", unable));
    }
    List<ReplicaId> weak = weak(proposed);
    if (2 * weak.size() >= proposed.size()) {
      return Optional.of(
          troubles("the voters that stay would lack a sound majority, since ", weak));
    }
    if (hasConnectedMajority(present) && !hasConnectedMajority(proposed)) {
      return Optional.of(
          PlanWait.of(
              "the voters that stay would lack a sound majority, since the network between %s is cut or slow"
                  .formatted(storingNodes(proposed))));
    }
    return present.stream().anyMatch(this::canLead) && proposed.stream().noneMatch(this::canLead)
        ? Optional.of(troubles("no voter that stays could accept writes, since ", proposed))
        : Optional.empty();
  }

  /** A node that is silent here counts if the other voters have good connections to it. */
  private boolean hasConnectedMajority(List<ReplicaId> voters) {
    List<NodeId> nodes =
        partition.replicas().stream()
            .filter(each -> voters.contains(each.id()) && sight.disk(each.node()).stores())
            .map(MappedReplica::node)
            .toList();
    long unknown = voters.stream().filter(id -> partition.replica(id) == null).count();
    return nodes.stream()
        .filter(sight::isPresent)
        .mapToLong(node -> nodes.stream().filter(other -> sight.areConnected(node, other)).count())
        .anyMatch(connected -> 2 * (connected + unknown) > voters.size());
  }

  private List<NodeId> storingNodes(List<ReplicaId> voters) {
    return partition.replicas().stream()
        .filter(each -> voters.contains(each.id()) && ability(each.id()).stores())
        .map(MappedReplica::node)
        .toList();
  }

  /** Tells whether a working voter lacks a good connection to another working voter. */
  boolean isPoorlyConnected(MappedReplica voter) {
    List<NodeId> nodes = storingNodes(present);
    return nodes.contains(voter.node())
        && nodes.stream().anyMatch(other -> !sight.areConnected(voter.node(), other));
  }

  /** Returns the present voters without one of them. */
  List<ReplicaId> without(ReplicaId voter) {
    return present.stream().filter(each -> !each.equals(voter)).toList();
  }

  /** Returns the proposed voters that do not count towards their majority. */
  private List<ReplicaId> weak(List<ReplicaId> proposed) {
    Ability needed =
        present.stream().map(this::ability).sorted().toList().get((present.size() - 1) / 2);
    return proposed.stream()
        .filter(
            each ->
                isInDoubt(each) || ability(each) == Ability.NONE || ability(each).isBelow(needed))
        .toList();
  }

  /**
   * Until the move is overdue, a replica in doubt keeps its ability, because it may be the better
   * voter in a moment. After that, the leader's experience outweighs what other nodes suspect.
   */
  Ability ability(ReplicaId id) {
    MappedReplica replica = partition.replica(id);
    // A map that is out of date may not know the replica, and its steps are not sent.
    Ability told = replica == null ? Ability.SOUND : Ability.of(partition.id(), replica, sight);
    if (!progress.overdue()) {
      return told;
    } else if (isInDoubt(id)) {
      return Ability.NONE;
    }
    return told == Ability.SUSPECTED ? Ability.SOUND : told;
  }

  /** Tells whether a replica lags, or its node has missed a poll during the move. */
  boolean isInDoubt(ReplicaId id) {
    MappedReplica replica = partition.replica(id);
    return progress.lagging().contains(id)
        || (replica != null
            && partition.move().filter(sight::wasPolledDuring).isPresent()
            && !sight.hasReported(replica.node()));
  }

  private boolean canLead(ReplicaId id) {
    MappedReplica replica = partition.replica(id);
    return ability(id).stores()
        && (replica == null
            || partition.id().equals(ClusterMap.SYSTEM)
            || sight.disk(replica.node()).takesWrites());
  }

  private PlanWait troubles(String prefix, List<ReplicaId> replicas) {
    List<MappedReplica> weak =
        partition.replicas().stream().filter(each -> replicas.contains(each.id())).toList();
    return PlanWait.forNodes(
        prefix + weak.stream().map(this::trouble).collect(Collectors.joining(", and ")),
        weak.stream().map(MappedReplica::node).toList(),
        weak.stream().filter(this::isShortOfRoom).map(MappedReplica::node).toList());
  }

  private boolean isShortOfRoom(MappedReplica replica) {
    return switch (Ability.of(partition.id(), replica, sight)) {
      case SHORT_OF_ROOM -> true;
      case FULL, SLOW ->
          Set.of(DiskVerdict.LOW, DiskVerdict.LOW_AND_SLOW).contains(sight.disk(replica.node()));
      case NONE, SUSPECTED, SOUND -> false;
    };
  }

  private String trouble(MappedReplica replica) {
    NodeId node = replica.node();
    return switch (Ability.of(partition.id(), replica, sight)) {
      case NONE ->
          sight.unsettled(partition.id(), List.of(node)).orElse(node + " has lost its replica");
      case FULL, SLOW -> node + " " + sight.disk(node).text();
      case SHORT_OF_ROOM -> node + " is short of disk space";
      case SUSPECTED -> "some nodes do not reach " + node;
      case SOUND ->
          progress.lagging().contains(replica.id())
              ? "the replica on " + node + " lags"
              : node + " has not told how its disk is";
    };
  }
}
