package org.raftactors.internal.core;

import org.raftactors.Role;

/**
 * Shortcut to the first election of a new partition. Its replicas appear one by one, so the
 * candidate asks for pre-votes at short intervals, for one election timeout. It retries its vote
 * requests in the same way, because a node that is busy starting may drop them. The candidate does
 * not fall asleep meanwhile, because it would wake as a follower that waits for a whole timeout.
 * Nothing is durable.
 */
public final class FirstCampaign {

  /** Keys wait for a child. */
  private static final long CHILD_REPEAT_NANOS = 20_000_000;

  /** Hundreds of empty partitions may begin at once. */
  private static final long EMPTY_REPEAT_NANOS = 150_000_000;

  private final RaftCore core;
  private final long firstTerm;
  private final long repeatNanos;
  private long until = ReplicaState.NEVER;

  /**
   * Begins for the child of a split, with a core that has just been made.
   *
   * @param core of a founder of the child
   * @param firstTerm term of the seed, in which nobody leads, and so nobody was promised a lease
   * @param now monotonic nanoseconds
   */
  public FirstCampaign(RaftCore core, long firstTerm, long now) {
    this.core = core;
    this.firstTerm = firstTerm;
    this.repeatNanos = CHILD_REPEAT_NANOS;
    if (core.state.term() == firstTerm) {
      core.state.promise.madeNoneSince(now - core.state.settings.electionTimeoutMin());
    }
  }

  /**
   * Begins for a partition that starts empty. Does nothing for a replica that has seen an election.
   *
   * @param core has just been made
   */
  public FirstCampaign(RaftCore core) {
    this.core = core;
    this.firstTerm = 0;
    this.repeatNanos = EMPTY_REPEAT_NANOS;
  }

  /**
   * Brings the next pre-vote forward. Called at the candidate after each step.
   *
   * @param now monotonic nanoseconds
   * @return true once elections go their usual way
   */
  public boolean hurry(long now) {
    ReplicaState state = core.state;
    if (until == ReplicaState.NEVER && state.term() == firstTerm && state.isReadyToLead()) {
      until = now + state.settings.electionTimeoutMin();
      core.replica.sleep.keepCampaigningUntil(until);
      state.campaignAt(now);
      core.tick(now);
    }
    boolean awaitsVotes =
        until != ReplicaState.NEVER
            && state.role() == Role.CANDIDATE
            && state.term() == firstTerm + 1;
    if ((state.term() != firstTerm && !awaitsVotes) || now >= until) {
      return true;
    }
    if (awaitsVotes) {
      core.replica.elections.retryVoteRequestsBy(now + repeatNanos);
    } else if (state.role() == Role.PRE_CANDIDATE) {
      state.campaignAt(Math.min(state.electionDeadline(), now + repeatNanos));
    }
    return false;
  }
}
