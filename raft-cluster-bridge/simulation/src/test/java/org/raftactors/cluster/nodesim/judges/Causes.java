package org.raftactors.cluster.nodesim.judges;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.raftactors.PartitionId;
import org.raftactors.cluster.ClusterPartition;
import org.raftactors.cluster.PartitionPlan;
import org.raftactors.cluster.internal.runtime.explain.Finding;
import org.raftactors.cluster.nodesim.faults.Timings;
import org.raftactors.cluster.nodesim.judges.Majorities.View;
import org.raftactors.cluster.nodesim.machine.Application.Symptom;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.schedule.Site;
import org.raftactors.cluster.nodesim.schedule.Site.Mark;
import org.raftactors.cluster.nodesim.store.StoreDevice;

/** Finds the lasting causes that one node must be able to explain, without asking any node. */
final class Causes {

  /** The table from causes to the codes of explain.md. Any one of the codes is enough. */
  enum Kind {
    /** The node has no running process. Another process may have taken its address. */
    NODE_DOWN("node-unreachable other-cluster"),
    /** The node has lost its disk, and has ended. */
    DISK_LOST("node-rejected node-unreachable other-cluster"),
    /** Remoting is cut between the node and the asked node, which cannot always tell who is cut. */
    CUT("network-cut one-way-cut node-unreachable"),
    NODE_WAITS_FOR_ITS_START("node-starting"),
    /** known-limits.md: a node announces its address only after opening its store. */
    MOVED_NODE_WAITS_FOR_ITS_DISK("node-starting node-unreachable other-cluster"),
    DISK_BELOW_ITS_RESERVE("disk-full"),
    WRITE_HAS_FAILED("disk-failing"),
    WRITE_HANGS("disk-slow"),
    APPLICATION_IS_MISSING("application-missing"),
    APPLICATION_HAS_THROWN("replica-failed"),
    /** A replica that waits for its factory or for a restore has not started. */
    APPLICATION_HANGS("state-machine-hung replica-starting"),
    /** The replica has rows of a changed apply, and all other voters can compare theirs. */
    REPLICA_IS_OUTVOTED("replica-failed"),
    TIMINGS_DIFFER("settings-differ"),
    STATE_LOST("state-missing"),
    MAJORITY_DOWN("no-majority"),
    /** This is a cause only as long as the partition does not serve. */
    LOG_END_IN_DOUBT("doubtful-log-end"),
    /** The disks of all voters are below their reserves. The last stage closes their stores. */
    NO_VOTER_HAS_ROOM("writes-rejected writes-wait no-majority"),
    MOVE_IS_STUCK("move-waits"),
    RESHAPING_IS_STUCK("reshape-waits");

    private final String codes;

    Kind(String codes) {
      this.codes = codes;
    }
  }

  /** A cause. Its finding must concern the partition, and must name one of the nodes, if any. */
  record Cause(Kind kind, List<String> nodes, Optional<PartitionId> partition) {

    boolean isNamedBy(Finding finding) {
      return List.of(kind.codes.split(" ", -1)).contains(finding.code())
          && partition.stream().allMatch(finding.partitions()::contains)
          && (nodes.isEmpty() || nodes.stream().anyMatch(node -> names(finding, node)));
    }

    private boolean names(Finding finding, String node) {
      return (finding.node().isEmpty() || kind == Kind.CUT)
          ? List.of(finding.text().split("\\W", -1)).contains(node)
          : finding.node().get().value().equals(node);
    }
  }

  private final Site site;
  private final Machine asked;
  private final View view;
  private final Majorities majorities;
  private final Hindrances hindrances;
  private final List<Cause> causes = new ArrayList<>();

  private Causes(Site site, Machine asked) {
    this.site = site;
    this.asked = asked;
    this.view = View.of(asked);
    this.majorities = new Majorities(site, view);
    this.hindrances = new Hindrances(site, view.cluster());
  }

