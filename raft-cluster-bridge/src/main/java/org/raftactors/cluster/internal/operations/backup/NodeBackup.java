package org.raftactors.cluster.internal.operations.backup;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;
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
import org.raftactors.internal.support.process.ProcessEnvironment;
import org.raftactors.snapshot.SnapshotStore;

/**
 * The backup of the cluster that one node streams. Its snapshots show one instant, and are all
 * stored before the first is read. If one of them is lost meanwhile, the backup goes on with those
 * of a later instant, which supersede the others in the file. Nothing of it is durable, and each
 * step follows the one before.
 *
 * <p>While nodes of release 0.8.0 keep a partition from the majority that a cut needs, the backup
 * is what those nodes would take. Each partition is then as of its own moment, and the backup is
 * not marked as even.
 *
 * <p>A backup is given up if the format level rises before its last snapshot's moment, because its
 * header would let a release in that cannot read it.
 */
public final class NodeBackup implements BackupSelection {

  private static final int MOST_SETS = 4;
  private static final Duration PAUSE = Duration.ofSeconds(1);

  /** Gives the snapshots of all partitions as of one instant. */
  public interface Cuts {

    /**
     * Chooses an instant after this call.
     *
     * @param confirmed gives a map with all changes that were decided before it was asked
     * @param within longest time for writing the snapshot of a partition
     */
    CompletionStage<SnapshotSet> take(
        Supplier<CompletionStage<ClusterMap>> confirmed,
        Duration within,
        BooleanSupplier cancelled);
  }

  /**
   * The cluster around the node.
   *
   * @param self the node
   * @param clusterId id of the cluster
   * @param map its present map, which may change while the backup is made
   * @param present tells which nodes are heard
   * @param older tells which nodes were heard with release 0.8.0, and so take no part in a cut
   * @param lenders finds the {@link SnapshotLender} of another node
   */
  public record Cluster(
      NodeId self,
      String clusterId,
      Supplier<ClusterMap> map,
      Predicate<NodeId> present,
      Predicate<NodeId> older,
      Function<NodeId, ActorRef<LendingMessage>> lenders) {

    /**
     * The nodes that have a replica of a partition and are heard, the best first: one that counts
     * in quorums, on this node. While replicas move, the oldest is sure to have the state.
     */
    public List<NodeId> holders(PartitionId partition) {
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
  private final Cuts cuts;
  private final Supplier<CompletionStage<ClusterMap>> confirmed;
  private final int level;
  private final boolean hasOneInstant;
  private final boolean isClusterEven;
  private ClusterMap map;
  private Iterator<MappedPartition> left = Collections.emptyIterator();
  private int sets;
  private volatile @Nullable SnapshotSet set;
  private volatile boolean closed;

  /**
   * Does not begin yet.
   *
   * @param level the format level that the header is to record
   * @param isClusterEven false if a restore or a recovery has made the cluster from several moments
   * @param confirmed gives a map with all changes that were decided before it was asked
   */
  NodeBackup(
      SnapshotFetcher snapshots,
      Cuts cuts,
      int level,
      boolean isClusterEven,
      Supplier<CompletionStage<ClusterMap>> confirmed) {
    this.process = ProcessEnvironment.of(snapshots.system());
    this.cluster = snapshots.cluster();
    this.snapshots = snapshots;
    this.cuts = cuts;
    this.confirmed = confirmed;
    this.level = level;
    this.isClusterEven = isClusterEven;
    this.map = cluster.map().get();
    this.hasOneInstant = partitions().noneMatch(this::needsOlderNodes);
  }

  private boolean needsOlderNodes(MappedPartition partition) {
    return hasMajority(partition, cluster.present())
        && !hasMajority(partition, cluster.present().and(cluster.older().negate()));
  }

  /** Tells whether some nodes have most of the voters of a partition. */
  public static boolean hasMajority(MappedPartition partition, Predicate<NodeId> nodes) {
    List<MappedReplica> voters =
        partition.replicas().stream().filter(it -> it.role() == ReplicaRole.VOTER).toList();
    return 2 * voters.stream().map(MappedReplica::node).filter(nodes).count() > voters.size();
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
        release();
      }
    };
  }

  private void release() {
    Optional.ofNullable(set).ifPresent(SnapshotSet::release);
    set = null;
  }

  @Override
  public String clusterId() {
    return cluster.clusterId();
  }

