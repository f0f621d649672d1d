package org.raftactors.internal.commands.archive;

import org.raftactors.PartitionId;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.core.log.LogPosition;

/**
 * The end of a replica's durable log, as far as the replica can have promised it to anybody.
 *
 * @param isSure false if the replica may have promised more than this before the pause, because it
 *     has started during the pause or may have lost its last write
 */
public record LogEnd(
    PartitionId partition, ReplicaId replica, LogPosition position, boolean isSure) {}
