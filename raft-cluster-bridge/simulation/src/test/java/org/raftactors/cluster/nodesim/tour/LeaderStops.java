package org.raftactors.cluster.nodesim.tour;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import org.raftactors.PartitionId;
import org.raftactors.cluster.ClusterPartition;
import org.raftactors.cluster.LeaderTransfer;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.map.system.MappedNode;
import org.raftactors.cluster.internal.runtime.explain.SteeringFacts;
import org.raftactors.cluster.nodesim.calls.Provider;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.machine.NodeProcess;
import org.raftactors.cluster.nodesim.schedule.Site;
import org.raftactors.internal.commands.calls.attempts.Attempts;
import org.raftactors.internal.support.monitoring.Monitor;

/** The ways in which leaderships move: on request, for balance, at a stop and after a crash. */
record LeaderStops(Visit visit, Roles roles, UpkeepStops upkeep) {

  /** Runs with this setting balance within seconds, and the other runs only after a minute. */
  static final String EAGER = "raft-actors.leader-balancing.cool-down";

  /** No election that follows a timeout comes so soon after the last heartbeat. */
  private static final Duration HAND_OVER = Duration.ofMillis(300);

  /** A node counts as silent by then, and {@code repair-after} may not have passed. */
  private static final Duration ABSENCE = Duration.ofSeconds(6);

  /** Returns the nodes that may get a leadership. */
  private List<NodeId> fit(NodeProcess at) {
    return Roles.members(at).stream()
        .filter(MappedNode::mayLead)
        .map(MappedNode::id)
        .filter(node -> Roles.up(at).contains(node) && !stillSeemsSlow(roles.machineOf(node)))
        .toList();
  }

  /** The verdict on a disk that has lagged lasts until the node has had enough writes. */
  private boolean stillSeemsSlow(Machine machine) {
    return visit.site().marks(machine).contains(Site.Mark.STALLED)
        && machine.process().state().steering().own().flatMap(SteeringFacts::slowDisk).isPresent();
  }

  /**
   * Returns the nodes over which balancing spreads. It avoids those of calls-fail-on-node in
   * explain.md, and that finding can outlast its cause by ten minutes.
   */
  private List<NodeId> balanced(NodeProcess at) {
    List<NodeId> nodes = new ArrayList<>(fit(at));
    for (String kind : Provider.KINDS) {
      List<NodeId> failing =
          visit.nodes().stream()
              .filter(each -> onlyFails(each, kind))
              .map(each -> each.node().id())
              .toList();
      if (2 * failing.size() < Roles.members(at).size()) {
        nodes.removeAll(failing);
      }
    }
    return nodes;
  }

  private static boolean onlyFails(NodeProcess node, String kind) {
    return Attempts.get(node.system()).status().stream()
        .anyMatch(each -> each.kind().equals(kind) && each.onlyFails());
  }

  void transfer() {
    NodeProcess at = visit.node();
    ClusterPartition partition = visit.oneOf(at.partitions());
    PartitionId id = partition.id();
    List<NodeId> followers = new ArrayList<>(Roles.voters(partition));
    followers.retainAll(fit(at));
    roles.leaderOf(id).ifPresent(followers::remove);
    if (!followers.isEmpty()) {
      NodeId to = visit.oneOf(followers);
      LeaderTransfer outcome = transfer(at, id, to);
      visit.need(
          outcome instanceof LeaderTransfer.Done && roles.leaderOf(id).equals(Optional.of(to)),
          "%s to %s ends as %s, and %s leads".formatted(id, to, outcome, roles.leaderOf(id)));
    }
    LeaderTransfer wrong = transfer(at, id, new NodeId("unknown"));
    visit.expect(wrong instanceof LeaderTransfer.Refused, "a wrong transfer ends as " + wrong);
  }

  private LeaderTransfer transfer(NodeProcess at, PartitionId id, NodeId to) {
    return visit.ask(at, () -> at.node().leaders().transfer(id, to));
  }

