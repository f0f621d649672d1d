/**
 * Recovers and runs the state machine of a replica: it applies committed entries, answers reads and
 * proposals, and takes views for snapshots.
 *
 * <p>This code runs on the thread of the state machine's actor, {@code StateMachineHost}, which
 * takes the state machine over from {@code StateMachineRecovery}. That actor receives {@code
 * HostMessage}s from the replica's actor in {@code org.raftactors.actor}, and reports to it with
 * {@code ShellMessage}s. It answers clients directly.
 *
 * <p>This package never names a class of {@code org.raftactors.actor}. It therefore also holds what
 * both threads use, such as the messages, {@code ReplicaBlueprint} and {@code UnansweredRequests}.
 */
@InternalApi
@NullMarked
package org.raftactors.actor.machine;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
