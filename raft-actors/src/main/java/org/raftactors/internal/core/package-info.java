/**
 * The Raft protocol of one replica as a pure, deterministic, single-threaded state machine: no
 * Pekko, no clock, no I/O, no threads, no randomness but what is handed in. {@link
 * org.raftactors.internal.core.RaftCore} is the way in, {@link org.raftactors.internal.core.Effect}
 * the way out.
 *
 * <p>With its subpackages, this is the lowest layer, and of the rest of the library it uses only
 * {@code ReplicaId}, {@code Role} and {@code TransferOutcome}.
 *
 * <p>A replica keeps the following indexes. The last two exist only on a leader, for each follower.
 *
 * <pre>
 * base      RaftLog        the last entry that a snapshot has replaced
 * applied   ApplyPipeline  the last entry that the state machine has applied
 * handed    ApplyPipeline  the last entry that was passed to the state machine
 * commit    ReplicaState   the last entry that is known to be committed
 * verified  ReplicaState   the last entry that is known to match the current leader's log;
 *                          a follower commits no further
 * durable   WritePipeline  the last entry whose write has completed
 * started   WritePipeline  the last entry whose write has begun
 * last      RaftLog        the end of the log
 * match     Progress       the last entry that is durable on the follower
 * next      Progress       the next entry to send to the follower
 * </pre>
 *
 * <p>These relations always hold, except that the base may be ahead of the applied index while the
 * state machine starts or restores a snapshot:
 *
 * <ul>
 *   <li>{@code base <= applied <= handed <= commit <= last}
 *   <li>{@code handed <= durable <= started <= last}
 *   <li>{@code match < next}
 * </ul>
 */
@InternalApi
@NullMarked
package org.raftactors.internal.core;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
