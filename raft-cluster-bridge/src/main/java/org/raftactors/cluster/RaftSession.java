package org.raftactors.cluster;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.raftactors.ProposalResult;
import org.raftactors.cluster.internal.client.RequestKeys;
import org.raftactors.cluster.internal.client.once.ExactlyOnceSender;

/**
 * Proposes commands that are applied exactly once, and for each key in the order of the calls.
 * Obtained from {@link RaftClient#renewingSession}; used by many threads, with many commands in
 * flight.
 *
 * <p><b>Outcomes.</b> A command is sent again until it is answered, across changes of the leader,
 * splits, merges and restarts of other nodes. It is {@code Unknown} only if its deadline passes,
 * this node stops, the session expires while it is in doubt, its partition is removed, or its
 * result is lost. Even then it is applied once at most, and never behind a later command for its
 * key. One that is {@code Rejected} does not stop later ones. The stages may complete in another
 * order than the commands were applied.
 *
 * <p><b>Cost.</b> The first command to each partition takes one extra round of replication, and so
 * does the first command after a split or merge. At most 4,096 commands are in flight to one
 * partition, and further commands wait in the client.
 *
 * <p><b>Expiry.</b> A partition may forget a session that has not reached it for {@code
 * raft-actors.node.client.exactly-once.session-time-to-live}. The session then opens itself again
 * in that partition, and resends the commands that were certainly not applied, in their order. A
 * command that may have been applied ends as {@code Unknown}. No session outlives its process; a
 * request that must survive the process needs a {@link RequestId}.
 *
 * <p>A renewal takes up to two extra rounds of replication, and does not affect other partitions.
 * An idle session sends nothing, so it notices its expiry only with its next command.
 *
 * @param <C> commands
 * @param <R> results
 */
public final class RaftSession<C, R> implements AutoCloseable {
  private final ExactlyOnceRequests<C, R> hosted;
  private final RequestKeys<C, ?> keyOf;
  private final ExactlyOnceSender sender;
  private volatile boolean closed;

  RaftSession(ExactlyOnceRequests<C, R> hosted, RequestKeys<C, ?> keyOf, ExactlyOnceSender sender) {
    this.keyOf = keyOf;
    this.hosted = hosted;
    this.sender = sender;
  }

  /**
   * Proposes a command under the key that {@link org.raftactors.Codecs#withKeys} names, with the
   * deadline of {@code raft-actors.node.client.exactly-once}.
   *
   * @param command the command, encoded on the calling thread
   * @return the outcome
   */
  public CompletionStage<ProposalResult<R>> propose(C command) {
    return propose(keyOf.ofCommand(command), command);
  }

  /**
   * Proposes a command, with the deadline of {@code raft-actors.node.client.exactly-once}.
   *
   * @param key decides about the partition
   * @param command the command, encoded on the calling thread
   * @return the outcome
   */
  public CompletionStage<ProposalResult<R>> propose(String key, C command) {
    return propose(key, command, hosted.deadline());
  }

  /**
   * Proposes a command.
   *
   * @param key decides about the partition
   * @param command the command, encoded on the calling thread
   * @param within until when there must be an outcome: more than zero; a day at most counts
   * @return the outcome
   */
  public CompletionStage<ProposalResult<R>> propose(String key, C command, Duration within) {
    return hosted.propose(open(), key, command, within);
  }

  /**
   * Proposes commands that are applied as one, with the deadline of {@code
   * raft-actors.node.client.exactly-once}.
   *
   * @param key decides about the partition
   * @param commands at least one; together they count as one command for {@code max-entry-bytes}
   * @return the outcome, with a result for each command
   */
  public CompletionStage<ProposalResult<List<R>>> proposeAll(
      String key, List<? extends C> commands) {
    return proposeAll(key, commands, hosted.deadline());
  }

  /**
   * Proposes commands that are applied as one. They are one entry: all are applied, in their order
   * and with nothing between, or none is.
   *
   * @param key decides about the partition
   * @param commands at least one; together they count as one command for {@code max-entry-bytes}
   * @param within until when there must be an outcome: more than zero; a day at most counts
   * @return the outcome, with a result for each command
   */
  public CompletionStage<ProposalResult<List<R>>> proposeAll(
      String key, List<? extends C> commands, Duration within) {
    return hosted.proposeAll(open(), key, commands, within);
  }

  /**
   * Proposes commands for several keys that are applied as one.
   *
   * @param keys all that the commands touch; the first decides about the partition
   * @param commands at least one; together they count as one command for {@code max-entry-bytes}
   * @param within until when there must be an outcome: more than zero; a day at most counts
   * @return the outcome; fails with {@link KeysApartException} unless one partition has all keys
   */
  public CompletionStage<ProposalResult<List<R>>> proposeAll(
      List<String> keys, List<? extends C> commands, Duration within) {
    return hosted.touching(keys).proposeAll(open(), keys.get(0), commands, within);
  }

  /**
   * Ends the session, without blocking. Requests in flight still get their outcomes, and then the
   * partitions free the session's records. Later calls throw {@link IllegalStateException}.
   */
  @Override
  public void close() {
    closed = true;
    sender.close();
  }

  private ExactlyOnceSender open() {
    if (closed) {
      throw new IllegalStateException("the session is closed");
    }
    return sender;
  }
}
