package org.raftactors.cluster.nodesim.judges;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.raftactors.cluster.ClusterPartition;
import org.raftactors.cluster.nodesim.judges.Majorities.View;
import org.raftactors.cluster.nodesim.machine.DiskLogs;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.schedule.Site;
import org.raftactors.internal.core.membership.Configuration;

/**
 * Judges by the logs on the disks that no partition gets fewer voters than the operator has
 * allowed, and that no key has fewer voters after a merge than before.
 */
public final class Copies {

  private final Site site;

  /** The newest partition that each key was seen in, by cluster and key. */
  private final Map<String, ClusterPartition> owners = new TreeMap<>();

  /** The highest generation that each partition was seen in, by cluster and partition. */
  private final Map<String, Long> generations = new TreeMap<>();

  /** The most voters that each partition was seen with, by cluster and partition. */
  private final Map<String, Integer> mostVoters = new TreeMap<>();

  /** Watches a site from now on. */
  public Copies(Site site, List<String> keys) {
    this.site = site;
    site.world()
        .every(Duration.ofMillis(250), () -> View.newest(site).ifPresent(view -> look(view, keys)));
  }

  /** Tells whether each partition keeps a majority without a machine, now and after its moves. */
  public static boolean canSpare(Site site, Machine machine) {
    View view = View.newest(site).orElse(null);
    return view != null
        && view.partitions().stream().allMatch(each -> each.replicationFactor() >= 3)
        && view.allPartitions().stream()
            .map(id -> site.logs().of(view.cluster(), id))
            .noneMatch(
                logs ->
                    logs.configurations().isEmpty()
                        || logs.lacksMajorityWithout(each -> each == machine));
  }

  private void look(View view, List<String> keys) {
    LastView.of(site).note(view);
    for (DiskLogs.Partition logs : site.logs().of(view.cluster())) {
      if (!logs.id().equals(Majorities.SYSTEM)) {
        checkShrinking(logs, view.cluster());
      }
    }
    for (ClusterPartition partition : view.partitions()) {
      for (String key : keys) {
        if (partition.range().filter(range -> range.contains(key)).isPresent()) {
          follow(view.cluster(), key, partition);
        }
      }
    }
    view.partitions()
        .forEach(
            each ->
                generations.merge(view.cluster() + " " + each.id(), each.generation(), Math::max));
  }

  /** The only serving node may have an old map, so a key goes only to a higher generation. */
  private void follow(String cluster, String key, ClusterPartition partition) {
    ClusterPartition before = owners.get(cluster + " " + key);
    if (before == null || before.generation() < partition.generation()) {
      owners.put(cluster + " " + key, partition);
      if (before != null && !before.id().equals(partition.id())) {
        checkMerge(site.logs().of(cluster, before.id()), partition, cluster);
      }
    }
  }

  private void checkShrinking(DiskLogs.Partition logs, String cluster) {
    int has = logs.configurations().stream().mapToInt(each -> each.voters().size()).min().orElse(0);
    int grown = mostVoters.merge(cluster + " " + logs.id(), has, Math::max);
    // A new voter counts only once no configuration without it can be in force any longer. A
    // recovered log begins with the configurations of the old cluster.
    int had = site.hasBeenRecovered() ? grown : Math.max(grown, logs.firstVoters());
    for (Configuration each : logs.configurations()) {
      if (each.voters().size() < Math.min(had, site.allowedVoters())) {
        site.world().fail("copies", logs.id() + " had " + had + " voters, and now has " + each);
      }
    }
  }

  private void checkMerge(DiskLogs.Partition source, ClusterPartition survivor, String cluster) {
    Integer has =
        site.logs().of(cluster, survivor.id()).votersByGeneration().get(survivor.generation());
    // The survivor has the lower id. A node that has yet to learn of a split shows no seal.
    if (has != null && survivor.id().compareTo(source.id()) < 0 && isSealedOrEnded(source)) {
      Map.Entry<Long, Integer> sealed = source.votersByGeneration().lastEntry();
      long seen = generations.getOrDefault(cluster + " " + survivor.id(), 0L);
      // In a later generation than that of the merge, the survivor may have given up voters.
      if (survivor.generation() - 1 > Math.max(seen, sealed.getKey())) {
        return;
      }
      site.world().count("merge judged");
      int had = sealed.getValue();
      if (has < had) {
        site.world()
            .fail("copies", source.id() + " had " + had + " voters, but merged into " + survivor);
      }
    }
  }

  /** A source may delete its logs before any of them has recorded that the seal is committed. */
  private static boolean isSealedOrEnded(DiskLogs.Partition source) {
    return source.configurations().stream().anyMatch(each -> each.fence().sealed())
        || (!source.logs().isEmpty()
            && source.logs().values().stream().allMatch(DiskLogs.Log::isDeleted));
  }
}
