package org.raftactors.cluster.internal.map.placement;

import static org.raftactors.cluster.internal.map.placement.Occupancy.voters;
import static org.raftactors.cluster.internal.map.system.ReplicaRole.LEARNER;
import static org.raftactors.cluster.internal.map.system.ReplicaRole.VOTER;

import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedNode;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.cluster.internal.map.system.MappedReplica;
import org.raftactors.cluster.internal.map.system.NodeStanding;
import org.raftactors.cluster.internal.map.system.ReplicaRole;

/**
 * Plans the replicas of the system partition: one on each node, of which up to five vote.
 *
 * <p>In a new cluster, the voters are on the nodes with the first five ids. They are spread over
 * zones like the voters of other partitions.
 */
record SystemPlacement(ClusterMap map, Planner.Sight sight, Occupancy nodes) {

  private static final int MOST_SYSTEM_VOTERS = 5;

  Stream<Intent> intents() {
    return map.system().move().isPresent()
        ? Stream.empty()
        : Stream.concat(
            map.nodes().stream().flatMap(node -> replica(node).stream()), voter().stream());
  }

  private Optional<Intent> replica(MappedNode node) {
    MappedReplica replica = map.system().replicaOn(node.id());
    boolean works = sight.isWorking(node.id());
    if (node.standing() == NodeStanding.GONE) {
      // One that is still there has to hear first that it has left.
      return replica == null || sight.isPresent(node.id())
          ? Optional.empty()
          : move(null, LEARNER, replica, node.id() + " has left");
    }
    if (replica != null
        && replica.role() == LEARNER
        && works
        && sight.isLost(ClusterMap.SYSTEM, replica)) {
      return move(node.id(), LEARNER, replica, "its replica on " + node.id() + " is damaged");
    }
    return replica == null && (works || node.standing() == NodeStanding.JOINING)
        ? move(node.id(), LEARNER, null, node.id() + " needs the map")
        : Optional.empty();
  }

  private Optional<Intent> voter() {
    MappedPartition system = map.system();
    if (!nodes.hasMajority(system)) {
      return Optional.empty();
    }
    List<MappedReplica> voters = voters(system);
    List<MappedReplica> unfit =
        voters.stream().filter(voter -> nodes.mustLeave(system, voter)).toList();
    List<NodeId> fit =
        voters.stream().filter(voter -> !unfit.contains(voter)).map(MappedReplica::node).toList();
    Optional<NodeId> next =
        system.replicas().stream()
            .filter(replica -> replica.role() == LEARNER && !sight.isLost(system.id(), replica))
            .map(MappedReplica::node)
            .filter(node -> nodes.nodes().contains(node) && sight.disk(node).stores())
            .min(
                Comparator.comparing((NodeId node) -> sight.room(node) == 0)
                    .thenComparingInt(node -> sight.failures(system.id(), node))
                    .thenComparing(sight::isSuspected)
                    .thenComparingInt(node -> nodes.neighbours(node, fit)));
    int wanted = systemVoters(stayingNodes());
    // Of two voters that do not work, the operator waits for the voter whose node is to leave.
    List<MappedReplica> unwell =
        unfit.stream()
            .filter(voter -> !nodes.isWell(system, voter))
            .sorted(Comparator.comparing(voter -> !nodes.isLeaving(voter.node())))
            .toList();
    if (!unwell.isEmpty()) {
      MappedReplica first = unwell.get(0);
      if (next.isPresent() || voters.size() > wanted) {
        return move(next.orElse(null), VOTER, first, nodes.whyLeaving(system, first));
      }
      return unwell.stream()
          .filter(voter -> nodes.canRenew(system, voter))
          .findFirst()
          .flatMap(voter -> move(voter.node(), VOTER, voter, nodes.whyLeaving(system, voter)))
          .or(() -> withoutSuccessor(unfit));
    }
    // Nodes that are down count for the wanted number. A leave does not wait for them if its voter
    // only makes the number even, since the other voters survive as many failures.
    boolean hasSpareVoter = !unfit.isEmpty() && fit.size() >= 3 && voters.size() % 2 == 0;
    if (fit.size() < wanted && (next.isPresent() || !hasSpareVoter)) {
      return next.flatMap(
              node ->
                  move(
                      node,
                      VOTER,
                      null,
                      "%d of the %d voters that it needs stay".formatted(fit.size(), wanted)))
          .or(() -> withoutSuccessor(unfit));
    }
    return unfit.isEmpty()
        ? offAFullDisk(fit, next, wanted).or(() -> spread(fit, next, wanted))
        : demote(unfit.get(0))
            .map(plain -> plain instanceof Intent.Wait ? offABadDisk().orElse(plain) : plain);
  }

  /** A node cannot leave until a learner can take its voter. */
  private Optional<Intent> withoutSuccessor(List<MappedReplica> unfit) {
    return unfit.stream()
        .filter(voter -> nodes.isLeaving(voter.node()))
        .findFirst()
        .map(
            voter ->
                new Intent.Wait(
                    ClusterMap.SYSTEM,
                    "is to give up its voter on " + voter.node(),
                    nodes.whyLeaving(map.system(), voter),
                    Intent.Obstacle.NO_NODE,
                    "no other node is up to take one"));
  }

