/**
 * The types that every user of Raft Actors needs: state machines, codecs, the outcomes of requests
 * and streams, and the messages of a partition that runs as a plain actor.
 *
 * <p>Begin with {@code org.raftactors.state.DiskMachine} of the module {@code raft-cluster-state},
 * or with {@link org.raftactors.StateMachine} for a state on the heap. To run it on a cluster, use
 * {@code org.raftactors.cluster.RaftNode} of the module {@code raft-cluster-bridge}. To run a
 * partition without a node, use that module's {@code RaftGroup}, or {@link
 * org.raftactors.RaftPartition}.
 *
 * <p>{@link org.raftactors.RaftStreams} delivers the applied commands, {@link
 * org.raftactors.LeaderWork} runs an actor at a leader, and {@link org.raftactors.KeyRange} names
 * the keys that a split moves.
 *
 * <p>The Javadoc has every type of the API, and its overview names the types that most services
 * need. All other packages and types are marked {@code InternalApi}, and may change in any release.
 */
@NullMarked
package org.raftactors;

import org.jspecify.annotations.NullMarked;
