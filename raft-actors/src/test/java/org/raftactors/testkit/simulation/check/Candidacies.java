package org.raftactors.testkit.simulation.check;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.core.log.LogPosition;
import org.raftactors.internal.core.message.PreVoteRequest;
import org.raftactors.internal.core.message.TimeoutNow;
import org.raftactors.internal.core.message.VoteRequest;

/**
 * Checks how terms begin. Only voters campaign, with the pre-votes of a majority or because their
 * leader told them to; and who may hold what all voters lack. Votes and pre-votes come only from
 * replicas whose log is not ahead of the candidate's.
 */
final class Candidacies {

  /** So far beyond the term of another replica goes one that has started empty. */
  private static final long SKIPPED_TERMS = 1_000;

  /** Campaigns of one replica, by the term that it wants to lead. */
  private static final class Candidacy {
    /** The furthest end of its log that it showed. */
    final Terms shownIndex = new Terms();

    final Terms shownTerm = new Terms();

    /** Pre-votes that it has received, one bit for each voter. */
    final Terms preVotes = new Terms();

    /** Holds 1 for each term whose leader has told it to campaign for the next one. */
    final Terms told = new Terms();

    /** True if a candidate whose log is behind has asked it since it last heard a leader. */
    boolean isAhead;

    /** The cautious replicas that wait to see its log, one bit for each. */
    long waiting;

    /** The term that it may enter without a campaign, to leave the term of its doubt; else 0. */
    long afterDoubt;

    /** True from an empty start until its first term, for which it may skip terms. */
    boolean skipsTerms;

    void shows(long term, LogPosition last) {
      boolean further =
          last.term() != shownTerm.get(term)
              ? last.term() > shownTerm.get(term)
              : last.index() > shownIndex.get(term);
      if (further) {
        shownIndex.set(term, last.index());
        shownTerm.set(term, last.term());
      }
    }
  }

  private final Memberships memberships;
  private final Candidacy[] candidacies;

  private final Set<Long> enteredTerms = new TreeSet<>();

  /** The highest term for which anybody has campaigned. */
  private long highest;

  Candidacies(Memberships memberships, List<? extends ReplicaView> replicas) {
    this.memberships = memberships;
    this.candidacies = new Candidacy[replicas.size()];
    for (int i = 0; i < candidacies.length; i++) {
      candidacies[i] = new Candidacy();
    }
  }

  private Candidacy of(ReplicaId replica) {
    return candidacies[(int) replica.value() - 1];
  }

  void distrustsEnd(ReplicaView replica) {
    of(replica.id()).afterDoubt = replica.durable().hardState().term() + 1;
  }

  void startsEmpty(ReplicaView replica) {
    of(replica.id()).skipsTerms = true;
    of(replica.id()).afterDoubt = 0;
  }

  /** A replica without the right to campaign may only show its log, if one of both is cautious. */
  void asks(ReplicaView sender, ReplicaId to, PreVoteRequest request) {
    Candidacy own = of(sender.id());
    if (!request.cautious() && (own.waiting & 1L << to.value()) == 0) {
      requireRight(sender, request.term());
    }
    own.waiting &= ~(1L << to.value());
    of(sender.id()).shows(request.term(), request.last());
  }

  void grants(ReplicaView sender, ReplicaId to, long term) {
    requireNotAhead(sender, to, term);
  }

  /** A pre-vote has arrived. */
  void hears(ReplicaView candidate, ReplicaView voter, long term) {
    Terms granted = of(candidate.id()).preVotes;
    granted.set(term, granted.get(term) | 1L << voter.index());
  }

  /** A request for a pre-vote has arrived. */
  void isAsked(ReplicaView voter, ReplicaId from, PreVoteRequest request) {
    isAsked(voter, request.last());
    if (request.cautious() || of(voter.id()).afterDoubt > 0) {
      of(voter.id()).waiting |= 1L << from.value();
    }
  }

  /** A candidate's request has arrived. */
  void isAsked(ReplicaView voter, LogPosition last) {
    of(voter.id()).isAhead |= isAhead(voter.log().last(), last.index(), last.term());
  }

  /** A leader's message has arrived. */
  void hearsLeader(ReplicaView follower) {
    of(follower.id()).isAhead = false;
  }

  void tells(ReplicaId to, TimeoutNow message) {
    of(to).told.set(message.term(), 1);
  }

  void asks(ReplicaView sender, VoteRequest request) {
    Candidacy own = of(sender.id());
    own.shows(request.term(), request.last());
    long granted = own.preVotes.get(request.term()) | 1L << sender.index();
    boolean may =
        request.leadershipTransfer()
            ? own.told.get(request.term() - 1) == 1
            : Majority.passes(
                memberships.of(sender), voter -> (granted & 1L << (voter.value() - 1)) != 0);
    if (!may) {
      throw new Violation(
          Property.MANDATE_TO_CAMPAIGN,
          sender.id()
              + " sends "
              + request
              + (request.leadershipTransfer()
                  ? ", but its leader has not told it to"
                  : ", with pre-votes of "
                      + Long.bitCount(granted)
                      + " replicas, its own included"));
    }
  }

  /** A replica has entered a term. */
  void entered(ReplicaView replica, long term, boolean votesForItself) {
    if (votesForItself) {
      requireRight(replica, term);
      highest = Math.max(highest, term);
    } else if (term == of(replica.id()).afterDoubt
        || (of(replica.id()).skipsTerms && enteredTerms.contains(term - SKIPPED_TERMS))) {
      highest = Math.max(highest, term);
    } else if (term > highest) {
      throw new Violation(
          Property.MANDATE_TO_CAMPAIGN,
          replica.id() + " enters term " + term + ", for which nobody has campaigned");
    }
    of(replica.id()).skipsTerms = false;
    enteredTerms.add(term);
  }

  /** A replica has decided to vote for another one. */
  void votes(ReplicaView voter, ReplicaId candidate, long term) {
    requireNotAhead(voter, candidate, term);
  }

  /** Also who is a voter in the last committed members only: it may hold what others lack. */
  private void requireRight(ReplicaView replica, long term) {
    ReplicaId id = replica.id();
    long commit = replica.core().commitIndex();
    boolean may =
        memberships.of(replica).isVoter(id)
            || memberships.at(replica.log().positionAt(commit)).isVoter(id)
            || of(id).isAhead;
    if (!may) {
      throw new Violation(
          Property.MANDATE_TO_CAMPAIGN, id + " is no voter and wants to lead term " + term);
    }
  }

  private void requireNotAhead(ReplicaView voter, ReplicaId candidate, long term) {
    long shownTerm = of(candidate).shownTerm.get(term);
    long shownIndex = of(candidate).shownIndex.get(term);
    LogPosition last = voter.log().last();
    if (isAhead(last, shownIndex, shownTerm)) {
      throw new Violation(
          Property.ELECTION_RESTRICTION,
          voter.id()
              + ", whose log ends at "
              + last
              + ", helps "
              + candidate
              + " to lead term "
              + term
              + ", whose log ended at "
              + shownIndex
              + "/"
              + shownTerm);
    }
  }

  private static boolean isAhead(LogPosition last, long index, long term) {
    return last.term() != term ? last.term() > term : last.index() > index;
  }
}
