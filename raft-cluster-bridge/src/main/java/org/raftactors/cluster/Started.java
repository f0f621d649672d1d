package org.raftactors.cluster;

import java.util.List;
import org.raftactors.PartitionId;

/**
 * The result of a start: the node now takes part in its cluster. Its replicas may still be
 * starting, or may have failed. {@link RaftNode#health} tells whether they serve.
 *
 * @param node the node
 * @param clusterId the cluster, minted when it was created
 * @param partitions the partitions that keys are spread over, whichever of them the node holds a
 *     replica of. After a restart these may be the ones that the cluster was created with: {@link
 *     ClusterPartitions#latest} has all splits and merges
 */
public record Started(NodeId node, String clusterId, List<PartitionId> partitions) {}
