package org.raftactors.cluster.backup;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorSystem;
import org.raftactors.PartitionSettings;
import org.raftactors.ReplicaSpec;
import org.raftactors.SnapshotView;
import org.raftactors.backup.BackupContents;
import org.raftactors.backup.BackupFile;
import org.raftactors.backup.BackupLabel;
import org.raftactors.backup.BackupSnapshots;
import org.raftactors.cluster.NodeStartException;
import org.raftactors.cluster.Restore;
import org.raftactors.cluster.bootstrap.NodeRecord;
import org.raftactors.cluster.bootstrap.RestoredAt;
import org.raftactors.cluster.settings.NodeSettings;
import org.raftactors.cluster.storage.NodeDirectory;
import org.raftactors.cluster.storage.RestoreArea;
import org.raftactors.cluster.system.ClusterMap;
import org.raftactors.core.log.SnapshotBase;
import org.raftactors.core.membership.Configuration;
import org.raftactors.snapshot.SnapshotHeader;
import org.raftactors.snapshot.SnapshotInfo;
import org.raftactors.snapshot.SnapshotLimits;
import org.raftactors.snapshot.Snapshots;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The backup that {@link Restore} has left for this node, seen from its start. The snapshots of the
 * backup become those of the new cluster's replicas: the same states at the same positions,
 * labelled with the new cluster and its members. Each is written whole and durable, or not at all;
 * all are, before the node writes down that it has taken the backup over. A crash before that
 * begins again.
 */
public final class NodeRestoration implements Restoration {

  private static final Logger LOG = LoggerFactory.getLogger(NodeRestoration.class);

  private final ActorSystem<?> system;
  private final NodeSettings settings;
  private final Supplier<PartitionSettings> partitionSettings;
  private final NodeDirectory directory;
  private final RestoreArea area;
  private final String origin;
  private final String problem;
  private final OptionalInt partitions;
  private final BooleanSupplier stopping;

  private NodeRestoration(
      ActorSystem<?> system,
      NodeSettings settings,
      Supplier<PartitionSettings> partitionSettings,
      NodeDirectory directory,
      RestoreArea area,
      String origin,
      OptionalInt partitions,
      String problem,
      BooleanSupplier stopping) {
    this.system = system;
    this.settings = settings;
    this.partitionSettings = partitionSettings;
    this.directory = directory;
    this.area = area;
    this.origin = origin;
    this.partitions = partitions;
    this.problem = problem;
    this.stopping = stopping;
  }

  /**
   * Looks whether there is a backup. Blocks.
   *
   * @param partitionSettings known once the store is open
   * @param store the directory of the store
   * @param stopping true once the node is to stop
   * @throws NodeStartException if one is there that is not whole, or does not fit the settings; one
   *     that cannot be read beside a store with data is left to the bootstrap, since it may be what
   *     a crash left of one that was taken over
   */
  public static NodeRestoration find(
      ActorSystem<?> system,
      NodeSettings settings,
      Supplier<PartitionSettings> partitionSettings,
      Path store,
      BooleanSupplier stopping) {
    NodeDirectory directory = new NodeDirectory(store);
    RestoreArea area = area(directory);
    OptionalInt partitions = OptionalInt.empty();
    String origin = "";
    String problem = "";
    try {
      if (area.isFilled()) {
        BackupLabel label = BackupFile.look(area.file());
        partitions = OptionalInt.of(label.partitions());
        origin = label.id();
      } else if (area.isUnfinished()) {
        throw new NodeStartException(
            area.unfinished()
                + " is a backup whose restoring was interrupted: restore it again, or remove it if"
                + " the node is to begin with nothing");
      }
    } catch (IOException e) {
      problem =
          "the restored backup in "
              + area.directory()
              + " cannot be read: "
              + NodeDirectory.describe(e);
      if (!hasData(directory)) {
        throw new NodeStartException(problem, e);
      }
    }
    return new NodeRestoration(
        system,
        settings,
        partitionSettings,
        directory,
        area,
        origin,
        partitions,
        problem,
        stopping);
  }

