package org.raftactors.cluster.internal.operations.backup;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.raftactors.PartitionId;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.cluster.internal.map.system.MappedReplica;
import org.raftactors.cluster.internal.map.system.PositionRange;
import org.raftactors.cluster.internal.map.system.ReplicaRole;
import org.raftactors.internal.commands.backup.BackupLayout;
import org.raftactors.internal.commands.backup.BackupSelection;
import org.raftactors.internal.commands.backup.BackupStream;
import org.raftactors.internal.commands.snapshot.ForeignSnapshot;
import org.raftactors.internal.commands.snapshot.SnapshotLimits;
import org.raftactors.internal.core.membership.Fence;
import org.raftactors.internal.support.format.FormatLevel;
import org.raftactors.internal.support.process.ProcessEnvironment;
import org.raftactors.internal.support.settings.SnapshotSettings;
import org.raftactors.snapshot.SnapshotStore;

/**
 * The cluster as it is backed up from one node: by snapshots that its own replicas take, and by
 * copies of those that other nodes take where it has none. Splits and merges go on meanwhile: see
 * {@link Coverage}. Nothing of it is durable, and each step follows the one before.
 *
 * <p>A backup during which the format level rises is given up, because its header would let a
 * release in that cannot read it. Below the newest level, the level is therefore confirmed with the
 * system partition after the last snapshot.
 */
public final class NodeBackup implements BackupSelection {

  private static final Duration PAUSE = Duration.ofMillis(50);

  /** Attempts that splits and merges may make useless, beyond one for each partition. */
  private static final int MOST_IN_VAIN = 100;

  /**
   * The cluster around the node.
   *
   * @param self the node
   * @param clusterId id of the cluster
   * @param map its present map, which may change while the backup is made
   * @param present tells which nodes are heard
   * @param lenders finds the {@link SnapshotLender} of another node
   */
  public record Cluster(
      NodeId self,
      String clusterId,
      Supplier<ClusterMap> map,
      Predicate<NodeId> present,
      Function<NodeId, ActorRef<LendingMessage>> lenders) {

    /**
     * The nodes that have a replica of a partition and are heard, the best first: one that counts
     * in quorums, on this node. While replicas move, the oldest is sure to have the state.
     */
    List<NodeId> holders(PartitionId partition) {
      MappedPartition found = map.get().partition(partition);
      if (found == null) {
        return List.of();
      }
      return found.replicas().stream()
          .filter(replica -> replica.node().equals(self) || present.test(replica.node()))
          .sorted(
              Comparator.comparing((MappedReplica each) -> each.role() != ReplicaRole.VOTER)
                  .thenComparing(each -> found.move().isEmpty() && !each.node().equals(self))
                  .thenComparing(MappedReplica::id))
          .map(MappedReplica::node)
          .distinct()
          .toList();
    }
  }

  private final ProcessEnvironment process;
  private final Cluster cluster;
  private final SnapshotFetcher snapshots;
  private final Duration within;
  private final Supplier<CompletionStage<ClusterMap>> confirmed;
  private final int level;
  private final CompletionStage<Coverage> covered;
  private final Executor blocking;
  private List<PartitionId> ofApplications;
  private int attempts;
  private volatile boolean closed;

  /**
   * Does not begin yet.
   *
   * @param settings of the snapshots on this node
   * @param cluster that is backed up
   * @param level the format level that the header is to record
   * @param confirmed gives a map with all changes that were decided before it was asked
   * @param own snapshots of the replicas on this node
   * @param within longest time for writing the snapshot of a partition
   */
  public NodeBackup(
      ActorSystem<?> system,
      SnapshotSettings settings,
      Cluster cluster,
      int level,
      Supplier<CompletionStage<ClusterMap>> confirmed,
      SnapshotLender.Snapshots own,
      Duration within) {
    this.process = ProcessEnvironment.of(system);
    this.cluster = cluster;
    this.snapshots = new SnapshotFetcher(system, settings, cluster, own, within, true);
    this.within = within;
    this.confirmed = confirmed;
    this.level = level;
    this.covered = confirmed.get().thenApply(Coverage::new);
    this.blocking = SnapshotLimits.get(system).blocking();
    this.ofApplications =
        cluster.map().get().partitions().all().stream()
            .filter(each -> each.part().isPresent())
            .map(MappedPartition::id)
            .toList();
  }

  /** Describes a partition for the layout of a backup. */
  public static BackupLayout.Member member(MappedPartition partition) {
    PositionRange range = partition.range().orElse(new PositionRange(0, 0));
    return new BackupLayout.Member(
        partition.id(),
        partition.generation(),
        range.first(),
        range.last(),
        partition.name().orElse(""));
  }

  /** The backup, made while it is read. To be closed, which also ends what is being copied. */
  public InputStream stream() {
    return new FilterInputStream(
        process.call(() -> BackupStream.of(this, process.currentTimeMillis()))) {
      @Override
      public void close() throws IOException {
        closed = true;
        super.close();
      }
    };
  }

