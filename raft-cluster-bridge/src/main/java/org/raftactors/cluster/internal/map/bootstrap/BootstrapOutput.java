package org.raftactors.cluster.internal.map.bootstrap;

import java.util.List;
import java.util.Map;

/** Requests of the bootstrap to the actor around it. */
public sealed interface BootstrapOutput {

  /**
   * Make this durable, then say so. Never two at a time.
   *
   * @param event to be appended to the record
   */
  record Persist(RecordEvent event) implements BootstrapOutput {}

  /** The greeting has changed: send it to all now instead of at the next interval. */
  record Announce() implements BootstrapOutput {}

  /**
   * Give the replicas of this node the snapshots of the backup, then call {@link
   * BootstrapProtocol#tookOver} or {@link BootstrapProtocol#notTakenOver}. What an attempt before
   * has left of that may be there.
   *
   * @param record the cluster
   */
  record TakeOver(NodeRecord record) implements BootstrapOutput {}

  /**
   * Start the partitions.
   *
   * @param record the cluster
   * @param positions start position of each partition, by partition id; empty if all begin without
   *     a state
   * @param founders as of {@link RecordEvent.Recovered}; empty unless the node survived a recovery
   */
  record Start(NodeRecord record, Map<Long, RestoredAt> positions, List<String> founders)
      implements BootstrapOutput {

    /** Starts a node to which no recovery plan was applied. */
    public Start(NodeRecord record, Map<Long, RestoredAt> positions) {
      this(record, positions, List.of());
    }

    /**
     * Tells whether a backup or a recovery has brought other partitions than the initial map has.
     */
    public boolean awaitsMap(String node) {
      return positions.containsKey(0L)
          || (record.wasRecovered() && record.stores().containsKey(node) && founders.isEmpty());
    }
  }

  /**
   * This node has just begun in a new cluster.
   *
   * @param record the cluster
   */
  record Created(NodeRecord record) implements BootstrapOutput {}

  /**
   * This node must not take part: stop.
   *
   * @param reason the problem and its remedy
   */
  record Refuse(String reason) implements BootstrapOutput {}

  /**
   * Something is wrong at another node. Repeated with each of its hellos.
   *
   * @param node the other node
   * @param text the problem and its remedy
   */
  record Warn(String node, String text) implements BootstrapOutput {}
}
