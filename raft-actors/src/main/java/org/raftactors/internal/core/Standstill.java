package org.raftactors.internal.core;

import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.core.replication.Progress;

/**
 * Notices that a leader gets nowhere, though a majority answers its heartbeats. Either no voter
 * takes what it has to send: perhaps only its own copy of an entry is damaged. Or its state machine
 * does not serve, and nobody in contact takes over: perhaps a voter that it does not reach can, or
 * one that another leader would bring up to date. Nothing of this is durable.
 */
final class Standstill {

  /** The longest patience, as a multiple of the first. */
  private static final int LONGEST = 4;

  private final ReplicaState state;
  private long reached = -1;
  private long uncommittedSince;
  private long unservedSince;

  /** Doubles with each leadership that ended unserved: perhaps nobody can serve. */
  private int patience = 1;

  Standstill(ReplicaState state) {
    this.state = state;
  }

  /** A leadership begins. */
  void begin() {
    reached = -1;
  }

  /**
   * Looks at what followers have. Those whose disks hang are stopped in half of the time. A voter
   * that is being sent a snapshot gets on in its own way; one that needs a snapshot which this
   * leader does not have, or cannot bring to it, does not. While a successor catches up, something
   * moves.
   *
   * @return true if nothing has moved for too long, and others should lead
   */
  boolean lasts(Replication leading) {
    long now = reached(leading);
    boolean moved = now != reached;
    reached = now;
    if (moved || state.commitIndex() == state.log.lastIndex()) {
      uncommittedSince = state.now();
    }
    if (state.canServe()) {
      patience = 1;
      unservedSince = state.now();
    } else if (moved || (leading.isInContactWithAllVoters() && !leavesVoterBehind(leading))) {
      unservedSince = state.now();
    }
    if (state.now() - unservedSince >= patience * timeToAskAll()) {
      patience = Math.min(2 * patience, LONGEST);
      return true;
    }
    return state.now() - uncommittedSince >= 2 * state.settings.writeStallTimeout();
  }

  /**
   * True if a voter needs entries that this log has let go, and this leader has no snapshot either.
   * The log of another voter may still have them, and that one's state may then serve all.
   */
  private boolean leavesVoterBehind(Replication leading) {
    for (ReplicaId voter : state.configuration().allVoters()) {
      Progress progress = leading.follower(voter);
      if (state.isStateMissing()
          && progress != null
          && progress.state() == Progress.State.SNAPSHOT) {
        return true;
      }
    }
    return false;
  }

  /** Enough to ask each voter twice to take over. */
  private long timeToAskAll() {
    return 2L * state.configuration().allVoters().size() * state.settings.electionTimeoutMin();
  }

  /**
   * Moves with each entry that a voter stores; never the same while one in contact is sent a
   * snapshot. A leader that has lost its state has none to send.
   */
  private long reached(Replication leading) {
    long sum = state.pipeline.durableIndex();
    for (ReplicaId voter : state.configuration().allVoters()) {
      Progress progress = leading.follower(voter);
      if (progress != null
          && progress.state() == Progress.State.SNAPSHOT
          && progress.isSendingSnapshot()
          && !state.isStateMissing()
          && leading.isInContact(progress)) {
        return state.now();
      }
      sum += progress == null ? 0 : progress.matchIndex();
    }
    return sum;
  }
}
