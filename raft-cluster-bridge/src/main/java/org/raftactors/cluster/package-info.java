/**
 * A node of a Raft Actors cluster: {@link org.raftactors.cluster.RaftNode} runs the replicas,
 * {@link org.raftactors.cluster.RaftClient} sends requests to them. A process that is not a node
 * gets its client from {@link org.raftactors.cluster.RaftRemote}.
 *
 * <p>The Javadoc has every type of the API, including those in the packages below this one. All
 * other types are internal.
 *
 * <h2>What the library changes in an actor system</h2>
 *
 * <p>Outside their own actors, threads and files, guests, clients without a replica and groups
 * change only these things. Several use Pekko's internals, and are tested only with the supported
 * versions.
 *
 * <ul>
 *   <li>The process listens on a second port, for replication links.
 *   <li>Remoting's connections to a system that the library sends to are reset after 20 s without
 *       an answer, or after twice the {@code acceptable-heartbeat-pause} of Pekko's cluster or
 *       watch failure detector if that is longer. Pekko sends its system messages again. Service
 *       may need as long to return after a cut.
 *   <li>The library's messages share remoting's queues, which fill sooner towards a paused member.
 *   <li>A guest closes an incoming connection that sends no first message in time, or a frame above
 *       both 8 MiB and the configured sizes.
 *   <li>{@code raft-guest.conf} and {@code raft-remote.conf} switch off the compression of actor
 *       references and manifests. They end the process if its member is downed or cannot join, its
 *       node is refused, or its client's cluster is replaced.
 *   <li>{@code raft-guest.conf} lets the split brain resolver count only nodes. A guest adds tasks
 *       to the coordinated shutdown, and its last phase gets 65 s.
 *   <li>Remoting with TLS is stopped if it has not ended 5 s after its last messages.
 *   <li>Pekko's Jackson serializers make their mappers at the first message, but use the same
 *       bytes. {@code raft-actors.lazy-jackson = off} prevents that, except with {@code
 *       raft-node.conf}.
 *   <li>Replicas recover without Pekko's permits, and {@code serialize-messages} skips the
 *       library's classes.
 *   <li>With the replicated journal, the library grants the permits for recoveries, and removed
 *       members are quarantined only after 5 minutes, so that they can persist while they shut
 *       down.
 * </ul>
 *
 * <p>Pekko needs a thread of the default dispatcher to run an actor that you spawn there, and to
 * accept a connection in a process without a node. It opens connections on {@code
 * default-blocking-io-dispatcher}. If you block these, send a group's requests to its {@code ref()}
 * or {@code client()}, and spawn plain replicas on {@code raft-actors.dispatcher}. The library's
 * threads inherit no {@code InheritableThreadLocal}.
 *
 * <p>{@code RaftNode.stop} ends the node's actors, and frees its state machines. A group ends when
 * its replicas have stopped and you have dropped it and its client. The open stores, the journal
 * plugins, the dispatchers, the port for replication and a few routing actors stay until the actor
 * system terminates.
 */
@NullMarked
package org.raftactors.cluster;

import org.jspecify.annotations.NullMarked;
