package org.raftactors.cluster.internal.operations.status;

import com.typesafe.config.Config;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;
import org.raftactors.PartitionId;
import org.raftactors.PartitionSettings;
import org.raftactors.cluster.internal.map.placement.NodeReport;
import org.raftactors.cluster.internal.map.placement.Traffic;
import org.raftactors.cluster.internal.runtime.state.NodeState;
import org.raftactors.cluster.internal.runtime.state.Presence;
import org.raftactors.cluster.internal.support.disk.DiskVerdict;
import org.raftactors.cluster.internal.support.storage.StorageSettings;
import org.raftactors.internal.actor.machine.StartProgress;
import org.raftactors.internal.commands.snapshot.SnapshotDisk;
import org.raftactors.internal.commands.snapshot.SnapshotLimits;
import org.raftactors.internal.support.monitoring.KeyTraffic;
import org.raftactors.internal.support.monitoring.Monitor;
import org.raftactors.internal.support.monitoring.SnapshotEffort;
import org.raftactors.internal.support.monitoring.StateSize;
import org.raftactors.internal.support.monitoring.StateStoreSample;
import org.raftactors.internal.support.monitoring.StateStoreSample.Condition;
import org.raftactors.internal.support.pekko.OwnActors;
import org.raftactors.internal.support.process.ProcessEnvironment;
import org.raftactors.persistence.rocksdb.RocksDbStore;
import org.raftactors.persistence.rocksdb.StorePressure;
import org.raftactors.persistence.rocksdb.internal.RocksDbCounters;

/** Makes the reports of this node from samples, so that no replica wakes. Part of one actor. */
final class OwnReports {

  private final OwnFacts own;
  private final Monitor monitor;
  private final SnapshotDisk snapshots;
  private final long reserve;

  private KeyTraffic.Sample sample = new KeyTraffic.Sample(0, List.of());
  private boolean measured;

  /** Stays true: replicas that arrive later start, too. */
  private boolean started;

  OwnReports(OwnFacts own) {
    this.own = own;
    this.monitor = Monitor.get(own.system());
    Config config = own.system().settings().config();
    this.reserve =
        config
            .getConfig(StorageSettings.storePath(config))
            .withFallback(config.getConfig("raft-actors.persistence.rocksdb.store"))
            .getBytes("min-free-disk");
    PartitionSettings settings = StorageSettings.partitionSettings(config);
    this.snapshots = new SnapshotDisk(ProcessEnvironment.of(own.system()), settings.snapshots());
  }

  /** Ends an interval: reports tell its requests until the next one has ended. */
  void measure() {
    sample = KeyTraffic.get(own.system()).endWindow(ProcessEnvironment.of(own.system()).nanoTime());
    measured = true;
  }

  /** Makes a report, and measures the disk of the snapshots on a thread that may block. */
  CompletionStage<NodeReport> report(FactsMessage.Poll poll) {
    NodeReport report = byTheStore(poll);
    return CompletableFuture.supplyAsync(
            this::roomForSnapshots, SnapshotLimits.get(own.system()).blocking())
        .thenCombineAsync(
            writesInFlight(),
            (room, ended) -> report.with(room, own.state().presence().conditions().measure()),
            OwnActors.executor(own.system()));
  }

  /**
   * Completes when the writes in flight have ended, or may be hanging. Each move begins with an
   * entry that all nodes store, so the next report also tells the truth about a disk that was idle
   * before.
   */
  private CompletionStage<Done> writesInFlight() {
    RocksDbStore store = own.store().get();
    Presence presence = own.state().presence();
    if (store == null
        || presence.conditions().disk(presence.self()).isBroken()
        || store.counters().currentWriteNanos() == 0) {
      return CompletableFuture.completedStage(Done.done());
    }
    CompletableFuture<Done> ended = new CompletableFuture<>();
    var unused = store.syncMark().whenComplete((done, failure) -> ended.complete(Done.done()));
    ProcessEnvironment.of(own.system())
        .delayed(DiskVerdict.HANGING_WRITE)
        .execute(() -> ended.complete(Done.done()));
    return ended;
  }

  /** The snapshots may be on another disk than the store, and have a reserve of their own. */
  private long roomForSnapshots() {
    try {
      return snapshots.room();
    } catch (IOException e) {
      return 0; // no snapshot can be written there either
    }
  }

  private NodeReport byTheStore(FactsMessage.Poll poll) {
    NodeState state = own.state();
    started = started || (state.started().isDone() && StartProgress.of(own.system()).isOver());
    Traffic traffic = new Traffic(sample, state.map());
    List<PartitionId> busiest = poll.outstanding() ? traffic.busiest() : List.of();
    List<Map.Entry<PartitionId, Long>> largest = poll.outstanding() ? bySize() : List.of();
    Set<PartitionId> listed = new TreeSet<>(busiest);
    poll.partitions().stream().limit(NodeReport.MOST_ASKED).forEach(listed::add);
    largest.stream().limit(NodeReport.LARGEST).forEach(each -> listed.add(each.getKey()));
    return new NodeReport(
        state.presence().self(),
        started && !state.stopped().isDone(),
        room(),
        measured,
        listed.stream()
            .map(
                id ->
                    new NodeReport.Figures(
                        id,
                        traffic.requests(id),
                        busiest.contains(id) ? traffic.quantiles(id) : List.of(),
                        size(id),
                        storedBytes(id),
                        poll.outstanding()
                            ? Optional.empty()
                            : monitor.snapshotEffort(id).map(SnapshotEffort::sample)))
            .toList(),
        largest.size() > NodeReport.LARGEST ? largest.get(NodeReport.LARGEST).getValue() : 0,
        largest.stream()
            .skip(NodeReport.LARGEST)
            .mapToLong(each -> storedBytes(each.getKey()))
            .max()
            .orElse(0),
        /* slowDisk= */ false,
        Optional.empty());
  }

  private List<Map.Entry<PartitionId, Long>> bySize() {
    return own.state().partitions().keySet().stream()
        .flatMap(id -> size(id).map(size -> Map.entry(id, size.totalBytes())).stream())
        .sorted(Map.Entry.comparingByValue(Comparator.reverseOrder()))
        .toList();
  }

  /** Only leaders tell: a follower that lags may still hold keys that were split off. */
  private Optional<StateSize> size(PartitionId id) {
    return monitor.leads(id) ? monitor.size(id) : Optional.empty();
  }

  private long storedBytes(PartitionId id) {
    return monitor.leads(id) ? monitor.storedBytes(id) : 0;
  }

  /** A state store that is full or fails cannot take a further replica. */
  private boolean hasTroubledStateStore() {
    return monitor
        .stateStore()
        .map(StateStoreSample::condition)
        .filter(each -> each == Condition.FULL || each == Condition.FAILING)
        .isPresent();
  }

  private long room() {
    RocksDbStore store = own.store().get();
    if (store == null
        || store.pressure() != StorePressure.NONE
        || store.whyUnavailable().isPresent()
        || hasTroubledStateStore()) {
      return 0;
    }
    RocksDbCounters counters = store.counters();
    return counters.diskTotalBytes() == 0
        ? Long.MAX_VALUE
        : Math.max(0, counters.diskFreeBytes() - reserve);
  }
}
