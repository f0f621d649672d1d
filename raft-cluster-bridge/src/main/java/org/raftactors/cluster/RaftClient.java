package org.raftactors.cluster;

import java.time.Duration;
import java.util.concurrent.CompletionStage;
import org.raftactors.Codec;
import org.raftactors.Codecs;
import org.raftactors.KeySpace;
import org.raftactors.PartitionId;
import org.raftactors.ProposalResult;
import org.raftactors.ReadBack;
import org.raftactors.ReadLevel;
import org.raftactors.ReadResult;
import org.raftactors.cluster.client.ClientEngine;
import org.raftactors.cluster.client.TooLargeLog;
import org.raftactors.cluster.node.NodeState;
import org.raftactors.cluster.system.MappedPartition;

/**
 * Proposes commands to the partitions of their keys, and reads, from any node: it finds the leader,
 * follows it, and tries again what is safe to try again until the request's deadline. Obtained from
 * {@link RaftNode#client}; made once and used by many threads.
 *
 * <p><b>Outcomes.</b> Each stage completes by its deadline, with a value. {@code Committed} means
 * that the command is durable on a majority and was applied; {@code Rejected} that it never will
 * be; {@code Unknown} that it may have been applied, may still be, or never. A proposal is sent
 * again after a rejection, but not after {@code TOO_LARGE} and {@code NO_SPACE}, and never after an
 * unknown outcome. A read changes nothing: it is tried again after a rejection, and also if no
 * answer comes, but not after {@code TOO_LARGE}, nor if the state machine has thrown at it. As long
 * as nobody leads, both end as {@code NOT_LEADER} without a leader. What a codec throws is thrown
 * where it encodes, and fails the stage where it decodes.
 *
 * <p><b>Commands</b> are read back before they are sent, on the calling thread: what no replica
 * could apply, is an {@link IllegalArgumentException}.
 *
 * <p><b>Order.</b> The commands that one client proposes to one partition are applied in the order
 * in which {@code propose} was called, until a replica rejects one, as it does when leadership
 * moves or the leader is overloaded, or the outcome of one is unknown. What is under way is then
 * waited for, and what was rejected is sent again in the old order, but behind what was sent after
 * it and was not rejected. Who needs an order in every case waits for one outcome before the next
 * proposal. Nothing is promised about the order of reads and proposals that are under way at the
 * same time.
 *
 * <p><b>Batches.</b> There is no need to gather commands: one that is proposed while none is under
 * way to its partition is sent at once; those that are proposed meanwhile leave in few messages, of
 * up to half of {@code raft-actors.partition.max-entry-bytes}. Each has its own outcome.
 *
 * <p><b>Bounds.</b> Requests beyond {@code raft-actors.node.client.max-in-flight} are rejected as
 * overloaded; commands and queries beyond {@code raft-actors.partition.max-entry-bytes} as too
 * large, which the log says with their size. A result that comes from another node must fit a frame
 * of Pekko's remoting, less 4 KiB ({@code pekko.remote.artery.advanced.maximum-frame-size}): that
 * of a command is lost otherwise ({@code RESULT_LOST}), and a query is rejected as too large.
 *
 * <p>Callbacks on the stages run on the actor system's default dispatcher and must not block.
 *
 * @param <C> commands
 * @param <Q> queries
 * @param <R> results
 */
public final class RaftClient<C, Q, R> {

  private static final Duration LONGEST = Duration.ofDays(1);
  private static final Duration SHORTEST = Duration.ofMillis(1);

  private final NodeState node;
  private final ClientEngine engine;
  private final Codecs<C, Q, R> codecs;
  private final Duration deadline;
  private final TooLargeLog tooLarge;

  RaftClient(
      NodeState node,
      ClientEngine engine,
      Codecs<C, Q, R> codecs,
      Duration deadline,
      int maxRequestBytes) {
    this.tooLarge = new TooLargeLog(maxRequestBytes);
    this.node = node;
    this.engine = engine;
    this.codecs = codecs;
    this.deadline = deadline;
  }

