package org.raftactors.cluster.placement;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.raftactors.PartitionId;
import org.raftactors.PartitionStatus;
import org.raftactors.cluster.system.ClusterMap;
import org.raftactors.cluster.system.MappedNode;
import org.raftactors.cluster.system.MappedPartition;
import org.raftactors.cluster.system.MappedReplica;
import org.raftactors.cluster.system.NodeStanding;
import org.raftactors.cluster.system.ReplicaRole;
import org.raftactors.cluster.system.SystemCommand;
import org.raftactors.core.Role;
import org.raftactors.core.membership.ReplicaId;

/**
 * The next step of an open move. It depends on nothing but what the map wants and what the
 * partition's log has committed, so whoever decides on it needs no memory, and may decide twice.
 *
 * <p>A new replica learns first, and then takes the place of the old one in a single change. The
 * map hears of the outcome last, and only then does the old replica end. One that was a member and
 * is none any more never returns, so a move whose new replica has gone that way is given up.
 *
 * <p>A map that is out of date removes no member that it does not know. But it would give members
 * their former roles again, so a {@link Change} is sent only if its move {@link #isStillOpen}.
 */
public sealed interface MoveStep {

  /**
   * Nothing can be done now.
   *
   * @param reason in words
   */
  record Wait(String reason) implements MoveStep {

    /** The voters that stay must first tell whether their disks have room. */
    public static final Wait FOR_REPORTS = new Wait("the nodes are asked for their disk space");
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
    List<ReplicaId> voters = new ArrayList<>();
    List<ReplicaId> learners = new ArrayList<>();
    for (ReplicaId voter : status.voters()) {
      place(voter, role(partition, voter, ReplicaRole.VOTER), voters, learners);
    }
    for (ReplicaId learner : status.learners()) {
      MappedReplica wanted = partition.replica(learner);
      if (wanted != null
          && wanted.role() == ReplicaRole.VOTER
          && (isLeaving(map, wanted) || isInVain(partition, wanted, sight))) {
        return without(status, learner);
      } else if (wanted != null && holdsUpAJoiner(map, partition, wanted, sight)) {
        return without(status, learner);
      }
      place(learner, role(partition, learner, ReplicaRole.LEARNER), voters, learners);
    }
    if (voters.isEmpty()) {
      return new Wait("it would be left without a voter");
    }
    List<MappedReplica> failing =
        Occupancy.voters(partition).stream()
            .filter(voter -> !sight.works(partition.id(), voter))
            .toList();
    List<MappedReplica> missed = unreached(map, partition, status, sight).orElse(failing);
    if (voters.size() < status.voters().size() && 2 * missed.size() >= voters.size()) {
      Optional<ReplicaId> lost =
          writtenOff(map, partition, missed, sight).filter(status.voters()::contains);
      if (lost.isPresent()) {
        return without(status, lost.get());
      } else if (2 * failing.size() >= voters.size()) {
        // A new leader takes every follower for alive at first, and would accept the change.
        return new Wait("too few of the voters that stay work");
      } else if (2 * mayStoreNothing(partition, missed, sight) >= voters.size()) {
        // The leader would begin the change, and could commit nothing until there is room.
        return new Wait("a voter that stays lags, and is not known to have room on its disk");
      }
    }
    if (voters.size() < status.voters().size() && !partition.id().equals(ClusterMap.SYSTEM)) {
      if (!partition.move().stream().allMatch(sight::wasPolledDuring)) {
        return Wait.FOR_REPORTS;
      } else if (isNeededForItsRoom(partition, voters.size(), sight)) {
        return new Wait("too few of the voters that stay have room on their disks");
      } else if (isNeededForItsSpeed(partition, status, voters, sight)) {
        return insteadOfASlowVoter(map, partition, status, sight);
      }
    }
    voters.sort(null);
    learners.sort(null);
    return voters.equals(status.voters()) && learners.equals(status.learners())
        ? settle(status)
        : new Change(status.membersIndex(), voters, learners);
  }

  /**
   * Lists the wanted voters that the leader may be unable to count on. A node can be heard although
   * it receives or stores nothing. The result is empty if the voter that the move takes away does
   * not keep up either, because that voter could not take the place of another voter.
   */
  private static Optional<List<MappedReplica>> unreached(
      ClusterMap map, MappedPartition partition, PartitionStatus status, Planner.Sight sight) {
    Predicate<MappedReplica> keepsUp =
        replica ->
            sight.works(partition.id(), replica)
                && status.peers().stream()
                    .filter(peer -> peer.replica().equals(replica.id()))
                    .allMatch(peer -> peer.matchIndex() >= status.commitIndex());
    List<MappedReplica> substitutes =
        partition.replicas().stream()
            .filter(each -> each.role() != ReplicaRole.VOTER && status.voters().contains(each.id()))
            .filter(keepsUp)
            .toList();
    // A voter with a full disk keeps up for as long as nobody writes. A substitute without room is
    // no better, but a leaving node can wait, and may lack room only for its snapshots.
    boolean isRoomDecisive =
        substitutes.stream().anyMatch(each -> sight.room(each.node()) > 0 || isLeaving(map, each));
    Predicate<MappedReplica> isMissed =
        voter ->
            !keepsUp.test(voter)
                || sight.isSuspected(voter.node())
                || (isRoomDecisive && hasRunOutOfRoom(partition, voter, sight));
    return substitutes.isEmpty()
        ? Optional.empty()
        : Optional.of(Occupancy.voters(partition).stream().filter(isMissed).toList());
  }

