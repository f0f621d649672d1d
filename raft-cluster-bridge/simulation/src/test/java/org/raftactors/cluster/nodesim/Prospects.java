package org.raftactors.cluster.nodesim;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.raftactors.cluster.nodesim.faults.DataLoss;
import org.raftactors.cluster.nodesim.faults.DiskFault;
import org.raftactors.cluster.nodesim.faults.ProcessFault;
import org.raftactors.cluster.nodesim.faults.ReplicaFault;
import org.raftactors.cluster.nodesim.faults.SnapshotFault;
import org.raftactors.cluster.nodesim.faults.SpaceFault;
import org.raftactors.cluster.nodesim.losses.AddressFault;
import org.raftactors.cluster.nodesim.losses.LossFault;
import org.raftactors.cluster.nodesim.machine.Room;
import org.raftactors.cluster.nodesim.operator.NodeCall;
import org.raftactors.cluster.nodesim.operator.PartitionCall;
import org.raftactors.cluster.nodesim.rush.Opening;
import org.raftactors.cluster.nodesim.schedule.Action;
import org.raftactors.cluster.nodesim.schedule.Schedule;
import org.raftactors.cluster.nodesim.schedule.Schedule.Step;
import org.raftactors.cluster.nodesim.schedule.Trigger;

/** Estimates from a schedule alone whether a step will be performed, and what that costs. */
final class Prospects {

  private static final List<Action> JOINS =
      List.of(NodeCall.JOIN, NodeCall.REPLACE, NodeCall.EXCHANGE, NodeCall.GROW);

  private static final List<Trigger> OF_A_MOVE =
      List.of(Trigger.COPYING, Trigger.JOINT, Trigger.SYSTEM_MOVES);

  private static final List<Action> MAY_LOWER_A_FACTOR =
      List.of(
          PartitionCall.CREATE,
          PartitionCall.REMOVE,
          PartitionCall.MOVE,
          PartitionCall.REPLICATE_PARTITION,
          NodeCall.REPLICATE);

  /** A run has only two of these faults. */
  private static final List<Action> COSTLY =
      List.of(AddressFault.SECOND_CLUSTER, AddressFault.NEW_ADDRESSES);

  private static final String SHORT_LOGS = "raft-actors.partition.snapshot-after-entries";

  /** Puts the seeds in which a step is seldom performed after the other seeds. */
  private static final long COST_OF_DOUBT = 20;

  private Prospects() {}

  /** Early rounds of small clusters are cheap, and each earlier step can keep a trigger away. */
  static long cost(Step step, Schedule schedule) {
    long earlierSteps =
        schedule.steps().stream()
            .filter(other -> other.round() + other.rounds() >= step.round())
            .filter(other -> isBefore(other, step))
            .count();
    // A storm that hits the founding finds no cluster during its first seconds.
    int founding = schedule.hitsTheFounding() && step.round() == 0 ? 2 : 0;
    long doubt = COST_OF_DOUBT * doubts(step, schedule);
    return 3L * step.round() + schedule.shape().nodes() / 3 + earlierSteps + founding + doubt;
  }

  /** Counts the reasons for which the step will probably not be performed. */
  private static long doubts(Step step, Schedule schedule) {
    List<Step> earlier = schedule.steps().stream().filter(each -> isBefore(each, step)).toList();
    boolean isOlderDisk = step.action() == DataLoss.OLDER_DISK;
    return Stream.of(
            step.round() == 0 && step.at().toSeconds() < 2,
            step.action() instanceof DataLoss
                && earlier.stream().anyMatch(Prospects::mayLowerAFactor),
            step.action() instanceof DataLoss && meetsAFinishingSplit(step, schedule),
            isOlderDisk && earlier.stream().anyMatch(each -> JOINS.contains(each.action())),
            isOlderDisk && earlier.stream().anyMatch(each -> preventsAQuietTime(each, step)),
            step.trigger() == Trigger.GROWING_BACK && !growsBackInParts(step, schedule),
            COSTLY.contains(step.action())
                && earlier.stream().anyMatch(each -> COSTLY.contains(each.action())))
        .filter(doubt -> doubt)
        .count();
  }

  private static boolean mayLowerAFactor(Step step) {
    return MAY_LOWER_A_FACTOR.contains(step.action()) || step.action() instanceof Opening;
  }

  /** The other nodes know that a disk is outdated after some seconds without a fault. */
  private static boolean preventsAQuietTime(Step earlier, Step step) {
    return Run.ACTIONS.contains(earlier.action()) && (earlier.rounds() > 0 || step.round() == 0);
  }

