package org.raftactors.internal.core;

import java.util.Comparator;
import java.util.List;
import org.raftactors.Role;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.core.message.ReadIndexRequest;
import org.raftactors.internal.core.message.ReadIndexResponse;

/**
 * Replaces a leader whose process seems to have ended, without waiting for the election timeout.
 * Nothing is durable.
 *
 * <p>The follower first <b>probes</b> its leader by asking for a read index, which every release
 * answers. It sends at least two probes, one step apart, so that neither a lost message nor a pause
 * of its own process counts against the leader. If the leader stays silent for two steps, it has
 * <b>missed</b> the probes. The follower then grants pre-votes, and asks for them when its turn
 * comes. So a leader is replaced early only if it has missed the probes of a majority.
 *
 * <p>The voters take their turns one step apart, in an order that differs between partitions. This
 * spreads the leaderships, and avoids split votes. No turn begins within a {@link VotePromise}. The
 * ordinary election timeout runs on, and takes over if the turns have no success.
 */
final class LeaderProbe {

  /** The ids of real reads are positive. */
  private static final long READ_ID = 0;

  private static final int STEPS_IN_A_TIMEOUT = 16;

  /** A link with TLS needs so many to open again, and only then may a probe get through. */
  private static final int ROUND_TRIPS_IN_A_STEP = 3;

  private static final int LEAST_PROBES = 2;
  private static final int MOST_PROBES = 8;
  private static final int MOST_TURNS = 4;

  private final ReplicaState state;
  private final Replica replica;

  /** The voters other than the leader, in the order of their turns. */
  private List<ReplicaId> successors = List.of();

  private long term;
  private long step;
  private long dueAt = ReplicaState.NEVER;
  private int probes;
  private int turnsLeft;

  LeaderProbe(Replica replica, ReplicaState state) {
    this.replica = replica;
    this.state = state;
  }

  long nextDeadline() {
    return dueAt;
  }

  void begin(Comparator<ReplicaId> succession, long roundTrip) {
    ReplicaId leader = state.leader();
    if (leader == null || state.isLeader() || replica.sleep.asleep() != null) {
      return;
    }
    successors =
        state.configuration().allVoters().stream()
            .filter(voter -> !voter.equals(leader))
            .sorted(succession)
            .toList();
    term = state.term();
    // On a crowded node, the probes and votes of many partitions wait for each other.
    long timeout = state.settings.electionTimeoutMin();
    long forWork = timeout / STEPS_IN_A_TIMEOUT * (replica.sleep.isCrowded() ? 2 : 1);
    step = forWork + Math.min(ROUND_TRIPS_IN_A_STEP * roundTrip, timeout / 2);
    probes = 0;
    turnsLeft = 0;
    probe();
  }

  /** Only this answer clears the leader. Its other messages may have left before it ended. */
  void onResponse(ReadIndexResponse response) {
    if (response.readId() == READ_ID && response.readIndex() >= 0 && turnsLeft == 0) {
      end();
    }
  }

  void end() {
    dueAt = ReplicaState.NEVER;
    turnsLeft = 0;
  }

  void onTick() {
    if (state.now() < dueAt) {
      return;
    } else if (term != state.term()) {
      end();
    } else if (turnsLeft > 0) {
      takeTurn();
    } else if (probes >= LEAST_PROBES && state.leaderSilence() >= LEAST_PROBES * step) {
      missed();
    } else {
      probe();
    }
  }

  private void probe() {
    ReplicaId leader = state.leader();
    if (leader == null || probes++ == MOST_PROBES) {
      end();
    } else {
      state.outbox.sendAfterTerm(leader, new ReadIndexRequest(term, READ_ID));
      dueAt = state.now() + step;
    }
  }

  private void missed() {
    state.leaderMissedProbes();
    int place = successors.indexOf(state.self);
    if (place < 0) {
      end();
    } else {
      turnsLeft = MOST_TURNS;
      // The first voter also waits a little, until the others have come to the same result.
      dueAt = Math.max(state.now(), state.promise.until()) + step / 4 + place * step;
    }
  }

  private void takeTurn() {
    if (state.hasFreshLeader() || state.now() < state.promise.until()) {
      end();
      return;
    }
    dueAt = --turnsLeft == 0 ? ReplicaState.NEVER : nextTurn();
    if (state.mayCampaign() && state.timeoutsToYield() == 0) {
      replica.reads.abandonUnreachable(Refusal.NOT_LEADER);
      replica.elections.preCampaign();
    }
  }

  /** Leaves time to a voter that has got this replica's pre-vote. Of two rivals, one withdraws. */
  void grantedPreVote(ReplicaId candidate) {
    if (turnsLeft > 0 && term == state.term()) {
      dueAt = Math.max(dueAt, nextTurn());
      if (state.role() == Role.PRE_CANDIDATE
          && successors.indexOf(candidate) < successors.indexOf(state.self)) {
        state.become(Role.FOLLOWER, null, false);
      }
    }
  }

  private long nextTurn() {
    return state.now() + successors.size() * step;
  }
}
