package org.raftactors.cluster;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.pekko.annotation.InternalApi;
import org.raftactors.KeyRange;
import org.raftactors.PartitionId;
import org.raftactors.cluster.internal.map.bootstrap.NodeRecord;
import org.raftactors.cluster.internal.map.system.ApplicationPart;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.InitialKeys;
import org.raftactors.cluster.internal.map.system.MappedReplica;
import org.raftactors.cluster.internal.map.system.OldLevels;
import org.raftactors.cluster.internal.map.system.Whereabouts;
import org.raftactors.cluster.internal.operations.inspect.NodeFiles;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.inspect.PastState;
import org.raftactors.inspect.ReplicaData;
import org.raftactors.internal.offline.inspect.Finding;
import org.raftactors.internal.offline.inspect.UnreadableDataException;
import org.raftactors.internal.support.util.KeySpace;

/**
 * The data of a stopped node, to verify it, to inspect it, and to open a partition as of an index.
 * No byte of it changes, so a read-only copy will do, also one of a node that was killed. A running
 * node is refused, and the node cannot start until this is closed.
 *
 * <p>Needs no actor system. All methods block, and are for one thread at a time. Damage that keeps
 * one from answering is an {@link UnreadableDataException}.
 *
 * <p>This code runs a query on the state that a partition had at an earlier index. {@code
 * AdminTool.withGet} adds such a query to a command line.
 *
 * <pre>{@code
 * try (NodeData data = NodeData.open(directory)) {
 *   ReplicaData replica = data.replica(data.partitionOf(key));
 *   try (var state = replica.asOf(index, codecs.command(), factory)) {
 *     return state.query(query);
 *   }
 * }
 * }</pre>
 *
 * <p>For a {@code DiskMachine}, pass the factory of {@code StateStore.temporary}. A custom {@code
 * snapshot-store} cannot be read, so its snapshots are reported as missing.
 */
public final class NodeData implements AutoCloseable {

  private final NodeFiles files;

  private NodeData(NodeFiles files) {
    this.files = files;
  }

  /**
   * Opens the directory of a node.
   *
   * @param directory its {@code raft-actors.persistence.rocksdb.store.directory}
   * @return its data, to be closed
   * @throws IOException if the node runs, there is no store, or nothing of it can be read
   */
  public static NodeData open(Path directory) throws IOException {
    return new NodeData(NodeFiles.open(directory));
  }

  /**
   * Opens a node that keeps some files elsewhere.
   *
   * @param directory its {@code raft-actors.persistence.rocksdb.store.directory}
   * @param snapshotDirectory its {@code raft-actors.partition.snapshot-directory}, if that is set
   * @param markDirectory the {@code mark-directory} of its store, if that is set
   * @return its data, to be closed
   * @throws IOException if the node runs, there is no store, or nothing of it can be read
   */
  public static NodeData open(
      Path directory, Optional<Path> snapshotDirectory, Optional<Path> markDirectory)
      throws IOException {
    return new NodeData(NodeFiles.open(directory, snapshotDirectory, markDirectory));
  }

  /**
   * Reads the id of the node.
   *
   * @return the id
   * @throws IOException if the node's record is damaged, or it has none yet
   */
  public NodeId nodeId() throws IOException {
    return new NodeId(files.node());
  }

  /**
   * Reads the id of its cluster.
   *
   * @return the id
   * @throws IOException if the node's record is damaged, or it has none yet
   */
  public String clusterId() throws IOException {
    return files.record().clusterId();
  }

  /** {@return the id of its store} */
  public UUID storeId() {
    return files.store().storeId();
  }

  /**
   * Reads all replicas, also removed ones and that of the system partition.
   *
   * @return them by partition and id, usable until this is closed
   * @throws IOException if they cannot be listed
   */
  public List<ReplicaData> replicas() throws IOException {
    return files.replicas().stream().map(this::withKeys).toList();
  }

  /**
   * Reads the replica of a partition.
   *
   * @param partition the partition
   * @return the replica, usable until this is closed
   * @throws IOException if the node has none
   */
  public ReplicaData replica(PartitionId partition) throws IOException {
    return files
        .replica(partition)
        .map(this::withKeys)
        .orElseThrow(
            () ->
                new UnreadableDataException(
                    "%s holds no replica of partition %d"
                        .formatted(files.directory(), partition.value()),
                    null));
  }

  /** The range is read only when it is needed, so that a damaged map hinders nothing else. */
  private ReplicaData withKeys(ReplicaData replica) {
    return replica
        .withInitialRange(
            () -> {
              try {
                return files.initialRange(replica.partition());
              } catch (IOException e) {
                throw new UncheckedIOException(e);
              }
            })
        .withKeySpace(
            () -> {
              try {
                return new KeySpace(files.record().partitions());
              } catch (IOException e) {
                throw new UncheckedIOException(e);
              }
            });
  }

