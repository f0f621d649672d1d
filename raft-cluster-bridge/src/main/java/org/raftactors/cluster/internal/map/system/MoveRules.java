package org.raftactors.cluster.internal.map.system;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.raftactors.cluster.internal.map.system.SystemAnswer.Reason;
import org.raftactors.cluster.internal.map.system.SystemCommand.Assign;
import org.raftactors.cluster.internal.map.system.SystemCommand.NewReplica;
import org.raftactors.cluster.internal.map.system.SystemCommand.Settled;
import org.raftactors.core.membership.ReplicaId;

/**
 * Decides on commands that move replicas. The map says which members a partition is to have; its
 * own log says which it has, and is believed.
 */
final class MoveRules {

  private MoveRules() {}

  static Decision assign(ClusterMap map, Assign command) {
    MappedPartition known = map.partition(command.partition());
    if (known == null) {
      return PartitionRules.unknown(map, command.partition());
    } else if (known.isBusy()) {
      return PartitionRules.busy(map, known);
    }
    String problem = problem(map, known, command);
    if (!problem.isEmpty()) {
      return Decision.refused(map, Reason.INVALID, known.id() + ": " + problem);
    }
    Optional<ReplicaId> present = command.add().flatMap(added -> recast(known, command, added));
    List<MappedReplica> replicas = new ArrayList<>();
    for (MappedReplica replica : known.replicas()) {
      if (command.remove().equals(Optional.of(replica.id()))) {
        replicas.add(replica.as(ReplicaRole.LEAVING));
      } else {
        boolean changes = present.equals(Optional.of(replica.id()));
        replicas.add(changes ? replica.as(command.add().orElseThrow().role()) : replica);
      }
    }
    long last = known.lastReplica();
    if (command.add().isPresent() && present.isEmpty()) {
      NewReplica added = command.add().get();
      last++;
      replicas.add(new MappedReplica(new ReplicaId(last), added.node(), added.role()));
    }
    if (replicas.stream().noneMatch(replica -> replica.role() == ReplicaRole.VOTER)) {
      return Decision.refused(
          map,
          Reason.INVALID,
          known.id() + " would be left without a voter: add one in the same step");
    }
    long plan = map.lastPlan() + 1;
    MappedPartition moving =
        known.with(replicas, last, known.settledIndex(), Optional.of(new Move(plan)));
    return Decision.done(map.with(moving, plan), plan);
  }

  private static String problem(ClusterMap map, MappedPartition known, Assign command) {
    if (command.add().isEmpty() && command.remove().isEmpty()) {
      return "neither is a replica to be added nor one to be removed";
    }
    Optional<ReplicaId> removed = command.remove();
    if (removed.isPresent() && known.replica(removed.get()) == null) {
      return "it has no replica %s: it has %s".formatted(removed.get(), ids(known));
    }
    if (command.add().isEmpty()) {
      return "";
    }
    NewReplica added = command.add().get();
    MappedReplica there = known.replicaOn(added.node());
    if (there == null) {
      return problem(map, added, known.id().equals(ClusterMap.SYSTEM));
    } else if (removed.equals(Optional.of(there.id()))) {
      return isOnlyVoter(known, there)
          ? "its only voter, %s, cannot be replaced on its own node, %s: choose another one"
              .formatted(there.id(), added.node())
          : problem(map, added, known.id().equals(ClusterMap.SYSTEM));
    } else if (there.role() == added.role()) {
      return "node %s holds replica %s of it already: choose another node, or remove that replica in the same step"
          .formatted(added.node(), there.id());
    }
    // A replica may learn on any node, and vote on one that is up.
    return added.role() == ReplicaRole.LEARNER ? "" : problem(map, added, false);
  }

  private static boolean isOnlyVoter(MappedPartition known, MappedReplica replica) {
    return known.replicas().stream()
        .filter(each -> each.role() == ReplicaRole.VOTER)
        .allMatch(replica::equals);
  }

  /** The replica that stays where another one would be added, and gets its role. */
  private static Optional<ReplicaId> recast(
      MappedPartition known, Assign command, NewReplica added) {
    return Optional.ofNullable(known.replicaOn(added.node()))
        .map(MappedReplica::id)
        .filter(there -> !command.remove().equals(Optional.of(there)));
  }

  /**
   * The reason why a replica cannot be placed, with its remedy; or an empty text.
   *
   * @param system true for the system partition: a node that joins gets the map by its replica
   */
  static String problem(ClusterMap map, NewReplica replica, boolean system) {
    MappedNode node = map.node(replica.node());
    if (replica.role() == ReplicaRole.LEAVING) {
      return "a new replica is a voter or a learner, not one that leaves";
    } else if (node == null) {
      return "there is no node " + replica.node() + ": choose one of the cluster";
    }
    return node.standing() == NodeStanding.UP || (system && node.standing() != NodeStanding.GONE)
        ? ""
        : "node %s is %s: choose one that is UP".formatted(node.id(), node.standing());
  }

  private static List<ReplicaId> ids(MappedPartition partition) {
    return partition.replicas().stream().map(MappedReplica::id).toList();
  }

  static Decision settled(ClusterMap map, Settled command) {
    MappedPartition known = map.partition(command.partition());
    if (known == null) {
      return PartitionRules.unknown(map, command.partition());
    } else if (command.index() == known.settledIndex()) {
      return Decision.done(map, 0);
    } else if (command.index() < known.settledIndex()) {
      return Decision.refused(
          map,
          Reason.OUTDATED,
          "the members of %s are known as of index %s, and these are those of index %s: ask its leader again"
              .formatted(known.id(), known.settledIndex(), command.index()));
    }
    String problem = problem(known, command);
    return problem.isEmpty()
        ? Decision.done(map.with(settled(known, command), map.lastPlan()), 0)
        : Decision.refused(map, Reason.INVALID, known.id() + ": " + problem);
  }

  private static String problem(MappedPartition known, Settled command) {
    if (command.voters().isEmpty()) {
      return "no configuration is without a voter";
    } else if (command.lastReplica() > known.lastReplica()) {
      return "replica id r%s is in its log, and the map has given ids up to r%s only: its members were changed by somebody else"
          .formatted(command.lastReplica(), known.lastReplica());
    }
    List<ReplicaId> members = new ArrayList<>(command.voters());
    members.addAll(command.learners());
    for (ReplicaId member : members) {
      if (known.replica(member) == null) {
        return "its log names replica %s, and the map has %s: its members were changed by somebody else"
            .formatted(member, ids(known));
      }
    }
    return "";
  }

  /**
   * The partition as its log has decided. A replica leaves the map, which deletes its data, only if
   * the log cannot take it back: it is no member, and its id is not above the last one in the log.
   */
  private static MappedPartition settled(MappedPartition known, Settled command) {
    List<MappedReplica> wanted = new ArrayList<>();
    List<MappedReplica> present = new ArrayList<>();
    boolean givenUp = known.move().isEmpty();
    for (MappedReplica replica : known.replicas()) {
      boolean voter = command.voters().contains(replica.id());
      if (voter || command.learners().contains(replica.id())) {
        wanted.add(replica);
        present.add(replica.as(voter ? ReplicaRole.VOTER : ReplicaRole.LEARNER));
      } else if (replica.id().value() > command.lastReplica()) {
        wanted.add(replica); // still to come
      } else if (replica.role() != ReplicaRole.LEAVING) {
        givenUp = true;
      }
    }
    boolean complete = wanted.size() == present.size() && (givenUp || wanted.equals(present));
    return known.with(
        complete ? present : wanted,
        known.lastReplica(),
        command.index(),
        complete ? Optional.empty() : known.move());
  }
}
