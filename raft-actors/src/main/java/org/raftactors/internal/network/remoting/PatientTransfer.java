package org.raftactors.internal.network.remoting;

import java.time.Duration;
import org.apache.pekko.actor.NoSerializationVerificationNeeded;
import org.raftactors.RaftPartition;
import org.raftactors.TransferLeadership;

/**
 * A leadership transfer that waits for its successor longer or shorter than usual. Only the
 * replica's own node sends this message.
 *
 * @param insists false if another voter should take over when the successor lags or declines
 * @param patience the least time for which the leader refuses writes and waits for its successor.
 *     If a round trip exceeds an election timeout, retries of a plain transfer would let writes in
 *     between, so the successor would never have the whole log
 */
public record PatientTransfer(TransferLeadership request, boolean insists, Duration patience)
    implements RaftPartition.Command, NoSerializationVerificationNeeded {}