  @Override
  public String clusterId() {
    return cluster.clusterId();
  }

  @Override
  public int initialPartitions() {
    return cluster.map().get().initialPartitions();
  }

  @Override
  public int level() {
    return level;
  }

  /** Only a backup with a layout gives the restored cluster a first map, which holds the level. */
  @Override
  public boolean isReshaped() {
    return true;
  }

  @Override
  public List<PartitionId> ofApplications() {
    return ofApplications;
  }

  @Override
  public Optional<BackupLayout> layout() {
    return Optional.of(covered.toCompletableFuture().join().layout(cluster.map().get()));
  }

  @Override
  public CompletionStage<Optional<Taken>> next() {
    return covered.thenCompose(this::attempt);
  }

  private CompletionStage<Optional<Taken>> attempt(Coverage coverage) {
    ClusterMap map = cluster.map().get();
    MappedPartition partition = coverage.next(map).orElse(null);
    if (map.level() > level) {
      return overtaken(map);
    } else if (partition == null) {
      ofApplications = coverage.ofApplications();
      return end();
    } else if (attempts++ > 2 * coverage.size() + MOST_IN_VAIN) {
      return failed(partition, "partitions are split and merged faster than they are copied");
    }
    return search(partition)
        .handleAsync(
            (content, failure) -> {
              if (content != null) {
                return check(coverage, partition, content);
              }
              return hasChanged(partition) && !closed
                  ? next()
                  : failed(partition, Restoration.reason(failure));
            },
            blocking)
        .thenCompose(stage -> stage);
  }

  /** A snapshot can hold data of a level that this node's map does not show yet. */
  private CompletionStage<Optional<Taken>> end() {
    CompletionStage<Optional<Taken>> whole = CompletableFuture.completedStage(Optional.empty());
    return level >= FormatLevel.NEWEST
        ? whole
        : confirmed.get().thenCompose(map -> map.level() > level ? overtaken(map) : whole);
  }

  private CompletionStage<Optional<Taken>> overtaken(ClusterMap map) {
    String text =
        BackupFailure.OVERTAKEN.marker()
            + " from %d to %d, which the header of this backup does not show. Take the backup"
            + " again";
    return CompletableFuture.failedStage(new IOException(text.formatted(level, map.level())));
  }

  /** Tells whether a backup was given up because the level has risen. */
  static boolean wasOvertaken(Exception failure) {
    return BackupFailure.OVERTAKEN.isIn(failure.getMessage());
  }

  private CompletionStage<Optional<Taken>> check(
      Coverage coverage, MappedPartition partition, SnapshotStore.Content content) {
    try {
      if (coverage.accept(partition, fenceOf(content))) {
        return CompletableFuture.completedStage(Optional.of(new Taken(partition.id(), content)));
      }
      content.close();
    } catch (IOException e) {
      return failed(partition, e.toString());
    }
    return awaitChange(partition, process.nanoTime());
  }

  /** Closes the snapshot if its header cannot be read. */
  private static Fence fenceOf(SnapshotStore.Content content) throws IOException {
    try {
      return ForeignSnapshot.open("for the backup", content)
          .header()
          .base()
          .configuration()
          .fence();
    } catch (IOException e) {
      content.close();
      throw e;
    }
  }

  /** Goes on once the map tells what has become of a partition. */
  private CompletionStage<Optional<Taken>> awaitChange(MappedPartition partition, long since) {
    if (hasChanged(partition) && !closed) {
      return next();
    } else if (closed || Duration.ofNanos(process.nanoTime() - since).compareTo(within) > 0) {
      return failed(
          partition,
          "its split, merge or removal has not come to an end within %d s: 'explain' tells why"
              .formatted(within.toSeconds()));
    }
    return CompletableFuture.completedFuture(partition)
        .thenComposeAsync(again -> awaitChange(again, since), process.delayed(PAUSE, blocking));
  }

  private boolean hasChanged(MappedPartition partition) {
    MappedPartition now = cluster.map().get().partition(partition.id());
    return now == null
        || now.generation() != partition.generation()
        || !now.range().equals(partition.range());
  }

  private static CompletionStage<Optional<Taken>> failed(MappedPartition partition, String reason) {
    int stuck = BackupFailure.STUCK.countIn(reason) + BackupFailure.STALLED.countIn(reason);
    String verdict = 2 * stuck > partition.replicas().size() ? BackupFailure.HOPELESS.marker() : "";
    return CompletableFuture.failedStage(new IOException(partition.id() + ": " + verdict + reason));
  }

  /** Tells whether a backup has failed for a reason that every other node would meet as well. */
  public static boolean failsEverywhere(Exception failure) {
    return BackupFailure.HOPELESS.isIn(failure.getMessage());
  }

  private CompletionStage<SnapshotStore.Content> search(MappedPartition partition) {
    return snapshots.search(partition.id(), () -> closed, () -> hasChanged(partition));
  }
}
