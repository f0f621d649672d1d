package org.raftactors.cluster.internal.runtime.explain;

import java.util.Optional;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.map.system.MappedNode;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.cluster.internal.map.system.MappedReplica;
import org.raftactors.cluster.internal.map.system.NodeStanding;
import org.raftactors.cluster.internal.map.system.ReplicaRole;
import org.raftactors.cluster.internal.runtime.explain.Group.Member;
import org.raftactors.internal.support.monitoring.ShellWord;

/**
 * The cause for which a plan waits, and the ways to end the wait without removing that cause. The
 * operator of the node simulation follows these sentences, so each of them must work as it stands.
 *
 * @param cause a clause
 * @param waysOut sentences that each begin with a space; may be empty
 */
record Hindrance(String cause, String waysOut) {
  static final String FIX =
      " Its state machines have failed, but its log is intact. Follow the finding replica-failed,"
          + " one node at a time, and delete no data.";

  /** Finds a plan's partition without a leader. A recovery can lose writes, so it comes last. */
  static Optional<Hindrance> withoutLeader(Group group, String cause) {
    if (!group.lacksLeader()) {
      return Optional.empty();
    }
    return Optional.of(
        new Hindrance(cause, group.isMajority(group::canVote) ? "" : afterALoss(group)));
  }

  /** Names the way out for a partition whose majority does not come back. */
  static String afterALoss(Group group) {
    if (group.awaitsAFix()) {
      return FIX;
    }
    return " If a majority is gone for good, "
        + group
            .mapped()
            .name()
            .filter(name -> group.mapped().part().isEmpty())
            .map(ShellWord::operand)
            .map(
                "the command `remove %s` deletes the partition, and `recover` keeps what is left."
                    ::formatted)
            .orElse("only the command `recover` helps.");
  }

  /** The leader of the system partition sends each step of a plan to the partition's leader. */
  static Optional<Hindrance> beyondACut(Survey survey, Group group, Group system) {
    NodeId director = system.leader().map(Member::node).orElse(null);
    NodeId leader = group.leader().map(Member::node).orElse(null);
    if (director == null || leader == null || !survey.areCut(director, leader)) {
      return Optional.empty();
    }
    String wayOut =
        group.voters().stream()
            .filter(each -> isFitToLead(survey, group, each))
            .map(Member::node)
            .filter(node -> !survey.areCut(director, node))
            .findFirst()
            .map(
                node ->
                    " The command `transfer --to %s %s` gets around the cut."
                        .formatted(node, group.id().value()))
            .orElseGet(() -> replacing(leader, group, system));
    return Optional.of(
        new Hindrance(
            "%s leads the system partition, which directs it, but is cut off from %s, which leads %s"
                .formatted(director, leader, group.id()),
            wayOut));
  }

  private static boolean isFitToLead(Survey survey, Group group, Member voter) {
    MappedNode node = survey.map().node(voter.node());
    MappedReplica replica = group.mapped().replica(voter.id());
    return node != null
        && node.mayLead()
        && node.standing() == NodeStanding.UP
        && replica != null
        && replica.role() == ReplicaRole.VOTER
        && group.delay(voter).isEmpty()
        && voter.status().filter(status -> status.detail().isEmpty()).isPresent()
        && survey.facts(node.id()).disk().stream().noneMatch(NodeFacts.Disk::low)
        && survey.facts(node.id()).steering().flatMap(SteeringFacts::slowDisk).isEmpty();
  }

  /** Advises to replace a node, unless the plan needs that node for a majority. */
  static String replacing(NodeId node, Group group, Group system) {
    return canDoWithout(group, node) && canDoWithout(system, node)
        ? " If %1$s cannot be repaired, stop it and start a new node that replaces %1$s."
            .formatted(node)
        : "";
  }

  private static boolean canDoWithout(Group group, NodeId node) {
    return group.isMajority(each -> !each.node().equals(node) && group.canVote(each));
  }

  /** Names the command that gives a partition another replication factor. */
  static String factorCommand(MappedPartition partition, long factor) {
    return "`replication-factor %s%s`"
        .formatted(factor, partition.factor() == 0 ? "" : " --partition ID");
  }
}
