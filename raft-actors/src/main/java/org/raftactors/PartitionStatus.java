package org.raftactors;

import java.util.List;
import java.util.Optional;
import org.raftactors.core.membership.ReplicaId;

/**
 * The status of one replica at one moment. Replicas make it, and later releases tell more: read it
 * by its accessors rather than by record patterns.
 *
 * @param partition the partition
 * @param replica the replica
 * @param state stage of its life; it serves only while {@link State#RUNNING}
 * @param detail reason why it does not serve, empty if it does
 * @param role role in the protocol
 * @param term its current term
 * @param leader the leader of that term, if known
 * @param leaderPublished true if the leader's term has begun to serve, as far as this replica knows
 * @param commitIndex highest log index known to be committed
 * @param appliedIndex highest log index that the state machine has applied
 * @param durableIndex highest log index that is durable at this replica
 * @param lastIndex end of its log
 * @param snapshots its snapshots
 * @param voters replicas that count in quorums; the new ones while they are being replaced
 * @param learners replicas that only receive
 * @param caughtUp true if it has applied the commit index of the first leader that it heard after
 *     its start; one that lies before that leader's own term does not count, since no leader knows
 *     from the beginning what is committed
 * @param peers the leader's view of the other replicas, empty if it does not lead
 * @param membersIndex log index from which the voters and learners count, as {@link ChangeMembers}
 *     expects it; what is not committed does not count here
 * @param outgoing the voters before, while both they and the new ones must agree; else empty
 * @param removed true if the replica was ended ({@link RaftPartition#end}): it never starts again
 * @param lastReplica the highest replica id that its members have ever had: one up to there that is
 *     no member will never be one again; 0 if it does not run
 * @param asleep true while it is idle, has no timer and sends nothing; any request wakes it
 * @param generation the committed generation of its key range; 0 if it does not run
 * @param sealed true while it serves nobody, since it is being merged or removed
 * @param divisible true if its state machine can split and merge; empty until that has started
 * @param snapshotGeneration the generation in its newest snapshot, 0 if there is none
 * @param readersBehind true if it is sealed, and a reader that holds its log has not reached the
 *     end
 */
public record PartitionStatus(
    PartitionId partition,
    ReplicaId replica,
    State state,
    String detail,
    Role role,
    long term,
    Optional<ReplicaId> leader,
    boolean leaderPublished,
    long commitIndex,
    long appliedIndex,
    long durableIndex,
    long lastIndex,
    Snapshots snapshots,
    List<ReplicaId> voters,
    List<ReplicaId> learners,
    boolean caughtUp,
    List<Peer> peers,
    long membersIndex,
    Optional<List<ReplicaId>> outgoing,
    boolean removed,
    long lastReplica,
    boolean asleep,
    long generation,
    boolean sealed,
    Optional<Boolean> divisible,
    long snapshotGeneration,
    boolean readersBehind)
    implements CborMessage {

  /** The {@link #detail} of a replica that is {@link #deferred}. Other nodes compare it. */
  public static final String DEFERRED = "not started until it is needed";

  /**
   * Of a replica that tells nothing about its key range.
   *
   * @param partition as above
   * @param replica as above
   * @param state as above
   * @param detail as above
   * @param role as above
   * @param term as above
   * @param leader as above
   * @param leaderPublished as above
   * @param commitIndex as above
   * @param appliedIndex as above
   * @param durableIndex as above
   * @param lastIndex as above
   * @param snapshots as above
   * @param voters as above
   * @param learners as above
   * @param caughtUp as above
   * @param peers as above
   * @param membersIndex as above
   * @param outgoing as above
   * @param removed as above
   * @param lastReplica as above
   * @param asleep as above
   */
  public PartitionStatus(
      PartitionId partition,
      ReplicaId replica,
      State state,
      String detail,
      Role role,
      long term,
      Optional<ReplicaId> leader,
      boolean leaderPublished,
      long commitIndex,
      long appliedIndex,
      long durableIndex,
      long lastIndex,
      Snapshots snapshots,
      List<ReplicaId> voters,
      List<ReplicaId> learners,
      boolean caughtUp,
      List<Peer> peers,
      long membersIndex,
      Optional<List<ReplicaId>> outgoing,
      boolean removed,
      long lastReplica,
      boolean asleep) {
    this(
        partition,
        replica,
        state,
        detail,
        role,
        term,
        leader,
        leaderPublished,
        commitIndex,
        appliedIndex,
        durableIndex,
        lastIndex,
        snapshots,
        voters,
        learners,
        caughtUp,
        peers,
        membersIndex,
        outgoing,
        removed,
        lastReplica,
        asleep,
        0,
        false,
        Optional.empty(),
        0,
        false);
  }

  /**
   * Tells whether the replica has not been started, since nothing has needed it yet. Its state is
   * {@link State#RESTORING} then, and its figures say nothing.
   *
   * @return true if the first request will start it
   */
  public boolean deferred() {
    return state == State.RESTORING && detail.equals(DEFERRED);
  }

  /** Ability of a replica to serve. */
  public enum State {
    /**
     * It reads its log, or its state machine is not there yet, which restores a snapshot or waits
     * for a call of the incarnation before. In the second case it votes and acknowledges, and the
     * other figures are its own; clients are served elsewhere.
     */
    RESTORING,
    /** It takes part. */
    RUNNING,
    /** It crashed and will be started again after a back-off. */
    RESTARTING,
    /**
     * It stopped for good: an invariant was violated, the state machine failed, or the journal is
     * damaged. Its files are kept. Or it was ended, as {@link PartitionStatus#removed()} tells.
     */
    FAILED
  }

  /**
   * The newest snapshot of a replica, and the progress of one being received.
   *
   * @param baseIndex highest log index that is no longer in the log, since a snapshot replaces it
   * @param newestIndex the log index that the newest snapshot includes, 0 if there is none
   * @param installing true if the state machine has less than that base: it gets a snapshot
   * @param receivedBytes bytes received so far, 0 if no snapshot is being received
   * @param receivingBytes size of the snapshot being received
   */
  public record Snapshots(
      long baseIndex,
      long newestIndex,
      boolean installing,
      long receivedBytes,
      long receivingBytes) {

    /** Of a replica that does not run. */
    public static final Snapshots UNKNOWN = new Snapshots(0, 0, false, 0, 0);
  }

  /**
   * The leader's view of one follower.
   *
   * @param replica the follower
   * @param state PROBE, REPLICATE or SNAPSHOT
   * @param matchIndex highest log index known to be durable there
   * @param inflightBytes bytes sent but not acknowledged
   */
  public record Peer(ReplicaId replica, String state, long matchIndex, long inflightBytes) {}
}
