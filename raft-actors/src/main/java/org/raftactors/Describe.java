package org.raftactors;

import org.apache.pekko.actor.typed.ActorRef;

/**
 * Asks a replica for its status. Answered in every state, also while it restores or after it
 * stopped.
 *
 * @param replyTo gets the status
 */
public record Describe(ActorRef<PartitionStatus> replyTo)
    implements RaftPartition.Command, CborMessage {}
