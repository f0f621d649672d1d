package org.raftactors.cluster.internal.operations.partitions;

import java.util.List;
import org.raftactors.cluster.ClusterPartition;
import org.raftactors.cluster.PartitionPlan;

/**
 * Changes of the partitions since a listener was last called, see {@link
 * org.raftactors.cluster.ClusterPartitions#subscribe}. Applying each event as a whole gives ranges
 * that hold every key exactly once.
 *
 * @param added partitions that are new to the listener; all of them in its first event
 * @param changed those with another range, generation, plan, replication factor or set of replicas
 * @param removed those that were merged away or removed, as the listener knew them
 * @param plans those that have begun, reached another stage or ended, by id. A listener that lags
 *     may miss a move, and all but the last 128 other plans
 */
public record PartitionEvent(
    List<ClusterPartition> added,
    List<ClusterPartition> changed,
    List<ClusterPartition> removed,
    List<PartitionPlan> plans) {}
