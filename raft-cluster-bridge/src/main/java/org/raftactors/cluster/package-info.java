/**
 * A node of a Raft Actors cluster: {@link org.raftactors.cluster.RaftNode} runs the replicas,
 * {@link org.raftactors.cluster.RaftClient} sends requests to them. A process that is not a node
 * gets its client from {@link org.raftactors.cluster.RaftRemote}.
 *
 * <p>The Javadoc has every type of the API, including those in the packages below this one. All
 * other types are internal.
 */
@NullMarked
package org.raftactors.cluster;

import org.jspecify.annotations.NullMarked;
