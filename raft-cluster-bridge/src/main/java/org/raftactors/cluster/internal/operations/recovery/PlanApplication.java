package org.raftactors.cluster.internal.operations.recovery;

import com.typesafe.config.Config;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import org.raftactors.PartitionId;
import org.raftactors.ReplicaSpec;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.map.bootstrap.NodeRecord;
import org.raftactors.cluster.internal.map.bootstrap.RecordActor;
import org.raftactors.cluster.internal.map.bootstrap.RecordEvent;
import org.raftactors.cluster.internal.map.rollback.NodeNotes;
import org.raftactors.cluster.internal.map.rollback.NotesActor;
import org.raftactors.cluster.internal.map.rollback.StoredReplica;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.cluster.internal.map.system.PositionRange;
import org.raftactors.cluster.internal.map.system.RecoveredMap;
import org.raftactors.cluster.internal.map.system.SystemMachine;
import org.raftactors.cluster.internal.map.system.Whereabouts;
import org.raftactors.cluster.internal.operations.inspect.NodeFiles;
import org.raftactors.internal.core.log.LogPosition;
import org.raftactors.internal.core.log.TermGap;
import org.raftactors.internal.core.reshape.Attachment;
import org.raftactors.internal.core.reshape.Span;
import org.raftactors.internal.offline.recovery.EntrySpool;
import org.raftactors.internal.offline.recovery.NewRange;
import org.raftactors.internal.offline.recovery.ReplicaWriter;
import org.raftactors.internal.offline.recovery.UsableLog;

/**
 * Applies a plan to one survivor. The old logs are only read. Each step is durable before the next
 * one, and a crash leaves:
 *
 * <ol>
 *   <li>during the <b>copies</b>, a node of the old cluster, with files that nothing refers to;
 *   <li>after the <b>fence</b> or the new <b>notes</b>, a node that refuses to start;
 *   <li>after the new <b>record</b>, a node of the recovered cluster.
 * </ol>
 *
 * <p>Before the record, another attempt begins anew. After it, none changes anything.
 */
final class PlanApplication {

  private final Plan plan;
  private final ClusterMap map;
  private final Survey survey;
  private final String node;
  private final NodeRecord present;
  private final int recordEvents;
  private final long firstReplica;

  /** The partitions that begin on this node, but for the system partition. */
  private final List<PlannedPartition> founded;

  private PlanApplication(Plan plan, NodeFiles files) throws IOException {
    this.plan = plan;
    this.map = RecoveryFiles.decode(plan.map());
    this.survey = new Survey(files);
    this.node = files.node();
    this.present = files.record();
    this.recordEvents = files.events().size();
    this.firstReplica = OfflineStore.firstReplica(files);
    this.founded =
        plan.partitions().stream()
            .filter(each -> each.partition() > 0 && each.node().equals(node))
            .toList();
  }

  /**
   * Checks a plan against a node, and changes nothing. Returns nothing if it was applied before.
   */
  static Optional<PlanApplication> prepare(RecoveryPlan plan, NodeFiles files) throws IOException {
    if (!plan.unaccepted().isEmpty()) {
      throw new RecoveryRefusedException(
          "plan %s loses data of %s for certain: make a plan that accepts this"
              .formatted(plan.id(), plan.unaccepted()));
    } else if (files.record().clusterId().equals(plan.id())) {
      return Optional.empty();
    }
    PlanApplication application = new PlanApplication(plan.contents(), files);
    String objection = application.objection();
    if (!objection.isEmpty()) {
      throw new RecoveryRefusedException(
          "plan %s does not fit node %s in %s: %s"
              .formatted(plan.id(), files.node(), files.directory(), objection));
    }
    return Optional.of(application);
  }

  private String objection() {
    Survivor now = survey.survivor();
    Plan.Member then =
        plan.survivors().stream()
            .filter(each -> each.store().equals(now.store()))
            .findFirst()
            .orElse(null);
    String remedy = ". Stop all survivors, collect their reports again, and make a new plan";
    if (!plan.recoveredFrom().contains(now.lineage().get(0))) {
      return "it is for cluster "
          + plan.recoveredFrom().get(0)
          + ", and the node belongs to cluster "
          + now.cluster();
    } else if (then == null) {
      return "the node is none of its survivors, " + plan.record().stores().keySet();
    } else if (!plan.recoveredFrom().contains(present.clusterId())) {
      return "another plan was applied there, " + present.clusterId() + remedy;
    } else if (!now.fencedBy().equals(then.fencedBy()) && !now.fencedBy().equals(plan.id())) {
      return "the node was stopped for another plan, " + now.fencedBy() + remedy;
    }
    return now.fingerprint().equals(then.fingerprint())
        ? ""
        : "its logs have changed since its report" + remedy;
  }

  /** Returns the logs that are to be copied, in order. */
  List<UsableLog> logs() {
    return founded.stream().filter(each -> each.replica() > 0).map(survey::log).toList();
  }

