package org.raftactors.internal.core;

import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.raftactors.Role;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.core.invariant.Invariant;
import org.raftactors.internal.core.log.LogPosition;
import org.raftactors.internal.core.message.PreVoteRequest;
import org.raftactors.internal.core.message.PreVoteResponse;
import org.raftactors.internal.core.message.RaftMessage;
import org.raftactors.internal.core.message.VoteRequest;
import org.raftactors.internal.core.message.VoteResponse;
import org.raftactors.internal.core.write.HardState;

/**
 * Candidacies of this replica and its answers to those of others (Raft 5.2 and 5.4.1, thesis 4.2.3
 * and 9.6). A vote counts and leaves only when it is durable, this replica's own included.
 */
final class Elections {

  /** Far more than a partition has voters. A sender that finds no room asks again. */
  private static final int MOST_ASKERS = 64;

  private final ReplicaState state;
  private final Runnable won;
  private final VoteTally tally = new VoteTally();

  /**
   * The replicas that have asked for a pre-vote since the last timeout, while they or this replica
   * were cautious.
   */
  private final Set<ReplicaId> askers = new LinkedHashSet<>();

  /** The latest term that this replica has led since it started; 0 if there is none. */
  private long ledTerm;

  /** The term whose candidacy the next timeout continues instead of ending; 0 if there is none. */
  private long retriedTerm;

  /** True if the latest pre-candidacy has sent no request yet, because its term is not durable. */
  private boolean arePreVotesHeldBack;

  Elections(ReplicaState state, Runnable won) {
    this.state = state;
    this.won = won;
  }

  /** The election time-out has passed without a leader. */
  void onTimeout() {
    state.drawElectionTimeout();
    if (state.role() == Role.CANDIDATE && retriedTerm == state.term()) {
      retriedTerm = 0;
      if (state.pipeline.durableState().equals(state.hardState())) { // else none has left yet
        requestVotes(false);
      }
      return;
    }
    showLog();
    if (!state.mayCampaign()) {
      if (state.role() == Role.FOLLOWER && !state.isStorageSlow()) {
        state.become(Role.FOLLOWER, null, false); // clients would go on asking one that is gone
      }
      return;
    }
    if (state.yieldsTimeout()) {
      return;
    }
    preCampaign();
  }

  /** Asks for pre-votes, and leaves the election timeout as it is. */
  void preCampaign() {
    leaveDoubtfulTermFor(state.self, state.log.last());
    tally.reset();
    tally.grant(state.self); // promises nothing, so there is nothing to make durable
    state.become(Role.PRE_CANDIDATE, null, false);
    if (tally.isWonIn(state.configuration())) {
      campaign(false);
    } else {
      requestPreVotes();
    }
  }

  private void requestPreVotes() {
    arePreVotesHeldBack = !isTermDurable();
    if (!arePreVotesHeldBack) {
      PreVoteRequest request = preVoteRequest();
      toOtherVoters(voter -> state.outbox.send(voter, request));
    }
  }

  /**
   * A pre-vote request promises a cautious replica that its sender accepts no more entries of
   * earlier terms. A crash could break that promise until the term is durable.
   */
  private boolean isTermDurable() {
    return state.pipeline.durableState().term() >= state.term();
  }

  /**
   * Enters the next term if a log can win only after other voters have shown theirs. Only logs of
   * later terms count ({@link Caution}), and refused pre-votes take the others to such a term.
   */
  private void leaveDoubtfulTermFor(ReplicaId candidate, LogPosition last) {
    if (state.caution.isMiscountedIn(state.term()) && !state.caution.allows(candidate, last)) {
      state.enterTerm(state.term() + 1, null);
      state.become(Role.FOLLOWER, null, false);
    }
  }

  private PreVoteRequest preVoteRequest() {
    return new PreVoteRequest(state.term() + 1, state.log.last(), ledTerm, state.caution.lasts());
  }

  /**
   * Shows this log to the replicas that take this replica for a voter, but get no request from it,
   * because its log has other members than theirs. They may wait to see it ({@link Caution}). If
   * this replica is cautious itself, it also makes its own voters show their logs.
   */
  private void showLog() {
    if (!isTermDurable()) {
      return; // The askers stay for the next timeout.
    }
    if (!askers.isEmpty() && !state.isStorageSlow()) {
      if (state.mayCampaign()) {
        toOtherVoters(askers::remove);
      } else if (state.caution.lasts()) {
        toOtherVoters(askers::add);
      }
      PreVoteRequest request = preVoteRequest();
      askers.forEach(asker -> state.outbox.send(asker, request));
    }
    askers.clear();
  }

