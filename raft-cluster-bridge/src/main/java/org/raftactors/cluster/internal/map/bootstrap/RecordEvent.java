package org.raftactors.cluster.internal.map.bootstrap;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.raftactors.cluster.internal.support.settings.ClusterKind;

/**
 * Events that a node writes down about itself. An initial node has two in the life of its store,
 * and a third one if its cluster begins with a backup; a node that joins later has one. The last
 * event of a node that has left its cluster says so. A recovery begins the record anew.
 *
 * <p>Each event is CBOR with a version, so that a release which would misunderstand it refuses to
 * start. Version 1 is for a cluster that begins empty, 2 for one that begins with a backup, 3 for a
 * join or a leave, 4 for a recovery, 5 for a backup whose partitions were changed, and 6 for a
 * cluster with a kind.
 */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "type")
@JsonSubTypes({
  @JsonSubTypes.Type(value = RecordEvent.Prepared.class, name = "prepared"),
  @JsonSubTypes.Type(value = RecordEvent.Activated.class, name = "activated"),
  @JsonSubTypes.Type(value = RecordEvent.Restored.class, name = "restored"),
  @JsonSubTypes.Type(value = RecordEvent.Joined.class, name = "joined"),
  @JsonSubTypes.Type(value = RecordEvent.Left.class, name = "left"),
  @JsonSubTypes.Type(value = RecordEvent.Fenced.class, name = "fenced"),
  @JsonSubTypes.Type(value = RecordEvent.Recovered.class, name = "recovered")
})
public sealed interface RecordEvent extends NodeMessage {

  /** The version of these events for a cluster that begins with nothing. */
  int VERSION = 1;

  /**
   * The version for one that begins with a backup: a program that knows nothing of backups would
   * begin with nothing.
   */
  int WITH_ORIGIN = 2;

  /** The version for nodes that join or leave. */
  int WITH_JOINED = 3;

  /** The version for recoveries: a program that knows none would go on in the old cluster. */
  int WITH_RECOVERY = 4;

  /** The version for a cluster that begins reshaped: other programs would go by the initial map. */
  int WITH_MAP = 5;

  /** The version for a cluster with a kind: other programs would run the wrong state machine. */
  int WITH_KIND = 6;

  /** The latest version that this program reads. */
  int NEWEST = WITH_KIND;

  /** Returns the version of the event that makes a node a member of a cluster. */
  static int versionFor(NodeRecord cluster, int withoutKind) {
    return ClusterKind.NONE.accepts(cluster.clusterId()) ? withoutKind : WITH_KIND;
  }

  /** Returns the cluster that a node with these events belongs to; empty if it has none. */
  static Optional<NodeRecord> latestRecord(List<RecordEvent> events) {
    RecordEvent first = events.isEmpty() ? null : sinceRecovery(events).get(0);
    if (first instanceof Prepared prepared) {
      return Optional.of(prepared.record());
    } else if (first instanceof Joined joined) {
      return Optional.of(joined.record());
    }
    return first instanceof Recovered recovered
        ? Optional.of(recovered.record())
        : Optional.empty();
  }

  /** Returns the events that still count: the last recovery and those after it, or all. */
  static List<RecordEvent> sinceRecovery(List<RecordEvent> events) {
    for (int i = events.size() - 1; i > 0; i--) {
      if (events.get(i) instanceof Recovered) {
        return events.subList(i, events.size());
      }
    }
    return events;
  }

  /** The version of the format. */
  int version();

  /**
   * The node will belong to this cluster and to no other.
   *
   * @param version of the format
   * @param node this node's id
   * @param record the cluster
   */
  record Prepared(int version, String node, NodeRecord record) implements RecordEvent {}

  /**
   * Every node of the record has prepared it: voting may begin. After a recovery: the node was
   * started, so its logs may hold more than the recovery put there.
   *
   * @param version of the format
   * @param clusterId of the prepared record
   */
  record Activated(int version, String clusterId) implements RecordEvent {}

  /**
   * The snapshots of the backup are in the stores of this node's replicas, as those of this
   * cluster.
   *
   * @param version of the format
   * @param clusterId of the prepared record
   * @param positions start position of each partition, by partition id
   */
  record Restored(int version, String clusterId, Map<Long, RestoredAt> positions)
      implements RecordEvent {

    /** Copies the positions, in the order of partition ids: the same bytes in every process. */
    public Restored {
      positions = Collections.unmodifiableMap(new TreeMap<>(Map.copyOf(positions)));
    }
  }

  /**
   * A cluster that exists has taken the node in.
   *
   * @param version of the format
   * @param node this node's id
   * @param store the id of its store
   * @param record of the cluster, as its initial nodes have it
   */
  record Joined(int version, String node, String store, NodeRecord record) implements RecordEvent {}

  /**
   * The cluster has let the node go for good: this store is never used again.
   *
   * @param version of the format
   * @param clusterId of the cluster
   */
  record Left(int version, String clusterId) implements RecordEvent {}

  /**
   * A recovered cluster has taken the place of this node's. The node starts no more, unless a
   * recovery plan is applied to it.
   *
   * @param version of the format
   * @param successor the recovered cluster
   */
  record Fenced(int version, NodeRecord successor) implements RecordEvent {}

  /**
   * A recovery plan was applied in full: the node is an initial node of the recovered cluster.
   *
   * @param version of the format
   * @param node this node's id
   * @param record the recovered cluster
   * @param founders the node with the first replica of each initial partition, in their order;
   *     empty if ranges have changed
   */
  record Recovered(int version, String node, NodeRecord record, List<String> founders)
      implements RecordEvent {

    /** Copies the founders. */
    public Recovered {
      founders = List.copyOf(founders);
    }
  }
}