  /** Returns the causes among the nodes and partitions that a serving node knows. */
  static List<Cause> seenFrom(Site site, Machine asked) {
    Causes found = new Causes(site, asked);
    site.machines().stream()
        .filter(each -> found.view.nodes().contains(each.nodeId()))
        .forEach(found::ofNode);
    found.view.partitions().forEach(found::ofPartition);
    // explain.md, "stale-map": a node with an older map may know plans that have ended.
    List<PartitionPlan> open = View.newest(site).map(View::plans).orElse(List.of());
    found.view.plans().stream().filter(open::contains).forEach(found::ofPlan);
    return found.causes;
  }

  private void add(Kind kind, List<Machine> machines, @Nullable PartitionId partition) {
    List<String> nodes = machines.stream().map(Machine::nodeId).toList();
    causes.add(new Cause(kind, nodes, Optional.ofNullable(partition)));
  }

  private static boolean isDown(Machine machine) {
    return machine.process() == null
        ? !machine.isWanted()
        : !machine.process().process().isRunning();
  }

  private boolean isSound(Machine one, Machine other) {
    return site.network().isSound(one.name(), other.name());
  }

  private void ofNode(Machine machine) {
    List<Machine> it = List.of(machine);
    boolean isLost = site.marks(machine).contains(Mark.LOST_DISK);
    if (isDown(machine)) {
      add(isLost ? Kind.DISK_LOST : Kind.NODE_DOWN, it, null);
    } else if (!machine.isUp() || isLost) {
      return;
    } else if (majorities.isCut(machine, asked)) {
      add(Kind.CUT, it, null);
    } else if (isSound(machine, asked)) {
      ofReachableNode(machine);
    }
  }

  private void ofReachableNode(Machine machine) {
    List<Machine> it = List.of(machine);
    StoreDevice device = machine.device();
    if (!machine.process().isStarted()) {
      boolean mayBeUnknown = machine.hasMoved() && mayBeUnableToOpenItsStore(machine);
      add(
          mayBeUnknown ? Kind.MOVED_NODE_WAITS_FOR_ITS_DISK : Kind.NODE_WAITS_FOR_ITS_START,
          it,
          null);
    } else if (machine.room().isBelowTheReserve()) {
      if (!site.marks(machine).contains(Mark.BAD_DISK)) { // A failing disk is not measured.
        add(Kind.DISK_BELOW_ITS_RESERVE, it, null);
      }
    } else if (device.hasFailedForGood() && machine.room().isEnoughForTheStore()) {
      add(Kind.WRITE_HAS_FAILED, it, null);
    } else if (device.hangs() && device.isWriteInFlight()) {
      add(Kind.WRITE_HANGS, it, null);
    } else if (Majorities.hasWorkingDisk(site, machine)) {
      ofDeployment(machine);
    }
  }

  private void ofDeployment(Machine machine) {
    List<Machine> it = List.of(machine);
    if (Timings.differ(machine, asked)) {
      add(Kind.TIMINGS_DIFFER, List.of(), null);
    }
    if (view.partitions().stream().anyMatch(each -> Applications.isMissing(site, machine, each))) {
      add(Kind.APPLICATION_IS_MISSING, it, null);
    }
    symptomsOfPresentReplicas(machine)
        .forEach(
            (id, symptom) -> {
              if (symptom == Symptom.THROWS) {
                add(Kind.APPLICATION_HAS_THROWN, it, id);
              } else if (symptom == Symptom.HANGS) {
                add(Kind.APPLICATION_HANGS, it, id);
              } else if (canBeOutvoted(machine, id)) {
                add(Kind.REPLICA_IS_OUTVOTED, it, id);
              }
            });
  }

  /** explain.md, "stale-map": a node with an older map may know replicas that were removed. */
  private Map<PartitionId, Symptom> symptomsOfPresentReplicas(Machine machine) {
    Machine newest =
        site.serving().stream()
            .filter(each -> view.cluster().equals(each.process().state().clusterId()))
            .max(Comparator.comparingLong(each -> Troubles.mapOf(each).version()))
            .orElse(asked);
    return Applications.struck(machine, asked, newest);
  }

