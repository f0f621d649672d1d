package org.raftactors.cluster.nodesim.judges;

import java.util.List;
import java.util.stream.Stream;
import org.raftactors.PartitionId;
import org.raftactors.cluster.ClusterPartition;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.PartitionPlan;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedNode;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.cluster.internal.map.system.MappedReplica;
import org.raftactors.cluster.internal.map.system.ReplicaRole;
import org.raftactors.cluster.nodesim.machine.DiskLogs;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.machine.NodeConfiguration;
import org.raftactors.cluster.nodesim.schedule.Site;
import org.raftactors.cluster.nodesim.schedule.Site.Mark;
import org.raftactors.cluster.nodesim.state.StateDisk;
import org.raftactors.internal.core.MachineCondition;
import org.raftactors.internal.support.monitoring.Monitor;

/**
 * The states of a disk in which a running voter may fail to help its partition. Each state is a
 * limit that the manual names.
 */
record Hindrances(Site site, String cluster) {

  /** disks.md, "After a power cut": such a voter waits for all other voters. */
  static boolean doubtsItsLogEnd(Site site, Machine machine) {
    return site.marks(machine).contains(Mark.POWER_CUT)
        && machine.disk().files(NodeConfiguration.DIRECTORY).stream()
            .anyMatch(file -> file.endsWith(".log.unreadable"));
  }

  /** Tells whether a replica runs, and no longer restricts its votes. */
  boolean hasCaughtUpSinceItsStart(Machine machine, PartitionId partition) {
    return site.serving().contains(machine)
        && Monitor.get(machine.process().system()).replica(partition).stream()
            .anyMatch(each -> each.status().caughtUp() && !each.vitals().cautious());
  }

  /** Tells whether a machine has a voter that stays, has its state, and is not drained. */
  boolean mayLead(Machine machine, PartitionId id) {
    if (!site.serving().contains(machine) || hasLostItsState(machine, id)) {
      return false;
    }
    ClusterMap map = machine.process().state().map();
    MappedNode node = map.node(new NodeId(machine.nodeId()));
    MappedPartition partition = map.partition(id);
    MappedReplica replica =
        node == null || partition == null ? null : partition.replicaOn(node.id());
    return replica != null
        && replica.role() == ReplicaRole.VOTER
        && node.mayLead()
        && !machine.process().state().presence().damaged(node.id()).contains(id)
        && !machine.process().state().presence().announcements().lacks(node.id(), id);
  }

  /** Tells whether a machine reaches a node whose map names the machine's replica. */
  boolean canFetchItsPlace(Machine machine, PartitionId partition) {
    return lendersOf(machine)
        .flatMap(each -> Majorities.View.of(each).partition(partition).stream())
        .flatMap(each -> each.replicas().stream())
        .anyMatch(replica -> replica.node().value().equals(machine.nodeId()));
  }

  /** Returns the other nodes from which a machine can fetch the map. */
  Stream<Machine> lendersOf(Machine machine) {
    return site.serving().stream()
        .filter(each -> each != machine && site.network().isSound(each.name(), machine.name()))
        .filter(each -> each.process().state().map().version() > 0);
  }

  /**
   * known-limits.md, "A split or merge waits for a majority": keys wait for a plan, and so for its
   * other majorities, only from its first entry until they have their new owner.
   */
  boolean waitsForItsPlan(ClusterPartition partition, PartitionPlan plan) {
    DiskLogs.Partition logs = logs(partition.id());
    if (plan.kind() == PartitionPlan.Kind.MOVE) {
      return false;
    } else if (logs.configurations().stream()
        .anyMatch(each -> !each.fence().admits(partition.generation()))) {
      return true;
    } else if (plan.partition().equals(partition.id())) {
      return false;
    }
    return plan.kind() == PartitionPlan.Kind.SPLIT
        ? site.machines().stream()
            .allMatch(each -> logs.commitIndexOn(each) <= logs.baseIndexOn(each))
        : plan.stage() == PartitionPlan.Stage.ABSORBING
            || plan.stage() == PartitionPlan.Stage.FINISHING;
  }

  /**
   * known-limits.md, "Lost snapshots, or no room for them": a node does not start until it has room
   * to import a restored backup.
   */
  static boolean lacksRoomForItsBackup(Machine machine) {
    return !machine.room().isEnoughForSnapshots()
        && (machine.process() == null || !machine.process().isStarted())
        && !machine.disk().files(NodeConfiguration.DIRECTORY + "/restored").isEmpty();
  }

