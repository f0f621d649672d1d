package org.raftactors.cluster.nodesim.judges;

import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.raftactors.cluster.ClusterNode;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.RaftCluster;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedReplica;
import org.raftactors.cluster.internal.map.system.ReplicaRole;
import org.raftactors.cluster.internal.runtime.explain.Finding;
import org.raftactors.cluster.nodesim.judges.Consultation.Demand;
import org.raftactors.cluster.nodesim.judges.Consultation.Goal;
import org.raftactors.cluster.nodesim.judges.Majorities.View;
import org.raftactors.cluster.nodesim.machine.DiskLogs;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.operator.Advice.Way;
import org.raftactors.cluster.nodesim.process.World;
import org.raftactors.cluster.nodesim.schedule.Site;
import org.raftactors.cluster.nodesim.schedule.Site.Mark;

/**
 * Judges that joins and leaves end in a calm.
 *
 * <p>A joining node must get in. A leaving node must leave if enough other nodes work. A node that
 * has left must end as soon as it knows the address of another node.
 */
final class Members {

  private static final String REPLACES = "raft-actors.node.replaces";

  private final Site site;
  private final World world;
  private final Predicate<Way> preferred;

  Members(Site site, Predicate<Way> preferred) {
    this.site = site;
    this.world = site.world();
    this.preferred = preferred;
  }

  /** Demands that each join and each leave ends, unless it lacks a majority that it needs. */
  void demandTheEndOfChanges() {
    for (Machine machine : List.copyOf(site.machines())) {
      if (site.marks(machine).contains(Mark.DISMISSED) && isLeaving(machine)) {
        demandTheEndOfLeaving(machine);
      }
    }
    List.copyOf(site.machines()).forEach(this::demandTheJoin);
  }

  /** A joiner must get in by itself, or else after the advice on one of the known obstacles. */
  void demandTheJoin(Machine joiner) {
    if (!mustGetIn(joiner)) {
      return;
    }
    world.count("join demanded");
    if (comesTrue(() -> !mustGetIn(joiner))) {
      return;
    } else if (!isKeptOut()) {
      Standstill.fail(site, "plans end", joiner + " does not get into its cluster");
    }
    // known-limits.md: the operator must learn which node the joiner waits for.
    Predicate<Finding> concerns =
        finding ->
            finding.code().equals("move-waits")
                ? finding.partitions().contains(Majorities.SYSTEM)
                : finding.text().contains("does not take in the node " + joiner.nodeId() + " ");
    Goal goal =
        new Goal(
            "the join of " + joiner,
            Demand.TRUE_ADVICE,
            () -> withSystemMajority().filter(any -> mustGetIn(joiner)),
            concerns);
    new Consultation(site, goal, preferred).follow();
  }

  private void demand(BooleanSupplier condition, String otherwise) {
    if (!comesTrue(condition)) {
      Standstill.fail(site, "plans end", otherwise);
    }
  }

  private boolean comesTrue(BooleanSupplier condition) {
    return Convergence.comesTrue(world, condition, Progress.PATIENCE);
  }

  private boolean isJoining(Machine machine) {
    return site.marks(machine).contains(Mark.JOINER)
        && !site.marks(machine).contains(Mark.LOST_DISK)
        && machine.isUp()
        && !machine.process().isStarted();
  }

  /** scaling.md, "Replacing a node": the node that is replaced must have stopped. */
  private boolean replacesALiveNode(Machine joiner) {
    return site.machines().stream()
        .anyMatch(each -> replaces(joiner, each) && (each.isWanted() || each.process() != null));
  }

  private static boolean replaces(Machine joiner, Machine other) {
    return other.nodeId().equals(joiner.settings().get(REPLACES));
  }

  private boolean mustGetIn(Machine joiner) {
    if (!isJoining(joiner) || replacesALiveNode(joiner)) {
      return false;
    }
    List<Machine> group = Plans.groupFor(site, List.of(Majorities.SYSTEM));
    // known-limits.md, "Lost snapshots, or no room for them": the map may come as a snapshot.
    return Majorities.hasWorkingDisk(site, joiner)
        && joiner.room().isEnoughForSnapshots()
        && group.stream().anyMatch(each -> isAsked(each, joiner))
        && site.serving().stream()
            .allMatch(each -> site.network().isSound(each.name(), joiner.name()));
  }

