package org.raftactors.internal.support.monitoring;

/**
 * What the entities of one actor system have done with the replicated journal for Pekko
 * Persistence. Counts begin with the actor system.
 *
 * @param eventsWritten the events whose writes were confirmed
 * @param eventsReplayed the events that were handed to recovering entities
 * @param statesWritten the confirmed writes and deletions of durable states
 * @param snapshotsSaved the snapshots that were saved
 * @param staleWrites the writes that were refused because the entity had missed other writes
 * @param failedRequests the reads and writes that were given up, most of them at their deadline
 * @param unusableValues the events, snapshots and states that were too large, or that a serializer
 *     could not write or read, and the events that an adapter could not write
 * @param waitingRecoveries the steps of recoveries that are waiting for their turn now
 */
public record JournalSample(
    long eventsWritten,
    long eventsReplayed,
    long statesWritten,
    long snapshotsSaved,
    long staleWrites,
    long failedRequests,
    long unusableValues,
    long waitingRecoveries) {}
