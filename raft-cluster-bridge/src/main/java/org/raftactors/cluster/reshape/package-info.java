/**
 * Carries out the splits, merges and removals that the map plans. Not part of the API. The node
 * that leads the system partition takes the steps; each node reports on its replicas, and stages
 * the source of a merge for its replica of the survivor.
 *
 * <p>A failure during a plan has these effects:
 *
 * <ul>
 *   <li>Before the split entry or the seal, a replica may be down, have lost its state, or wait at
 *       an entry that it cannot apply. The plan then waits until it is given up, and all keys are
 *       served in the meantime. The same holds while no majority of the system partition, or of a
 *       partition of the plan, has disks that store entries.
 *   <li>If a minority fails after that entry, the plan continues.
 *   <li>If a node leaves or a replica needs repair, the move waits, because a partition takes part
 *       in only one plan at a time.
 *   <li>If a state machine cannot restore the copy after the merge was decided, the node offers it
 *       the copy again every few seconds.
 *   <li>A replica of the parent may lose its state before it has written the seed. It gets its
 *       leader's newest snapshot, and then applies the split itself. It cannot do so if it has
 *       already deleted log entries that follow that snapshot, and then waits until the child has a
 *       leader. If the child has no majority without that replica, the child's keys wait until
 *       another of its nodes is back, or until the lost snapshot is put back. Guard G1 forbids a
 *       newer snapshot, and G3 forbids starting the child. No write is lost.
 *   <li>If the plan needs an entry in a partition that has no majority, it stays open until the
 *       majority is back. A named partition that has no leader can still be removed.
 *   <li>If the system partition loses its majority after an entry is committed, but before the map
 *       has switched the key ranges, the keys of that plan wait until the majority is back. Other
 *       partitions keep serving.
 *   <li>If the system partition loses its majority before a node has learned of the switch, that
 *       node fetches the new map from another node. Requests through this node wait only if it
 *       reaches no node that has the new map.
 * </ul>
 */
@InternalApi
@NullMarked
package org.raftactors.cluster.reshape;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
