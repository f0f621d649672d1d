package org.raftactors.cluster.internal.operations.backup;

import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.raftactors.PartitionId;
import org.raftactors.PartitionSettings;
import org.raftactors.ReplicaSpec;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.RaftNode;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedNode;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.cluster.internal.runtime.state.Addresses;
import org.raftactors.cluster.internal.runtime.state.MapChanges;
import org.raftactors.cluster.internal.runtime.state.NodeState;
import org.raftactors.cluster.internal.support.settings.NodeSettings;
import org.raftactors.cluster.internal.support.settings.RosterNode;
import org.raftactors.internal.core.log.LogPosition;
import org.raftactors.internal.support.format.FormatLevel;
import org.raftactors.internal.support.pekko.OwnActors;

/** Backups that a node makes, and snapshots that it lends to others for theirs. */
public final class NodeBackups {

  /** Longest wait for a leader of the system partition. */
  private static final Duration PATIENCE = Duration.ofMinutes(1);

  private static final String NO_MAP =
      "p0: NO_LEADER: the list of partitions cannot be confirmed while most nodes are down";

  private final ActorSystem<?> system;
  private final NodeSettings settings;
  private final Supplier<PartitionSettings> partitionSettings;
  private final Addresses addresses;
  private final NodeState state;
  private final Supplier<Optional<MapChanges>> changes;
  private final OwnSnapshots own;
  private volatile NodeBackup.@Nullable Cuts cuts;

  public NodeBackups(
      ActorSystem<?> system,
      NodeSettings settings,
      Supplier<PartitionSettings> partitionSettings,
      Addresses addresses,
      NodeState state,
      Supplier<Optional<MapChanges>> changes) {
    this.system = system;
    this.settings = settings;
    this.partitionSettings = partitionSettings;
    this.addresses = addresses;
    this.state = state;
    this.changes = changes;
    this.own = new OwnSnapshots(system, partitionSettings, this::replica);
  }

  public OwnSnapshots own() {
    return own;
  }

  /** Names the source of the snapshots for backups, before the node starts. */
  public void cutBy(NodeBackup.Cuts source) {
    cuts = source;
  }

  /** Lends from now on. The store must be open. */
  public void lend() {
    system.systemActorOf(
        SnapshotLender.create(own, partitionSettings.get().snapshots()),
        SnapshotLender.NAME,
        OwnActors.PROPS);
  }

  /** Begins a backup; {@link RaftNode#backup} describes it. */
  public InputStream begin(Duration within) {
    if (!hasStarted()) {
      throw new IllegalStateException("node " + settings.self() + " has not started");
    }
    return new NodeBackup(
            fetcher(within),
            Objects.requireNonNull(cuts),
            state.founders().level(state.map()),
            state.isEven(),
            () -> confirmedMap(within))
        .stream();
  }

  /** Returns the source of the log archive's bases. The node must have started. */
  public SnapshotFetcher fetcher() {
    return fetcher(Duration.ofHours(1));
  }

  private SnapshotFetcher fetcher(Duration within) {
    return new SnapshotFetcher(system, partitionSettings.get().snapshots(), cluster(), own, within);
  }

  private boolean isOlder(NodeId node) {
    MappedNode mapped = state.map().node(node);
    return mapped != null
        && state.levels().wasHeard(node)
        && state.levels().level(mapped) < FormatLevel.NEWEST;
  }

  private NodeBackup.Cluster cluster() {
    return new NodeBackup.Cluster(
        settings.self(),
        state.started().join(),
        state::map,
        state.presence()::isPresent,
        this::isOlder,
        this::lender);
  }

  /** An old map would lack partitions that were created by name. */
  private CompletionStage<ClusterMap> confirmedMap(Duration within) {
    return changes
        .get()
        .orElseThrow()
        .latest(within.compareTo(PATIENCE) < 0 ? within : PATIENCE)
        .exceptionallyCompose(
            failure -> CompletableFuture.failedStage(new IOException(NO_MAP, failure)));
  }

  private boolean hasStarted() {
    return state.started().isDone() && !state.started().isCompletedExceptionally();
  }

  private Optional<OwnSnapshots.Replica> replica(PartitionId partition) {
    NodeState.Replica running = state.replicas().get(partition);
    MappedPartition known = state.routingMap().partitions().get(partition);
    if (running == null || known == null || !hasStarted()) {
      return Optional.empty();
    }
    ReplicaSpec spec = known.spec(state.started().join(), running.id(), LogPosition.ZERO);
    return Optional.of(new OwnSnapshots.Replica(spec, running.actor()));
  }

  private ActorRef<LendingMessage> lender(NodeId node) {
    RosterNode place =
        addresses.nodes(state.map()).stream()
            .filter(each -> each.id().equals(node))
            .findFirst()
            .orElseThrow();
    return addresses.service(place, SnapshotLender.NAME);
  }
}