  /**
   * Proposes a command, with the deadline of {@code raft-actors.node.client.deadline}.
   *
   * @param key decides about the partition
   * @param command the command, encoded on the calling thread
   * @return the outcome
   */
  public CompletionStage<ProposalResult<R>> propose(String key, C command) {
    return propose(key, command, deadline);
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
    byte[] bytes = ReadBack.encode(codecs.command(), command);
    tooLarge.check("command", bytes.length);
    KeySpace keys = node.keys();
    return engine
        .propose(keys, keys.position(key), bytes, checked(within))
        .thenApply(result -> decoded(result));
  }

  /**
   * Reads, with the deadline of {@code raft-actors.node.client.deadline}.
   *
   * @param key decides about the partition
   * @param query the query, encoded on the calling thread
   * @param level required freshness of the answer
   * @return the answer, or why there is none
   */
  public CompletionStage<ReadResult<R>> read(String key, Q query, ReadLevel level) {
    return read(key, query, level, deadline);
  }

  /**
   * Reads.
   *
   * @param key decides about the partition
   * @param query the query, encoded on the calling thread
   * @param level required freshness of the answer
   * @param within until when there must be an outcome: more than zero; a day at most counts
   * @return the answer, or why there is none
   */
  public CompletionStage<ReadResult<R>> read(
      String key, Q query, ReadLevel level, Duration within) {
    Duration left = checked(within);
    long since = System.nanoTime();
    return node.isMapped()
        ? read(node.partitionOf(key), query, level, left)
        : node.mapped(left)
            .thenCompose(
                known -> {
                  Duration rest = left.minusNanos(System.nanoTime() - since);
                  return read(
                      node.partitionOf(key),
                      query,
                      level,
                      rest.compareTo(SHORTEST) > 0 ? rest : SHORTEST);
                });
  }

  /**
   * Reads from a partition that the caller has chosen.
   *
   * @param partition one of the node's partitions
   * @param query the query, encoded on the calling thread
   * @param level required freshness of the answer
   * @param within until when there must be an outcome: more than zero; a day at most counts
   * @return the answer, or why there is none
   */
  public CompletionStage<ReadResult<R>> read(
      PartitionId partition, Q query, ReadLevel level, Duration within) {
    MappedPartition found = node.map().partitions().get(partition);
    if (found == null) {
      throw new IllegalArgumentException(
          "partition " + partition + " is none of " + node.keyedPartitions());
    }
    return read(found, query, level, within);
  }

  private CompletionStage<ReadResult<R>> read(
      MappedPartition partition, Q query, ReadLevel level, Duration within) {
    byte[] bytes = codecs.query().encode(query);
    tooLarge.check("query", bytes.length);
    return engine
        .read(partition, bytes, level, checked(within))
        .thenApply(result -> decoded(result));
  }

  private static Duration checked(Duration within) {
    if (within.isZero() || within.isNegative()) {
      throw new IllegalArgumentException("deadline " + within + " must be more than zero");
    }
    return within.compareTo(LONGEST) > 0 ? LONGEST : within;
  }

  private ProposalResult<R> decoded(ProposalResult<byte[]> result) {
    if (result instanceof ProposalResult.Committed<byte[]> committed) {
      return new ProposalResult.Committed<>(decoded(committed.result()), committed.token());
    }
    if (result instanceof ProposalResult.Rejected<byte[]> rejected) {
      return new ProposalResult.Rejected<>(
          rejected.reason(), rejected.leader(), rejected.retryAfter());
    }
    return new ProposalResult.Unknown<>(((ProposalResult.Unknown<byte[]>) result).reason());
  }

  private ReadResult<R> decoded(ReadResult<byte[]> result) {
    if (result instanceof ReadResult.Answered<byte[]> answered) {
      return new ReadResult.Answered<>(decoded(answered.result()), answered.token());
    }
    ReadResult.Rejected<byte[]> rejected = (ReadResult.Rejected<byte[]>) result;
    return new ReadResult.Rejected<>(rejected.reason(), rejected.leader(), rejected.retryAfter());
  }

  private R decoded(byte[] bytes) {
    Codec<R> codec = codecs.result();
    return codec.decode(bytes, 0, bytes.length);
  }
}
