package org.raftactors.internal.core;

import java.util.Map;
import java.util.Optional;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.core.membership.Configuration;

/**
 * Queues and waiting times of a replica. Later releases tell more: read it by its accessors.
 *
 * @param machine condition of its state machine
 * @param callAgeNanos age of the state machine's present call, 0 if there is none
 * @param electionTimeoutNanos the election timeout that it has drawn last
 * @param leaderSilenceNanos time since it heard a leader; 0 if it leads, -1 if unknown
 * @param writeAgeNanos age of the journal write in flight, 0 if there is none
 * @param cautious true while it restricts its votes, since its journal may lack the last write
 * @param transferTarget the voter to which it is handing leadership over
 * @param queuedProposals commands that were admitted, and wait for the next batch
 * @param uncommittedBytes bytes of these, and of the entries that are not committed
 * @param commitWaitNanos age of a leader's oldest batch that is not committed, 0 if there is none
 * @param pendingReads linearizable reads that wait
 * @param followerSilenceNanos for each follower of a leader, the time since its last answer or,
 *     without any, since the election
 * @param uncommittedMembers the members that it counts in elections, if they are not committed
 */
public record Vitals(
    MachineCondition machine,
    long callAgeNanos,
    long electionTimeoutNanos,
    long leaderSilenceNanos,
    long writeAgeNanos,
    boolean cautious,
    Optional<ReplicaId> transferTarget,
    int queuedProposals,
    long uncommittedBytes,
    long commitWaitNanos,
    int pendingReads,
    Map<ReplicaId, Long> followerSilenceNanos,
    Optional<Configuration> uncommittedMembers) {

  /** Vitals of a replica that has not read its log, or has stopped. */
  public static final Vitals NONE =
      new Vitals(
          MachineCondition.STARTING,
          0,
          0,
          -1,
          0,
          false,
          Optional.empty(),
          0,
          0,
          0,
          0,
          Map.of(),
          Optional.empty());
}
