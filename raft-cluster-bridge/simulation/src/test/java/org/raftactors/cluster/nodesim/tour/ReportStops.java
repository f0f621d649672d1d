package org.raftactors.cluster.nodesim.tour;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.raftactors.cluster.ClusterNode;
import org.raftactors.cluster.ClusterPartition;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.map.system.MappedNode;
import org.raftactors.cluster.internal.map.system.NodeStanding;
import org.raftactors.cluster.internal.operations.status.StorageStatus;
import org.raftactors.cluster.internal.runtime.explain.Explanation;
import org.raftactors.cluster.internal.runtime.explain.Finding;
import org.raftactors.cluster.nodesim.archive.WithArchive;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.machine.NodeProcess;
import org.raftactors.cluster.nodesim.schedule.Site;
import org.raftactors.persistence.rocksdb.ScrubReport;

/** The findings and figures that a cluster reports without a fault, which no calm demands. */
record ReportStops(Visit visit, Roles roles) {

  void findings() {
    NodeProcess at = visit.node();
    visit.awaitNone("explain is incomplete", () -> omissions(at, explain(at)));
  }

  private Explanation explain(NodeProcess at) {
    return visit.ask(at, () -> at.node().cluster().explain());
  }

  private List<String> omissions(NodeProcess at, Explanation explained) {
    List<String> due = dueFindings(at);
    due.forEach(each -> visit.world().count(Visit.counterOf("finding " + each.split(" ", 2)[0])));
    for (Finding finding : explained.findings()) {
      due.remove(finding.code());
      finding.node().ifPresent(node -> due.remove(finding.code() + " at " + node));
      finding.partitions().forEach(id -> due.remove(finding.code() + " in " + id));
    }
    for (MappedNode node : Roles.members(at)) {
      List<Object> real = figuresOf(at, node);
      if (explained.nodes().stream()
          .map(it -> List.<Object>of(it.id(), !it.drained(), it.replicas(), it.leaders()))
          .noneMatch(real::equals)) {
        due.add(real + " among " + explained.nodes());
      }
    }
    return due;
  }

  private List<String> dueFindings(NodeProcess at) {
    List<String> due = new ArrayList<>();
    List<NodeId> up = Roles.up(at);
    for (MappedNode node : Roles.members(at)) {
      if (node.standing() == NodeStanding.LEAVING) {
        due.add("node-leaving at " + node.id());
      } else if (node.standing() == NodeStanding.UP && !node.mayLead()) {
        due.add("node-drained at " + node.id());
      }
    }
    for (ClusterPartition partition : at.partitions()) {
      int factor = partition.replicationFactor();
      if (Roles.isWhole(at, partition) && factor % 2 == 0) {
        due.add("even-voters in " + partition.id());
      } else if (factor > up.size() && Roles.voters(partition).containsAll(up)) {
        due.add("too-few-nodes in " + partition.id());
      }
    }
    visit.nodes().stream()
        .filter(each -> each.node().alarms().stateDifferences() > 0)
        .filter(each -> up.contains(each.node().id()))
        .forEach(each -> due.add("states-differ at " + each.node().id()));
    List<String> zones = roles.preferredZones();
    if (zones.size() > 1) {
      due.add("preferred-zone-differs");
    }
    if (zones.stream().anyMatch(zone -> !zone.isEmpty() && isUnknown(at, zone))) {
      due.add("preferred-zone-unknown");
    }
    return due;
  }

  /** The zone of a node enters the map together with its level. */
  private boolean isUnknown(NodeProcess at, String zone) {
    return Roles.members(at).stream()
        .allMatch(node -> node.level() > 0 && !roles.zoneOf(node.id()).equals(zone));
  }

  /** Returns the id of a node, whether it may lead, and its numbers of replicas and leaders. */
  private List<Object> figuresOf(NodeProcess at, MappedNode node) {
    long replicas = at.partitions().stream().filter(it -> Roles.holds(it, node.id())).count();
    return List.of(
        node.id(), node.mayLead(), (int) replicas, (int) roles.countLedBy(at, node.id()));
  }

  void figures() {
    NodeProcess at = visit.node();
    visit.awaitNone("the list of nodes is wrong", () -> wrongFigures(at));
    ScrubReport report = visit.ask(at, at.node()::scrub);
    visit.expect(report.complete() && report.damages().isEmpty(), "a scrub finds " + report);
    Optional<StorageStatus> storage = at.node().storage();
    visit.expect(
        storage.filter(it -> it.scrub().isPresent() && it.damages().isEmpty()).isPresent(),
        "after a scrub, the storage is " + storage);
  }

  private List<String> wrongFigures(NodeProcess at) {
    List<ClusterNode> listed = visit.ask(at, () -> at.node().cluster().nodes());
    Map<NodeId, Duration> silence = at.node().cluster().silence();
    List<String> wrong = new ArrayList<>();
    for (MappedNode node : Roles.members(at)) {
      List<Object> real = figuresOf(at, node);
      if (listed.stream().noneMatch(each -> shows(each, real))) {
        wrong.add(real + " is not among " + listed);
      }
      if (!node.id().equals(at.node().id())
          && silence.getOrDefault(node.id(), Visit.WITHIN).toSeconds() >= 3) {
        wrong.add(node.id() + " is heard, but the silences are " + silence);
      }
    }
    return wrong;
  }

  private static boolean shows(ClusterNode node, List<Object> figures) {
    return node.report()
        .filter(own -> own.replicas() == node.replicas() && own.caughtUp() == own.replicas())
        .map(own -> List.<Object>of(node.node(), node.mayLead(), own.replicas(), own.leaders()))
        .equals(Optional.of(figures));
  }

  /** The judges of the log archive compare its points with the clocks. */
  void wrongClock() {
    if (roles.sets(WithArchive.SETTING) || visit.nodes().size() < 3) {
      return;
    }
    NodeProcess at = visit.node();
    Machine machine = visit.oneOf(visit.site().serving());
    Optional<NodeId> node = Optional.of(new NodeId(machine.nodeId()));
    Duration offset = Duration.ofSeconds(-20);
    visit.site().marks(machine).add(Site.Mark.CLOCK_JUMPED);
    machine.clock().jump(offset);
    try {
      visit.await(
          "explain names the clock of " + machine,
          () ->
              explain(at).findings().stream()
                  .anyMatch(it -> it.code().equals("clock-offset") && it.node().equals(node)));
    } finally {
      machine.clock().jump(offset.negated());
    }
  }
}
