package org.raftactors.internal.commands.archive;

import org.apache.pekko.actor.typed.ActorRef;
import org.raftactors.RaftPartition;
import org.raftactors.internal.support.codec.JacksonMessage;

/**
 * Asks a replica for the applied entries after a position, of all kinds and unchanged. The replica
 * answers without waiting for further entries, and is not woken. It holds its log for 30 seconds.
 *
 * @param upTo the last index that is wanted
 * @param offset the number of bytes of the page that the asker has already got
 * @param maxBytes the approximate size of the answer. A larger entry is a page of its own, and is
 *     sent in parts, one for each request
 */
public record CopyLog(
    long afterIndex,
    long afterTerm,
    long upTo,
    int offset,
    int maxBytes,
    ActorRef<CopiedLog> replyTo)
    implements RaftPartition.Command, JacksonMessage {}