  /**
   * Writes everything, after the node's files were closed.
   *
   * @param done told of each step once it is durable
   */
  void write(Config config, EntrySpool spool, Consumer<String> done) throws IOException {
    NodeRecord record = plan.record();
    try (OfflineStore store = new OfflineStore(config, firstReplica)) {
      store.requireUnchanged(RecordActor.PERSISTENCE_ID, recordEvents);
      store.delete(
          cluster -> cluster.startsWith(Plan.PREFIX) && !present.lineage().contains(cluster));
      List<StoredReplica> written = new ArrayList<>();
      ReplicaSpec system = spec(ClusterMap.SYSTEM);
      store.writer(system, 1).withState(SystemMachine.STATE.encode(map));
      written.add(new StoredReplica(0, system.self().value()));
      for (PlannedPartition each : founded) {
        copy(store, each, spool);
        written.add(new StoredReplica(each.partition(), RecoveredMap.FOUNDER.value()));
        done.accept("copy of p" + each.partition());
      }
      store.append(
          RecordActor.PERSISTENCE_ID, new RecordEvent.Fenced(RecordEvent.WITH_RECOVERY, record));
      done.accept("fence");
      store.append(NotesActor.PERSISTENCE_ID, notes(written));
      done.accept("notes");
      store.append(
          RecordActor.PERSISTENCE_ID,
          new RecordEvent.Recovered(
              RecordEvent.versionFor(
                  record, founders().isEmpty() ? RecordEvent.WITH_MAP : RecordEvent.WITH_RECOVERY),
              node,
              record,
              founders()));
      done.accept("record");
    }
  }

  private void copy(OfflineStore store, PlannedPartition planned, EntrySpool spool)
      throws IOException {
    MappedPartition partition =
        Objects.requireNonNull(map.partition(new PartitionId(planned.partition())));
    ReplicaSpec target = spec(partition.id());
    ReplicaWriter writer = store.writer(target, planned.term() + TermGap.of(target.clusterId()));
    if (planned.replica() == 0) {
      // An empty log has its initial range. It gets any other by giving the rest of all keys away.
      Optional<PositionRange> initial = RecoveredMap.initialRange(map, partition.id());
      PositionRange held =
          initial.filter(range -> initial.equals(partition.range())).orElse(RangeChoice.ALL);
      writer.empty(newRange(partition, HeldKeys.INITIAL, held));
      return;
    } else if (planned.replica() == SurvivingLog.COPY) {
      survey.copies().write(planned, writer, keys -> newRange(partition, keys));
      return;
    }
    ReplicaSpec source =
        OfflineStore.spec(planned.cluster(), planned.partition(), planned.replica());
    UsableLog log = survey.log(planned);
    if (log.damage().isEmpty()) {
      store.requireUnchanged(source.persistenceId(), log.replica().log().sequenceNumber());
    }
    writer.copy(source, log, spool, newRange(partition, HeldKeys.of(log)));
  }

  private NewRange newRange(MappedPartition partition, HeldKeys keys) {
    return newRange(partition, keys, keys.range(partition.id(), map).orElse(RangeChoice.ALL));
  }

  /** Compares the range that a log holds with the one that the plan gives it. */
  private NewRange newRange(MappedPartition partition, HeldKeys keys, PositionRange held) {
    PositionRange wanted = partition.range().orElse(held);
    Optional<HeldKeys.Split> undone = keys.splitOf(wanted.last());
    long last = undone.map(HeldKeys.Split::moved).orElse(held).last();
    List<Attachment.Split> cuts = new ArrayList<>();
    if (held.first() != wanted.first()) {
      cuts.add(cut(span(wanted.first(), last), span(held.first(), wanted.first() - 1)));
    }
    if (last != wanted.last()) {
      cuts.add(cut(span(wanted.first(), wanted.last()), span(wanted.last() + 1, last)));
    }
    return new NewRange(partition.generation(), undone.map(HeldKeys.Split::child).orElse(0L), cuts);
  }

  /** Makes a split whose child is gone, so that its keys are dropped. */
  private Attachment.Split cut(Span kept, Span dropped) {
    return new Attachment.Split(
        map.lastPlan(),
        map.lastPartition(),
        kept,
        dropped,
        List.of(RecoveredMap.FOUNDER),
        List.of());
  }

  private Span span(long first, long last) {
    return new Span(map.initialPartitions(), first, last);
  }

  private ReplicaSpec spec(PartitionId partition) {
    return Objects.requireNonNull(map.partition(partition))
        .specOn(new NodeId(node), plan.id(), LogPosition.ZERO)
        .orElseThrow();
  }

  /**
   * Drops what is remembered of stores: none has promised anything to the recovered cluster yet.
   */
  private NodeNotes notes(List<StoredReplica> begun) {
    NodeNotes old = survey.notes();
    return new NodeNotes(
        NodeNotes.VERSION,
        old.starts(),
        List.of(),
        false,
        List.of(),
        "",
        Optional.of(begun),
        Optional.of(Whereabouts.of(map)));
  }

  /** None where ranges have changed: the node then starts its replicas by the recovered map. */
  private List<String> founders() {
    if (map.partitions().all().stream().anyMatch(each -> each.generation() > 1)) {
      return List.of();
    }
    return plan.partitions().stream()
        .filter(each -> each.partition() >= 1 && each.partition() <= map.initialPartitions())
        .map(PlannedPartition::node)
        .toList();
  }
}
