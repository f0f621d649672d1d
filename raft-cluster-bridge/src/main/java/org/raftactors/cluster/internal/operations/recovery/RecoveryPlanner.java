package org.raftactors.cluster.internal.operations.recovery;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.raftactors.PartitionId;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedNode;
import org.raftactors.cluster.internal.map.system.NodeStanding;
import org.raftactors.cluster.internal.map.system.RecoveredMap;
import org.raftactors.cluster.internal.map.system.Whereabouts;
import org.raftactors.cluster.internal.operations.recovery.LogChoice.Candidate;
import org.raftactors.cluster.internal.support.settings.ClusterKind;

/** Makes a plan from the reports of the survivors. No I/O, clock or randomness. */
final class RecoveryPlanner {

  private final List<Survivor> survivors;
  private final Survivor newest;
  private final Map<Long, List<Candidate>> logs = new HashMap<>();

  /** Takes the reports, if they are of different nodes of one cluster. */
  RecoveryPlanner(List<Survivor> reports) throws RecoveryRefusedException {
    survivors = reports.stream().sorted(Comparator.comparing(Survivor::node)).toList();
    newest =
        survivors.stream()
            .max(Comparator.comparingInt(each -> each.lineage().size()))
            .orElseThrow(
                () ->
                    new RecoveryRefusedException(
                        "a plan needs the report of one survivor at least"));
    Set<String> nodes = new HashSet<>();
    for (Survivor each : survivors) {
      if (!newest.lineage().contains(each.cluster())) {
        throw new RecoveryRefusedException(
            "node %s belongs to cluster %s, node %s to cluster %s: their logs cannot be compared. Leave one of them out"
                .formatted(each.node(), each.cluster(), newest.node(), newest.cluster()));
      } else if (!nodes.add(each.node())) {
        throw new RecoveryRefusedException(
            "there are two reports of node "
                + each.node()
                + ": give that of its newest directory only");
      }
      for (SurvivingLog log : each.logs()) {
        logs.computeIfAbsent(log.partition(), any -> new ArrayList<>())
            .add(new Candidate(each, log));
      }
    }
  }

  /**
   * Makes the plan.
   *
   * @param id that no other plan has
   * @param accepted partitions whose certain loss the operator accepts
   */
  Plan plan(String id, Set<PartitionId> accepted) throws RecoveryRefusedException {
    LogChoice system = choice(ClusterMap.SYSTEM);
    Survivor holder = system.holder().orElse(newest);
    List<Whereabouts.Application> applications = applicationsIn(holder.cluster());
    ClusterMap old =
        RecoveredMap.withLater(atHighestLevel(RecoveryFiles.decode(holder.map())), applications);
    List<PlannedPartition> partitions = new ArrayList<>();
    boolean hadMap = survivors.stream().anyMatch(Survivor::hadMap);
    if (hadMap) {
      partitions.add(
          system.planned(newest.node(), accepted.contains(ClusterMap.SYSTEM), "", Set.of()));
    }
    boolean isNeeded = hadMap && !system.hasMajority();
    RangeChoice ranges = new RangeChoice(old, bestLogs(old, applications), newest.lineage());
    Set<PartitionId> damaged = damaged();
    SortedMap<PartitionId, RecoveredMap.Founding> founders = new TreeMap<>();
    for (PartitionId partition : ranges.partitions()) {
      LogChoice choice = choice(partition);
      PlannedPartition planned =
          choice.planned(
              newest.node(),
              accepted.contains(partition),
              ranges.change(partition),
              ranges.lostChildren(partition, damaged));
      partitions.add(planned);
      founders.put(partition, ranges.founding(partition, new NodeId(planned.node())));
      isNeeded |= !choice.hasMajority();
    }
    List<MappedNode> before = nodes(old);
    List<MappedNode> after =
        before.stream().map(node -> RecoveredMap.after(node, survives(node))).toList();
    return new Plan(
        id,
        superseded(),
        survivors.stream()
            .map(
                each ->
                    new Plan.Member(each.node(), each.store(), each.fingerprint(), each.fencedBy()))
            .toList(),
        before.stream()
            .filter(node -> node.standing() != NodeStanding.GONE && !survives(node))
            .map(node -> node.id().value())
            .toList(),
        warnings(isNeeded, before),
        partitions,
        RecoveryFiles.encode(RecoveredMap.of(old, after, founders, ranges.lastPartition())));
  }

  /** Another survivor's notes can show a level that the best log of the system partition lacks. */
  private ClusterMap atHighestLevel(ClusterMap map) throws RecoveryRefusedException {
    int level = map.level();
    for (Survivor each : survivors) {
      level = Math.max(level, RecoveryFiles.decode(each.map()).level());
    }
    return level > map.level() ? map.withLevel(level) : map;
  }

