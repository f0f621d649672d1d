package org.raftactors.cluster.internal.operations.recovery;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.raftactors.ReplicaSpec;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.map.bootstrap.NodeRecord;
import org.raftactors.cluster.internal.map.rollback.LostJournals;
import org.raftactors.cluster.internal.map.rollback.NodeNotes;
import org.raftactors.cluster.internal.map.rollback.StoredReplica;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.cluster.internal.map.system.MappedReplica;
import org.raftactors.cluster.internal.map.system.RecoveredMap;
import org.raftactors.cluster.internal.map.system.SystemMachine;
import org.raftactors.cluster.internal.map.system.Whereabouts;
import org.raftactors.cluster.internal.operations.inspect.NodeFiles;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.inspect.ReplicaData;
import org.raftactors.internal.offline.inspect.Finding;
import org.raftactors.internal.offline.recovery.UsableLog;

/**
 * Reads all logs of a stopped node, and its map. Changes nothing. What it has found stays known
 * after the node's files are closed.
 */
final class Survey {

  private final String node;
  private final NodeHistory history;
  private final NodeNotes notes;
  private final Map<SurvivingLog, UsableLog> logs = new LinkedHashMap<>();
  private final SourceCopies copies;
  private final Survivor survivor;

  Survey(NodeFiles files) throws IOException {
    for (Finding problem : files.problems()) {
      if (problem.isDamage()) {
        throw new RecoveryRefusedException(
            "the store in "
                + files.directory()
                + " is damaged as a whole, so its node cannot be a survivor: "
                + problem);
      }
    }
    node = files.node();
    history = NodeHistory.of(files.events());
    notes = files.notes();
    for (NodeRecord cluster : history.ranIn()) {
      for (ReplicaData replica : files.replicas(cluster.clusterId())) {
        if (!replica.isRemoved()) {
          UsableLog log = UsableLog.of(replica, replica.partition().equals(ClusterMap.SYSTEM));
          logs.put(describe(cluster, log, log.damage()), log);
        }
      }
      addRestoredWithoutJournal(files, cluster);
    }
    ClusterMap map = map();
    for (NodeRecord cluster : history.ranIn()) {
      addSeeds(files, cluster, map);
    }
    copies = new SourceCopies(files, history);
    survivor =
        new Survivor(
            node,
            files.store().storeId().toString(),
            history.cluster().lineage(),
            history.applied(),
            history.fencedBy().map(NodeRecord::clusterId).orElse(""),
            doubts(files),
            hadMap(map),
            Stream.concat(logs.keySet().stream(), copies.logs().stream()).toList(),
            RecoveryFiles.encode(whereabouts().map(known -> completed(map, known)).orElse(map)));
  }

  /** The node's notes may be newer than what is left of its system partition. */
  private static ClusterMap completed(ClusterMap map, Whereabouts known) {
    return RecoveredMap.withLater(map.with(known), known.applications().orElse(List.of()));
  }

  /** Until its first start, a restored replica has only its snapshot of the backup. */
  private void addRestoredWithoutJournal(NodeFiles files, NodeRecord cluster) throws IOException {
    List<String> founders = List.copyOf(cluster.stores().keySet());
    if (cluster.origin().isEmpty() || !founders.contains(node)) {
      return;
    }
    Set<StoredReplica> written = new HashSet<>();
    for (ReplicaData each : files.replicas(cluster.clusterId())) {
      written.add(new StoredReplica(each.partition().value(), each.id().value()));
    }
    Set<StoredReplica> lost = LostJournals.of(node, founders, cluster.partitions(), notes, written);
    for (long partition = 1; partition <= cluster.partitions(); partition++) {
      StoredReplica first = new StoredReplica(partition, founders.indexOf(node) + 1L);
      if (!written.contains(first)) {
        ReplicaSpec spec = OfflineStore.spec(cluster.clusterId(), partition, first.replica());
        UsableLog log = UsableLog.of(files.read(spec), false);
        if (log.last().index() > 0) {
          logs.put(describe(cluster, log, lost.contains(first) ? log.damage() : ""), log);
        }
      }
    }
  }