  /**
   * Tells whether the voter that the move takes away has room, while the voters that stay have no
   * majority with room. That voter may lag at present, but can take the place of a voter with a
   * full disk when it has caught up.
   */
  private static boolean isNeededForItsRoom(
      MappedPartition partition, int staying, Planner.Sight sight) {
    long full =
        Occupancy.voters(partition).stream()
            .filter(each -> sight.room(each.node()) == 0 && hasRunOutOfRoom(partition, each, sight))
            .count();
    return 2 * full >= staying
        && partition.replicas().stream()
            .filter(each -> each.role() == ReplicaRole.LEAVING)
            .anyMatch(each -> sight.works(partition.id(), each) && sight.room(each.node()) > 0);
  }

  /**
   * Tells whether the present voters have a working majority without a slow disk, while the voters
   * that stay would depend on a slow disk.
   */
  private static boolean isNeededForItsSpeed(
      MappedPartition partition,
      PartitionStatus status,
      List<ReplicaId> staying,
      Planner.Sight sight) {
    List<ReplicaId> working = new ArrayList<>();
    List<ReplicaId> prompt = new ArrayList<>();
    for (MappedReplica replica : partition.replicas()) {
      if (sight.works(partition.id(), replica)) {
        working.add(replica.id());
        if (!sight.hasSlowDisk(replica.node())) {
          prompt.add(replica.id());
        }
      }
    }
    return isMajority(prompt, status.voters())
        && isMajority(working, staying)
        && !isMajority(prompt, staying);
  }

  /** Removes a voter with a slow disk in place of the chosen voter, if that voter can stay. */
  private static MoveStep insteadOfASlowVoter(
      ClusterMap map, MappedPartition partition, PartitionStatus status, Planner.Sight sight) {
    return Occupancy.voters(partition).stream()
        .filter(voter -> sight.hasSlowDisk(voter.node()) && status.voters().contains(voter.id()))
        .filter(voter -> !emptiesALeavingNode(map, partition))
        .<MoveStep>map(voter -> without(status, voter.id()))
        .findFirst()
        .orElse(new Wait("too many of the voters that stay have slow disks"));
  }

  private static boolean emptiesALeavingNode(ClusterMap map, MappedPartition partition) {
    return partition.replicas().stream()
        .anyMatch(each -> each.role() != ReplicaRole.VOTER && isLeaving(map, each));
  }

  private static boolean isMajority(List<ReplicaId> some, List<ReplicaId> voters) {
    return 2 * voters.stream().filter(some::contains).count() > voters.size();
  }

  /** Counts the lagging voters that do not work, or have not reported room during the move. */
  private static long mayStoreNothing(
      MappedPartition partition, List<MappedReplica> lagging, Planner.Sight sight) {
    boolean isPolled = partition.move().stream().allMatch(sight::wasPolledDuring);
    return lagging.stream()
        .filter(
            each -> !isPolled || sight.room(each.node()) == 0 || !sight.works(partition.id(), each))
        .count();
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
      MappedPartition partition, MappedReplica newcomer, Planner.Sight sight) {
    PartitionId id = partition.id();
    boolean replacesWorkingReplica =
        partition.replicas().stream()
            .anyMatch(each -> each.role() == ReplicaRole.LEAVING && sight.works(id, each));
    return sight.isLost(id, newcomer)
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
      ClusterMap map, MappedPartition partition, MappedReplica newcomer, Planner.Sight sight) {
    return partition.id().equals(ClusterMap.SYSTEM)
        && newcomer.role() == ReplicaRole.VOTER
        && (!sight.works(partition.id(), newcomer) || sight.room(newcomer.node()) == 0)
        && map.nodes().stream()
            .anyMatch(
                node ->
                    node.standing() == NodeStanding.JOINING
                        && partition.replicaOn(node.id()) == null);
  }

  /**
   * Finds the way out of a move that only takes a voter away, if the remaining voters are no
   * working majority. Such a change could never be committed, and the map ends a move only when the
   * members have changed. So a voter that is lost or has no room, or that an operator has written
   * off, goes in place of the working one. The partition then has as many voters as the move
   * wanted.
   */
  private static Optional<ReplicaId> writtenOff(
      ClusterMap map, MappedPartition partition, List<MappedReplica> failing, Planner.Sight sight) {
    return failing.stream()
        .filter(
            voter ->
                sight.isLost(partition.id(), voter)
                    || isLeaving(map, voter)
                    || isReplaced(map, voter)
                    || goesForLackOfRoom(map, partition, voter, sight))
        .map(MappedReplica::id)
        .findFirst();
  }

  /** A node that leaves could not move its voter to a node without room, so it has precedence. */
  private static boolean goesForLackOfRoom(
      ClusterMap map, MappedPartition partition, MappedReplica voter, Planner.Sight sight) {
    return hasRunOutOfRoom(partition, voter, sight) && !emptiesALeavingNode(map, partition);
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
