package org.raftactors.core;

import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.raftactors.core.log.LogPosition;
import org.raftactors.core.membership.Configuration;
import org.raftactors.core.membership.Quorum;
import org.raftactors.core.membership.ReplicaId;

/**
 * Votes of a replica whose journal may lack its last event, and so entries that it acknowledged and
 * that are committed. Term, vote and members are never missing. The leader that counted the
 * acknowledgement is among the other voters, with those entries: until entries of a later term are
 * committed here, which follow all that was committed before, this replica votes only for a log at
 * least as up to date as every other voter has shown since the start. If it is known which one that
 * leader was, its log needs no comparison. Nothing of it is durable: the next start is as cautious,
 * until the journal is trusted again.
 */
final class Caution {

  private static final long NONE = -1;

  private final ReplicaState state;
  private final Map<ReplicaId, LogPosition> shown = new HashMap<>();

  /** The term in which the missing entries were acknowledged. */
  private long lastTerm = NONE;

  /** The only voter that can have led in that term; null if there may have been another. */
  private @Nullable ReplicaId lastLeader;

  Caution(ReplicaState state) {
    this.state = state;
  }

  boolean lasts() {
    return lastTerm != NONE;
  }

  void begin(Configuration first) {
    lastTerm = state.term();
    ReplicaId vote = state.hardState().votedFor();
    // Whoever was voted for had its own vote, too: the others must be too few to elect another one.
    boolean othersElect =
        Quorum.reached(
            state.configuration(), voter -> !voter.equals(state.self) && !voter.equals(vote));
    // Members that came in that term did not elect its leader.
    boolean sameVoters =
        state.configuration().equals(first)
            || state.log.termAt(state.log.configurations().latestIndex()) < lastTerm;
    boolean isKnown = !state.self.equals(vote) && !othersElect && sameVoters;
    lastLeader = isKnown ? vote : null;
  }

  /**
   * Another voter, which asks for votes in a term, has said where its log ends. Of an earlier term,
   * that may be a late message from before it led the last one.
   */
  void shows(ReplicaId voter, long term, LogPosition last) {
    if (lastTerm != NONE && term > lastTerm) {
      shown.put(voter, last);
    }
  }

  /** Returns whether this replica may help a log to win: another one's, or its own. */
  boolean allows(ReplicaId candidate, LogPosition last) {
    return lastTerm == NONE
        || candidate.equals(lastLeader)
        || state.configuration().allVoters().stream()
            .filter(voter -> !voter.equals(candidate) && !voter.equals(state.self))
            .map(shown::get)
            .allMatch(other -> other != null && last.isAtLeastAsUpToDateAs(other));
  }

  /**
   * Returns whether the leader of a term may count more here than there is: it would never send
   * that again. A new term makes it, or whoever follows it, ask how far this log is.
   */
  boolean isMiscountedIn(long term) {
    return term == lastTerm;
  }

  /** Everything up to an index is committed, and durable here. */
  void holds(long index) {
    if (lastTerm != NONE
        && index >= state.log.terms().baseIndex()
        && state.log.termAt(index) > lastTerm) {
      lastTerm = NONE;
      shown.clear();
      state.effect(new Effect.CaughtUp());
    }
  }
}
