package org.raftactors.internal.core;

import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.core.log.LogPosition;
import org.raftactors.internal.core.message.PreVoteRequest;

/**
 * Restricts the votes of a replica whose journal may lack its last event, and so may lack committed
 * entries that it acknowledged. Term, vote and members are never missing. A replica that may have
 * lost its whole journal gives no vote at all, see {@link EmptyStart}.
 *
 * <p>Another voter still has those entries, but that need not be the leader: followers can commit
 * an entry that their leader never writes. So this replica votes only for a log that is at least as
 * up to date as the logs of all other voters, or as the log of a leader that has not restarted
 * since it led. The restriction ends when an entry of a later term is committed here, because that
 * entry follows everything that was committed before.
 *
 * <p>Restricting votes is sufficient, because the lost write can only have appended entries or
 * compacted the log. A write that changes the term, the vote or the members, or that replaces
 * entries, is acknowledged only after the store's high-water mark covers it.
 *
 * <p>Each voter reveals the end of its log in its pre-vote requests, and a former leader also
 * states there that it has not restarted since it led. Only requests from a term after the term of
 * the lost write count. Until a voter has reached such a term, it could still accept entries from
 * the old leader. A replica therefore sends pre-vote requests only when its term is durable. Some
 * replicas never stand for election, such as a learner that has not heard of its promotion. Such a
 * replica sends a pre-vote request to each cautious replica that asks for its vote.
 *
 * <p>Nothing here is durable. The next start is just as cautious, until the journal is trusted.
 *
 * <p>The test resource {@code models/caution.pml} is a model of these rules, and must change with
 * them.
 *
 * <p>A replica with an empty journal is not cautious, because it stores a term before it
 * acknowledges an entry. The model does not cover this exception.
 */
final class Caution {

  private static final long NONE = -1;

  private final ReplicaState state;
  private final Map<ReplicaId, LogPosition> shown = new HashMap<>();

  /** The latest term in which the missing entries can have been acknowledged. */
  private long lastTerm = NONE;

  /** The end of a log that has everything committed up to that term; null if none is known. */
  private @Nullable LogPosition complete;

  Caution(ReplicaState state) {
    this.state = state;
  }

  boolean lasts() {
    return lastTerm != NONE;
  }

  void begin() {
    lastTerm = state.term();
  }

  /** Takes in the log that another replica shows when it asks for a pre-vote. */
  void shows(ReplicaId voter, PreVoteRequest request) {
    shows(voter, request.term() - 1, request.last());
    if (lasts() && request.ledTerm() >= Math.max(1, lastTerm)) {
      complete = request.last();
    }
  }

  /**
   * Takes in where the log of another replica ended while that replica was in the given term. It
   * counts only after the doubtful term, in which the replica could still have received the missing
   * entries and helped to commit them.
   */
  void shows(ReplicaId voter, long term, LogPosition last) {
    if (lasts() && term > lastTerm) {
      shown.put(voter, last);
    }
  }

  /** Returns whether this replica may help a log to win: another replica's, or its own. */
  boolean allows(ReplicaId candidate, LogPosition last) {
    if (state.emptyStart.lasts()) {
      return false;
    }
    return lastTerm == NONE
        || (complete != null && last.isAtLeastAsUpToDateAs(complete))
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
      complete = null;
      shown.clear();
      state.effect(new Effect.CaughtUp());
    }
  }
}
