/**
 * The layer that runs a replica as an actor. The actor drives the protocol core, writes what the
 * core wants written, carries its messages and takes the requests of its clients. No rule of the
 * protocol is decided here. It may use the layers {@code commands}, {@code network}, {@code
 * support} and {@code core}, and the API.
 *
 * <p>The code of a running replica runs on the thread of the replica's actor, {@code
 * PartitionShell}, so it must never wait for the state machine. The state machine has an actor of
 * its own, in the package {@link org.raftactors.internal.actor.machine}. The replica sends that
 * actor {@code HostMessage}s, such as a batch of committed entries, and receives {@code
 * ShellMessage}s from it. The other actors here are the replica's parent and its helpers, which
 * also talk by messages.
 *
 * <p>The actor delegates to the subpackages {@code intake}, {@code log} and {@code divergence},
 * which know neither the actor nor each other. They build on {@code shared} and {@code machine}.
 *
 * <h2>Writes and restarts</h2>
 *
 * <p>A replica is a Pekko persistent actor, so its mailbox puts all its Raft steps in one order. An
 * ordinary {@code EventSourcedBehavior} would stash messages while it writes, and votes and
 * heartbeats would then wait for the disk. {@code PartitionShell} therefore intercepts every
 * message, and handles it at once. Only one message reaches the event-sourced part, {@code
 * DurableLog}. That message carries everything that has accumulated, as one event. A replica sends
 * itself {@code WriteNext} before a write, so that waiting messages come first. On a loop with an
 * empty mailbox, it writes at once. At most one write is in flight.
 *
 * <p>{@code PartitionShell} covers one run of a replica. It first recovers the log, and then lets
 * {@code RunningReplica} do all the work. {@code PartitionParent} gives the replica a stable actor
 * reference. After a crash, it restarts the replica from its durable data. It does not restart a
 * replica that has violated an invariant, has a damaged journal, or whose state machine has failed.
 * Such a replica stays stopped, and keeps its files. Its reason travels as a {@code FailureCode},
 * by which {@code FailureRemedies} chooses the advice of {@code explain}.
 */
@InternalApi
@NullMarked
package org.raftactors.internal.actor;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