  /**
   * A leaving node keeps its voter while the other voters would depend on a bad disk. So the voter
   * on that disk becomes a learner first, if the partition does not need it.
   */
  private Optional<Intent> offABadDisk() {
    if (!canSpareAVoter()) {
      return Optional.empty();
    }
    return voters(map.system()).stream()
        .filter(voter -> sight.disk(voter.node()).isSlow() || !sight.disk(voter.node()).stores())
        .map(MappedReplica::node)
        .flatMap(node -> toLearner(node, node + " " + sight.disk(node).text()).stream())
        .filter(Intent.Step.class::isInstance)
        .findFirst();
  }

  /**
   * Tells whether the system partition can do without a voter on a node that stays. It keeps all
   * its voters for as long as other partitions keep a node from leaving.
   */
  boolean canSpareAVoter() {
    long staying =
        voters(map.system()).stream().filter(each -> !nodes.isLeaving(each.node())).count();
    boolean hasSoundLearner =
        map.system().replicas().stream()
            .anyMatch(
                each ->
                    each.role() == LEARNER
                        && nodes.nodes().contains(each.node())
                        && Ability.of(ClusterMap.SYSTEM, each, sight) == Ability.SOUND);
    return hasSoundLearner
        || (staying > systemVoters(stayingNodes())
            && map.partitions().all().stream()
                .flatMap(each -> each.replicas().stream())
                .noneMatch(each -> nodes.isLeaving(each.node())));
  }

  /** A learner with room becomes a voter, and then the voter on a full disk becomes a learner. */
  private Optional<Intent> offAFullDisk(List<NodeId> voters, Optional<NodeId> next, int wanted) {
    NodeId full = voters.stream().filter(sight::staysFull).findFirst().orElse(null);
    if (full == null) {
      return Optional.empty();
    }
    String reason = full + " has had a full disk for longer than repair-after";
    return voters.size() > wanted
        ? toLearner(full, reason)
        : next.filter(node -> sight.room(node) > 0 && !sight.isSuspected(node))
            .flatMap(node -> move(node, VOTER, null, reason));
  }

  /** A node that is there goes on to learn: else it would hear of no new map. */
  private Optional<Intent> demote(MappedReplica voter) {
    return nodes.keepsMajority(map.system(), voter)
        ? toLearner(voter.node(), nodes.whyLeaving(map.system(), voter))
        : Optional.of(
            nodes.awaitMajority(map.system(), voter, nodes.whyLeaving(map.system(), voter)));
  }

  /** A move that had to wait would keep nodes from joining, so it does not begin. */
  private Optional<Intent> toLearner(NodeId node, String reason) {
    VoterCheck check = VoterCheck.beforeAMove(map.system(), sight);
    return check
        .objection(check.without(Objects.requireNonNull(map.system().replicaOn(node)).id()))
        .map(PlanWait::text)
        .<Intent>map(
            cause ->
                new Intent.Wait(
                    ClusterMap.SYSTEM,
                    "is to give up its voter on " + node,
                    reason,
                    Intent.Obstacle.NO_MAJORITY,
                    cause))
        .or(() -> move(node, LEARNER, null, reason));
  }

  /**
   * A learner in an emptier zone becomes a voter, and then a voter of the fullest zone a learner.
   */
  private Optional<Intent> spread(List<NodeId> voters, Optional<NodeId> next, int wanted) {
    NodeId crowded =
        Collections.max(voters, Comparator.comparingInt(node -> nodes.neighbours(node, voters)));
    int neighbours = nodes.neighbours(crowded, voters);

    if (neighbours == 0 || !nodes.nodes().containsAll(voters)) {
      return Optional.empty();
    }
    String reason =
        "%d of its voters are in zone %s".formatted(neighbours + 1, nodes.zone(crowded));
    return voters.size() > wanted
        ? toLearner(crowded, reason)
        : next.filter(node -> nodes.neighbours(node, voters) < neighbours && sight.room(node) > 0)
            .filter(node -> !sight.isSuspected(node))
            .flatMap(node -> move(node, VOTER, null, reason));
  }

  private Optional<Intent> move(
      @Nullable NodeId to, ReplicaRole role, @Nullable MappedReplica removed, String reason) {
    return Optional.of(nodes.move(map.system(), to, role, removed, reason));
  }

  /** Nodes that are up, without replaced ones: those only wait for their turn to leave. */
  private long stayingNodes() {
    List<MappedNode> up =
        map.nodes().stream().filter(node -> node.standing() == NodeStanding.UP).toList();
    List<NodeId> replaced = up.stream().flatMap(node -> node.replaces().stream()).toList();
    return up.stream().filter(node -> !replaced.contains(node.id())).count();
  }

  /** An odd number: one more would make the loss of as many nodes no easier to bear. */
  private static int systemVoters(long nodes) {
    long most = Math.min(nodes, MOST_SYSTEM_VOTERS);
    return (int) (most % 2 == 0 ? Math.max(1, most - 1) : most);
  }
}
