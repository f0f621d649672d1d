package org.raftactors.cluster.internal.runtime.explain;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.map.placement.EvenVoters;
import org.raftactors.cluster.internal.map.system.MappedNode;
import org.raftactors.cluster.internal.runtime.explain.Group.Member;
import org.raftactors.cluster.internal.support.disk.DiskWatch.SlowDisk;

/** Finds slow disks that leaders avoid, mistakes in the preferred zone, and even voters. */
record SteeringRules(Survey survey, List<Group> groups, Findings findings) {

  private static final String SETTING = "raft-actors.leader-balancing.preferred-zone";

  void apply() {
    Map<String, List<NodeId>> votes = new TreeMap<>();
    for (MappedNode node : survey.nodes()) {
      SteeringFacts own = survey.facts(node.id()).steering().orElse(null);
      if (own != null) {
        votes.computeIfAbsent(own.preferredZone(), zone -> new ArrayList<>()).add(node.id());
        own.slowDisk().ifPresent(slow -> slowDisk(node.id(), slow));
      }
    }
    if (votes.size() > 1) {
      disagreement(votes);
    }
    votes.keySet().stream().filter(this::isUnknown).forEach(this::unknownZone);
    for (Group group : groups) {
      EvenVoters.of(survey.map(), group.mapped()).ifPresent(voters -> evenVoters(group, voters));
    }
  }

  private void slowDisk(NodeId node, SlowDisk slow) {
    if (groups.stream()
        .flatMap(group -> group.members().stream())
        .map(Member::node)
        .noneMatch(node::equals)) {
      return;
    }
    long led =
        groups.stream()
            .flatMap(group -> group.leader().stream())
            .filter(leader -> leader.node().equals(node))
            .count();
    findings
        .warning(
            Code.DISK_SLOWER_THAN_PEERS,
            "%s %s, because its disk syncs took %s on average, and those of the other nodes %s%s"
                .formatted(
                    node,
                    led == 0
                        ? "is given no leaderships"
                        : "gives its leaderships away (%s left)".formatted(led),
                    Words.time(slow.syncMicros() / 1_000),
                    slow.peerSyncMicros() < 1_000
                        ? "less than 1 ms"
                        : Words.time(slow.peerSyncMicros() / 1_000),
                    slow.recovering() ? ". Its latest syncs were fast again" : ""))
        .at(node)
        .figure("meanSyncMicros", slow.syncMicros())
        .figure("peerSyncMicros", slow.peerSyncMicros())
        .figure("recoveryMillis", slow.recoveryMillis())
        .figure("leaders", led)
        .report(
            "Check the disk, its limits and its other users. The node leads again after its syncs"
                + " have been fast for %s. The disk is measured only while the node has writes."
                    .formatted(Words.time(slow.recoveryMillis())));
  }

  private void disagreement(Map<String, List<NodeId>> votes) {
    List<String> values =
        votes.entrySet().stream()
            .map(vote -> "\"%s\" on %s".formatted(vote.getKey(), Words.some(vote.getValue())))
            .toList();
    findings
        .warning(Code.PREFERRED_ZONE_DIFFERS, SETTING + " is " + String.join(", and ", values))
        .report(
            "Give all nodes the same value. Until then, balancing prefers the zone that most nodes"
                + " name.");
  }

  /** The zone of a node enters the map together with its level, a few seconds after its start. */
  private boolean isUnknown(String zone) {
    return !zone.isEmpty()
        && survey.nodes().stream()
            .noneMatch(
                node ->
                    node.zone().equals(zone)
                        || node.level() == 0
                        || (node.zone().isEmpty() && survey.facts(node.id()).steering().isEmpty()));
  }

  private void unknownZone(String zone) {
    List<String> zones =
        survey.nodes().stream()
            .map(MappedNode::zone)
            .filter(each -> !each.isEmpty())
            .distinct()
            .sorted()
            .toList();
    findings
        .warning(
            Code.PREFERRED_ZONE_UNKNOWN,
            "%s is \"%s\", but no node is in that zone. %s"
                .formatted(
                    SETTING,
                    zone,
                    zones.isEmpty()
                        ? "No node has a zone"
                        : "The nodes are in " + Words.some(zones)))
        .report("Correct that setting, or raft-actors.node.zone.");
  }

  private void evenVoters(Group group, int voters) {
    findings
        .warning(Code.EVEN_VOTERS, group.id() + " " + EvenVoters.drawback(voters))
        .in(group.id())
        .cause(voters)
        .figure("voters", voters)
        .report(EvenVoters.remedy(group.mapped(), voters));
  }
}
