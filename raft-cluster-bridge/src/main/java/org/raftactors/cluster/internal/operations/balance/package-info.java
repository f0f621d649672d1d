/**
 * Spreads leaders over the nodes. Not part of the API. The node that leads the system partition
 * collects reports and plans; the two nodes of each transfer check it again. All of it is advice:
 * it ends in ordinary transfers of leadership, and nothing of it is durable.
 *
 * <p>Leaders first move off slow disks and into the preferred zone. Among nodes that are equal in
 * these respects, balancing looks at their numbers of leaders, and then at their load. Sleeping
 * partitions are counted without being woken. Deferred partitions are not counted. Neither is the
 * system partition, whose leadership follows neither the preferred zone nor slow disks.
 *
 * <p>Balancing stops while the system partition has no leader. Elections ignore zones and disks, so
 * that a failover is never delayed. A node with a slow disk, or outside the preferred zone, can
 * therefore win an election, and balancing moves that leadership later.
 */
@InternalApi
@NullMarked
package org.raftactors.cluster.internal.operations.balance;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