  /** Until its first start, the child of a split has only the snapshot that its parent wrote. */
  private void addSeeds(NodeFiles files, NodeRecord record, ClusterMap map) throws IOException {
    String cluster = record.clusterId();
    boolean isNewest = record.equals(history.cluster());
    Set<StoredReplica> children = new TreeSet<>();
    for (SurvivingLog log : logs.keySet()) {
      if (log.cluster().equals(cluster)) {
        log.keys()
            .splits()
            .forEach(split -> children.add(new StoredReplica(split.child(), log.replica())));
      }
    }
    for (MappedPartition partition : map.partitions().all()) {
      MappedReplica here = partition.replicaOn(new NodeId(node));
      if (isNewest && here != null && partition.genesis().origin().isPresent()) {
        children.add(new StoredReplica(partition.id().value(), here.id().value()));
      }
    }
    for (ReplicaData each : files.replicas(cluster)) {
      children.remove(new StoredReplica(each.partition().value(), each.id().value()));
    }
    for (StoredReplica child : children) {
      UsableLog log =
          UsableLog.of(
              files.read(OfflineStore.spec(cluster, child.partition(), child.replica())), false);
      boolean hadJournal = isNewest && notes.laterBegun().orElse(List.of()).contains(child);
      if (log.last().index() > 0) {
        logs.put(describe(record, log, hadJournal ? log.damage() : ""), log);
      }
    }
  }

  Survivor survivor() {
    return survivor;
  }

  SourceCopies copies() {
    return copies;
  }

  NodeNotes notes() {
    return notes;
  }

  /** Returns the log that a plan has chosen on this node. */
  UsableLog log(PlannedPartition chosen) {
    return logs.entrySet().stream()
        .filter(
            each ->
                each.getKey().partition() == chosen.partition()
                    && each.getKey().replica() == chosen.replica()
                    && each.getKey().cluster().equals(chosen.cluster()))
        .findFirst()
        .orElseThrow()
        .getValue();
  }

  private static SurvivingLog describe(NodeRecord cluster, UsableLog log, String damage) {
    ReplicaData replica = log.replica();
    return new SurvivingLog(
        cluster.clusterId(),
        replica.partition().value(),
        replica.id().value(),
        Math.max(replica.term(), log.last().term()),
        log.last(),
        log.lastMillis(),
        Math.max(log.commitIndex(), replica.commitIndex()),
        log.voters().stream().map(set -> set.stream().map(ReplicaId::value).toList()).toList(),
        damage,
        HeldKeys.of(log));
  }

  /** Applies all that the best log of the system partition holds. The first release had none. */
  private ClusterMap map() throws IOException {
    AtomicReference<ClusterMap> map =
        new AtomicReference<>(RecoveredMap.assumed(history.cluster()));
    Optional<UsableLog> best =
        logs.keySet().stream()
            .filter(log -> log.partition() == 0 && log.last().index() > 0)
            .max(SurvivingLog.order(history.cluster().lineage()))
            .map(logs::get);
    if (best.isPresent()) {
      best.get()
          .replica()
          .asOfUncommitted(
              best.get().last().index(),
              SystemMachine.CODECS.command(),
              partition -> new SystemMachine(map::set))
          .close();
    }
    return Objects.requireNonNull(map.get());
  }

  private boolean hadMap(ClusterMap map) {
    return map.version() > 0
        || whereabouts().isPresent()
        || logs.keySet().stream().anyMatch(log -> log.partition() == 0 && !log.damage().isEmpty());
  }

  private Optional<Whereabouts> whereabouts() {
    return mayHaveNewNotes() ? Optional.empty() : notes.whereabouts();
  }

  /** Tells whether a plan may have replaced the notes of the cluster that the logs are of. */
  private boolean mayHaveNewNotes() {
    return history.awaitsFirstStart()
        || history.fencedBy().filter(by -> by.stores().containsKey(node)).isPresent();
  }

  private List<String> doubts(NodeFiles files) {
    List<String> doubts = new ArrayList<>();
    if (files.store().mayLackItsEnd()) {
      doubts.add("may lack the last write that it acknowledged before a power cut");
    }
    if (!notes.forgotten().isEmpty()) {
      doubts.add(
          "has an older copy of its data, and was started on it: if it took part in an election,"
              + " its logs may win over newer ones. Restore the copy once more");
    }
    if (history.hasLeft()) {
      doubts.add("has left its cluster, which may still run");
    }
    if (history.awaitsFirstStart()) {
      doubts.add(
          "was never started with the plan that was applied to it: this plan replaces that one");
    }
    history
        .fencedBy()
        .ifPresent(
            by ->
                doubts.add(
                    "was stopped for cluster %s of nodes %s: if that still runs, there may be two clusters"
                        .formatted(by.clusterId(), by.stores().keySet())));
    return doubts;
  }
}
