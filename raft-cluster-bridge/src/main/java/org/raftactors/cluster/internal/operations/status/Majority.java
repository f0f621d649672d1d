package org.raftactors.cluster.internal.operations.status;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.raftactors.PartitionStatus;
import org.raftactors.Role;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.cluster.internal.map.system.MappedReplica;
import org.raftactors.cluster.internal.map.system.ReplicaRole;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.support.monitoring.StuckReplicas;

/**
 * The majority of one partition, judged by the statuses of its replicas. A voter counts if it
 * serves, is in the leader's term, and has applied what was committed when the survey began. One
 * that has not been needed yet counts unless a leader finds it behind. A voter whose disk stores no
 * writes does not count.
 *
 * <p>The remedy for stuck state machines or full disks often needs a restart. So if they alone
 * leave no such majority, nodes may stop as long as the partition keeps what it can still do.
 *
 * @param statuses of the replicas that have answered
 * @param committed the highest commit index among their first answers
 * @param doubtful nodes whose store may lack its last write
 * @param disks the room of the nodes; enough on those that are not named
 * @param stopping nodes that have begun to stop
 */
record Majority(
    MappedPartition partition,
    Map<ReplicaId, PartitionStatus> statuses,
    long committed,
    Set<NodeId> doubtful,
    Map<NodeId, DiskRoom> disks,
    Set<NodeId> stopping) {

  /** Judges by the first answers. */
  static Majority of(MappedPartition partition, List<PartitionStatus> answers) {
    long committed = answers.stream().mapToLong(PartitionStatus::commitIndex).max().orElse(0);
    return new Majority(partition, Map.of(), committed, Set.of(), Map.of(), Set.of()).with(answers);
  }

  /** Judges by later answers instead, but against the same index. */
  Majority with(List<PartitionStatus> answers) {
    Map<ReplicaId, PartitionStatus> later = new HashMap<>();
    answers.forEach(status -> later.put(status.replica(), status));
    return new Majority(partition, later, committed, doubtful, disks, stopping);
  }

  /** Leaves out deferred replicas on some nodes: they would vote only while all others are up. */
  Majority doubting(Set<NodeId> nodes) {
    return new Majority(partition, statuses, committed, nodes, disks, stopping);
  }

  /** Takes the room on the disks of the nodes into account. */
  Majority withDisks(Map<NodeId, DiskRoom> room) {
    return new Majority(partition, statuses, committed, doubtful, room, stopping);
  }

  /** Leaves out the voters on nodes that have begun to stop, although they may still serve. */
  Majority withStopping(Set<NodeId> nodes) {
    return new Majority(partition, statuses, committed, doubtful, disks, nodes);
  }

  /** Tells whether a replica is behind, as any is for a moment under load or after its start. */
  boolean isCatchingUp() {
    return statuses.values().stream()
        .anyMatch(
            each ->
                switch (each.state()) {
                  case RUNNING -> each.appliedIndex() < committed || !each.caughtUp();
                  case RESTORING -> !each.deferred();
                  case RESTARTING, FAILED -> false;
                });
  }

  /** The node of the leader. */
  Optional<NodeId> leaderNode() {
    return leader().map(status -> partition.replica(status.replica())).map(MappedReplica::node);
  }

  private Optional<PartitionStatus> leader() {
    return statuses.values().stream()
        .filter(status -> status.role() == Role.LEADER && status.leaderPublished())
        .max(Comparator.comparingLong(PartitionStatus::term));
  }

  /**
   * Tells whether a replica is stuck, and the voters that may serve are no majority.
   *
   * @param isDown true for a node that is known to be down. Any other silent voter may serve.
   */
  boolean isCrippled(Predicate<NodeId> isDown) {
    Predicate<ReplicaId> mayServe =
        voter -> {
          PartitionStatus status = statuses.get(voter);
          return status != null
              ? Health.problem(status).isEmpty()
              : partition.replica(voter) == null || !isDown.test(nodeOf(voter));
        };
    return statuses.values().stream().anyMatch(Majority::isStuck)
        && quorums()
            .anyMatch(voters -> 2 * voters.stream().filter(mayServe).count() <= voters.size());
  }

  /** Tells whether each replica on a node that is heard has answered that it knows no leader. */
  boolean isLeaderless(Predicate<NodeId> isHeard) {
    return statuses.values().stream().allMatch(each -> each.leader().isEmpty())
        && partition.replicas().stream()
            .allMatch(each -> statuses.containsKey(each.id()) || !isHeard.test(each.node()));
  }

  private static boolean hasFailed(PartitionStatus status) {
    return status.state() == PartitionStatus.State.FAILED && !status.removed();
  }

  private static boolean isStuck(PartitionStatus status) {
    return hasFailed(status) || StuckReplicas.byItsApplication(status);
  }

  private long count(List<ReplicaId> replicas, Predicate<PartitionStatus> test) {
    return replicas.stream().map(statuses::get).filter(Objects::nonNull).filter(test).count();
  }

  /** Returns the sets of voters that each need a majority. A failed replica does not know them. */
  private Stream<List<ReplicaId>> quorums() {
    return statuses.values().stream()
        .filter(each -> each.term() > 0 && each.commitIndex() >= partition.settledIndex())
        .filter(each -> !each.voters().isEmpty())
        .max(Comparator.comparingLong(PartitionStatus::membersIndex))
        .map(newest -> Stream.concat(Stream.of(newest.voters()), newest.outgoing().stream()))
        .orElseGet(() -> Stream.of(plannedVoters()));
  }

  /** Tells whether only failed replicas would stop, or the partition is down until a restart. */
  private boolean hasNothingToLose(Set<NodeId> without) {
    List<ReplicaId> leaving =
        partition.replicas().stream()
            .filter(each -> without.contains(each.node()))
            .map(MappedReplica::id)
            .toList();
    return (!leaving.isEmpty() && count(leaving, Majority::hasFailed) == leaving.size())
        || quorums().anyMatch(voters -> 2 * count(voters, Majority::hasFailed) >= voters.size())
        || quorums().allMatch(voters -> count(voters, Majority::isStuck) == voters.size());
  }

  /** The reason why the partition cannot do without some nodes; empty if it can. */
  Optional<String> problem(Set<NodeId> without) {
    PartitionStatus leader = leader().orElse(null);
    if (!without.isEmpty() && hasNothingToLose(without)) {
      return Optional.empty();
    } else if (!statuses.isEmpty()
        && statuses.values().stream().allMatch(PartitionStatus::deferred)) {
      return shortage("voters", plannedVoters(), null, without);
    } else if (leader == null) {
      List<NodeId> silent =
          partition.replicas().stream()
              .filter(replica -> !statuses.containsKey(replica.id()))
              .map(MappedReplica::node)
              .toList();
      return Optional.of(
          partition.id()
              + " has no leader"
              + (silent.isEmpty() ? "" : ": no answer from " + silent));
    }
    return shortage("voters", leader.voters(), leader, without)
        .or(
            () ->
                leader.outgoing().flatMap(old -> shortage("outgoing voters", old, leader, without)))
        .or(() -> shortageAfterMove(leader, without));
  }

  /** A status names the committed voters. Those of an open move may count already, or soon will. */
  private Optional<String> shortageAfterMove(PartitionStatus leader, Set<NodeId> without) {
    if ((without.isEmpty() && stopping.isEmpty()) || partition.move().isEmpty()) {
      return Optional.empty();
    }
    return shortage("planned voters", plannedVoters(), leader, without);
  }

  private List<ReplicaId> plannedVoters() {
    return partition.replicas().stream()
        .filter(replica -> replica.role() == ReplicaRole.VOTER)
        .map(MappedReplica::id)
        .toList();
  }

  private Optional<String> shortage(
      String kind, List<ReplicaId> voters, @Nullable PartitionStatus leader, Set<NodeId> without) {
    List<String> missing = new ArrayList<>();
    List<ReplicaId> counted = new ArrayList<>();
    boolean countsStuck =
        !without.isEmpty() && 2 * count(voters, Majority::isStuck) >= voters.size();
    boolean ignoresRoom = !without.isEmpty() && haveNoRoom(voters);
    for (ReplicaId voter : voters) {
      absence(voter, leader, without, countsStuck)
          .or(
              () ->
                  ignoresRoom && isFull(voter)
                      ? Optional.empty()
                      : lackOfRoom(nodeOf(voter), without))
          .ifPresentOrElse(missing::add, () -> counted.add(voter));
    }
    int needed = voters.size() / 2 + 1;
    int left = counted.size();
    counted.removeIf(voter -> isStuck(Objects.requireNonNull(statuses.get(voter))));
    if (left >= needed && counted.isEmpty()) {
      return Optional.of(
          partition.id()
              + " needs a voter whose state machine works: "
              + String.join(", ", missing));
    }
    return left >= needed
        ? lackOfWriter(counted.stream().map(this::nodeOf).toList()).filter(any -> !ignoresRoom)
        : Optional.of(
            "%s needs %d of its %d %s and has %d: %s"
                .formatted(
                    partition.id(), needed, voters.size(), kind, left, String.join(", ", missing)));
  }

  /** Tells whether the disks of the voters keep the partition from taking writes already. */
  private boolean haveNoRoom(List<ReplicaId> voters) {
    if (voters.stream().anyMatch(each -> partition.replica(each) == null)) {
      return false;
    }
    List<NodeId> storing = voters.stream().filter(each -> !isFull(each)).map(this::nodeOf).toList();
    return 2 * storing.size() <= voters.size() || lackOfWriter(storing).isPresent();
  }

  private boolean isFull(ReplicaId voter) {
    return disks.get(nodeOf(voter)) == DiskRoom.NONE;
  }

  private NodeId nodeOf(ReplicaId voter) {
    return Objects.requireNonNull(partition.replica(voter)).node();
  }

  /** Only the permission to stop a node needs proof that the other disks have room. */
  private Optional<String> lackOfRoom(NodeId node, Set<NodeId> without) {
    DiskRoom room = disks.get(node);
    if (room == DiskRoom.NONE) {
      return Optional.of(node + " has a full disk and stores no writes");
    } else if (room == DiskRoom.UNUSABLE) {
      return Optional.of(node + " cannot use its store");
    }
    return room == DiskRoom.UNTOLD && !without.isEmpty()
        ? Optional.of(node + " has not told whether its disk has room")
        : Optional.empty();
  }

  /** A majority takes no writes unless one of its voters has the room to lead. */
  private Optional<String> lackOfWriter(List<NodeId> voters) {
    return !partition.id().equals(ClusterMap.SYSTEM)
            && voters.stream().allMatch(node -> disks.get(node) == DiskRoom.LOW)
        ? Optional.of(
            "%s has no voter that can take writes as its leader: less than min-free-disk is free on %s"
                .formatted(partition.id(), voters))
        : Optional.empty();
  }

  /** The reason why a voter does not count; empty if it does. */
  private Optional<String> absence(
      ReplicaId voter, @Nullable PartitionStatus leader, Set<NodeId> without, boolean countsStuck) {
    MappedReplica replica = partition.replica(voter);
    if (replica == null) {
      return Optional.of("the node of replica " + voter + " is not known here");
    }
    NodeId node = replica.node();
    PartitionStatus status = statuses.get(voter);
    if (without.contains(node)) {
      return Optional.of(node + " is to stop");
    } else if (stopping.contains(node)) {
      return Optional.of(node + " is stopping");
    } else if (status == null) {
      return Optional.of(node + " does not answer");
    } else if (status.deferred() && doubtful.contains(node)) {
      return Optional.of(node + " may lack its last write, and has not caught up yet");
    } else if (leader == null || status.deferred()) {
      boolean lags =
          leader != null
              && leader.peers().stream()
                  .noneMatch(
                      peer -> peer.replica().equals(voter) && peer.matchIndex() >= committed);
      return lags ? Optional.of(node + " is catching up") : Optional.empty();
    } else if (countsStuck
        && isStuck(status)
        && status.term() == leader.term()
        && status.leader().isPresent()
        && status.durableIndex() >= committed) {
      return Optional.empty(); // It applies nothing, but it votes and acknowledges.
    } else if (status.state() != PartitionStatus.State.RUNNING) {
      return Optional.of(node + " is " + status.state());
    } else if (!status.detail().isEmpty()) {
      return Optional.of(node + " does not serve (" + status.detail() + ")");
    } else if (status.term() != leader.term() || status.leader().isEmpty()) {
      return Optional.of(node + " does not follow the leader");
    } else if (!status.caughtUp() || status.appliedIndex() < committed) {
      return Optional.of(node + " is catching up");
    }
    return Optional.empty();
  }
}