  /** A joiner asks its initial nodes in turn. */
  private static boolean isAsked(Machine machine, Machine joiner) {
    List<?> contacts = (List<?>) joiner.settings().get("raft-actors.node.initial-nodes");
    return machine != joiner && contacts.contains(machine.rosterEntry());
  }

  /** Applies the excuses for a joiner that has a working system partition. */
  private boolean isKeptOut() {
    List<Machine> group = Plans.groupFor(site, List.of(Majorities.SYSTEM));
    List<Machine> serving = group.stream().filter(site.serving()::contains).toList();
    String excuse = null;
    for (Machine at : serving) {
      ClusterMap map = at.process().state().map();
      if (map.system().move().isPresent()
          && site.machines().stream().anyMatch(each -> holdsUpTheMove(each, at, group))) {
        excuse = "a move of the system partition waits";
      }
    }
    if (excuse != null) {
      world.count("excused: " + excuse);
    }
    return excuse != null;
  }

  /** known-limits.md: a joiner does not wait for a new voter that makes no progress. */
  private boolean holdsUpTheMove(Machine machine, Machine at, List<Machine> group) {
    MappedReplica wanted =
        at.process().state().map().system().replicaOn(new NodeId(machine.nodeId()));
    if (wanted == null || wanted.role() != ReplicaRole.VOTER) {
      return false;
    }
    boolean hasRoom = !machine.room().isBelowTheReserve() && machine.room().isEnoughForSnapshots();
    DiskLogs.Partition logs = site.logs().of(at.process().clusterId(), Majorities.SYSTEM);
    return logs.configurations().stream().anyMatch(each -> each.allVoters().contains(wanted.id()))
        && (!group.contains(machine) || !hasRoom);
  }

  /** A node must leave by itself if the other nodes suffice, and else the advice must help. */
  private void demandTheEndOfLeaving(Machine machine) {
    if (comesTrue(() -> !isLeaving(machine))) {
      world.count("leaving ended by itself");
    } else if (hasASuccessor(site, machine) && allWorkBeside(machine)) {
      demand(
          () -> !isLeaving(machine), machine + " is not replaced, although all other nodes work");
    } else if (canBeSpared(machine)) {
      demand(() -> !isLeaving(machine), machine + " does not leave, although all other nodes work");
    } else {
      // The operator can always let a node stay, but does not want that for a lost machine.
      Goal goal =
          new Goal(
              "the leave of " + machine,
              Actions.isGivenUp(site, machine) ? Demand.TRUE_ADVICE : Demand.AN_END,
              () -> isLeaving(machine) ? withSystemMajority() : Optional.empty(),
              finding ->
                  finding.code().equals("node-leaving")
                      && finding.node().equals(Optional.of(new NodeId(machine.nodeId()))));
      new Consultation(site, goal, preferred).follow();
    }
  }

  private boolean allWorkBeside(Machine machine) {
    return site.machines().stream()
        .filter(each -> each != machine && isMember(each))
        .allMatch(this::works);
  }

  private boolean canBeSpared(Machine leaving) {
    List<Machine> others =
        List.copyOf(site.machines()).stream()
            .filter(each -> each != leaving && isMember(each))
            .toList();
    return others.stream().allMatch(each -> works(each) && !isLeaving(each))
        && View.newest(site).stream()
            .flatMap(view -> view.partitions().stream())
            .allMatch(each -> each.replicationFactor() <= others.size());
  }

  private boolean works(Machine machine) {
    return machine.room().isEnoughForANewReplica()
        && View.newest(site).stream()
            .anyMatch(view -> Plans.groupFor(site, view.allPartitions()).contains(machine));
  }

  static boolean hasASuccessor(Site site, Machine machine) {
    return site.machines().stream()
        .anyMatch(each -> replaces(each, machine) && Quorums.isMember(site, each));
  }

  private boolean isMember(Machine machine) {
    return View.newest(site).filter(view -> view.nodes().contains(machine.nodeId())).isPresent();
  }

  /** Tells whether a node leaves according to a working majority of the system partition. */
  private boolean isLeaving(Machine machine) {
    return withSystemMajority()
        .flatMap(at -> Explanations.ask(at, RaftCluster::nodes))
        .orElse(List.of())
        .stream()
        .anyMatch(
            each ->
                each.node().value().equals(machine.nodeId())
                    && each.state() == ClusterNode.State.LEAVING);
  }

  private Optional<Machine> withSystemMajority() {
    return Plans.ableToAnswer(site, Plans.groupFor(site, List.of(Majorities.SYSTEM))).findFirst();
  }
}
