package org.raftactors.cluster.internal.runtime.state;

import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.raftactors.PartitionId;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.map.system.ApplicationPart;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedPartition;

/**
 * The named applications that each node runs, by its last hello, with their numbers of partitions.
 * Nothing of it is durable. Written by the node's actor, read by any thread.
 */
public final class Announcements {

  private record Announced(Map<String, Integer> applications, Duration since) {}

  private final Supplier<Duration> clock;
  private final Map<NodeId, Announced> announced = new ConcurrentHashMap<>();
  private volatile @Nullable ClusterMap map;
  private volatile Map<String, String> ownTypes = Map.of();

  Announcements(Supplier<Duration> clock) {
    this.clock = clock;
  }

  void follow(ClusterMap next) {
    map = next;
  }

  /** Notes the applications of a node, which may be this one. */
  public void heard(NodeId node, Map<String, Integer> applications) {
    if (!of(node).equals(Optional.of(applications))) {
      announced.put(
          node,
          new Announced(Collections.unmodifiableMap(new TreeMap<>(applications)), clock.get()));
    }
  }

  /** Notes this node's named applications by the classes of commands that only they use. */
  public void ownTypes(Map<String, String> types) {
    ownTypes = Collections.unmodifiableMap(new TreeMap<>(types));
  }

  Map<String, String> ownTypes() {
    return ownTypes;
  }

  /** Returns the applications of a node; empty if it has not been heard since this one started. */
  public Optional<Map<String, Integer>> of(NodeId node) {
    return Optional.ofNullable(announced.get(node)).map(Announced::applications);
  }

  /** Returns the applications of all nodes that have been heard. */
  public Map<NodeId, Map<String, Integer>> all() {
    Map<NodeId, Map<String, Integer>> all = new TreeMap<>();
    announced.forEach((node, last) -> all.put(node, last.applications()));
    return all;
  }

  /** Tells whether a node is known to lack the named application that a partition belongs to. */
  public boolean lacks(NodeId node, MappedPartition partition) {
    if (partition.part().isEmpty()
        || partition.part().get().application().equals(ApplicationPart.VIEWS)) {
      return false;
    }
    Announced last = announced.get(node);
    return last != null && !last.applications().containsKey(partition.part().get().application());
  }

  /** The same for a partition of this node's map. */
  public boolean lacks(NodeId node, PartitionId id) {
    ClusterMap present = map;
    if (present == null || present.partitions().applications().isEmpty()) {
      return false;
    }
    MappedPartition partition = present.partition(id);
    return partition != null && lacks(node, partition);
  }

  /** Returns the time for which a node has been announcing the same applications. */
  public Duration unchangedFor(NodeId node) {
    Announced last = announced.get(node);
    return last == null ? Duration.ZERO : clock.get().minus(last.since());
  }
}
