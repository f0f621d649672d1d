package org.raftactors.cluster.internal.map.placement;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.raftactors.PartitionId;
import org.raftactors.PartitionStatus;
import org.raftactors.Role;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedNode;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.cluster.internal.map.system.MappedReplica;
import org.raftactors.cluster.internal.map.system.NodeStanding;
import org.raftactors.cluster.internal.map.system.ReplicaRole;
import org.raftactors.cluster.internal.map.system.SystemCommand;
import org.raftactors.core.membership.ReplicaId;

/**
 * The next step of an open move. It follows from what the map wants, what the partition's log has
 * committed, and what is seen of the nodes. Whoever decides on it needs no durable memory, and may
 * decide twice. Each change of the voters passes the {@link VoterCheck}.
 *
 * <p>A new replica learns first, and then takes the place of the old one in a single change. The
 * map hears of the outcome last, and only then does the old replica end. One that was a member and
 * is none any more never returns, so a move whose new replica has gone that way is given up.
 *
 * <p>A map that is out of date removes no member that it does not know. But it would give members
 * their former roles again, so a {@link Change} is sent only if its move {@link #isStillOpen}.
 */
public sealed interface MoveStep {

  /** Nothing can be done now. */
  record Wait(PlanWait cause) implements MoveStep {

    /** The voters that stay must first tell how their disks are. */
    public static final Wait FOR_REPORTS = new Wait("the nodes are asked about their disks");

    public Wait(String reason) {
      this(PlanWait.of(reason));
    }

    public String reason() {
      return cause.text();
    }
  }

  /**
   * The partition's leader is to change the members.
   *
   * @param expectedIndex of the present ones
   * @param voters from then on
   * @param learners from then on
   */
  record Change(long expectedIndex, List<ReplicaId> voters, List<ReplicaId> learners)
      implements MoveStep {}

  /**
   * The map is to take over the members, which ends the move.
   *
   * @param index of these members
   * @param voters that are committed
   * @param learners that are committed
   * @param lastReplica the highest id that the log has ever had
   */
  record Settle(long index, List<ReplicaId> voters, List<ReplicaId> learners, long lastReplica)
      implements MoveStep {

    /**
     * The command for the map. It states a fact of the partition's log, which is true for every
     * map.
     *
     * @param expected version of the map
     * @param partition that has these members
     */
    public SystemCommand.Settled command(long expected, PartitionId partition) {
      return new SystemCommand.Settled(expected, partition, index, voters, learners, lastReplica);
    }
  }

  /**
   * Decides on the next step.
   *
   * @param map any version
   * @param partition with an open move there
   * @param status of a replica that leads the partition, or led it
   * @param sight tells which replicas are not waited for any longer
   */
  static MoveStep next(
      ClusterMap map, MappedPartition partition, PartitionStatus status, Planner.Sight sight) {
    if (status.role() != Role.LEADER) {
      return new Wait("replica " + status.replica() + " does not lead");
    } else if (status.outgoing().isPresent()) {
      return new Wait("its voters are being replaced");
    } else if (status.lastReplica() == 0) {
      return new Wait("its leader runs a release that cannot change members: upgrade its node");
    }
    MappedReplica joining = null;
    for (MappedReplica replica : partition.replicas()) {
      if (replica.role() != ReplicaRole.LEAVING && !isMember(status, replica.id())) {
        if (replica.id().value() <= status.lastReplica()) {
          return settle(status);
        }
        joining = replica;
      }
    }
    return joining == null ? exchange(map, partition, status, sight) : add(status, joining.id());
  }

  /**
   * Decides on the next step that gives a move up: its new voter is taken out while it still
   * learns. The step races with those of {@link #next}, and the leader takes only the first.
   *
   * @param partition with an open move
   * @param status of a replica that leads the partition, or led it
   * @return a {@link Settle} once the move is given up; empty if it brings no new voter, or that
   *     replica votes already
   */
  static Optional<MoveStep> cancel(MappedPartition partition, PartitionStatus status) {
    return Occupancy.voters(partition).stream()
        .map(MappedReplica::id)
        .filter(voter -> !status.voters().contains(voter))
        .findFirst()
        .map(
            newcomer -> {
              if (status.learners().contains(newcomer)) {
                return without(status, newcomer);
              }
              // The map forgets a replica only after the log has had it, and has let it go.
              return newcomer.value() > status.lastReplica()
                  ? add(status, newcomer)
                  : settle(status);
            });
  }

  /**
   * Tells whether a {@link Change} may be sent. If its move ends later, the members have changed,
   * and the leader refuses it by its index.
   *
   * @param present a map that was the newest one at some time after the leader told its status
   * @param partition as it was when the step was decided
   */
  static boolean isStillOpen(ClusterMap present, MappedPartition partition) {
    MappedPartition now = present.partition(partition.id());
    return now != null && now.move().equals(partition.move());
  }