  /** The place that has something; of two backups, nobody can tell which one is meant. */
  private static RestoreArea area(NodeDirectory directory) {
    RestoreArea area = directory.restored();
    RestoreArea earlier = directory.earlierRestored();
    if (area.isFilled() && earlier.isFilled()) {
      throw new NodeStartException(
          "backups were restored in "
              + area.directory()
              + " and in "
              + earlier.directory()
              + ": remove the one that the cluster is not to begin with");
    }
    return earlier.isFilled() || (earlier.isUnfinished() && !area.isFilled()) ? earlier : area;
  }

  private static boolean hasData(NodeDirectory directory) {
    try {
      return !directory.data().isEmpty();
    } catch (IOException e) {
      return true; // opening the store will tell
    }
  }

  @Override
  public OptionalInt partitions() {
    return partitions;
  }

  @Override
  public String origin() {
    return origin;
  }

  @Override
  public String problem() {
    return problem;
  }

  @Override
  public CompletionStage<Map<Long, RestoredAt>> takeOver(NodeRecord cluster) {
    Executor blocking = SnapshotLimits.get(system).blocking();
    return CompletableFuture.supplyAsync(
        () -> {
          try {
            return write(cluster);
          } catch (IOException e) {
            throw new UncheckedIOException(
                "node "
                    + settings.self()
                    + " cannot take over the restored backup "
                    + area.file()
                    + ", so it does not start: "
                    + e.getMessage(),
                e);
          }
        },
        blocking);
  }

  private Map<Long, RestoredAt> write(NodeRecord cluster) throws IOException {
    ClusterMap map = ClusterMap.initial(cluster, settings.roster());
    Map<Long, RestoredAt> positions = new TreeMap<>();
    BackupContents contents =
        BackupSnapshots.read(
            area.file(),
            snapshot -> {
              SnapshotHeader header = snapshot.header();
              SnapshotInfo written = write(cluster, map, header, snapshot.copyWithoutSessions());
              positions.put(
                  header.partition().value(),
                  new RestoredAt(
                      written.position().index(), written.position().term(), written.hosted()));
            });
    if (!contents.label().id().equals(cluster.origin())) {
      throw new IOException(
          "it is backup " + contents.label().id() + " instead of " + cluster.origin());
    }
    for (long partition = 1; partition <= cluster.partitions(); partition++) {
      if (!positions.containsKey(partition)) {
        throw new IOException("it has nothing of partition " + partition);
      }
    }
    return positions;
  }

  private SnapshotInfo write(
      NodeRecord cluster, ClusterMap map, SnapshotHeader of, SnapshotView state)
      throws IOException {
    ReplicaSpec spec =
        Optional.ofNullable(map.partitions().get(of.partition()))
            .flatMap(
                found -> found.specOn(settings.self(), cluster.clusterId(), of.base().position()))
            .orElseThrow(() -> new IOException("the cluster has no partition " + of.partition()));
    SnapshotBase base =
        new SnapshotBase(spec.beginning(), Configuration.ofVoters(spec.initialVoters()));
    SnapshotHeader header =
        new SnapshotHeader(
            cluster.clusterId(), of.partition(), base, of.timestampMillis(), of.digest());
    try (Snapshots snapshots = Snapshots.open(system, partitionSettings.get(), spec)) {
      return snapshots.write(header, state, stopping);
    }
  }

  @Override
  public void remove() {
    if (!origin.isEmpty() || !problem.isEmpty()) {
      Executor blocking = SnapshotLimits.get(system).blocking();
      blocking.execute(
          () -> {
            try {
              directory.restored().remove();
              directory.earlierRestored().remove(); // if only what an interrupted attempt left
            } catch (IOException e) {
              LOG.warn("the backup in {} was taken over, but not removed", area.directory(), e);
            }
          });
    }
  }
}
