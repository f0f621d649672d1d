package org.raftactors.internal.commands.backup;

import java.time.Instant;

/**
 * Label of a backup, from its header and its trailer.
 *
 * @param id the hash of everything in it, as hexadecimal digits: identifies it for good
 * @param clusterId the cluster that was backed up
 * @param createdAt time at which the backup began
 * @param partitions number of partitions in the cluster
 * @param sizeBytes size of the whole file
 * @param level the format level of the cluster, or 0 if that was below 5
 * @param isEven false unless all partitions are known to show one instant
 */
public record BackupLabel(
    String id,
    String clusterId,
    Instant createdAt,
    int partitions,
    long sizeBytes,
    int level,
    boolean isEven) {}
