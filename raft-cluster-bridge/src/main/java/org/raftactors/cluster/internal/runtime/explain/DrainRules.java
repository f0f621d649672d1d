package org.raftactors.cluster.internal.runtime.explain;

import java.util.List;
import java.util.Optional;
import org.raftactors.cluster.ClusterNode;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.map.system.MappedNode;
import org.raftactors.cluster.internal.map.system.NodeStanding;
import org.raftactors.cluster.internal.map.system.ReplicaRole;
import org.raftactors.cluster.internal.runtime.explain.Group.Member;

/** Finds out whether a drained node can give its leaderships away. */
record DrainRules(Survey survey, Explanation.Node node, List<Group> groups, Findings findings) {

  void apply() {
    if (!node.drained() || node.state() == ClusterNode.State.LEAVING) {
      return;
    }
    List<Group> kept = groups.stream().filter(this::isKept).toList();
    String undrain = "After its maintenance, use the command `undrain " + node.id() + "`.";
    if (kept.isEmpty()) {
      String state =
          node.leaders() == 0
              ? "so it gives every leadership away"
              : "but still leads " + Words.count(node.leaders(), "partition");
      findings
          .info(Code.NODE_DRAINED, node.id() + " is drained, " + state)
          .at(node.id())
          .report((node.leaders() == 0 ? "" : "Wait. ") + undrain);
      return;
    }
    Group first = kept.get(0);
    List<String> causes =
        others(first).stream().flatMap(each -> obstacle(first, each).stream()).toList();
    String staying = first.mapped().move().isPresent() ? " that its open move keeps" : "";
    findings
        .warning(
            Code.NODE_DRAINED,
            "%s is drained, but cannot give away %s: %s"
                .formatted(
                    node.id(),
                    Words.some(kept.stream().map(Group::id).toList()),
                    causes.isEmpty()
                        ? first.id() + " has no other voter" + staying
                        : Words.all(causes)))
        .at(node.id())
        .report(waysOut(first) + " " + undrain);
  }

  private boolean isKept(Group group) {
    return group.leader().filter(leader -> leader.node().equals(node.id())).isPresent()
        && others(group).stream().allMatch(each -> obstacle(group, each).isPresent());
  }

  /** A voter that an open move takes away is given no leadership. */
  private List<Member> others(Group group) {
    return group.mapped().replicas().stream()
        .filter(each -> each.role() == ReplicaRole.VOTER && group.votes(each.id()))
        .filter(each -> !each.node().equals(node.id()))
        .flatMap(each -> group.member(each.id()).stream())
        .toList();
  }

  /** Returns the reason why a voter cannot take the leadership, as a clause. */
  private Optional<String> obstacle(Group group, Member voter) {
    return trouble(group, voter)
        .or(() -> Optional.of(voter.node() + " is drained").filter(any -> !mayLead(voter.node())));
  }

  private Optional<String> trouble(Group group, Member voter) {
    NodeId other = voter.node();
    boolean serves =
        voter.status().stream().allMatch(each -> each.deferred() || each.detail().isEmpty());
    return group
        .blockage(voter)
        .or(() -> group.snapshotTrouble(voter))
        .or(() -> Optional.of(other + " is short of disk space").filter(any -> isLow(group, other)))
        .or(
            () ->
                Optional.of("the replica on " + other + " does not serve").filter(any -> !serves));
  }

  /** The system partition may use a part of the disk's reserve. */
  private boolean isLow(Group group, NodeId id) {
    return !group.isSystem() && survey.facts(id).disk().filter(NodeFacts.Disk::low).isPresent();
  }

  private boolean mayLead(NodeId id) {
    MappedNode mapped = survey.map().node(id);
    return mapped != null && mapped.mayLead();
  }

  private String waysOut(Group group) {
    List<Member> well =
        others(group).stream().filter(each -> trouble(group, each).isEmpty()).toList();
    if (!well.isEmpty()) {
      return "Let another voter lead with the command `undrain %s`.".formatted(well.get(0).node());
    } else if (!others(group).isEmpty()) {
      return "Remove that cause for one of these voters.";
    }
    return survey.nodes().stream()
        .filter(each -> each.standing() == NodeStanding.UP && each.mayLead())
        .map(MappedNode::id)
        .filter(id -> survey.answer(id).runs() && !survey.areCut(id, node.id()))
        .filter(id -> survey.diskTrouble(id).isEmpty() && !isLow(group, id))
        .filter(id -> group.mapped().replicaOn(id) == null && !survey.lacks(id, group.mapped()))
        .filter(id -> !group.isSystem() && !group.mapped().isBusy())
        .findFirst()
        .map(
            id ->
                "Raise its replication factor, or use the command `move --from %s --to %s %s`."
                    .formatted(node.id(), id, group.id().value()))
        .orElse("Raise its replication factor as soon as another node can take a replica.");
  }
}