  /** No disk can be spared when a split begins to finish, since its child has no logs yet. */
  private static boolean meetsAFinishingSplit(Step step, Schedule schedule) {
    // The call for a merge begins with a split if there is only one range.
    return step.trigger() == Trigger.FINISHING
        && (schedule.shape().settings().get("raft-actors.node.partitions").equals(1)
            || schedule.steps().stream()
                .filter(each -> !isBefore(each, step) && !isBefore(step, each))
                .noneMatch(each -> each.action() == PartitionCall.MERGE));
  }

  /** A log that begins with a snapshot reaches a new replica in two parts, as after a split. */
  private static boolean growsBackInParts(Step step, Schedule schedule) {
    return schedule.shape().settings().containsKey(SHORT_LOGS)
        && schedule.steps().stream()
            .filter(each -> each.round() == step.round() - 1 && each.at().toSeconds() >= 2)
            .filter(each -> each.action() == LossFault.LOSE_MAJORITY)
            .anyMatch(each -> each.trigger() == Trigger.LACKS_A_LOG);
  }

  /** Tells whether the schedule has what a step needs, and nothing that rules the step out. */
  static boolean areGood(Step step, Schedule schedule) {
    List<Step> earlier = schedule.steps().stream().filter(each -> isBefore(each, step)).toList();
    return suitsTheCluster(step.action(), schedule.shape().settings())
        && !isTooEarly(step)
        && hasACopyToSpare(step, schedule)
        && earlier.stream().noneMatch(each -> rulesOut(each.action(), step.action()))
        && (step.trigger() != Trigger.LACKS_A_LOG || meetsAFailedSeed(step, schedule));
  }

  private static boolean isBefore(Step one, Step other) {
    return one.round() < other.round()
        || (one.round() == other.round() && one.at().compareTo(other.at()) < 0);
  }

  private static boolean suitsTheCluster(Action action, Map<String, Object> settings) {
    return action == SpaceFault.FULL_SNAPSHOT_DISK
        ? settings.containsKey(Room.SNAPSHOT_SETTING)
        : action != DataLoss.LOST_SNAPSHOTS || settings.containsKey(SHORT_LOGS);
  }

  /** Only a cluster that has run for some seconds has snapshots, backups and outdated disks. */
  private static boolean isTooEarly(Step step) {
    return (step.action() instanceof DataLoss || step.action() == LossFault.LOSE_ALL)
        && step.round() == 0
        && step.at().toSeconds() < (step.action() == DataLoss.OLDER_DISK ? 10 : 8);
  }

  /**
   * Data is lost only from a partition with three voters, which three nodes cannot keep while they
   * move a replica. An older disk is used only if all nodes know it, which a new node does not.
   */
  private static boolean hasACopyToSpare(Step step, Schedule schedule) {
    if (!(step.action() instanceof DataLoss)) {
      return true;
    }
    boolean meetsANewNode =
        schedule.steps().stream()
            .filter(each -> each.round() == step.round() && !isBefore(step, each))
            .anyMatch(each -> JOINS.contains(each.action()));
    return (schedule.shape().nodes() > 3 || !OF_A_MOVE.contains(step.trigger()))
        && !(step.action() == DataLoss.OLDER_DISK && meetsANewNode);
  }

  /** A run loses data only once, and no disk is lost after a power cut has risked other copies. */
  private static boolean rulesOut(Action earlier, Action later) {
    boolean cutsPower = earlier == ProcessFault.POWER_CUT || earlier == ProcessFault.WIDE_POWER_CUT;
    return (losesData(earlier) && losesData(later)) || (cutsPower && later instanceof DataLoss);
  }

  private static boolean losesData(Action action) {
    return action instanceof DataLoss
        || action instanceof LossFault
        || action instanceof ReplicaFault;
  }

  /**
   * A node lacks the log of a child for only a moment, unless it cannot write the snapshot. A disk
   * has one fault at a time, so another fault of the disk must wait for the end of that failure.
   */
  private static boolean meetsAFailedSeed(Step step, Schedule schedule) {
    return schedule.steps().stream()
        .filter(each -> each.round() == step.round())
        .filter(each -> each.action() == SnapshotFault.FAILING_SNAPSHOTS)
        .anyMatch(
            failure ->
                !(step.action() instanceof DiskFault)
                    || failure.at().plus(failure.lasts()).compareTo(step.at()) < 0);
  }
}
