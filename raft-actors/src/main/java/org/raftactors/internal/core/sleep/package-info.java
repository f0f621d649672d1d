/**
 * The contract between a sleeping replica and the node that wakes it.
 *
 * <p>A partition wakes at once for a write, a read, a change of its members or a transfer of its
 * leadership. It also wakes when a timer, an expiry or a snapshot is due. Without heartbeats,
 * sleeping replicas rely on the hellos between their nodes to notice failures:
 *
 * <ul>
 *   <li>If the leader's node is silent for six hello intervals, or has restarted, the followers
 *       wake and call the leader. If it does not answer within an election timeout, they elect a
 *       new leader. Partitions that clients are asking for go first.
 *   <li>If the leader's node no longer hears a majority, the leader wakes and steps down.
 *   <li>If a node comes back, only the partitions that fell asleep without it wake.
 *   <li>If a replica stops while its node keeps running, the hashes of the sleeping partitions in
 *       the hellos differ. The nodes then wake a small group that includes the affected partition.
 *   <li>If a leader hangs while its node keeps running, the first request reveals that.
 *   <li>If a disk runs short of space, the replicas on that node wake, and shorten their logs.
 * </ul>
 *
 * <p>A replica that is cut off from the majority or from its leader, and that gets no requests,
 * stops asking for votes and sleeps without a leader. It tries again when it gets a request or when
 * a node comes back. If its node hears a majority, it also tries once a minute.
 */
@InternalApi
@NullMarked
package org.raftactors.internal.core.sleep;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
