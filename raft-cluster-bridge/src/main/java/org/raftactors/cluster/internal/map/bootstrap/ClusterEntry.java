package org.raftactors.cluster.internal.map.bootstrap;

import java.util.List;
import java.util.Map;

/**
 * The way of a node into its cluster: a state machine without I/O, clock or threads. One that is
 * among the initial nodes founds the cluster together with the others ({@link BootstrapProtocol});
 * any other one is taken in by a cluster that exists ({@link JoinProtocol}).
 */
public interface ClusterEntry {

  /**
   * Must come first.
   *
   * @param durable events of the stored record, in order
   * @return requests, to be carried out in order
   */
  List<BootstrapOutput> start(List<RecordEvent> durable);

  /**
   * A greeting came.
   *
   * @param greeting from another node
   * @param now monotonic nanoseconds
   * @return requests, to be carried out in order
   */
  List<BootstrapOutput> heard(Greeting greeting, long now);

  /**
   * The event of the last {@link BootstrapOutput.Persist} is durable.
   *
   * @param now monotonic nanoseconds
   * @return requests, to be carried out in order
   */
  List<BootstrapOutput> persisted(long now);

  /**
   * The snapshots that {@link BootstrapOutput.TakeOver} asked for are durable.
   *
   * @param positions start position of each partition, by partition id
   * @return requests, to be carried out in order
   */
  default List<BootstrapOutput> tookOver(Map<Long, RestoredAt> positions) {
    return List.of();
  }

  /**
   * They could not be written.
   *
   * @param reason the problem and its remedy
   * @return requests, to be carried out in order
   */
  default List<BootstrapOutput> notTakenOver(String reason) {
    return List.of();
  }

  /** It has become known whether anything speaks against a new cluster. */
  default List<BootstrapOutput> objectionKnown(long now) {
    return List.of();
  }

  /**
   * The cluster has taken this node in.
   *
   * @param cluster its record
   * @return requests, to be carried out in order
   */
  default List<BootstrapOutput> admitted(NodeRecord cluster) {
    return List.of();
  }

  /**
   * The cluster has let this node go for good.
   *
   * @return requests, to be carried out in order
   */
  List<BootstrapOutput> left();

  /** The present news for the others. */
  Greeting greeting();

  /** Tells whether the replicas may run. */
  boolean isActive();

  /** Tells whether the node is to ask others to be taken in. */
  default boolean isSeeking() {
    return false;
  }

  /** Tells whether a greeting comes with the store that the cluster knows its sender by. */
  boolean isOwnStoreOf(Greeting greeting);

  /** Tells whether the cluster begins, or has begun, with a node. */
  boolean isInitial(String node);

  /** In words, what the node waits for; empty if for nothing. */
  String waitsFor(long now);
}
