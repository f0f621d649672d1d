package org.raftactors.cluster.internal.operations.inspect;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.raftactors.KeyRange;
import org.raftactors.PartitionId;
import org.raftactors.ReplicaSpec;
import org.raftactors.cluster.internal.map.bootstrap.NodeRecord;
import org.raftactors.cluster.internal.map.bootstrap.RecordActor;
import org.raftactors.cluster.internal.map.bootstrap.RecordEvent;
import org.raftactors.cluster.internal.map.rollback.LostJournals;
import org.raftactors.cluster.internal.map.rollback.NodeNotes;
import org.raftactors.cluster.internal.map.rollback.NotesActor;
import org.raftactors.cluster.internal.map.rollback.StoredReplica;
import org.raftactors.cluster.internal.map.system.ApplicationPart;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.InitialKeys;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.cluster.internal.map.system.OldLevels;
import org.raftactors.cluster.internal.map.system.SystemMachine;
import org.raftactors.cluster.internal.map.system.Whereabouts;
import org.raftactors.cluster.internal.support.environment.NodeEnvironment;
import org.raftactors.cluster.internal.support.settings.ClusterKind;
import org.raftactors.cluster.internal.support.storage.NodeDirectory;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.inspect.ReplicaData;
import org.raftactors.internal.commands.snapshot.ReadOnlySnapshots;
import org.raftactors.internal.offline.inspect.Finding;
import org.raftactors.internal.offline.inspect.StoredJournal;
import org.raftactors.internal.offline.inspect.UnreadableDataException;
import org.raftactors.internal.support.process.ProcessEnvironment;
import org.raftactors.persistence.rocksdb.RocksDbStoreException;
import org.raftactors.persistence.rocksdb.internal.ReadOnlyStore;

/**
 * The store and the snapshots of a stopped node. Opens as long as the store does; the node's record
 * and its replicas are read when they are asked for, so damage of one leaves the others readable.
 * For one thread; writes nothing.
 */
public final class NodeFiles implements AutoCloseable {

  private static final Pattern CLUSTER_ID =
      Pattern.compile(
          "([0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}|recovered-[0-9a-f]{16})"
              + ClusterKind.ENDING);

  private final NodeDirectory directory;
  private final Optional<Path> snapshotDirectory;
  private final ReadOnlyStore store;
  private final Map<String, ReplicaData> read = new HashMap<>();
  private @Nullable Map<PartitionId, MappedPartition> laterPartitions;
  private @Nullable Membership membership;

  private record Membership(String node, NodeRecord record) {}

  private NodeFiles(
      NodeDirectory directory, Optional<Path> snapshotDirectory, ReadOnlyStore store) {
    this.directory = directory;
    this.snapshotDirectory = snapshotDirectory;
    this.store = store;
  }

  /** Opens a node that has everything in its directory. */
  public static NodeFiles open(Path directory) throws IOException {
    return open(directory, Optional.empty(), Optional.empty());
  }

  /** Opens a node whose snapshots or high-water mark may be configured to be elsewhere. */
  public static NodeFiles open(
      Path directory, Optional<Path> snapshotDirectory, Optional<Path> markDirectory)
      throws IOException {
    NodeDirectory node = new NodeDirectory(directory);
    if (node.restored().isFilled() && node.data().isEmpty()) {
      throw new UnreadableDataException(
          "no node has started in %s yet: it holds only the backup %s"
              .formatted(node.store(), node.restored().file()),
          null);
    }
    try {
      return new NodeFiles(
          node,
          snapshotDirectory,
          NodeEnvironment.of(ProcessEnvironment.ofCaller())
              .stores()
              .readOnly(node.store(), markDirectory.orElse(node.store())));
    } catch (RocksDbStoreException e) {
      throw StoreJournal.failure(node.store(), e);
    }
  }

  public Path directory() {
    return directory.store();
  }

  public ReadOnlyStore store() {
    return store;
  }

  /** The id of the node. */
  public String node() throws IOException {
    return membership().node();
  }

  /** The record of its cluster. */
  public NodeRecord record() throws IOException {
    return membership().record();
  }

  private Membership membership() throws IOException {
    if (membership == null) {
      membership = readMembership();
    }
    return membership;
  }

  private Membership readMembership() throws IOException {
    for (RecordEvent event : RecordEvent.sinceRecovery(events())) {
      if (event instanceof RecordEvent.Prepared prepared) {
        return new Membership(prepared.node(), prepared.record());
      } else if (event instanceof RecordEvent.Joined joined) {
        return new Membership(joined.node(), joined.record());
      } else if (event instanceof RecordEvent.Recovered recovered) {
        return new Membership(recovered.node(), recovered.record());
      }
    }
    throw new UnreadableDataException(
        "the store at " + directory() + " belongs to no cluster yet", null);
  }

