package org.raftactors.cluster.simulation;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.raftactors.PartitionId;
import org.raftactors.cluster.system.ClusterMap;
import org.raftactors.cluster.system.MappedNode;
import org.raftactors.cluster.system.MappedPartition;
import org.raftactors.cluster.system.MappedReplica;
import org.raftactors.cluster.system.NodeStanding;
import org.raftactors.cluster.system.ReplicaRole;
import org.raftactors.core.membership.Configuration;
import org.raftactors.core.membership.ReplicaId;

/** The state that a healed cluster must reach, stated without the planner. */
final class Convergence {

  private final Cluster cluster;
  private final ClusterMap map;
  private final List<String> missing = new ArrayList<>();

  private Convergence(Cluster cluster) {
    this.cluster = cluster;
    this.map = cluster.checks.newest();
  }

  /** Lists what is not yet as it should be. */
  static List<String> missing(Cluster cluster, long healedAt) {
    Convergence check = new Convergence(cluster);
    Maps.partitions(check.map).forEach(partition -> check.partition(partition, healedAt));
    check.map.nodes().forEach(check::node);
    cluster.hosts().forEach(check::host);
    return check.missing;
  }

  private void expect(boolean holds, Object subject, String otherwise) {
    if (!holds) {
      missing.add(subject + " " + otherwise);
    }
  }

  private void partition(MappedPartition partition, long healedAt) {
    PartitionId id = partition.id();
    LogChecks log = cluster.checks.log(id);
    Configuration members = log.members();
    expect(!partition.isBusy(), id, "still has a plan");
    expect(
        !members.isJoint()
            && members.voters().equals(Maps.ids(partition, ReplicaRole.VOTER))
            && members.learners().equals(Maps.ids(partition, ReplicaRole.LEARNER)),
        id,
        "has other members in its log than in the map");
    if (!id.equals(ClusterMap.SYSTEM)) {
      expect(
          Maps.voters(partition) == map.factorOf(partition), id, "misses its replication factor");
      expect(log.acknowledgedAt() > healedAt, id, "takes no writes");
    }
    for (MappedReplica replica : partition.replicas()) {
      Optional<Shell> shell =
          cluster
              .host(replica.node())
              .process()
              .flatMap(node -> node.replicas.of(id))
              .filter(running -> running.id.equals(replica.id()));
      String name = id + " " + replica.id();
      expect(shell.isPresent(), name, "does not run");
      shell.ifPresent(
          running ->
              expect(
                  running.appliedIndex() >= log.acknowledgedIndex()
                      && hasAllKeys(partition, running),
                  name,
                  "lacks acknowledged writes"));
    }
  }

  private boolean hasAllKeys(MappedPartition partition, Shell replica) {
    return Keys.of(partition).stream()
        .allMatch(
            key -> replica.machine.keys().count(key) >= cluster.checks.keys.acknowledged(key));
  }

  private void node(MappedNode node) {
    boolean lives = !cluster.host(node.id()).isRetired();
    expect(
        node.standing() == NodeStanding.GONE || (node.standing() == NodeStanding.UP && lives),
        node.id(),
        "is still " + node.standing());
  }

  private void host(Host host) {
    MappedNode known = map.node(host.id());
    if (known != null && known.standing() == NodeStanding.GONE) {
      return; // it never hears of that if all nodes that it knew have left, too
    }
    expect(
        host.process().filter(node -> node.map().equals(map)).isPresent(),
        host.id(),
        "lacks the newest map");
    expect(host.staged.isEmpty(), host.id(), "keeps a staged copy");
    host.journals.forEach(
        (replica, journal) -> {
          MappedPartition partition = map.partition(new PartitionId(replica.partition()));
          boolean listed =
              partition != null && partition.replica(new ReplicaId(replica.replica())) != null;
          expect(listed || journal.condition == Journal.Condition.ENDED, replica, "is not deleted");
        });
  }
}