  private LogChoice choice(PartitionId partition) {
    return new LogChoice(
        partition.value(), newest.lineage(), logs.getOrDefault(partition.value(), List.of()));
  }

  /** Lists the named applications that any survivor of a cluster knows. */
  private List<Whereabouts.Application> applicationsIn(String cluster) {
    return survivors.stream()
        .filter(each -> each.cluster().equals(cluster))
        .flatMap(each -> Whereabouts.Application.in(RecoveryFiles.decode(each.map())).stream())
        .toList();
  }

  /** The logs of a replaced application are left out, or the main application would get them. */
  private Map<PartitionId, SurvivingLog> bestLogs(
      ClusterMap map, List<Whereabouts.Application> applications) {
    Map<PartitionId, SurvivingLog> best = new HashMap<>();
    logs.keySet().stream()
        .filter(id -> id > 0)
        .map(PartitionId::new)
        .filter(
            id ->
                map.partition(id) != null
                    || id.value() <= map.lastPartition()
                    || applications.stream().noneMatch(each -> each.has(id)))
        .forEach(id -> choice(id).log().ifPresent(log -> best.put(id, log)));
    return best;
  }

  /** Lists the partitions of which the newest cluster has left a damaged replica. */
  private Set<PartitionId> damaged() {
    return survivors.stream()
        .flatMap(each -> each.logs().stream())
        .filter(log -> log.partition() > 0 && log.cluster().equals(newest.cluster()))
        .filter(log -> !log.isCopy() && !log.damage().isEmpty())
        .map(log -> new PartitionId(log.partition()))
        .collect(Collectors.toSet());
  }

  /** Lists the nodes of a map, and those that have joined after it. */
  private List<MappedNode> nodes(ClusterMap map) throws RecoveryRefusedException {
    Map<NodeId, MappedNode> nodes = new TreeMap<>();
    map.nodes().forEach(node -> nodes.put(node.id(), node));
    for (Survivor each : survivors) {
      RecoveryFiles.decode(each.map()).nodes().forEach(node -> nodes.putIfAbsent(node.id(), node));
      MappedNode known =
          nodes.computeIfAbsent(
              new NodeId(each.node()),
              any -> RecoveredMap.withoutAddress(each.node(), each.store()));
      if (!known.store().equals(each.store())) {
        throw new RecoveryRefusedException(
            "node %s has store %s, but its cluster knows it by store %s: leave it out"
                .formatted(each.node(), each.store(), known.store()));
      }
    }
    return List.copyOf(nodes.values());
  }

  private boolean survives(MappedNode node) {
    return survivors.stream().anyMatch(each -> each.node().equals(node.id().value()));
  }

  /** Returns the kind of the old cluster, which the recovered cluster keeps. */
  ClusterKind kind() {
    return ClusterKind.of(newest.cluster());
  }

  /** Lists the clusters to be fenced: also those of plans that are given up for this one. */
  private List<String> superseded() {
    return Stream.concat(
            newest.lineage().stream(), survivors.stream().flatMap(each -> each.applied().stream()))
        .distinct()
        .toList();
  }

  private List<String> warnings(boolean isNeeded, List<MappedNode> nodes) {
    List<String> warnings = new ArrayList<>();
    if (!isNeeded) {
      warnings.add(
          "unless their directories are copies from different moments, the survivors need no"
              + " recovery: they are a majority in every partition. Then start them, and replace"
              + " the other nodes. For copies, the losses named here leave out all that was written"
              + " after them");
    }
    if (survivors.stream().noneMatch(Survivor::hadMap)) {
      warnings.add(
          "no survivor has seen a cluster map. If the lost nodes had a map, then the partitions,"
              + " named applications and settings that were added to it are lost");
    }
    for (MappedNode node : nodes) {
      if (node.standing() == NodeStanding.GONE && survives(node)) {
        warnings.add(
            "node %s has left the cluster since its directory was last used, and would be a member again: leave it out"
                .formatted(node.id()));
      }
    }
    for (Survivor each : survivors) {
      each.doubts().forEach(doubt -> warnings.add("node " + each.node() + " " + doubt));
      for (SurvivingLog log : each.logs()) {
        if (log.isCopy() && !log.damage().isEmpty()) {
          warnings.add(
              "node %s has made a copy of p%d for a merge, which is damaged: %s"
                  .formatted(each.node(), log.partition(), log.damage()));
        }
      }
      if (!each.cluster().equals(newest.cluster())) {
        warnings.add(
            "node %s has not run in cluster %s: its logs count only where that cluster has left none, or only an unfinished copy"
                .formatted(each.node(), newest.cluster()));
      }
    }
    return warnings;
  }
}
