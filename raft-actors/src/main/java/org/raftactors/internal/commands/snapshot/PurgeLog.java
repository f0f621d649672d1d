package org.raftactors.internal.commands.snapshot;

import org.apache.pekko.actor.NoSerializationVerificationNeeded;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;
import org.raftactors.RaftPartition;

/**
 * Asks a replica for one of the two steps that remove committed entries from its journal. The
 * message never leaves the process.
 *
 * <p>Without a snapshot, the replica <i>marks</i> the end of its journal as soon as that holds
 * every entry which was committed before the request. It answers when it has applied its log up to
 * the mark. With a snapshot that was taken after this answer, the replica cuts its log up to the
 * snapshot, and deletes the events up to the mark. A restart of the replica forgets the mark.
 *
 * @param snapshot has been read back, and is the oldest snapshot of the replica
 * @param replyTo gets an empty text if the step is done, or else the obstacle. Retry in that case
 */
public record PurgeLog(@Nullable SnapshotInfo snapshot, ActorRef<String> replyTo)
    implements RaftPartition.Command, NoSerializationVerificationNeeded {}
