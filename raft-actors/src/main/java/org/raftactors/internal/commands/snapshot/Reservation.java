package org.raftactors.internal.commands.snapshot;

import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.typed.ActorRef;
import org.raftactors.RaftPartition;
import org.raftactors.SnapshotResult;

/**
 * Asks a replica for a snapshot at exactly one index, which is named later. It never leaves the
 * process, and nothing of it is durable.
 *
 * <p>A state machine has one view at a time. So the replica first finishes any other snapshot, and
 * then takes none until this one is stored or released. It goes on applying meanwhile. It takes the
 * view when the snapshot's turn to be written comes, or before it applies the next entry. If the
 * heap has no room for an early view, that entry waits.
 *
 * @param replyTo gets the snapshot. It has a later index if the replica was past the named index
 * @param granted completes when the replica is ready for the index
 * @param index is completed by the asker. The state machine's host has it before any entry that is
 *     handed over afterwards
 * @param reached completes when the replica has applied that index, with true for a state on the
 *     heap
 * @param turn completes when the replica need not wait with its view any longer
 * @param released is completed by the asker when it wants the snapshot no more
 */
public record Reservation(
    ActorRef<SnapshotResult> replyTo,
    CompletableFuture<Boolean> granted,
    CompletableFuture<Long> index,
    CompletableFuture<Boolean> reached,
    CompletableFuture<Boolean> turn,
    CompletableFuture<Boolean> released)
    implements RaftPartition.Command {}
