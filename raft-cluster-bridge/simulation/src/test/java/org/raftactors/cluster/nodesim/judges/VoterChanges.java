package org.raftactors.cluster.nodesim.judges;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.stream.Stream;
import org.raftactors.PartitionId;
import org.raftactors.cluster.ClusterPartition;
import org.raftactors.cluster.PartitionPlan;
import org.raftactors.cluster.nodesim.judges.Majorities.View;
import org.raftactors.cluster.nodesim.machine.DiskLogs;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.machine.Room;
import org.raftactors.cluster.nodesim.network.Network.Port;
import org.raftactors.cluster.nodesim.schedule.Site;
import org.raftactors.cluster.nodesim.schedule.Site.Mark;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.core.membership.Configuration;

/**
 * Judges that no change destroys a working majority. It compares the two sets of voters of each
 * joint configuration when that configuration first reaches a disk. The first entry of a split or
 * merge makes keys wait for other partitions, so these must then have their majorities.
 */
public final class VoterChanges {

  /** The time in which the cluster must have noticed a fault. */
  private static final Duration UNTIL_NOTICED = Duration.ofSeconds(5);

  /** The time in which a store opens again, and the cluster must have noticed the recovery. */
  private static final Duration UNTIL_TRUSTED = Duration.ofSeconds(15);

  /** The time in which the hellos must have told of a cut, and a late request has arrived. */
  private static final Duration UNTIL_TOLD = Duration.ofSeconds(10);

  private record Change(DiskLogs.Partition partition, Configuration joint) {}

  private final Site site;
  private final Map<Machine, Long> unableSince = new HashMap<>();
  private final Map<Machine, Long> wellSince = new HashMap<>();
  private final Map<List<Machine>, Long> cutSince = new HashMap<>();
  private final Map<List<Machine>, Long> soundSince = new HashMap<>();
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
              && !Applications.isFaulty(site, each)
              && Majorities.hasWorkingDisk(site, each));
      for (Machine other : site.machines()) {
        List<Machine> pair = List.of(each, other);
        boolean isSound = site.network().isSound(each.name(), other.name());
        note(soundSince, pair, isSound);
        note(
            cutSince,
            pair,
            !isSound && site.network().isCut(each.name(), other.name(), Port.REMOTING));
      }
    }
    for (String cluster :
        serving.stream().map(each -> each.process().clusterId()).distinct().toList()) {
      for (DiskLogs.Partition partition : site.logs().of(cluster)) {
        for (Configuration each : partition.written()) {
          if (each.isJoint() && judged.add(new Change(partition, each))) {
            judge(partition, each);
          } else if (each.fence().generation() > 1 && judged.add(new Change(partition, each))) {
            judgeTheFence(cluster, partition, each);
          }
        }
      }
    }
  }

  private <K> void note(Map<K, Long> since, K subject, boolean holds) {
    if (holds) {
      since.putIfAbsent(subject, site.world().now());
    } else {
      since.remove(subject);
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
    List<Machine> staying = partition.machinesOf(joint.voters());
    if (staying.size() == joint.voters().size()
        && hasHub(
            well,
            joint.outgoing().size(),
            (one, other) -> isSince(soundSince, one, other, at - UNTIL_TRUSTED.toNanos()))
        && !hasHub(
            staying,
            staying.size(),
            (one, other) -> !wasCut(one, other, at - UNTIL_TOLD.toNanos()))) {
      site.world()
          .fail(
              "progress",
              "%s had a connected majority among %s, but %s needs %s, which are cut from each other"
                  .formatted(partition.id(), well, joint, staying));
    }
  }

  /** Tells whether one of the machines is connected to a majority of so many voters. */
  private static boolean hasHub(
      List<Machine> machines, int voters, BiPredicate<Machine, Machine> connected) {
    return machines.stream()
        .anyMatch(
            hub ->
                2 * machines.stream().filter(each -> connected.test(hub, each)).count() > voters);
  }

  private boolean wasCut(Machine one, Machine other, long latest) {
    return isSince(cutSince, one, other, latest) || isSince(cutSince, other, one, latest);
  }

  private static boolean isSince(
      Map<List<Machine>, Long> since, Machine one, Machine other, long latest) {
    return since.getOrDefault(List.of(one, other), Long.MAX_VALUE) <= latest;
  }

  /** A pause or a cut can hold the controller's request up, so neither may have happened. */
  private void judgeTheFence(String cluster, DiskLogs.Partition partition, Configuration fenced) {
    View view = View.newest(site).filter(each -> each.cluster().equals(cluster)).orElse(View.NONE);
    ClusterPartition mapped = view.partition(partition.id()).orElse(null);
    PartitionPlan plan = mapped == null ? null : mapped.plan().orElse(null);
    long noticed = partition.firstWrittenAt(fenced) - UNTIL_TOLD.toNanos();
    if (plan == null
        || (plan.kind() != PartitionPlan.Kind.SPLIT && plan.kind() != PartitionPlan.Kind.MERGE)
        || !plan.partition().equals(partition.id())
        || fenced.fence().generation() != mapped.generation() + 1
        || !site.machines().stream().allMatch(each -> wasUndisturbedSince(noticed, each))
        || !partition.machinesOf(fenced.voters()).stream()
            .allMatch(each -> !site.marks(each).contains(Mark.STALLED))) {
      return;
    }
    site.world().count("first entry of a split or merge judged");
    for (PartitionId id :
        Stream.concat(Stream.of(Majorities.SYSTEM), plan.target().stream()).toList()) {
      DiskLogs.Partition needed = site.logs().of(cluster, id);
      if (!needed.configurations().isEmpty()
          && needed.configurations().stream()
              .allMatch(
                  each ->
                      2 * those(needed, each.voters(), unableSince, noticed).size()
                          >= each.voters().size())) {
        site.world()
            .fail(
                "progress",
                "%s makes the keys of %s wait, although no majority of %s has stored anything for %s"
                    .formatted(plan, partition.id(), id, UNTIL_TOLD));
      }
    }
  }

  private boolean wasUndisturbedSince(long time, Machine machine) {
    return site.machines().stream().allMatch(each -> isSince(soundSince, machine, each, time))
        && (unableSince.containsKey(machine) || !site.marks(machine).contains(Mark.STALLED));
  }

  private static List<Machine> those(
      DiskLogs.Partition partition, List<ReplicaId> voters, Map<Machine, Long> since, long latest) {
    return partition.machinesOf(voters).stream()
        .filter(each -> since.getOrDefault(each, Long.MAX_VALUE) <= latest)
        .toList();
  }
}
