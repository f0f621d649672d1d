package org.raftactors.cluster.internal.operations.backup;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorSystem;
import org.raftactors.PartitionId;
import org.raftactors.PartitionSettings;
import org.raftactors.ReplicaSpec;
import org.raftactors.SnapshotView;
import org.raftactors.backup.BackupContents;
import org.raftactors.cluster.NodeStartException;
import org.raftactors.cluster.Restore;
import org.raftactors.cluster.internal.map.bootstrap.NodeRecord;
import org.raftactors.cluster.internal.map.bootstrap.RestoredAt;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.cluster.internal.map.system.RestoredMap;
import org.raftactors.cluster.internal.map.system.SystemMachine;
import org.raftactors.cluster.internal.support.settings.ClusterKind;
import org.raftactors.cluster.internal.support.settings.NodeSettings;
import org.raftactors.cluster.internal.support.storage.NodeDirectory;
import org.raftactors.cluster.internal.support.storage.RestoreArea;
import org.raftactors.cluster.internal.support.storage.RoomWait;
import org.raftactors.internal.commands.apply.AppliedDigest;
import org.raftactors.internal.commands.backup.BackupFile;
import org.raftactors.internal.commands.backup.BackupLabel;
import org.raftactors.internal.commands.backup.BackupLayout;
import org.raftactors.internal.commands.backup.BackupSnapshots;
import org.raftactors.internal.commands.snapshot.SnapshotHeader;
import org.raftactors.internal.commands.snapshot.SnapshotInfo;
import org.raftactors.internal.commands.snapshot.SnapshotLimits;
import org.raftactors.internal.commands.snapshot.Snapshots;
import org.raftactors.internal.core.log.LogPosition;
import org.raftactors.internal.core.log.SnapshotBase;
import org.raftactors.internal.core.log.TermGap;
import org.raftactors.internal.core.membership.Configuration;
import org.raftactors.internal.core.membership.Fence;
import org.raftactors.internal.offline.recovery.ReplicaWriter;
import org.raftactors.internal.support.process.ProcessEnvironment;
import org.raftactors.internal.support.util.PosixFiles;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The backup that {@link Restore} has left for this node, seen from its start. The snapshots of the
 * backup become those of the new cluster's replicas: the same states at the same positions,
 * labelled with the new cluster and its members. Each is written whole and durable, or not at all;
 * all are, before the node writes down that it has taken the backup over. A crash before that
 * begins again.
 *
 * <p>The backup of a reshaped cluster does not fit the initial map. So the system partition begins
 * with a state, too, and each replica with a journal that has its generation.
 */
public final class NodeRestoration implements Restoration {

  private static final Logger LOG = LoggerFactory.getLogger(NodeRestoration.class);

  private static final LogPosition FIRST_MAP = new LogPosition(1, 1);

  private final ActorSystem<?> system;
  private final NodeSettings settings;
  private final Supplier<PartitionSettings> partitionSettings;
  private final NodeDirectory directory;
  private final RestoreArea area;
  private final Optional<BackupLabel> label;
  private final String problem;
  private final OptionalInt partitions;
  private final boolean even;
  private final BooleanSupplier stopping;
  private volatile String waitsFor = "";

