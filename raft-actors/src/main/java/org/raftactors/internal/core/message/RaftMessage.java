package org.raftactors.internal.core.message;

/**
 * A message between two replicas of one partition. Each carries the sender's term; sender and
 * receiver are named by the envelope. Delivery is neither reliable nor ordered nor unique, and
 * nothing here needs it to be. Parts of snapshots travel as {@code SnapshotMessage}s.
 *
 * <h2>A new message between replicas</h2>
 *
 * <p>Paths are below {@code org/raftactors}. Parts of snapshots travel as {@code SnapshotMessage}s
 * instead.
 *
 * <ol>
 *   <li>A record in {@code core/message}, which {@code RaftMessage} permits.
 *   <li>In {@code codec/PeerMessageFormat}, a number that no type has had, and a line in {@code
 *       typeOf}, {@code writeFields} and {@code readFields}.
 *   <li>A handler in {@code core/Replica}, or in {@code internal/actor/RunningReplica.receive} if
 *       the core need not know of it.
 *   <li>{@code internal/actor/shared/Peers.isFrequent}, if it should go over the links rather than
 *       by remoting.
 *   <li>In {@code testkit/simulation}, {@code world/Network.isAnswer} if it is an answer, and
 *       {@code check/Promises} if it promises what must be durable.
 *   <li>For the tests, an example in {@code codec/Samples}, and its text in {@code
 *       core/script/MessageText}.
 * </ol>
 *
 * <p>A node that does not know the message drops it. The node logs an error only if the message
 * arrived by remoting. If the sender depends on the message, it must first ask {@code Peers.reads}
 * for a new peer level.
 */
public sealed interface RaftMessage
    permits PreVoteRequest,
        PreVoteResponse,
        VoteRequest,
        VoteResponse,
        AppendRequest,
        AppendAccepted,
        AppendRejected,
        Heartbeat,
        HeartbeatAck,
        TimeoutNow,
        ReadIndexRequest,
        ReadIndexResponse,
        SnapshotRequest,
        StateDigest,
        WriteDigests,
        SleepRequest,
        SleepResponse,
        Wake {

  /**
   * The term that the message speaks for. For pre-vote requests, and their grants, this is a term
   * that nobody is in yet.
   *
   * @return at least 0
   */
  long term();
}
