package org.raftactors.remoting;

import java.time.Duration;
import org.apache.pekko.actor.NoSerializationVerificationNeeded;
import org.raftactors.RaftPartition;
import org.raftactors.TransferLeadership;

/**
 * A leadership transfer across a network whose round trip may exceed an election timeout. Retries
 * of a plain transfer would let writes in between, so the successor would never have the whole log.
 * Only the replica's own node sends this message.
 *
 * @param patience the least time for which the leader refuses writes and waits for its successor
 */
public record PatientTransfer(TransferLeadership request, Duration patience)
    implements RaftPartition.Command, NoSerializationVerificationNeeded {}
