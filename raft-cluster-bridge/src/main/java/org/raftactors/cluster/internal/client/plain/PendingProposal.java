package org.raftactors.cluster.internal.client.plain;

import org.jspecify.annotations.Nullable;
import org.raftactors.PartitionId;
import org.raftactors.ProposalResult;
import org.raftactors.cluster.internal.client.routing.Addressed;
import org.raftactors.internal.core.log.Payload;
import org.raftactors.internal.core.post.Trace;
import org.raftactors.internal.support.util.KeySpace;

/** A proposal that has not been answered yet. Changed by its pipeline only. */
public abstract class PendingProposal extends Addressed {

  enum State {
    WAITING,
    IN_FLIGHT,
    DONE
  }

  static final long NO_ROUND = 0;

  public final Payload command;

  /** Is set before the proposal is submitted. */
  public @Nullable Trace trace;

  /** Monotonic nanoseconds. */
  final long deadline;

  /** Its place in the order of the pipeline. */
  public long number;

  /** The time at which half of the time from its arrival to its deadline has passed. */
  long halfTime;

  /** The round that it left in, if its client has {@link Rounds}; guarded by their lock. */
  long round = NO_ROUND;

  State state = State.WAITING;

  /** The attempt that it was last sent with, or null while it waits. Other answers do not count. */
  @Nullable ProposalBatch batch;

  /** The rejection of its last attempt, which it keeps when it moves to another pipeline. */
  ProposalResult.@Nullable Rejected<byte[]> lastRejection;

  /** Makes one for the owner of a position, or else for the given partition. */
  public PendingProposal(
      KeySpace keys,
      long position,
      @Nullable PartitionId partition,
      Payload command,
      long deadline) {
    super(keys, position, partition);
    this.command = command;
    this.deadline = deadline;
  }

  /** Takes the outcome. Called once, and without a lock. */
  protected abstract void deliver(ProposalResult<byte[]> result);

  boolean isInFlightWith(ProposalBatch attempt) {
    return state == State.IN_FLIGHT && batch == attempt;
  }
}
