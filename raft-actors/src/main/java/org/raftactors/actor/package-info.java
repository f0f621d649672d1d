/**
 * Runs a replica as an actor. The actor drives the protocol core, writes what the core wants
 * written, carries its messages and takes the requests of its clients. No rule of the protocol is
 * decided here.
 *
 * <p>The code of a running replica runs on the thread of the replica's actor, {@code
 * PartitionShell}, so it must never wait for the state machine. The state machine has an actor of
 * its own, in the package {@link org.raftactors.actor.machine}. The replica sends that actor {@code
 * HostMessage}s, such as a batch of committed entries, and receives {@code ShellMessage}s from it.
 * The other actors here are the replica's parent and its helpers, which also talk by messages.
 *
 * <p>The actor delegates to the subpackages {@code intake}, {@code log} and {@code divergence},
 * which know neither the actor nor each other. They build on {@code shared} and {@code machine}.
 */
@InternalApi
@NullMarked
package org.raftactors.actor;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