  private static boolean isMember(PartitionStatus status, ReplicaId replica) {
    return status.voters().contains(replica) || status.learners().contains(replica);
  }

  private static MoveStep settle(PartitionStatus status) {
    return new Settle(
        status.membersIndex(), status.voters(), status.learners(), status.lastReplica());
  }

  private static MoveStep add(PartitionStatus status, ReplicaId joining) {
    List<ReplicaId> learners = new ArrayList<>(status.learners());
    learners.add(joining);
    return new Change(status.membersIndex(), status.voters(), learners);
  }

  /** Gives all members the roles that the map wants, or takes a new one out that cannot come. */
  private static MoveStep exchange(
      ClusterMap map, MappedPartition partition, PartitionStatus status, Planner.Sight sight) {
    MoveProgress progress = sight.progress(partition, status);
    List<ReplicaId> voters = new ArrayList<>();
    List<ReplicaId> learners = new ArrayList<>();
    for (ReplicaId voter : status.voters()) {
      place(voter, role(partition, voter, ReplicaRole.VOTER), voters, learners);
    }
    for (ReplicaId learner : status.learners()) {
      MappedReplica wanted = partition.replica(learner);
      if (wanted != null
          && wanted.role() == ReplicaRole.VOTER
          && (isLeaving(map, wanted) || isInVain(partition, wanted, sight, progress))) {
        return without(status, learner);
      } else if (wanted != null && holdsUpAJoiner(map, partition, wanted, sight, progress)) {
        return without(status, learner);
      }
      place(learner, role(partition, learner, ReplicaRole.LEARNER), voters, learners);
    }
    if (voters.isEmpty()) {
      return new Wait("it would be left without a voter");
    }
    voters.sort(null);
    learners.sort(null);
    if (!voters.equals(status.voters())) {
      // No entry of the partition tries the disks before a removal, so the nodes are asked.
      boolean onlyRemoves = status.voters().containsAll(voters);
      if (onlyRemoves && !partition.move().stream().allMatch(sight::wasPolledDuring)) {
        return Wait.FOR_REPORTS;
      }
      VoterCheck check = new VoterCheck(partition, status.voters(), sight, progress);
      Optional<PlanWait> objection = check.objection(voters);
      if (objection.isPresent()) {
        Optional<ReplicaId> lost = onlyRemoves ? writtenOff(map, check) : Optional.empty();
        if (lost.isPresent()) {
          return without(status, lost.get());
        }
        return new Wait(objection.get());
      } else if (needsAPredecessor(check, status)) {
        return new Wait("too few of its other voters can store the change");
      }
    }
    return voters.equals(status.voters()) && learners.equals(status.learners())
        ? settle(status)
        : new Change(status.membersIndex(), voters, learners);
  }

  /**
   * A joint configuration also needs a majority of the present voters, and a predecessor does not
   * run beside its successor. A full disk stores a configuration only if it lacks no command.
   */
  private static boolean needsAPredecessor(VoterCheck check, PartitionStatus leader) {
    MappedPartition partition = check.partition();
    Set<ReplicaId> incomplete = MoveProgress.lacking(leader, leader.lastIndex());
    List<ReplicaId> others =
        partition.replicas().stream()
            .filter(each -> !partition.hasSuccessor(each))
            .map(MappedReplica::id)
            .filter(leader.voters()::contains)
            .toList();
    long storing =
        others.stream()
            .filter(
                each ->
                    check.ability(each).stores()
                        || (check.ability(each) == Ability.FULL && !incomplete.contains(each)))
            .count();
    return partition.replicas().stream().anyMatch(partition::hasSuccessor)
        && 2 * storing <= leader.voters().size();
  }

  private static boolean emptiesALeavingNode(ClusterMap map, MappedPartition partition) {
    return partition.replicas().stream()
        .anyMatch(each -> each.role() != ReplicaRole.VOTER && isLeaving(map, each));
  }

  /** Takes out a member that the map wants to keep, which gives the move up. */
  private static Change without(PartitionStatus status, ReplicaId member) {
    return new Change(
        status.membersIndex(),
        status.voters().stream().filter(each -> !each.equals(member)).toList(),
        status.learners().stream().filter(each -> !each.equals(member)).toList());
  }

