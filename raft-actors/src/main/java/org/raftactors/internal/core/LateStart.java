package org.raftactors.internal.core;

import org.raftactors.Role;

/**
 * Shortcut to the first election of a replica that is started long after its process. It skips the
 * wait for a timeout, and nothing else: pre-votes and the {@link VotePromise} hold as ever.
 */
public final class LateStart {

  private final RaftCore core;
  private final long firstTerm;

  /**
   * Begins with a core that has just been made.
   *
   * @param core of the replica
   * @param stoppedSince monotonic nanoseconds since which no other incarnation has run
   */
  public LateStart(RaftCore core, long stoppedSince) {
    this.core = core;
    this.firstTerm = core.state.term();
    core.state.promise.madeNoneSince(stoppedSince);
  }

  /**
   * Asks for pre-votes now, unless a leader or an election is known.
   *
   * @param now monotonic nanoseconds
   * @return false if the replica may not lead yet: then call it again after the next step
   */
  public boolean campaign(long now) {
    ReplicaState state = core.state;
    if (state.role() != Role.FOLLOWER || state.leader() != null || state.term() != firstTerm) {
      return true;
    } else if (!state.isReadyToLead() || state.promise.forbids(state.self, now)) {
      return false;
    }
    state.campaignAt(now);
    core.tick(now);
    return true;
  }
}