  /**
   * Finds the partition of a key, by the last map of the cluster that is known here to be
   * committed.
   *
   * @param key as it is given to {@link RaftClient}
   * @return its partition
   * @throws IOException if the node has no record, or that or the map of a reshaped cluster is
   *     damaged
   */
  public PartitionId partitionOf(String key) throws IOException {
    KeySpace keys = new KeySpace(files.record().partitions());
    long position = keys.position(key);
    int level = files.notes().whereabouts().map(Whereabouts::level).orElse(0);
    Optional<ClusterMap> map = level >= OldLevels.RESHAPING ? files.map() : Optional.empty();
    return map.map(known -> known.partitions().at(position).id())
        .orElseGet(() -> keys.initialPartition(position));
  }

  /**
   * Finds the partition of a key of a named application.
   *
   * @param application any named application
   * @param key as it is given to {@link RaftClient}
   * @return its partition; empty if this node has not heard of the application's creation
   * @throws IOException if the map of the cluster is damaged
   */
  public Optional<PartitionId> partitionOf(NamedApplication<?, ?, ?> application, String key)
      throws IOException {
    return files.applicationParts().entrySet().stream()
        .filter(each -> each.getValue().application().equals(application.name()))
        .filter(each -> each.getValue().range().contains(each.getValue().keys().position(key)))
        .map(Map.Entry::getKey)
        .max(PartitionId::compareTo);
  }

  /**
   * Tells which application's state machine can open a partition.
   *
   * @param partition any
   * @return the name of its named application; empty for the main application
   * @throws IOException if the map of the cluster is damaged
   */
  public Optional<String> applicationOf(PartitionId partition) throws IOException {
    return partition.value() <= files.record().partitions()
        ? Optional.empty()
        : Optional.ofNullable(files.applicationParts().get(partition))
            .map(ApplicationPart::application);
  }

  /**
   * Tells whether a key belonged to a partition at some index. Splits and merges change that.
   *
   * @param partition any; a partition that was created by name holds every key
   * @param state of that partition
   * @param key as it is given to {@link RaftClient}
   * @return false if the state knows nothing of the key, since another partition held it
   * @throws IOException if the node's record is damaged, or it has none yet
   */
  public boolean holds(PartitionId partition, PastState<?, ?> state, String key)
      throws IOException {
    Optional<KeyRange> range = state.range();
    if (range.isEmpty()) {
      int level = files.notes().whereabouts().map(Whereabouts::level).orElse(0);
      range =
          level < OldLevels.NAMED_APPLICATIONS // without named applications, no map is needed
              ? InitialKeys.of(files.record().partitions(), partition)
              : files.initialRange(partition);
    }
    return range.map(keys -> keys.contains(key)).orElse(partition.value() > 0);
  }

  /**
   * Finds the nodes of all replicas, by the last map of the cluster that is known here to be
   * committed.
   *
   * @return the node of each replica, by partition
   * @throws IOException if the node's record or the system partition is damaged
   */
  public Map<PartitionId, Map<ReplicaId, NodeId>> placement() throws IOException {
    Map<PartitionId, Map<ReplicaId, NodeId>> placement = new TreeMap<>();
    Optional<ClusterMap> map = files.map();
    if (map.isPresent()) {
      Stream.concat(Stream.of(map.get().system()), map.get().partitions().all().stream())
          .forEach(
              each ->
                  placement.put(
                      each.id(),
                      each.replicas().stream()
                          .collect(Collectors.toMap(MappedReplica::id, MappedReplica::node))));
    } else {
      NodeRecord record = files.record();
      Map<ReplicaId, NodeId> founders = new TreeMap<>();
      record
          .stores()
          .keySet()
          .forEach(node -> founders.put(new ReplicaId(founders.size() + 1L), new NodeId(node)));
      LongStream.rangeClosed(0, record.partitions())
          .forEach(id -> placement.put(new PartitionId(id), Collections.unmodifiableMap(founders)));
    }
    return placement;
  }

  /** {@return the findings of the opening; with damage among them, the logs may end too early} */
  @InternalApi
  public List<Finding> problems() {
    return files.problems();
  }

  /**
   * Reads and checks everything: files, records and their chains, the high-water mark, entries,
   * snapshots, and that snapshots and logs join up.
   *
   * <p>The check includes the records of the application's own persistent actors, and the node's
   * notes of a lost journal or an older copy of its store. One damaged block can hold records of
   * several partitions, and is then reported once for each of them. A finding that is no damage,
   * such as a write that a crash left incomplete, is handled by the next start.
   *
   * @return the findings; the data is sound if none of them is damage
   * @throws IOException if files cannot be read for another reason than damage
   */
  @InternalApi
  public List<Finding> verify() throws IOException {
    return files.verify();
  }

  @Override
  public void close() {
    files.close();
  }
}
