package org.raftactors.cluster.internal.runtime.explain;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.raftactors.PartitionId;
import org.raftactors.PartitionStatus;
import org.raftactors.cluster.ClusterNode;
import org.raftactors.cluster.NodeId;

/**
 * State of a cluster or of one partition, and the reasons for it, from all nodes that answered.
 * Made by {@link org.raftactors.cluster.RaftCluster#explain()}. Nodes are looked at a moment apart,
 * so it is advice and no consistent snapshot. Later releases tell more: read it and its parts by
 * their accessors rather than by record patterns.
 *
 * @param node the node that asked the others
 * @param time end of the asking, by that node's clock
 * @param summary one or two sentences
 * @param findings the most urgent first; empty if all is well
 * @param nodes by id, without those that are gone
 * @param partitions those that were asked about, by id; the system partition has the id 0
 * @param events the last ones of all nodes that answered, the newest first
 */
public record Explanation(
    NodeId node,
    Instant time,
    String summary,
    List<Finding> findings,
    List<Node> nodes,
    List<Partition> partitions,
    List<Event> events) {

  /**
   * A node of the cluster.
   *
   * @param id its id
   * @param address host and port of its remoting
   * @param state its membership
   * @param condition {@code running}, {@code starting}, {@code stopped}, {@code busy} or {@code
   *     unreachable}
   * @param drained true if it is to lead nothing
   * @param replicas number of its replicas of the application's partitions, or of the one asked
   *     about
   * @param leaders number of those that lead
   * @param syncTime mean time of its recent writes to disk; empty if none is known
   * @param freeBytes room on its disk, if known
   */
  public record Node(
      NodeId id,
      String address,
      ClusterNode.State state,
      String condition,
      boolean drained,
      int replicas,
      int leaders,
      Optional<Duration> syncTime,
      Optional<Long> freeBytes) {}

  /**
   * A partition.
   *
   * @param id its id
   * @param leader the node that leads it, if any
   * @param term the highest term of its replicas that answered
   * @param commitIndex their highest commit index
   * @param move the change of its replicas that is under way, in words
   * @param replicas all that it has or is to have
   */
  public record Partition(
      PartitionId id,
      Optional<NodeId> leader,
      long term,
      long commitIndex,
      Optional<String> move,
      List<Replica> replicas) {}

  /**
   * A replica.
   *
   * @param node its node
   * @param role {@code leader}, {@code follower}, {@code candidate}, {@code learner}, {@code
   *     restoring}, {@code restarting}, {@code failed} or {@code unknown}
   * @param lag committed entries that it has not applied; of one that did not answer, those that it
   *     has not acknowledged; empty if nobody knows
   * @param status its own answer
   */
  public record Replica(
      NodeId node, String role, Optional<Long> lag, Optional<PartitionStatus> status) {}

  /**
   * A change on a node, such as that of a leader. Nodes keep them in memory only.
   *
   * @param time by the clock of that node
   * @param node the node that saw it
   * @param partition empty if it concerns the node as a whole
   * @param kind such as {@code leader} or {@code failure}
   * @param text for people
   */
  public record Event(
      Instant time, NodeId node, Optional<PartitionId> partition, String kind, String text) {}
}