  private boolean canBeOutvoted(Machine machine, PartitionId id) {
    List<Machine> others = majorities.voters(id).stream().filter(each -> each != machine).toList();
    return others.size() >= 2
        && !site.part(Applications.class).mayHaveSpread()
        && areAllHeard(others)
        && others.stream()
            .allMatch(each -> isSound(each, machine) && Majorities.hasWorkingDisk(site, each))
        && majorities.groupFor(List.of(id)).containsAll(others);
  }

  /** A store also opens below its reserve, as long as there is any space. */
  private boolean mayBeUnableToOpenItsStore(Machine machine) {
    return site.marks(machine).contains(Mark.BAD_DISK)
        || (site.marks(machine).contains(Mark.RAN_OUT_OF_SPACE)
            && machine.room().isBelowTheReserve());
  }

  private void ofPartition(ClusterPartition partition) {
    PartitionId id = partition.id();
    List<Machine> voters = majorities.voters(id);
    boolean isKnown =
        partition.plan().isEmpty()
            && majorities.logs(id).configurations().size() == 1
            && majorities.listedVoters(id).equals(nodeIds(voters));
    List<Machine> down = voters.stream().filter(Causes::isDown).toList();
    List<Machine> running = voters.stream().filter(each -> !isDown(each)).toList();
    if (!isKnown) {
      return;
    } else if (2 * running.size() <= voters.size()) {
      down.forEach(each -> add(Kind.MAJORITY_DOWN, List.of(each), id));
    } else if (areAllHeard(running)) {
      ofRunningVoters(id, running, voters.size());
    }
  }

  private void ofRunningVoters(PartitionId id, List<Machine> running, int voters) {
    List<Machine> doubting =
        running.stream().filter(each -> Hindrances.doubtsItsLogEnd(site, each)).toList();
    if (running.stream().allMatch(each -> each.room().isEnoughForTheStore())) {
      if (running.size() < voters
          && 2 * (running.size() - doubting.size()) <= voters
          && running.stream().allMatch(each -> couldServeButForADoubt(each, running, id))) {
        add(Kind.LOG_END_IN_DOUBT, doubting, id);
      }
      running.stream()
          .filter(
              each -> hindrances.hasLostItsState(each, id) && !hindrances.keepsItsRows(each, id))
          .filter(each -> !hindrances.doesNotKnowItsReplica(each, id))
          .forEach(each -> add(Kind.STATE_LOST, List.of(each), id));
    } else if (doubting.isEmpty()
        && running.stream().allMatch(each -> each.room().isBelowTheReserve())) {
      add(Kind.NO_VOTER_HAS_ROOM, running, id);
    }
  }

  /** A partition that cannot serve for a second reason may have the finding of that reason. */
  private boolean couldServeButForADoubt(Machine voter, List<Machine> running, PartitionId id) {
    return majorities.canStart(voter)
        && !hindrances.doesNotKnowItsReplica(voter, id)
        && !hindrances.cannotCatchUp(voter, running, id)
        && !hindrances.hasNoSnapshotToSend(voter, id);
  }

  private void ofPlan(PartitionPlan plan) {
    List<Machine> running =
        site.machines().stream()
            .filter(each -> view.nodes().contains(each.nodeId()) && !isDown(each))
            .toList();
    if (areAllHeard(running)) {
      if (plan.kind() == PartitionPlan.Kind.MOVE) {
        add(Kind.MOVE_IS_STUCK, List.of(), plan.partition());
      } else {
        add(Kind.RESHAPING_IS_STUCK, List.of(), null);
      }
    }
  }

  private boolean areAllHeard(List<Machine> machines) {
    return machines.stream()
        .allMatch(
            each ->
                site.serving().contains(each)
                    && !site.marks(each).contains(Mark.BAD_DISK)
                    && !Applications.isFaulty(site, each)
                    && isSound(each, asked)
                    && machines.stream().allMatch(other -> isSound(each, other)));
  }

  private static Set<String> nodeIds(List<Machine> machines) {
    return machines.stream().map(Machine::nodeId).collect(Collectors.toSet());
  }
}