  /** All events of the node's record. */
  public List<RecordEvent> events() throws IOException {
    List<StoredJournal.Item> items = new ArrayList<>();
    journal(RecordActor.PERSISTENCE_ID).events(1, items::add);
    List<RecordEvent> events = new ArrayList<>();
    for (StoredJournal.Item item : items) {
      events.add(item.as(RecordEvent.class));
    }
    return events;
  }

  /** The last notes of the node. */
  public NodeNotes notes() throws IOException {
    AtomicReference<StoredJournal.Item> last = new AtomicReference<>();
    journal(NotesActor.PERSISTENCE_ID)
        .events(
            1,
            item -> {
              last.set(item);
              return true;
            });
    StoredJournal.Item found = last.get();
    return found == null ? NodeNotes.NONE : found.as(NodeNotes.class);
  }

  /** The map as far as it is known here to be committed; empty before the first one. */
  public Optional<ClusterMap> map() throws IOException {
    AtomicReference<ClusterMap> map = new AtomicReference<>();
    Optional<ReplicaData> system = replica(ClusterMap.SYSTEM);
    if (system.isPresent()) {
      system
          .get()
          .asOf(
              system.get().commitIndex(),
              SystemMachine.CODECS.command(),
              partition -> new SystemMachine(map::set))
          .close();
    }
    return Optional.ofNullable(map.get());
  }

  /** Returns the keys that a partition was created with, which are empty if it takes all keys. */
  public Optional<KeyRange> initialRange(PartitionId partition) throws IOException {
    int partitions = record().partitions();
    if (partition.value() <= partitions) {
      return InitialKeys.of(partitions, partition);
    }
    MappedPartition mapped = laterPartitions().get(partition);
    if (mapped == null) {
      throw new UnreadableDataException(
          "the keys of partition %d are unknown, because no map of the cluster in %s lists it"
              .formatted(partition.value(), directory()),
          null);
    }
    return InitialKeys.of(partitions, mapped);
  }

  private Map<PartitionId, MappedPartition> laterPartitions() throws IOException {
    if (laterPartitions == null) {
      laterPartitions = mapped();
    }
    return laterPartitions;
  }

  /** Returns the partitions of named applications by id, also those that were removed. */
  public SortedMap<PartitionId, ApplicationPart> applicationParts() throws IOException {
    SortedMap<PartitionId, ApplicationPart> parts = new TreeMap<>();
    int level = notes().whereabouts().map(Whereabouts::level).orElse(0);
    if (level >= OldLevels.NAMED_APPLICATIONS) { // else a damaged map must not matter
      laterPartitions().forEach((id, each) -> each.part().ifPresent(part -> parts.put(id, part)));
    }
    return parts;
  }

  /**
   * Collects the partitions of all maps in the log. The last entries count too, because a commit is
   * noted late, and a partition that has a replica here was committed.
   */
  private Map<PartitionId, MappedPartition> mapped() throws IOException {
    Map<PartitionId, MappedPartition> found = new HashMap<>();
    Optional<ReplicaData> system = replica(ClusterMap.SYSTEM);
    if (system.isPresent()) {
      Consumer<ClusterMap> note =
          map -> map.partitions().all().forEach(each -> found.put(each.id(), each));
      system
          .get()
          .asOfUncommitted(
              system.get().last().index(),
              SystemMachine.CODECS.command(),
              partition -> new SystemMachine(note))
          .close();
    }
    return found;
  }

  /**
   * All replicas with a journal or a restored state, by partition and id: also removed ones, and
   * that of the system partition.
   */
  public List<ReplicaData> replicas() throws IOException {
    return ownReplicas(spec -> true);
  }

  private List<ReplicaData> ownReplicas(Predicate<ReplicaSpec> wanted) throws IOException {
    return Stream.concat(
            replicas(record().clusterId(), wanted).stream(), unstarted(wanted).stream())
        .sorted(Comparator.comparing(ReplicaData::partition).thenComparing(ReplicaData::id))
        .toList();
  }

