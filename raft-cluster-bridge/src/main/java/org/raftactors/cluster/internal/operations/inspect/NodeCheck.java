package org.raftactors.cluster.internal.operations.inspect;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.raftactors.PartitionId;
import org.raftactors.ReplicaSpec;
import org.raftactors.cluster.internal.map.bootstrap.NodeRecord;
import org.raftactors.cluster.internal.map.bootstrap.RecordEvent;
import org.raftactors.cluster.internal.map.rollback.LostJournals;
import org.raftactors.cluster.internal.map.rollback.NodeNotes;
import org.raftactors.cluster.internal.map.rollback.StoredReplica;
import org.raftactors.inspect.ReplicaData;
import org.raftactors.internal.offline.inspect.Finding;
import org.raftactors.internal.offline.inspect.UnreadableDataException;
import org.raftactors.persistence.rocksdb.RocksDbStoreException;
import org.raftactors.persistence.rocksdb.internal.files.FileProblem;

/** One check of all that a stopped node has stored. Damage ends only the step that meets it. */
final class NodeCheck {

  private interface Step {
    void run() throws IOException;
  }

  private final NodeFiles node;
  private final List<Finding> findings = new ArrayList<>();
  private final Set<StoredReplica> written = new HashSet<>();

  NodeCheck(NodeFiles node) {
    this.node = node;
  }

  List<Finding> run() throws IOException {
    findings.addAll(node.problems());
    attempt(() -> node.store().verifyFiles().forEach(each -> add(finding(each))));
    attempt(
        () -> {
          for (String persistenceId : node.persistenceIds()) {
            attempt(() -> checkJournal(persistenceId));
          }
          checkRecord();
        });
    return List.copyOf(findings);
  }

  private void checkJournal(String persistenceId) throws IOException {
    Optional<ReplicaSpec> spec = node.specOf(persistenceId);
    if (spec.isEmpty()) {
      node.journal(persistenceId).verify().ifPresent(this::add);
      return;
    }
    PartitionId partition = spec.get().partition();
    written.add(new StoredReplica(partition.value(), spec.get().self().value()));
    ReplicaData replica = node.read(spec.get());
    if (!replica.isRemoved()) { // The store remembers the damage of one that was replaced for it.
      findings.addAll(replica.verify());
      node.journal(persistenceId).verify().ifPresent(found -> add(found.in(partition)));
    }
  }

  private void checkRecord() throws IOException {
    Path directory = node.directory();
    List<RecordEvent> events = RecordEvent.sinceRecovery(node.events());
    if (events.isEmpty()) {
      add(
          written.isEmpty()
              ? Finding.remark(directory, "the store belongs to no cluster yet")
              : Finding.damage(directory, "the store has replicas, but no record of its node"));
      return;
    }
    if (events.stream().anyMatch(RecordEvent.Left.class::isInstance)) {
      add(Finding.remark(directory, "the node has left its cluster, and never starts again"));
    }
    if (events.stream().anyMatch(RecordEvent.Fenced.class::isInstance)) {
      add(
          Finding.remark(
              directory,
              "its cluster was recovered: the node starts only if a recovery plan is applied to"
                  + " it"));
      return; // its notes may be those of the plan already
    }
    NodeNotes notes = node.notes();
    if (!notes.forgotten().isEmpty()) {
      add(Finding.damage(directory, notes.forgotten()));
    }
    for (ReplicaData restored : node.unstarted(spec -> true)) {
      findings.addAll(restored.verify());
    }
    NodeRecord cluster = node.record();
    for (StoredReplica lost :
        LostJournals.of(
            node.node(),
            cluster.wasRecovered() ? List.of() : List.copyOf(cluster.stores().keySet()),
            cluster.partitions(),
            notes,
            written)) {
      findings.add(
          Finding.damage(
                  directory, "replica r" + lost.replica() + " had a journal here, which is gone")
              .in(new PartitionId(lost.partition())));
    }
  }

  private void attempt(Step step) throws IOException {
    try {
      step.run();
    } catch (UnreadableDataException e) {
      add(e.damageOrThrow());
    } catch (RocksDbStoreException e) {
      add(StoreJournal.failure(node.directory(), e).damageOrThrow());
    }
  }

  /** Leaves out what an earlier step has met as well. */
  private void add(Finding found) {
    if (findings.stream()
        .noneMatch(
            each -> each.file().equals(found.file()) && each.detail().equals(found.detail()))) {
      findings.add(found);
    }
  }

  static Finding finding(FileProblem problem) {
    return problem.damage()
        ? Finding.damage(problem.file(), problem.detail())
        : Finding.remark(problem.file(), problem.detail());
  }
}
