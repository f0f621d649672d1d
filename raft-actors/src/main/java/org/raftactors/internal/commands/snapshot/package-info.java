/**
 * Snapshots of state machines. Nothing in here ever holds a whole snapshot in memory, and nothing
 * decides what the log may forget: that is the core's matter.
 *
 * <ul>
 *   <li>Files: {@link org.raftactors.internal.commands.snapshot.Snapshots} of one replica, in a
 *       {@link org.raftactors.snapshot.SnapshotStore}, by default {@link
 *       org.raftactors.snapshot.LocalSnapshotStore}.
 *   <li>Loading: {@link org.raftactors.internal.commands.snapshot.Restoring}.
 *   <li>Actors, which use the files and are never used by them: {@link
 *       org.raftactors.internal.commands.snapshot.SnapshotTaker}, {@link
 *       org.raftactors.internal.commands.snapshot.SnapshotSender}, {@link
 *       org.raftactors.internal.commands.snapshot.SnapshotReceiver}. They tell their replica {@link
 *       org.raftactors.internal.commands.snapshot.SnapshotEvent}s, and share {@link
 *       org.raftactors.internal.commands.snapshot.SnapshotLimits}.
 * </ul>
 *
 * <p>A snapshot is <b>taken</b> in these steps, so that nothing is deleted until its replacement is
 * durable:
 *
 * <ol>
 *   <li>{@code StateMachineHost} takes a view of the state between two commands.
 *   <li>{@code SnapshotTaker} writes the view to a draft file, syncs the file, and gives it its
 *       final name.
 *   <li>The core advances the <i>base</i> of the log, which is the position just before the first
 *       entry that the log keeps. The replica stores an event with the new base durably.
 *   <li>Old events are deleted. The replica keeps the events after its oldest kept snapshot, and a
 *       tail of recent entries for lagging followers.
 * </ol>
 *
 * <p>A leader <b>sends</b> a snapshot if a follower needs an entry that has been deleted, or if the
 * snapshot is much smaller than the missing entries. If this is interrupted at any point, the
 * follower has either its old state or the new state.
 *
 * <ol>
 *   <li>The leader's {@code SnapshotSender} offers its newest snapshot.
 *   <li>The follower's {@code SnapshotReceiver} requests it in parts, as many as it has room for. A
 *       lost message costs only one part, and the transfer continues after a restart of either
 *       side.
 *   <li>When all parts have arrived and the hash is right, the core makes the new base durable.
 *   <li>The state machine restores the snapshot, and then the follower tells the leader.
 * </ol>
 */
@InternalApi
@NullMarked
package org.raftactors.internal.commands.snapshot;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
