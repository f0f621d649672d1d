package org.raftactors.metrics;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.raftactors.cluster.RaftNode;
import org.raftactors.cluster.internal.client.ClientCounters;
import org.raftactors.cluster.internal.support.storage.StorageSettings;
import org.raftactors.internal.support.memory.HeapShare;
import org.raftactors.internal.support.memory.HeapUse;
import org.raftactors.internal.support.memory.MemoryPlan;
import org.raftactors.internal.support.monitoring.Monitor;
import org.raftactors.internal.support.monitoring.WriteAlarms;
import org.raftactors.internal.support.security.NodeSecurity;
import org.raftactors.persistence.rocksdb.RocksDbStores;

/** All meters of one node in one registry. Used under the lock of the binder. */
final class NodeMeters {

  private final ActorSystem<?> system;
  private final RaftNode node;
  private final Meters meters;
  private final Runnable durations;
  private final ProtocolMeters protocol;
  private final ReplicaMeters replicas;
  private final StateStoreMeters stateStore;
  private final MeterFamily<Duration> peers;
  private final ProjectionMeters projections;
  private final CallMeters calls;

  /** Null until the node has a store: asking for it earlier would create one. */
  private @Nullable StoreMeters store;

  NodeMeters(MeterRegistry registry, ActorSystem<?> system, RaftNode node) {
    this.system = system;
    this.node = node;
    this.meters = new Meters(registry, Tags.of("node", node.id().value()));
    this.protocol = new ProtocolMeters(meters, Monitor.get(system));
    this.replicas = new ReplicaMeters(meters, node::nodeOf);
    this.stateStore = new StateStoreMeters(meters, Monitor.get(system));
    this.peers = new MeterFamily<>(meters, NodeMeters::registerPeer);
    this.projections = new ProjectionMeters(meters, system);
    this.calls = new CallMeters(meters, system);
    this.durations = ClientMeters.durations(meters, Monitor.get(system));
    registerOfAnyProcess(meters, system);
    TableMeters.register(meters, system);
    for (HeapUse use : HeapUse.values()) {
      HeapShare share = MemoryPlan.share(system, use);
      String[] tag = {"share", Meters.label(use)};
      meters.gauge("raft.heap.share.bytes", "Size of a share of the heap", share::size, tag);
      meters.gauge(
          "raft.heap.used.bytes",
          "Estimated use of a share of the heap, including what it has borrowed",
          share::used,
          tag);
    }
    MessageMeters.register(meters, system);
    meters.time(
        "raft.backup.overdue",
        "Time for which a periodic backup has been due and missing; NaN without periodic backups",
        () ->
            Monitor.get(system)
                .backupOverdue()
                .map(late -> late.toMillis() * 1e6)
                .orElse(Double.NaN));
    ArchiveMeters.register(meters, system);
    meters.gauge(
        "raft.cluster.held",
        "1 while a restored or recovered cluster waits for the command resume",
        () -> node.cluster().isHeld() ? 1 : 0);
    meters.gauge(
        "raft.moving.partitions",
        "Partitions whose replicas are being moved. This covers the whole cluster",
        () -> node.cluster().movingPartitions());
    registerOfTheNetwork(meters, system);
    meters.counter(
        "raft.state.differences",
        "Times that replicas had applied different entries, or computed different rows."
            + " This alarm must stay 0",
        () -> node.alarms().stateDifferences());
    meters.counter(
        "raft.commands.refused",
        "Committed commands that replicas here refused for a key of another partition",
        WriteAlarms.get(system)::refusedEntries);
    meters.counter(
        "raft.commands.failed",
        "Commands that threw an exception at a recording leader here, including retries",
        WriteAlarms.get(system)::failedCommands);
    meters.counter(
        "raft.clock.differences",
        "Reports of wall clocks that differ. This alarm must stay 0",
        () -> node.alarms().clockDifferences());
  }

  private static void registerOfTheNetwork(Meters meters, ActorSystem<?> system) {
    meters.gauge(
        "raft.peer.apart",
        "Nodes that are in another Pekko cluster than this node",
        () -> Monitor.get(system).nodesApart());
    meters.gauge(
        "raft.peer.blocked.links",
        "Nodes to which remoting works, but no replication link opens",
        () -> Monitor.get(system).blockedLinks());
  }

  /** Registers the meters that a client without a replica has, too. */
  static void registerOfAnyProcess(Meters meters, ActorSystem<?> system) {
    ClientMeters.register(meters, ClientCounters.get(system));
    JournalMeters.register(meters, Monitor.get(system)::journal);
    meters.gauge(
        "raft.resident.memory.bytes",
        "Resident memory of the process, including RocksDB; NaN except on Linux",
        ResidentMemory::bytes);
    NodeSecurity security = NodeSecurity.get(system);
    meters.time(
        "raft.certificate.remaining",
        "Time until the node's certificate expires; NaN without TLS",
        () -> security.status().certificateExpiry().map(NodeMeters::nanosUntil).orElse(Double.NaN));
    meters.time(
        "raft.certificate.lifetime",
        "Whole period of validity of the node's certificate; NaN without TLS. The alert"
            + " RaftCertificateExpires fires in the last tenth of this period",
        () ->
            security.certificateLifetime().map(life -> life.toSeconds() * 1e9).orElse(Double.NaN));
    for (String reason : security.status().refusalCounts().keySet()) {
      meters.counter(
          "raft.security.refusals",
          "Connections and requests refused for a certificate or a token",
          () -> security.status().refusalCounts().getOrDefault(reason, 0L),
          "reason",
          reason);
    }
  }

  /** Certificates may be valid for longer than a {@code long} holds nanoseconds. */
  private static double nanosUntil(Instant time) {
    return Duration.between(Instant.now(), time).toSeconds() * 1e9;
  }

  private static void registerPeer(Meters meters, Supplier<Duration> silence) {
    meters.time(
        "raft.peer.silence", "Time since the other node was heard", () -> silence.get().toNanos());
  }

  void refresh() {
    durations.run();
    protocol.refresh();
    projections.refresh();
    calls.refresh();
    stateStore.refresh();
    replicas.update(Monitor.get(system), node.partitionIds().size());
    Map<Tags, Duration> silences = new HashMap<>();
    node.cluster()
        .silence()
        .forEach((peer, silence) -> silences.put(Tags.of("peer", peer.value()), silence));
    peers.update(silences);
    if (store == null && node.storage().isPresent()) {
      String path = StorageSettings.storePath(system.settings().config());
      store = new StoreMeters(meters, RocksDbStores.get(system).store(path));
    }
    if (store != null) {
      store.refresh();
    }
  }

  void remove() {
    replicas.remove();
    peers.remove();
    projections.remove();
    calls.remove();
    meters.remove();
  }
}
