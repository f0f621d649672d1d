package org.raftactors.cluster.simulation;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import org.raftactors.PartitionId;
import org.raftactors.ReplicaSpec;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.hosting.HostingRules;
import org.raftactors.cluster.rollback.StoredReplica;
import org.raftactors.cluster.system.ClusterMap;
import org.raftactors.cluster.system.Genesis;
import org.raftactors.cluster.system.MappedPartition;
import org.raftactors.core.log.LogPosition;
import org.raftactors.core.log.SnapshotBase;
import org.raftactors.core.membership.Configuration;
import org.raftactors.core.membership.ReplicaId;

/**
 * Starts, stops and deletes the replicas of one run of a node, as {@link HostingRules} decide. A
 * replica whose journal is damaged or ended takes its place here, but has no core.
 */
final class HostedReplicas {

  private record Hosted(ReplicaId id, Journal journal, Optional<Shell> shell) {}

  private final NodeProcess node;
  private final NavigableSet<StoredReplica> stored;
  private final Map<PartitionId, Hosted> running = new TreeMap<>();
  private final Map<StoredReplica, Machine.Snapshot> births = new HashMap<>();
  private boolean deleting;

  HostedReplicas(NodeProcess node) {
    this.node = node;
    this.stored = new TreeSet<>(node.host.journals.keySet());
  }

  Optional<Shell> of(PartitionId partition) {
    Hosted hosted = running.get(partition);
    return hosted == null ? Optional.empty() : hosted.shell();
  }

  List<Shell> all() {
    return running.values().stream().flatMap(hosted -> hosted.shell().stream()).toList();
  }

  List<Long> damaged() {
    return running.entrySet().stream()
        .filter(each -> each.getValue().journal().condition == Journal.Condition.DAMAGED)
        .map(each -> each.getKey().value())
        .toList();
  }

  void damage(Shell shell) {
    node.cluster.time.note(shell.partition + " " + shell.id + " is damaged");
    shell.stop();
    Journal journal = Objects.requireNonNull(running.get(shell.partition)).journal();
    journal.condition = Journal.Condition.DAMAGED;
    running.put(shell.partition, new Hosted(shell.id, journal, Optional.empty()));
  }

  /** Stops all replicas. One that has not written yet begins anew after the next start. */
  void kill() {
    all().forEach(Shell::stop);
    running.forEach(
        (partition, hosted) -> {
          if (hosted.journal().isUnwritten()) {
            node.host.journals.remove(key(partition, hosted.id()));
            node.cluster.checks.log(partition).vanished(hosted.id());
          }
        });
  }

  boolean wantsSeed(PartitionId child, ReplicaId id) {
    return HostingRules.wantsSeed(
        node.map(), child, id, node.host.journals.containsKey(key(child, id)));
  }

  void born(PartitionId child, ReplicaId id, Machine.Snapshot seed) {
    births.put(key(child, id), seed);
    node.later(1, this::follow);
  }

  private boolean awaitsParent(MappedPartition child, ReplicaId id) {
    StoredReplica key = key(child.id(), id);
    Genesis.Origin origin = HostingRules.originOf(child, id).orElse(null);
    if (origin == null || births.containsKey(key) || node.host.journals.containsKey(key)) {
      return false;
    }
    long passed =
        of(origin.parent())
            .filter(parent -> parent.id.equals(id))
            .map(parent -> parent.snapshots.passed())
            .orElse(0L);
    return HostingRules.awaitsParent(
        node.map(), origin, id, runs(key(origin.parent(), id)), passed);
  }

  void follow() {
    ClusterMap map = node.map();
    NodeId self = node.host.id();
    new TreeMap<>(running)
        .forEach(
            (partition, hosted) -> {
              if (HostingRules.isOver(map, self, partition, hosted.id())) {
                hosted.shell().ifPresent(Shell::stop);
                running.remove(partition);
              }
            });
    for (MappedPartition partition : Maps.partitions(map)) {
      if (!running.containsKey(partition.id())) {
        HostingRules.replicaHere(partition, self, stored)
            .filter(id -> !awaitsParent(partition, id))
            .ifPresent(id -> start(partition, id));
      }
    }
    for (StoredReplica replica : stored) {
      if (runs(replica)) {
        continue;
      }
      PartitionId partition = new PartitionId(replica.partition());
      Hosted other = running.get(partition);
      boolean hasSuccessor = other != null && other.id().value() > replica.replica();
      if (map.partition(partition) != null && !hasSuccessor) {
        node.cluster.checks.idle(self, replica);
      }
      if (!deleting && HostingRules.hasLeft(map, replica)) {
        deleting = true;
        node.later(node.cluster.diskDelay(), () -> delete(replica));
      }
    }
  }

  static StoredReplica key(PartitionId partition, ReplicaId id) {
    return new StoredReplica(partition.value(), id.value());
  }

  private boolean runs(StoredReplica replica) {
    Hosted hosted = running.get(new PartitionId(replica.partition()));
    return hosted != null && hosted.id().value() == replica.replica();
  }

  private void start(MappedPartition partition, ReplicaId id) {
    StoredReplica key = key(partition.id(), id);
    stored.add(key);
    Journal journal = node.host.journals.get(key);
    if (journal == null) {
      node.cluster.checks.log(partition.id()).startsEmpty(id);
      journal = firstJournal(partition, id);
      node.host.journals.put(key, journal);
    }
    Optional<Shell> shell =
        journal.condition == Journal.Condition.INTACT
            ? Optional.of(new Shell(node, partition.id(), id, journal))
            : Optional.empty();
    running.put(partition.id(), new Hosted(id, journal, shell));
  }

  private Journal firstJournal(MappedPartition partition, ReplicaId id) {
    Machine.Snapshot seed = births.remove(key(partition.id(), id));
    if (HostingRules.originOf(partition, id).isPresent()) {
      node.cluster.time.note(
          partition.id() + " " + id + (seed == null ? " joins without a seed" : " is born"));
    }
    if (seed == null) {
      ReplicaSpec spec = partition.spec("simulated", id, LogPosition.ZERO);
      return new Journal(
          SnapshotBase.initial(new Configuration(spec.initialVoters(), spec.initialLearners())));
    }
    Journal journal = new Journal(seed.base());
    journal.snapshots.put(seed.index(), seed);
    return journal;
  }

  private void delete(StoredReplica replica) {
    node.cluster.checks.ends(replica);
    Objects.requireNonNull(node.host.journals.get(replica)).condition = Journal.Condition.ENDED;
    stored.remove(replica);
    deleting = false;
    follow();
  }
}
