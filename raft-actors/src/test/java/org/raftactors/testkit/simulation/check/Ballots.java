package org.raftactors.testkit.simulation.check;

import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.core.membership.Configuration;

/**
 * Leaders and votes of every term. A vote is recorded when it is durable or leaves in a message.
 * Each replica has one vote in a term, and a leader needs those of a majority.
 */
final class Ballots {

  private final Terms leaders = new Terms();
  private final Terms[] votes;

  /** Votes that each replica has received, one bit for each voter. */
  private final Terms[] grants;

  Ballots(int replicas) {
    this.votes = new Terms[replicas];
    this.grants = new Terms[votes.length];
    for (int i = 0; i < votes.length; i++) {
      votes[i] = new Terms();
      grants[i] = new Terms();
    }
  }

  void leads(ReplicaId leader, long term) {
    long before = leaders.get(term);
    if (before != 0 && before != leader.value()) {
      throw new Violation(
          Property.ELECTION_SAFETY, "r" + before + " and " + leader + " lead term " + term);
    }
    leaders.set(term, leader.value());
  }

  void checkElected(ReplicaId leader, long term, Configuration members) {
    if (!Majority.passes(members, voter -> hasElected(voter, leader, term))) {
      throw new Violation(
          Property.ELECTED_BY_QUORUM,
          leader
              + " leads term "
              + term
              + ", but only "
              + members.allVoters().stream().filter(v -> hasElected(v, leader, term)).toList()
              + " of "
              + members
              + " have voted for it durably and told it so");
    }
  }

  private boolean hasElected(ReplicaId voter, ReplicaId leader, long term) {
    int number = (int) voter.value() - 1;
    boolean heard = (grants[(int) leader.value() - 1].get(term) & 1L << number) != 0;
    boolean voted = votes[number].get(term) == leader.value();
    return voted && (heard || voter.equals(leader));
  }

  /** A granted vote has arrived. */
  void hears(ReplicaView candidate, ReplicaView voter, long term) {
    Terms heard = grants[candidate.index()];
    heard.set(term, heard.get(term) | 1L << voter.index());
  }

  /** The number of the replica that led a term, 0 if none is known. */
  long leaderOf(long term) {
    return leaders.get(term);
  }

  void votes(ReplicaView voter, ReplicaId candidate, long term) {
    Terms own = votes[voter.index()];
    long before = own.get(term);
    if (before != 0 && before != candidate.value()) {
      throw new Violation(
          Property.ONE_VOTE_PER_TERM,
          voter.id() + " votes for r" + before + " and for " + candidate + " in term " + term);
    }
    own.set(term, candidate.value());
  }
}
