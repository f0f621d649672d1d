package org.raftactors.cluster.client;

import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.raftactors.KeySpace;
import org.raftactors.PartitionId;
import org.raftactors.ProposalResult;
import org.raftactors.UnknownReason;
import org.raftactors.core.log.Payload;

/** A proposal that has not been answered yet. Changed by its pipeline only. */
final class PendingProposal extends Addressed {

  enum State {
    WAITING,
    IN_FLIGHT,
    DONE
  }

  static final long NO_ROUND = 0;

  private static final CompletableFuture<ProposalResult<byte[]>> DELIVERED =
      CompletableFuture.completedFuture(new ProposalResult.Unknown<>(UnknownReason.RESULT_LOST));

  final Payload command;

  /** Monotonic nanoseconds. */
  final long deadline;

  /** Read it before the proposal is handed on, since {@link #deliver} replaces it. */
  CompletableFuture<ProposalResult<byte[]>> answer = new CompletableFuture<>();

  /** Its place in the order of the pipeline. */
  long number;

  /** The time at which half of the time from its arrival to its deadline has passed. */
  long halfTime;

  /** The round that it left in, if its client has {@link Rounds}; guarded by their lock. */
  long round = NO_ROUND;

  State state = State.WAITING;

  /** The attempt that it was last sent with. Answers to an earlier attempt are none to this one. */
  @Nullable ProposalBatch batch;

  /** The rejection of its last attempt, which it keeps when it moves to another pipeline. */
  ProposalResult.@Nullable Rejected<byte[]> lastRejection;

  PendingProposal(KeySpace keys, long position, Payload command, long deadline) {
    this(keys, position, null, command, deadline);
  }

  /** One for a partition, whatever the keys of that are. */
  PendingProposal(PartitionId partition, Payload command, long deadline) {
    this(NO_KEYS, 0, partition, command, deadline);
  }

  private PendingProposal(
      KeySpace keys,
      long position,
      @Nullable PartitionId partition,
      Payload command,
      long deadline) {
    super(keys, position, partition);
    this.command = command;
    this.deadline = deadline;
  }

  /** Gives the result away, because the batch keeps this proposal until its last answer. */
  void deliver(ProposalResult<byte[]> result) {
    CompletableFuture<ProposalResult<byte[]>> waiting = answer;
    answer = DELIVERED;
    waiting.complete(result);
  }

  boolean isInFlightWith(ProposalBatch attempt) {
    return state == State.IN_FLIGHT && batch == attempt;
  }
}