  /**
   * Reads the replicas that have got a snapshot from a backup, and have never written a journal.
   */
  List<ReplicaData> unstarted(Predicate<ReplicaSpec> wanted) throws IOException {
    List<ReplicaData> found = new ArrayList<>();
    for (RecordEvent event : RecordEvent.sinceRecovery(events())) {
      if (event instanceof RecordEvent.Restored restored) {
        List<String> founders = List.copyOf(record().stores().keySet());
        ReplicaId id = new ReplicaId(founders.indexOf(node()) + 1L);
        Set<StoredReplica> begun =
            LostJournals.of(node(), founders, record().partitions(), notes(), Set.of());
        Set<String> journals = Set.copyOf(persistenceIds());
        for (long partition : restored.positions().keySet()) {
          ReplicaSpec spec =
              new ReplicaSpec(restored.clusterId(), new PartitionId(partition), id, List.of());
          if (wanted.test(spec)
              && !journals.contains(spec.persistenceId())
              && !begun.contains(new StoredReplica(partition, id.value()))) {
            found.add(
                ReplicaData.unstarted(spec, journal(spec.persistenceId()), snapshotsOf(spec)));
          }
        }
      }
    }
    return found;
  }

  /** Those with a journal, of a cluster that the store belongs to, or has belonged to. */
  public List<ReplicaData> replicas(String clusterId) throws IOException {
    return replicas(clusterId, spec -> true);
  }

  private List<ReplicaData> replicas(String clusterId, Predicate<ReplicaSpec> wanted)
      throws IOException {
    List<ReplicaData> found = new ArrayList<>();
    for (String persistenceId : persistenceIds()) {
      Optional<ReplicaSpec> spec = specOf(clusterId, persistenceId).filter(wanted);
      if (spec.isPresent()) {
        found.add(read(spec.get()));
      }
    }
    found.sort(Comparator.comparing(ReplicaData::partition).thenComparing(ReplicaData::id));
    return found;
  }

  /** The newest replica of a partition that was not removed. */
  public Optional<ReplicaData> replica(PartitionId partition) throws IOException {
    return ownReplicas(spec -> spec.partition().equals(partition)).stream()
        .filter(each -> !each.isRemoved())
        .max(Comparator.comparing(ReplicaData::id));
  }

  /** Tells replicas from the application's own persistent actors. */
  Optional<ReplicaSpec> specOf(String persistenceId) throws IOException {
    String cluster = persistenceId.substring(0, Math.max(0, persistenceId.indexOf('|')));
    return isOwnCluster(cluster) ? specOf(cluster, persistenceId) : Optional.empty();
  }

  private static Optional<ReplicaSpec> specOf(String cluster, String persistenceId) {
    return StoredReplica.of(cluster, persistenceId)
        .filter(each -> each.partition() >= 0 && each.replica() > 0)
        .map(
            each ->
                new ReplicaSpec(
                    cluster,
                    new PartitionId(each.partition()),
                    new ReplicaId(each.replica()),
                    List.of()));
  }

  /** Without a readable record, anything counts that looks like the id of a cluster. */
  private boolean isOwnCluster(String id) throws IOException {
    try {
      return record().clusterId().equals(id);
    } catch (UnreadableDataException e) {
      return CLUSTER_ID.matcher(id).matches();
    }
  }

  /** Reads a replica. One without a journal counts as damaged, and may still have snapshots. */
  public ReplicaData read(ReplicaSpec spec) throws IOException {
    ReplicaData replica = read.get(spec.persistenceId());
    if (replica == null) {
      replica = ReplicaData.read(spec, journal(spec.persistenceId()), snapshotsOf(spec));
      read.put(spec.persistenceId(), replica);
    }
    return replica;
  }

  /** The directory of the snapshots of all replicas, where a start of this release puts them. */
  public Path snapshotDirectory() {
    return snapshotDirectory.orElse(directory.snapshots());
  }

  /**
   * The first release kept snapshots beside the directory, where they stay until a later one
   * starts.
   */
  private Path snapshotsOf(ReplicaSpec spec) throws IOException {
    if (snapshotDirectory.isPresent()) {
      return snapshotDirectory.get();
    }
    Path earlier = directory.earlierSnapshots();
    return !hasFiles(directory.snapshots(), spec) && hasFiles(earlier, spec)
        ? earlier
        : directory.snapshots();
  }

  private static boolean hasFiles(Path root, ReplicaSpec spec) throws IOException {
    return !NodeDirectory.entries(new ReadOnlySnapshots(root, spec).directory()).isEmpty();
  }

  List<String> persistenceIds() throws IOException {
    try {
      return store.persistenceIds();
    } catch (RocksDbStoreException e) {
      throw StoreJournal.failure(directory(), e);
    }
  }

  StoreJournal journal(String persistenceId) {
    return new StoreJournal(directory(), store, persistenceId);
  }

  /** The findings of the opening: on the write-ahead logs and the high-water mark. */
  public List<Finding> problems() {
    return store.problems().stream().map(NodeCheck::finding).toList();
  }

  /** Reads and checks everything. */
  public List<Finding> verify() throws IOException {
    return new NodeCheck(this).run();
  }

  @Override
  public void close() {
    store.close();
  }
}
