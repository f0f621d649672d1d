package org.raftactors.cluster.nodesim.judges;

import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.raftactors.cluster.ClusterNode;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.RaftCluster;
import org.raftactors.cluster.nodesim.judges.Majorities.View;
import org.raftactors.cluster.nodesim.machine.DiskLogs;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.operator.Calls;
import org.raftactors.cluster.nodesim.process.World;
import org.raftactors.cluster.nodesim.schedule.Site;
import org.raftactors.cluster.nodesim.schedule.Site.Mark;
import org.raftactors.cluster.system.ClusterMap;
import org.raftactors.cluster.system.MappedNode;
import org.raftactors.cluster.system.MappedReplica;
import org.raftactors.cluster.system.ReplicaRole;

/** Judges that joins and leaves end in a calm. */
final class Members {

  private static final String REPLACES = "raft-actors.node.replaces";

  private final Site site;
  private final World world;

  Members(Site site) {
    this.site = site;
    this.world = site.world();
  }

  /** Demands that each join and each leave ends, unless it lacks a majority that it needs. */
  void demandTheEndOfChanges() {
    for (Machine machine : List.copyOf(site.machines())) {
      if (site.marks(machine).contains(Mark.DISMISSED) && isLeaving(machine)) {
        demandTheEndOfLeaving(machine);
      }
    }
    for (Machine machine : List.copyOf(site.machines())) {
      if (mustGetIn(machine)) {
        world.count("join demanded");
        if (!comesTrue(() -> !mustGetIn(machine)) && !isKeptOut(machine)) {
          Standstill.fail(site, "plans end", machine + " does not get into its cluster");
        }
      }
    }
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

  /** nodes.md, "Replacing a node": the node that is replaced must have stopped. */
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
    List<?> contacts = (List<?>) joiner.settings().get("raft-actors.node.initial-nodes");
    // disks.md, "Snapshots that are lost or have no room": the map may come as a snapshot.
    return Majorities.hasWorkingDisk(site, joiner)
        && joiner.room().isEnoughForSnapshots()
        && group.stream().anyMatch(each -> each != joiner && contacts.contains(each.rosterEntry()))
        && site.serving().stream()
            .allMatch(each -> site.network().isSound(each.name(), joiner.name()));
  }

  /** Applies the excuses for a joiner that has a working system partition. */
  private boolean isKeptOut(Machine joiner) {
    List<Machine> group = Plans.groupFor(site, List.of(Majorities.SYSTEM));
    List<Machine> serving = group.stream().filter(site.serving()::contains).toList();
    String excuse = null;
    for (Machine at : serving) {
      ClusterMap map = at.process().state().map();
      if (map.level() == 0
          && map.nodes().stream().anyMatch(node -> isUnknown(node, joiner, serving))) {
        excuse = "the release of a founder is unknown";
      } else if (map.system().move().isPresent()
          && site.machines().stream().anyMatch(each -> holdsUpTheMove(each, at, group))
          && reportsAWaitingMove(at)) {
        excuse = "a move of the system partition waits";
      }
    }
    if (excuse != null) {
      world.count("excused: " + excuse);
    }
    return excuse != null;
  }

  /** nodes.md, "If the cluster refuses a change": no running node has heard the founder. */
  private static boolean isUnknown(MappedNode founder, Machine joiner, List<Machine> serving) {
    return founder.level() == 0
        && !founder.id().value().equals(joiner.settings().get(REPLACES))
        && serving.stream()
            .noneMatch(each -> each.process().state().releases().wasHeard(founder.id()));
  }

  /** nodes.md, "Adding a node": the operator must learn which node the joiner waits for. */
  private static boolean reportsAWaitingMove(Machine at) {
    return Explanations.ask(at, RaftCluster::explain).stream()
        .flatMap(explanation -> explanation.findings().stream())
        .anyMatch(
            finding ->
                finding.code().equals("move-waits")
                    && finding.partitions().contains(Majorities.SYSTEM));
  }

  /** nodes.md, "Adding a node": a joiner does not wait for a new voter that makes no progress. */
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

  /** A node that cannot leave, for want of other nodes or of majorities, must be able to stay. */
  private void demandTheEndOfLeaving(Machine machine) {
    NodeId node = new NodeId(machine.nodeId());
    if (comesTrue(() -> !isLeaving(machine))) {
      world.count("leaving ended by itself");
    } else if (successorsOf(machine).anyMatch(this::isMember)) {
      // The cluster lets a replaced node leave again, so this ends only when the replicas can move.
      world.count("replacement waits");
      if (site.machines().stream()
          .filter(each -> each != machine && isMember(each))
          .allMatch(this::works)) {
        demand(() -> !isLeaving(machine), node + " is not replaced, although all other nodes work");
      }
    } else if (canBeSpared(machine)) {
      demand(() -> !isLeaving(machine), node + " does not leave, although all other nodes work");
    } else {
      withSystemMajority()
          .ifPresent(
              at -> {
                var unused = Calls.send(at, "stay " + node, cluster -> cluster.stay(node));
              });
      demand(() -> !isLeaving(machine), node + " can neither leave nor stay");
      world.count("leaving ended by stay");
    }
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
    return machine.room().isEnoughForSnapshots()
        && View.newest(site).stream()
            .anyMatch(view -> Plans.groupFor(site, view.allPartitions()).contains(machine));
  }

  private Stream<Machine> successorsOf(Machine machine) {
    return site.machines().stream().filter(each -> replaces(each, machine));
  }

  private boolean isMember(Machine machine) {
    return View.newest(site).filter(view -> view.nodes().contains(machine.nodeId())).isPresent();
  }

  /** Tells whether a node leaves according to a working majority of the system partition. */
  boolean isLeaving(Machine machine) {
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
