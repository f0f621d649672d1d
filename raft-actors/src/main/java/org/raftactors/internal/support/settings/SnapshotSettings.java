package org.raftactors.internal.support.settings;

import java.time.Duration;

/**
 * The settings of a partition's snapshots, as they stand in {@code raft-actors.partition} under
 * keys that begin with {@code snapshot} and are documented in {@code reference.conf}. A part of
 * {@link org.raftactors.PartitionSettings}, which reads them.
 *
 * @param store the class that makes the store
 * @param directory directory of the store
 * @param minFreeDisk bytes that stay free of snapshots on the disk of the default store
 * @param afterEntries number of applied entries after which the next one is due
 * @param afterBytes bytes of applied entries after which the next one is due
 * @param afterTime time after the first entry that the newest one lacks at which the next is due
 * @param growth bytes of entries that must be applied before the next one is due by entries or
 *     bytes, as a multiple of the last one's size
 * @param kept number of snapshots that are kept
 * @param chunkBytes size of the part that one message to another replica carries
 * @param windowBytes maximum size of the parts in flight to another replica
 * @param resendAfter time after which a receiver asks again for the next part, and a sender repeats
 *     its offer
 * @param timeout time without progress after which a transfer is given up
 */
public record SnapshotSettings(
    String store,
    String directory,
    long minFreeDisk,
    long afterEntries,
    long afterBytes,
    Duration afterTime,
    double growth,
    int kept,
    int chunkBytes,
    int windowBytes,
    Duration resendAfter,
    Duration timeout) {}