  /** Starts an election now, in a new term. */
  void campaign(boolean leadershipTransfer) {
    if (!state.caution.allows(state.self, state.log.last())) {
      return;
    }
    Invariant.check(
        leadershipTransfer || !state.promise.forbids(state.self, state.now()),
        () -> "an election timeout ended before the promise to a leader");
    tally.reset();
    state.enterTerm(state.term() + 1, state.self);
    state.become(Role.CANDIDATE, null, false);
    state.drawElectionTimeout();
    requestVotes(leadershipTransfer);
  }

  /** Makes this candidate send its vote requests again, in the same term, unless it has won. */
  void retryVoteRequestsBy(long time) {
    retriedTerm = state.term();
    state.campaignAt(Math.min(state.electionDeadline(), time));
  }

  private void requestVotes(boolean leadershipTransfer) {
    HardState promised = state.hardState();
    RaftMessage request = new VoteRequest(state.term(), state.log.last(), leadershipTransfer);
    toOtherVoters(voter -> state.outbox.sendAfterVote(voter, request, promised));
  }

  /** Something became durable: perhaps this pre-candidate's term, or this candidate's own vote. */
  void onDurable() {
    if (state.role() == Role.PRE_CANDIDATE && arePreVotesHeldBack) {
      requestPreVotes();
    }
    if (state.role() == Role.CANDIDATE && state.pipeline.durableState().equals(state.hardState())) {
      count(state.self);
    }
  }

  /** Returns true if the pre-vote is granted. */
  boolean onPreVoteRequest(ReplicaId from, PreVoteRequest request) {
    state.caution.shows(from, request);
    state.candidateShows(request.last());
    leaveDoubtfulTermFor(from, request.last());
    boolean leaderIsAlive = state.hasFreshLeader() && !from.equals(state.leader());
    boolean logsAreCompared = request.cautious() || state.caution.lasts();
    if (logsAreCompared && !leaderIsAlive && askers.size() < MOST_ASKERS) {
      askers.add(from);
    }
    boolean granted =
        request.term() > state.term()
            && !leaderIsAlive
            && !state.promise.forbids(from, state.now())
            && state.caution.allows(from, request.last())
            && !state.isStorageSlow()
            && request.last().isAtLeastAsUpToDateAs(state.log.last());
    long term = granted ? request.term() : state.term();
    state.outbox.send(from, new PreVoteResponse(term, granted));
    return granted;
  }

  /**
   * Returns true if the request must be ignored, as if it had never come: not even its term counts
   * (rule 6).
   */
  boolean ignores(ReplicaId from, VoteRequest request) {
    boolean promised = !request.leadershipTransfer() && state.promise.forbids(from, state.now());
    if (promised && request.term() >= state.term()) {
      return true;
    }
    return request.term() > state.term()
        && !request.leadershipTransfer()
        && state.hasFreshLeader()
        && !from.equals(state.leader());
  }

  void onVoteRequest(ReplicaId from, VoteRequest request) {
    state.caution.shows(from, request.term(), request.last());
    state.candidateShows(request.last());
    @Nullable ReplicaId votedFor = state.hardState().votedFor();
    boolean granted =
        (votedFor == null || votedFor.equals(from))
            && request.last().isAtLeastAsUpToDateAs(state.log.last());
    if (granted && state.caution.allows(from, request.last())) {
      state.vote(from);
      if (state.role() == Role.PRE_CANDIDATE) {
        state.become(Role.FOLLOWER, null, false);
      }
      state.drawElectionTimeout();
      state.outbox.sendAfterVote(from, new VoteResponse(state.term(), true), state.hardState());
    } else {
      state.outbox.sendAfterTerm(from, new VoteResponse(state.term(), false));
    }
  }

  void onPreVoteGranted(ReplicaId from, PreVoteResponse response) {
    if (state.role() == Role.PRE_CANDIDATE && response.term() == state.term() + 1) {
      tally.grant(from);
      if (tally.isWonIn(state.configuration())) {
        campaign(false);
      }
    }
  }

  void onVoteResponse(ReplicaId from, VoteResponse response) {
    if (state.role() == Role.CANDIDATE && response.granted()) {
      count(from);
    }
  }

  private void count(ReplicaId voter) {
    tally.grant(voter);
    if (tally.isWonIn(state.configuration())) {
      ledTerm = state.term();
      won.run();
    }
  }

  private void toOtherVoters(Consumer<ReplicaId> send) {
    for (ReplicaId voter : state.configuration().allVoters()) {
      if (!voter.equals(state.self)) {
        send.accept(voter);
      }
    }
  }
}