  /** Tells whether a replica's log begins at a snapshot that is no longer on its disk. */
  boolean hasLostItsState(Machine machine, PartitionId partition) {
    String directory = "%s/c-%s/%d";
    return site.marks(machine).contains(Mark.LOST_SNAPSHOTS)
        && logs(partition).baseIndexOn(machine) > 0
        && machine
            .disk()
            .files(
                directory.formatted(machine.room().snapshotDirectory(), cluster, partition.value()))
            .stream()
            .allMatch(file -> file.endsWith(".draft"));
  }

  /**
   * known-limits.md, "Lost snapshots, or no room for them": a node that has lost the snapshot of
   * the map has only the initial map until there is room.
   */
  boolean lacksRoomForTheMap(Machine machine) {
    return machine.isUp()
        && machine.process().hasNode()
        && machine.process().state().map().version() == 0
        && hasLostItsState(machine, Majorities.SYSTEM)
        && !machine.room().isEnoughForSnapshots();
  }

  /** known-limits.md, "Lost snapshots, or no room for them": rows can do without a snapshot. */
  boolean keepsItsRows(Machine machine, PartitionId partition) {
    return site.shape().settings().containsKey(StateDisk.SETTING)
        && Monitor.get(machine.process().system()).replica(partition).stream()
            .filter(each -> each.vitals().machine() != MachineCondition.MISSING)
            .anyMatch(each -> each.status().appliedIndex() >= logs(partition).baseIndexOn(machine));
  }

  /** Tells whether a replica has no snapshot, and cannot take a snapshot of its rows either. */
  boolean hasNoSnapshotToSend(Machine machine, PartitionId partition) {
    return hasLostItsState(machine, partition)
        && !(site.serving().contains(machine)
            && keepsItsRows(machine, partition)
            && machine.room().isEnoughForSnapshots());
  }

  /**
   * known-limits.md, "Lost snapshots, or no room for them": a voter that needs a snapshot stores no
   * entries until it has room for the snapshot, and a voter without its state cannot send it.
   */
  boolean cannotCatchUp(Machine machine, List<Machine> present, PartitionId partition) {
    DiskLogs.Partition logs = logs(partition);
    return present.stream()
        .filter(other -> other != machine && logs.baseIndexOn(other) > logs.commitIndexOn(machine))
        .anyMatch(
            other ->
                !machine.room().isEnoughForSnapshots() || hasNoSnapshotToSend(other, partition));
  }

  /** RaftNode.start: a node that starts with an earlier map lacks new replicas. */
  boolean doesNotKnowItsReplica(Machine machine, PartitionId partition) {
    return site.serving().contains(machine)
        && Majorities.View.of(machine).partition(partition).stream()
            .flatMap(each -> each.replicas().stream())
            .noneMatch(replica -> replica.node().value().equals(machine.nodeId()));
  }

  /** RaftNode.start: such a node starts only with a new replica of that partition. */
  boolean hasLostTheSystemPartition(Machine machine) {
    return (site.marks(machine).contains(Mark.JOINER) || isRebuilt(machine))
        && machine.isUp()
        && machine.process().hasNode()
        && !machine.process().isStarted()
        && machine.process().state().map().version() == 0
        && !machine.process().state().replicas().containsKey(Majorities.SYSTEM);
  }

  /** Tells whether a node that has only the initial map may leave its replica unstarted. */
  boolean needsTheMapFor(Machine machine, PartitionId partition) {
    return isRebuilt(machine) || machine.process().state().map().partition(partition) == null;
  }

  private boolean isRebuilt(Machine machine) {
    return cluster.startsWith("recovered-") || site.marks(machine).contains(Mark.RESTORED);
  }

  /**
   * Tells whether a plan may wait for a machine. known-limits.md: the room is not reserved, and a
   * move can wait for a replica that has lost its state. So can a split.
   */
  boolean holdsUp(Machine machine, PartitionPlan plan) {
    boolean needsSnapshots =
        plan.stage() == PartitionPlan.Stage.ABSORBING
            || plan.stage() == PartitionPlan.Stage.FINISHING;
    return (needsSnapshots && machine.room().hasRunOutDuring(plan.id()))
        || hasNoSnapshotToSend(machine, plan.partition());
  }

  private DiskLogs.Partition logs(PartitionId partition) {
    return site.logs().of(cluster, partition);
  }
}