  @Override
  public int initialPartitions() {
    return map.initialPartitions();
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
  public boolean isEven() {
    return hasOneInstant && isClusterEven;
  }

  /** Returns the partitions with a range in the order of their positions, and then the others. */
  private Stream<MappedPartition> partitions() {
    return map.partitions().all().stream()
        .filter(each -> !each.isRetired())
        .sorted(
            Comparator.comparing((MappedPartition each) -> each.range().isEmpty())
                .thenComparing(each -> member(each).first(), Long::compareUnsigned));
  }

  @Override
  public List<PartitionId> ofApplications() {
    return partitions().filter(each -> each.part().isPresent()).map(MappedPartition::id).toList();
  }

  @Override
  public Optional<BackupLayout> layout() {
    List<BackupLayout.Member> members = partitions().map(NodeBackup::member).toList();
    return Optional.of(new BackupLayout(map.initialPartitions(), map.lastPartition(), members));
  }

  @Override
  public CompletionStage<Optional<Taken>> next() {
    SnapshotSet present = set;
    if (closed) {
      release();
      return CompletableFuture.failedStage(new IOException("nobody needs the backup any more"));
    } else if (present == null) {
      return (hasOneInstant
              ? cuts.take(confirmed, snapshots.within(), () -> closed)
              : confirmed.get().<SnapshotSet>thenApply(Moments::new))
          .thenCompose(this::begin);
    } else if (!left.hasNext()) {
      release();
      return hasOneInstant ? end(map) : confirmed.get().thenCompose(this::end);
    }
    PartitionId partition = left.next().id();
    return present
        .open(partition)
        .thenApply(content -> Optional.of(new Taken(partition, content)))
        .exceptionallyCompose(failure -> beginAgain(partition, failure));
  }

  private CompletionStage<Optional<Taken>> begin(SnapshotSet next) {
    set = next;
    map = next.map();
    left = map.level() > level ? Collections.emptyIterator() : partitions().iterator();
    return next();
  }

  private CompletionStage<Optional<Taken>> beginAgain(PartitionId partition, Throwable failure) {
    release();
    return ++sets == MOST_SETS
        ? CompletableFuture.failedStage(
            new IOException(partition + ": " + Restoration.reason(failure)))
        : CompletableFuture.completedFuture(partition)
            .thenComposeAsync(again -> next(), process.delayed(PAUSE));
  }

  /** Ends the backup by a map that was confirmed after the moments of all its snapshots. */
  private CompletionStage<Optional<Taken>> end(ClusterMap later) {
    String text =
        BackupFailure.OVERTAKEN.marker()
            + " from %s to %s, which the header of this backup does not show. Take the backup"
            + " again";
    return later.level() > level
        ? CompletableFuture.failedStage(new IOException(text.formatted(level, later.level())))
        : CompletableFuture.completedStage(Optional.empty());
  }

  /** Tells whether a backup was given up because the level has risen. */
  static boolean wasOvertaken(Exception failure) {
    return BackupFailure.OVERTAKEN.isIn(failure.getMessage());
  }

  /** Tells whether a backup has failed for a reason that every other node would meet as well. */
  public static boolean failsEverywhere(Exception failure) {
    return BackupFailure.HOPELESS.isIn(failure.getMessage());
  }

  /** The snapshots of a rolling upgrade, each of which is taken when it is opened. */
  private final class Moments implements SnapshotSet {
    private final ClusterMap of;

    Moments(ClusterMap of) {
      this.of = of;
    }

    @Override
    public ClusterMap map() {
      return of;
    }

    @Override
    public CompletionStage<SnapshotStore.Content> open(PartitionId partition) {
      long generation = Objects.requireNonNull(of.partition(partition)).generation();
      return snapshots
          .search(partition, () -> closed, () -> cluster.holders(partition).isEmpty())
          .thenApplyAsync(
              content -> inGeneration(content, generation),
              SnapshotLimits.get(snapshots.system()).blocking());
    }

    private static SnapshotStore.Content inGeneration(SnapshotStore.Content content, long wanted) {
      try {
        var header = ForeignSnapshot.open("for the backup", content).header();
        if (!header.base().configuration().fence().admits(wanted)) {
          throw new IOException("it is being split, merged or removed");
        }
        return content;
      } catch (IOException e) {
        SnapshotLender.close(content);
        throw new CompletionException(e);
      }
    }

    @Override
    public void release() {}
  }
}