  /** Tells whether a new voter cannot come, or its move keeps the repair of another waiting. */
  private static boolean isInVain(
      MappedPartition partition,
      MappedReplica newcomer,
      Planner.Sight sight,
      MoveProgress progress) {
    PartitionId id = partition.id();
    boolean replacesWorkingReplica =
        partition.replicas().stream()
            .filter(each -> !partition.hasSuccessor(each))
            .anyMatch(each -> each.role() == ReplicaRole.LEAVING && sight.works(id, each));
    return sight.isLost(id, newcomer)
        || progress.overdue()
        || (progress.stalled()
            && !sight.disk(newcomer.node()).stores()
            && !sight.hangsBriefly(newcomer.node()))
        || sight.lacks(id, newcomer.node())
        || hasRunOutOfRoom(partition, newcomer, sight)
        || (replacesWorkingReplica
            && Occupancy.voters(partition).stream().anyMatch(voter -> sight.isLost(id, voter)));
  }

  /**
   * Tells whether a node cannot join because the system partition waits for a new voter that is
   * unlikely to catch up soon. A joining node needs a replica of that partition, and a partition
   * takes part in only one move at a time.
   */
  private static boolean holdsUpAJoiner(
      ClusterMap map,
      MappedPartition partition,
      MappedReplica newcomer,
      Planner.Sight sight,
      MoveProgress progress) {
    return partition.id().equals(ClusterMap.SYSTEM)
        && newcomer.role() == ReplicaRole.VOTER
        && (!sight.works(partition.id(), newcomer)
            || sight.room(newcomer.node()) == 0
            || progress.stalled())
        && map.nodes().stream()
            .anyMatch(
                node ->
                    node.standing() == NodeStanding.JOINING
                        && partition.replicaOn(node.id()) == null);
  }

  /**
   * Finds the way out of a move that only takes a voter away, if the remaining voters fail the
   * check. The map ends a move only when the members have changed. So the weakest voter goes in
   * place of the chosen voter, provided that the rest passes the check. The partition then has as
   * many voters as the move wanted.
   */
  private static Optional<ReplicaId> writtenOff(ClusterMap map, VoterCheck check) {
    return Occupancy.voters(check.partition()).stream()
        .filter(voter -> check.present().contains(voter.id()) && isNotAwaited(map, check, voter))
        .map(MappedReplica::id)
        .filter(voter -> check.objection(check.without(voter)).isEmpty())
        .min(Comparator.comparing(check::ability));
  }

  /**
   * A silent or lagging voter gets time to return, but a voter with a bad disk or network does not.
   * A node that leaves keeps its voter then, so it waits unless that voter can go in a later move.
   */
  private static boolean isNotAwaited(ClusterMap map, VoterCheck check, MappedReplica voter) {
    Planner.Sight sight = check.sight();
    Ability ability = check.ability(voter.id());
    boolean hasBadDisk =
        ability == Ability.NONE
            ? sight.disk(voter.node()).isBroken()
            : ability.isBelow(Ability.SUSPECTED);
    return sight.isLost(check.partition().id(), voter)
        || isLeaving(map, voter)
        || isReplaced(map, voter)
        || (check.progress().overdue() && !ability.stores())
        || ((hasBadDisk || check.isPoorlyConnected(voter))
            && (!emptiesALeavingNode(map, check.partition()) || canSpareAVoter(map, check)));
  }

  /** Tells whether a further voter can be removed after this move, or can move to a sound node. */
  private static boolean canSpareAVoter(ClusterMap map, VoterCheck check) {
    MappedPartition partition = check.partition();
    Occupancy nodes = new Occupancy(map, check.sight());
    if (partition.id().equals(ClusterMap.SYSTEM)) {
      return new SystemPlacement(map, check.sight(), nodes).canSpareAVoter();
    }
    return check.present().size() - 1 > map.factorOf(partition)
        || nodes.without(partition).stream()
            .anyMatch(node -> !check.sight().isSuspected(node) && nodes.hasRoom(node, partition));
  }

  private static boolean hasRunOutOfRoom(
      MappedPartition partition, MappedReplica replica, Planner.Sight sight) {
    return partition.move().filter(move -> sight.hasRunOutOfRoom(move, replica.node())).isPresent();
  }

  private static boolean isReplaced(ClusterMap map, MappedReplica replica) {
    return map.nodes().stream()
        .anyMatch(
            node ->
                node.standing() != NodeStanding.GONE
                    && node.replaces().equals(Optional.of(replica.node())));
  }

  private static ReplicaRole role(
      MappedPartition partition, ReplicaId member, ReplicaRole present) {
    MappedReplica wanted = partition.replica(member);
    return wanted == null ? present : wanted.role();
  }

  private static void place(
      ReplicaId member, ReplicaRole role, List<ReplicaId> voters, List<ReplicaId> learners) {
    if (role == ReplicaRole.VOTER) {
      voters.add(member);
    } else if (role == ReplicaRole.LEARNER) {
      learners.add(member);
    }
  }

  private static boolean isLeaving(ClusterMap map, MappedReplica replica) {
    MappedNode node = map.node(replica.node());
    return node == null
        || node.standing() == NodeStanding.LEAVING
        || node.standing() == NodeStanding.GONE;
  }
}
