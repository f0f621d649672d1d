package org.raftactors.internal.core;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.raftactors.Role;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.core.log.LogPosition;
import org.raftactors.internal.core.membership.Quorum;
import org.raftactors.internal.core.message.AppendRejected;
import org.raftactors.internal.core.message.AppendRequest;
import org.raftactors.internal.core.message.RaftMessage;
import org.raftactors.internal.core.message.Wake;

/**
 * Brings a founder into its partition if its journal is empty, and may be a lost one. It may then
 * have forgotten terms, votes and entries, so it passes through up to two states.
 *
 * <p>First it <b>asks</b> the other voters for their terms and logs. Meanwhile it writes nothing,
 * and takes no other message. A crash in this state leaves an empty journal again.
 *
 * <ul>
 *   <li>If all other voters have empty logs, nothing was ever committed, and it founds the
 *       partition with them.
 *   <li>Otherwise it waits for a majority of voters that have kept their journals. One of them has
 *       taken part in each election and each commit to which this replica has contributed.
 * </ul>
 *
 * <p>Unless no election has begun, it goes on in a term beyond all those that it can have known. So
 * it cannot vote twice in a term, and it refuses every leader that may still count its lost
 * entries.
 *
 * <p>If the partition has entries, it then <b>abstains</b> until it has stored an entry of its
 * present term. The leader of that term was elected without it, so everything that was committed
 * precedes that entry. The exceptions of {@link Caution} do not apply, because the other voters may
 * have lost their logs, too. This state is durable: each of its terms is stored with a vote for
 * {@link #NOBODY}.
 *
 * <p>The question is an empty append of term 0, in which nobody leads. Every release rejects it
 * with its term, its last index and the index of the anchor. That index is a random number, so an
 * answer to an earlier start does not count. A replica that abstains gives no answer.
 */
final class EmptyStart {

  /** No replica has this id. */
  static final ReplicaId NOBODY = new ReplicaId(Long.MAX_VALUE);

  /**
   * A candidate that has not answered may be ahead of those that have, and may hold a forgotten
   * vote. To be this far ahead, it must have won so many pre-votes in a row, and lost its vote
   * requests each time.
   */
  private static final long SKIPPED_TERMS = 1_000;

  private final ReplicaState state;
  private final Map<ReplicaId, AppendRejected> answers = new HashMap<>();
  private long question;

  /** The time of the next questions, or never once the replica has stopped asking. */
  long askAt = ReplicaState.NEVER;

  EmptyStart(ReplicaState state) {
    this.state = state;
  }

  void begin(long randomIndex) {
    question = randomIndex;
    askAt = state.now();
    decide();
  }

  private boolean asks() {
    return askAt != ReplicaState.NEVER;
  }

  boolean abstains() {
    long stored = state.pipeline.durableIndex();
    return NOBODY.equals(state.hardState().votedFor())
        && (stored < state.log.terms().baseIndex() || state.log.termAt(stored) < state.term());
  }

  boolean lasts() {
    return asks() || abstains();
  }

  void onTick() {
    if (state.now() >= askAt) {
      askAt = state.now() + state.settings.heartbeatInterval();
      others().stream().filter(voter -> !remembers(voter)).forEach(this::ask);
    }
  }

  private void ask(ReplicaId voter) {
    state.outbox.send(voter, new Wake(state.term())); // An append does not tell the way back.
    state.outbox.send(voter, new AppendRequest(0, new LogPosition(question, 0), List.of(), 0));
  }

  private void answer(ReplicaId asker, long anchor) {
    if (asks() && !answers.containsKey(asker)) {
      ask(asker); // The founders end their questions together, before any of them campaigns.
    }
    if (!abstains()) {
      state.outbox.sendAfterTerm(
          asker, new AppendRejected(state.term(), anchor, LogPosition.ZERO, state.log.lastIndex()));
    }
  }

  /** Returns true if the message must reach no other part of the replica. */
  boolean takes(ReplicaId from, RaftMessage message) {
    if (message instanceof AppendRequest append && append.term() == 0) {
      answer(from, append.previous().index());
      return true;
    } else if (!asks()) {
      return false;
    }
    if (message instanceof AppendRejected answer && answer.previousIndex() == question) {
      answers.put(from, answer);
      decide();
    }
    return true;
  }

  private void decide() {
    boolean isNew = others().stream().allMatch(this::hasNoEntry);
    if (isNew || Quorum.reached(state.configuration(), this::remembers)) {
      askAt = ReplicaState.NEVER;
      long latest = answers.values().stream().mapToLong(AppendRejected::term).max().orElse(0);
      if (latest > state.term()) {
        state.enterTerm(latest + SKIPPED_TERMS, isNew ? null : NOBODY);
        state.become(Role.FOLLOWER, null, false);
      }
    }
  }

  private boolean hasNoEntry(ReplicaId voter) {
    AppendRejected answer = answers.get(voter);
    return answer != null && answer.lastIndex() == state.log.lastIndex();
  }

  /** Only a replica that has written to its journal is beyond the first term. */
  private boolean remembers(ReplicaId voter) {
    AppendRejected answer = answers.get(voter);
    return answer != null && answer.term() > state.term();
  }

  /** Returns the voters that have not answered, for as long as this replica asks. */
  List<ReplicaId> unheard() {
    return others().stream().filter(voter -> asks() && !answers.containsKey(voter)).toList();
  }

  private List<ReplicaId> others() {
    return state.configuration().allVoters().stream().filter(id -> !id.equals(state.self)).toList();
  }
}
