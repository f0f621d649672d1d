package org.raftactors.admin.internal.http;

import java.io.InputStream;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.raftactors.PartitionId;
import org.raftactors.PartitionStatus;
import org.raftactors.SnapshotResult;
import org.raftactors.cluster.ClusterChange;
import org.raftactors.cluster.ClusterNode;
import org.raftactors.cluster.ClusterPartition;
import org.raftactors.cluster.NodeHealth;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.operations.status.StorageStatus;
import org.raftactors.cluster.internal.runtime.explain.Overview;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.persistence.rocksdb.ScrubReport;

/**
 * The node behind the routes. A stage that fails means the same as no answer at all.
 *
 * <p>Tests replace the node to get answers that a real cluster hardly gives, such as an unknown
 * outcome, and to compare the answers with those of release 0.1.0 value by value. A new route that
 * needs neither can use {@link org.raftactors.cluster.RaftNode} directly.
 */
interface OperatedNode {

  /** The id of this node. */
  String id();

  /** The id of this node's cluster; empty until the node knows it. */
  Optional<String> clusterId();

  /** The partitions that there are. */
  List<PartitionId> partitionIds();

  /** The same with their ranges, replicas and plans. */
  List<ClusterPartition> layout();

  /** The zones of the nodes that name one. */
  Map<NodeId, String> zones();

  /** Status of the replicas on this node. */
  CompletionStage<List<PartitionStatus>> partitions();

  /** Names the node that a replica lives on. */
  String nodeOf(PartitionId partition, ReplicaId replica);

  /** Has the replica of a partition on this node take a snapshot now. */
  CompletionStage<SnapshotResult> takeSnapshot(PartitionId partition);

  /** A backup of all partitions, made while it is read. */
  InputStream backup();

  /** The members of the Pekko cluster, as this node sees it. */
  List<Member> members();

  /**
   * A member of the Pekko cluster.
   *
   * @param address address of its actor system
   * @param status joining, up, leaving, ...
   * @param reachable true if this node believes that it can be reached
   */
  record Member(String address, String status, boolean reachable, String appVersion) {}

  /** Status of the data on this node, empty before the node has begun to start. */
  Optional<StorageStatus> storage();

  /** Looks for damage in all of it; fails at once if there is nothing to look at. */
  CompletionStage<ScrubReport> scrub();

  /** The level of the cluster. */
  int level();

  /** Returns the time of the log archive's newest restore point, if this node has heard of one. */
  Optional<Instant> restorePoint();

  /** The nodes of the cluster. */
  CompletionStage<List<ClusterNode>> nodes();

  /** Explains one partition, or the cluster; fails for a partition that does not exist. */
  CompletionStage<Overview> explain(Optional<PartitionId> partition);

  /** Lets a node go, if need be with fewer replicas of each partition. */
  CompletionStage<ClusterChange> leave(NodeId node, boolean force);

  /** Keeps a node that was to leave. */
  CompletionStage<ClusterChange> stay(NodeId node);

  /** Begins the maintenance of a node. */
  CompletionStage<ClusterChange> drain(NodeId node);

  /** Ends the maintenance of a node. */
  CompletionStage<ClusterChange> undrain(NodeId node);

  /** Health of the node, with the problems that keep it from serving. */
  CompletionStage<NodeHealth> health(boolean ignoresLeaderless);

  /** Changes the number of replicas of each partition. */
  CompletionStage<ClusterChange> replicate(int factor);

  /** Raises the cluster's format level. */
  CompletionStage<ClusterChange> raiseLevel(int level);

  /** Ends the hold of a restored or recovered cluster. */
  CompletionStage<ClusterChange> resume();
}