  /** One node gets all leaderships that it can have, and balancing must spread them again. */
  void spread() {
    NodeProcess at = visit.node();
    // The vote of a drained or leaving node counts only if the planning node has heard it before.
    if (roles.preferredZones().size() > 1 || fit(at).size() < 2) {
      return;
    }
    NodeId busiest = visit.oneOf(fit(at));
    for (ClusterPartition partition : at.partitions()) {
      if (Roles.voters(partition).contains(busiest)) {
        var unused = transfer(at, partition.id(), busiest);
      }
    }
    if (!dueTransfers(at).isEmpty()) {
      visit.world().count(Visit.counterOf("wait for a transfer for balance"));
    }
    visit.awaitNone("the leaders are not spread", () -> dueTransfers(at));
  }

  private List<String> dueTransfers(NodeProcess at) {
    List<String> zones = roles.preferredZones();
    List<NodeId> fit = zones.size() == 1 ? balanced(at) : List.of();
    List<String> due = new ArrayList<>();
    for (ClusterPartition partition : at.partitions()) {
      NodeId from = roles.leaderOf(partition.id()).orElse(null);
      if (from == null) {
        due.add(partition.id() + " has no leader");
      } else if (fit.contains(from)) {
        Roles.voters(partition).stream()
            .filter(to -> fit.contains(to) && improves(at, zones.get(0), from, to))
            .forEach(to -> due.add(partition.id() + " should pass from " + from + " to " + to));
      }
    }
    return due;
  }

  /** The preferred zone takes priority over an even number of leaders on each node. */
  private boolean improves(NodeProcess at, String zone, NodeId from, NodeId to) {
    boolean arrives = roles.zoneOf(to).equals(zone);
    return arrives == roles.zoneOf(from).equals(zone)
        ? roles.countLedBy(at, from) - roles.countLedBy(at, to) > 1
        : arrives;
  }

  /** A node that stops in order hands over. This stop leaves it down, so it must be the last. */
  void handOver() {
    withoutALeader(
        (id, machine) -> {
          NodeProcess leader = machine.process();
          Monitor monitor = Monitor.get(leader.system());
          machine.stop();
          visit
              .world()
              .runUntil(() -> !monitor.leads(id) || !leader.process().isAlive(), Visit.WITHIN);
          visit.world().runFor(HAND_OVER);
          visit.need(roles.leaderOf(id).isPresent(), machine + " has not handed " + id + " over");
        });
  }

  /**
   * A partition without requests gets a new leader, even if it sleeps, and keeps the replica on the
   * dead node until {@code repair-after}. This stop leaves the node down, so it must be the last.
   */
  void crash() {
    withoutALeader(
        (id, machine) -> {
          NodeProcess at = machine.process();
          if (upkeep.canSleep()) {
            upkeep.awaitSleep(id);
          }
          boolean couldRepair =
              roles.isSettled(at)
                  && roles.statusesOf(id).size() < visit.nodes().size()
                  && repairAfter(at).compareTo(ABSENCE.multipliedBy(3)) > 0;
          machine.kill();
          if (couldRepair) {
            visit.world().runFor(ABSENCE);
            ClusterPartition now = visit.node().node().cluster().partitions().get(id).orElseThrow();
            visit.need(Roles.voters(now).contains(at.node().id()), now + " is repaired too soon");
          }
          visit.await(id + " gets a new leader", () -> roles.leaderOf(id).isPresent());
        });
  }

  private static Duration repairAfter(NodeProcess at) {
    return at.system().settings().config().getDuration("raft-actors.node.repair-after");
  }

  /** After a power cut, a voter may wait for all other voters. */
  private void withoutALeader(BiConsumer<PartitionId, Machine> checks) {
    List<ClusterPartition> able =
        visit.node().partitions().stream()
            .filter(each -> each.plan().isEmpty() && Roles.voters(each).size() >= 3)
            .toList();
    if (able.isEmpty()
        || !roles.writes().hasFixedRanges()
        || visit.site().anyHas(Site.Mark.POWER_CUT)) {
      return;
    }
    PartitionId id = visit.oneOf(able).id();
    Machine machine = roles.machineOf(visit.oneOf(roles.leaderOf(id).stream().toList()));
    try {
      checks.accept(id, machine);
      visit.world().count(Visit.counterOf("successor of a leader that has ended"));
    } catch (Visit.Inconclusive e) {
      machine.start();
      throw e;
    }
  }
}