  private NodeRestoration(
      ActorSystem<?> system,
      NodeSettings settings,
      Supplier<PartitionSettings> partitionSettings,
      NodeDirectory directory,
      RestoreArea area,
      Optional<BackupLabel> label,
      OptionalInt partitions,
      boolean even,
      String problem,
      BooleanSupplier stopping) {
    this.system = system;
    this.settings = settings;
    this.partitionSettings = partitionSettings;
    this.directory = directory;
    this.area = area;
    this.label = label;
    this.partitions = partitions;
    this.even = even;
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
    RestoreArea area = directory.restored();
    OptionalInt partitions = OptionalInt.empty();
    Optional<BackupLabel> found = Optional.empty();
    String problem = "";
    boolean even = false;
    try {
      area = area(directory);
      if (area.isFilled()) {
        PosixFiles.syncNameOfExisting(area.file()); // The node's record is going to name it.
        BackupLabel label = BackupFile.look(area.file());
        partitions =
            OptionalInt.of(
                BackupSnapshots.layout(area.file())
                    .map(BackupLayout::initialPartitions)
                    .orElse(label.partitions()));
        even = BackupFile.look(area.file()).isEven();
        found = Optional.of(requireKind(settings.clusterKind(), label, area));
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
              + NodeDirectory.describe(e)
              + (e instanceof AccessDeniedException
                  ? ". Give that directory and its file to the user of the node"
                  : "");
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
        found,
        partitions,
        even,
        problem,
        stopping);
  }

  private static BackupLabel requireKind(ClusterKind kind, BackupLabel label, RestoreArea area) {
    if (!kind.accepts(label.clusterId())) {
      throw new NodeStartException(
          kind.refusal("the restored backup " + area.file() + " is from", label.clusterId()));
    }
    return label;
  }

  /** The place that has something; of two backups, nobody can tell which one is meant. */
  private static RestoreArea area(NodeDirectory directory) throws IOException {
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
    return label.map(BackupLabel::id).orElse("");
  }

  @Override
  public Optional<ClusterKind> kind() {
    return label.map(BackupLabel::clusterId).map(ClusterKind::of);
  }

  @Override
  public String family() {
    return label
        .map(BackupLabel::clusterId)
        .map(ClusterKind::familyOf)
        .filter(digits -> digits.matches("[0-9a-f]{12}"))
        .orElse("");
  }

  @Override
  public boolean isEven() {
    return even;
  }

  @Override
  public String problem() {
    return problem;
  }

  @Override
  public CompletionStage<Map<Long, RestoredAt>> takeOver(NodeRecord cluster) {
    Executor blocking = SnapshotLimits.get(system).blocking();
    RoomWait wait =
        new RoomWait(ProcessEnvironment.of(system), stopping, reason -> waitsFor = reason);
    return CompletableFuture.supplyAsync(
        () -> wait.retry("to take over the restored backup", () -> attempt(cluster)), blocking);
  }

  @Override
  public String waitsFor() {
    return waitsFor;
  }

  private Map<Long, RestoredAt> attempt(NodeRecord cluster) {
    try {
      return write(cluster);
    } catch (IOException e) {
      throw new UncheckedIOException(
          "node %s cannot take over the restored backup %s, so it does not start: %s"
              .formatted(settings.self(), area.file(), e.getMessage()),
          e);
    }
  }

  private Map<Long, RestoredAt> write(NodeRecord cluster) throws IOException {
    Optional<BackupLayout> layout = BackupSnapshots.layout(area.file());
    List<PartitionId> marked = BackupSnapshots.ofApplications(area.file());
    int level = BackupFile.look(area.file()).level();
    ClusterMap map =
        layout
            .map(each -> RestoredMap.of(cluster, each, marked, level))
            .orElseGet(() -> ClusterMap.initial(cluster, settings.roster()));
    Map<Long, RestoredAt> positions = new TreeMap<>();
    List<SnapshotInfo> all = new ArrayList<>();
    BackupContents contents =
        BackupSnapshots.read(
            area.file(),
            snapshot -> {
              SnapshotHeader header = snapshot.header();
              SnapshotInfo written = write(cluster, map, header, snapshot.copyWithoutSessions());
              all.add(written);
              positions.put(
                  header.partition().value(),
                  new RestoredAt(
                      written.position().index(), written.position().term(), written.hosted()));
            });
    if (!contents.label().id().equals(cluster.origin())) {
      throw new IOException(
          "it is backup " + contents.label().id() + " instead of " + cluster.origin());
    }
    for (MappedPartition partition : map.partitions().all()) {
      if (!positions.containsKey(partition.id().value())) {
        throw new IOException("it has nothing of partition " + partition.id().value());
      }
    }
    if (layout.isPresent()) {
      SnapshotHeader first =
          new SnapshotHeader(
              cluster.clusterId(),
              ClusterMap.SYSTEM,
              new SnapshotBase(FIRST_MAP, Configuration.ofVoters(List.of())),
              0,
              AppliedDigest.empty().value());
      all.add(write(cluster, map, first, SnapshotView.of(SystemMachine.STATE.encode(map))));
      positions.put(ClusterMap.SYSTEM.value(), new RestoredAt(FIRST_MAP.index(), FIRST_MAP.term()));
    }
    for (SnapshotInfo each : all) {
      new ReplicaWriter(
              system,
              partitionSettings.get(),
              spec(cluster, map, each.header()),
              each.position().term() + TermGap.of(cluster.clusterId()))
          .standOn(each, layout.isPresent());
    }
    return positions;
  }

  private ReplicaSpec spec(NodeRecord cluster, ClusterMap map, SnapshotHeader of)
      throws IOException {
    return Optional.ofNullable(map.partition(of.partition()))
        .flatMap(found -> found.specOn(settings.self(), cluster.clusterId(), of.base().position()))
        .orElseThrow(() -> new IOException("the cluster has no partition " + of.partition()));
  }

  private SnapshotInfo write(
      NodeRecord cluster, ClusterMap map, SnapshotHeader of, SnapshotView state)
      throws IOException {
    ReplicaSpec spec = spec(cluster, map, of);
    Fence fence = of.base().configuration().fence();
    if (!fence.admits(Objects.requireNonNull(map.partition(of.partition())).generation())) {
      throw new IOException(
          "it does not tell the range of %s in generation %d"
              .formatted(of.partition(), fence.generation()));
    }
    SnapshotBase base =
        new SnapshotBase(
            spec.beginning(),
            new Configuration(spec.initialVoters(), spec.initialLearners()).withFence(fence));
    SnapshotHeader header =
        new SnapshotHeader(
            cluster.clusterId(), of.partition(), base, of.timestampMillis(), of.digest());
    try (Snapshots snapshots = Snapshots.open(system, partitionSettings.get(), spec)) {
      return snapshots.write(header, state, stopping);
    }
  }

  @Override
  public void remove() {
    if (label.isPresent() || !problem.isEmpty()) {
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
