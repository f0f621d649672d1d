package org.raftactors.cluster.nodesim.judges;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.raftactors.cluster.nodesim.machine.DiskLogs;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.machine.Room;
import org.raftactors.cluster.nodesim.schedule.Site;
import org.raftactors.core.membership.Configuration;
import org.raftactors.core.membership.ReplicaId;

/**
 * Judges that no change of voters destroys a working majority. It compares the two sets of voters
 * of each joint configuration when that configuration first reaches a disk.
 */
public final class VoterChanges {

  /** The time in which the cluster must have noticed a fault. */
  private static final Duration UNTIL_NOTICED = Duration.ofSeconds(5);

  /** The time in which a store opens again, and the cluster must have noticed the recovery. */
  private static final Duration UNTIL_TRUSTED = Duration.ofSeconds(15);

  private record Change(DiskLogs.Partition partition, Configuration joint) {}

  private final Site site;
  private final Map<Machine, Long> unableSince = new HashMap<>();
  private final Map<Machine, Long> wellSince = new HashMap<>();
  private final Set<Change> judged = new HashSet<>();

  public VoterChanges(Site site) {
    this.site = site;
    site.world().every(Duration.ofMillis(250), this::look);
  }

  /** Tells whether a machine is down, or its disk stores not even a vote. */
  static boolean isOutOfOrder(Machine machine) {
    return machine.process() == null
        || machine.device().hangs()
        || machine.device().hasFailedForGood();
  }

  private void look() {
    List<Machine> serving = site.serving();
    for (Machine each : site.machines()) {
      note(
          unableSince,
          each,
          isOutOfOrder(each) || each.room().ofTheStore().getUsableSpace() < Room.RESERVE / 2);
      note(
          wellSince,
          each,
          serving.contains(each)
              && !unableSince.containsKey(each)
              && Majorities.hasWorkingDisk(site, each));
    }
    for (String cluster :
        serving.stream().map(each -> each.process().clusterId()).distinct().toList()) {
      for (DiskLogs.Partition partition : site.logs().of(cluster)) {
        for (Configuration each : partition.written()) {
          if (each.isJoint() && judged.add(new Change(partition, each))) {
            judge(partition, each);
          }
        }
      }
    }
  }

  private void note(Map<Machine, Long> since, Machine machine, boolean holds) {
    if (holds) {
      since.putIfAbsent(machine, site.world().now());
    } else {
      since.remove(machine);
    }
  }

  private void judge(DiskLogs.Partition partition, Configuration joint) {
    long at = partition.firstWrittenAt(joint);
    List<Machine> well =
        those(partition, joint.outgoing(), wellSince, at - UNTIL_TRUSTED.toNanos());
    List<Machine> unable =
        those(partition, joint.voters(), unableSince, at - UNTIL_NOTICED.toNanos());
    site.world().count("change of voters judged");
    if (2 * well.size() > joint.outgoing().size() && 2 * unable.size() >= joint.voters().size()) {
      site.world()
          .fail(
              "progress",
              "%s had the working majority %s, but %s needs %s, which store nothing"
                  .formatted(partition.id(), well, joint, unable));
    }
  }

  private static List<Machine> those(
      DiskLogs.Partition partition, List<ReplicaId> voters, Map<Machine, Long> since, long latest) {
    return partition.machinesOf(voters).stream()
        .filter(each -> since.getOrDefault(each, Long.MAX_VALUE) <= latest)
        .toList();
  }
}
