/**
 * Holds what the jobs around a replica's state machine share, such as {@code ReplicaBlueprint} and
 * {@code Tenancy}.
 *
 * <p>Each job has a subpackage. In the order {@code host}, {@code evaluating}, {@code applying},
 * {@code starting} and {@code answering}, each may use only later ones and this package. None names
 * a class of {@code org.raftactors.internal.actor}.
 *
 * <p>The state machine's actor, {@code StateMachineHost}, takes the state machine over from {@code
 * StateMachineRecovery}. It receives {@code HostMessage}s from the replica's actor, and reports to
 * it with {@code ShellMessage}s. It answers clients directly.
 *
 * <p>That actor is called the <i>host</i>. An <i>incarnation</i> is one start of a replica, and its
 * <i>tenancy</i> is its right to use the state machine.
 */
@InternalApi
@NullMarked
package org.raftactors.internal.actor.machine;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
