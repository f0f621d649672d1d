package org.raftactors.cluster.simulation;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.raftactors.PartitionId;
import org.raftactors.cluster.system.MappedPartition;
import org.raftactors.cluster.system.MappedReplica;
import org.raftactors.cluster.system.Plan;
import org.raftactors.core.membership.ReplicaId;

/**
 * Brings faults. Those that pass hit any number of nodes. Data is destroyed only while every
 * partition keeps a majority, so that the cluster has to become whole again by itself.
 */
final class Nemesis {

  private final Cluster cluster;
  private final Timeline time;

  Nemesis(Cluster cluster) {
    this.cluster = cluster;
    this.time = cluster.time;
  }

  void strike(NodeProcess node) {
    long duration = time.upTo(Cluster.LONGEST_FAULT);
    switch (time.random.nextInt(12)) {
      case 0, 1, 2 -> node.host.crash(duration);
      case 3 -> cluster.cutPower();
      case 4 -> node.pause(duration);
      case 5, 6 -> cluster.network.cut(Set.of(node.host.id()), duration);
      case 7 ->
          cluster.network.cut(
              new TreeSet<>(List.of(node.host.id(), time.oneOf(cluster.hosts()).id())), duration);
      case 8, 9 -> loseDisk(node.host);
      default -> damage(node);
    }
  }

  private void loseDisk(Host host) {
    if (Maps.partitions(cluster.checks.newest()).stream().allMatch(each -> survives(each, host))) {
      host.retire("loses its disk");
    }
  }

  private void damage(NodeProcess node) {
    MappedPartition partition = time.oneOf(Maps.partitions(cluster.checks.newest()));
    if (survives(partition, node.host)) {
      node.replicas.of(partition.id()).ifPresent(node.replicas::damage);
    }
  }

  /**
   * Allows one loss at a time: five voters may be about to become four, and a learner a voter. A
   * parent and its child count as one until the split is closed.
   */
  private boolean survives(MappedPartition partition, Host victim) {
    List<PartitionId> family =
        partition
            .plan()
            .filter(plan -> plan.kind() == Plan.Kind.SPLIT)
            .map(Plan::partitions)
            .orElse(List.of(partition.id()));
    Set<ReplicaId> lost = new HashSet<>();
    for (PartitionId id : family) {
      MappedPartition member = Maps.partition(cluster.checks.newest(), id);
      member.replicas().stream()
          .filter(each -> each.node().equals(victim.id()) || isLost(member, each))
          .forEach(each -> lost.add(each.id()));
    }
    return !cluster.losesFiles
        && !cluster.hasLoneVoters
        && !cluster.hasNoSpareVoter
        && lost.size() <= 1;
  }

  private boolean isLost(MappedPartition partition, MappedReplica replica) {
    Host host = cluster.host(replica.node());
    Journal journal = host.journals.get(HostedReplicas.key(partition.id(), replica.id()));
    return host.isRetired()
        || !replica.equals(partition.replicaOn(host.id()))
        || (journal != null && journal.condition != Journal.Condition.INTACT);
  }
}
