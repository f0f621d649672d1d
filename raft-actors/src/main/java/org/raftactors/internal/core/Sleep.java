package org.raftactors.internal.core;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.raftactors.Role;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.core.invariant.Invariant;
import org.raftactors.internal.core.message.AppendAccepted;
import org.raftactors.internal.core.message.Heartbeat;
import org.raftactors.internal.core.message.HeartbeatAck;
import org.raftactors.internal.core.message.PreVoteResponse;
import org.raftactors.internal.core.message.RaftMessage;
import org.raftactors.internal.core.message.ReadIndexRequest;
import org.raftactors.internal.core.message.ReadIndexResponse;
import org.raftactors.internal.core.message.SleepRequest;
import org.raftactors.internal.core.message.SleepResponse;
import org.raftactors.internal.core.message.VoteResponse;
import org.raftactors.internal.core.message.Wake;
import org.raftactors.internal.core.replication.Progress;
import org.raftactors.internal.core.sleep.Asleep;
import org.raftactors.internal.core.sleep.SleepWatch;
import org.raftactors.internal.core.sleep.WakeCause;
import org.raftactors.internal.core.sleep.WakeRules;

/**
 * Stops the clocks of an idle replica, and starts them again. Messages and ticks pass through here
 * on their way to the {@link Replica}. Nothing is durable: each start is awake. To the rest of
 * Raft, sleep is a timer that is late, so no entry and no read depends on it.
 */
final class Sleep {

  private static final long LONG_AGO = Long.MIN_VALUE / 2;

  /** Election timeouts in vain, after which a replica that is cut off sleeps without a leader. */
  private static final int ATTEMPTS = 3;

  private final Replica replica;
  private final ReplicaState state;
  private final SleepAgreement agreement;

  /** Null if nobody would wake this replica: then it never sleeps. */
  private @Nullable SleepWatch watch;

  private @Nullable Asleep asleep;
  private long wokeAt = LONG_AGO;
  private long requestedAt = LONG_AGO;
  private long campaignsUntil = LONG_AGO;

  /** The round with which this leader woke, until a majority has acknowledged it; else 0. */
  private long wakingRound;

  /** The newest round that this follower has heard, and its term. */
  private long heardRound;

  private long heardTerm;
  private int vainAttempts;

  /** True if the last pre-vote was refused. One without an answer may only have met overload. */
  private boolean refused;

  Sleep(Replica replica, ReplicaState state) {
    this.replica = replica;
    this.state = state;
    this.agreement = new SleepAgreement(replica, state);
  }

  /** The others may have fallen asleep with this replica before it was restarted. */
  void allow(SleepWatch node) {
    watch = node;
    if (state.term() > 0) {
      call(state.configuration().allVoters());
    }
  }

  @Nullable Asleep asleep() {
    return asleep;
  }

  boolean isCrowded() {
    return watch != null && watch.isCrowded();
  }

  /** Check-quorum counts from here at the earliest. */
  long wokeAt() {
    return wokeAt;
  }

  /** Returns whether sleep, or heartbeats at rest, may be all that makes the state look so old. */
  boolean explains(long staleness) {
    long timeout = state.settings.electionTimeoutMin();
    return watch != null
        && state.leader() != null
        && (asleep != null || state.now() - wokeAt < timeout || staleness < timeout / 2);
  }

  /** Returns whether a replica is silent only because it has agreed to be. */
  boolean excuses(ReplicaId other) {
    return asleep != null && asleep.partners().contains(other) && !isAbsent(other);
  }

  /** A leader that was deposed in its sleep can still refuse what it has not appended. */
  boolean holdsProposals() {
    return wakingRound > 0;
  }

  void receive(ReplicaId from, RaftMessage message) {
    RaftMessage plain = message instanceof SleepRequest request ? request.heartbeat() : message;
    if (!isEcho(plain)) {
      wakeFor(plain);
    } else if (asleep != null) {
      return;
    }
    refused |= message instanceof PreVoteResponse response && !response.granted();
    if (message instanceof SleepResponse response) {
      agreement.onResponse(from, response);
      sleepIfAgreed();
    } else if (!(message instanceof Wake)) {
      replica.dispatch(from, plain);
    }
    if (plain instanceof Heartbeat beat && beat.term() == state.term() && !isEcho(beat)) {
      heardTerm = beat.term();
      heardRound = beat.round();
      if (message instanceof SleepRequest request && from.equals(state.leader())) {
        answer(from, request);
      }
    }
  }

  /** Returns whether a message only answers this replica, or repeats an earlier round. */
  private boolean isEcho(RaftMessage message) {
    if (message instanceof Heartbeat beat) {
      return beat.term() == heardTerm && beat.term() == state.term() && beat.round() <= heardRound;
    }
    return message instanceof PreVoteResponse
        || (message.term() <= state.term()
            && (message instanceof AppendAccepted
                || message instanceof HeartbeatAck
                || message instanceof SleepResponse
                || message instanceof VoteResponse
                || message instanceof ReadIndexResponse));
  }

  private void wakeFor(RaftMessage message) {
    if (message instanceof ReadIndexRequest) {
      agreement.postpone();
    }
    ReplicaId leader = state.leader();
    if (rise() && leader != null && !(message instanceof Heartbeat)) {
      call(List.of(leader));
      // The sender has noticed first, and campaigns first.
      state.campaignAt(state.electionDeadline() + state.settings.electionTimeoutMin());
    }
  }

  private void answer(ReplicaId leader, SleepRequest request) {
    if (watch == null
        || !watch.knowsSleep(leader)
        || watch.isAbsent(leader)
        || state.now() - requestedAt < watch.sleepAfter()) {
      state.outbox.sendAfterTerm(leader, new SleepResponse(state.term(), request.round(), false));
    } else if (agreement.matches(request)) {
      state.outbox.sendAfterTerm(leader, new SleepResponse(state.term(), request.round(), true));
      fallAsleep(agreement.conditions(List.of(leader), List.of()));
    }
  }

  void wake(WakeCause cause) {
    boolean requested = cause == WakeCause.REQUEST;
    if (requested) {
      requestedAt = state.now();
      agreement.postpone();
    }
    if (!rise()) {
      return;
    }
    call(state.configuration().allVoters()); // if the leader is dead, all clocks run from now
    ReplicaId leader = state.leader();
    if (requested && (leader == null || isAbsent(leader))) {
      state.campaignAt(state.now());
    } else if (cause == WakeCause.LEADER_GONE) {
      long wait = state.settings.electionTimeoutMin() + state.settings.heartbeatInterval();
      state.campaignAt(state.now() + wait);
    }
  }

  /** Ends sleep, and any step towards it. Returns true if a follower has woken. */
  private boolean rise() {
    vainAttempts = 0;
    agreement.cancel();
    Replication leading = replica.replication();
    Asleep ended = asleep;
    if (ended == null) {
      if (watch == null || !watch.isCrowded()) {
        replica.heartbeats.endRest();
      }
      return false;
    }
    asleep = null;
    wokeAt = state.now();
    if (leading != null) {
      resume(leading, ended);
      return false;
    }
    state.drawElectionTimeout();
    if (ended.leader() != null && !isAbsent(ended.leader())) {
      state.leaderContact(); // once: a node that lives does not prove that its leader does
    }
    return true;
  }

  private void resume(Replication leading, Asleep ended) {
    for (ReplicaId partner : ended.partners()) {
      Progress progress = leading.follower(partner);
      if (progress != null && !isAbsent(partner)) {
        progress.contacted(state.now());
      }
    }
    replica.restartLeaderClocks();
    leading.heartbeat();
    wakingRound = leading.round();
  }

  void onTick() {
    boolean timesOut =
        asleep == null && !state.isLeader() && state.now() >= state.electionDeadline();
    if (timesOut && watch != null) {
      giveUpIfCutOff(watch);
    }
    if (asleep != null) {
      replica.applying.retry();
      return;
    }
    replica.onTick();
    sleepIfAgreed();
    if (timesOut
        && state.role() == Role.FOLLOWER
        && state.configuration().members().contains(state.self)) {
      call(state.configuration().allVoters()); // in place of pre-votes, which it does not ask for
    }
  }

  /** Keeps this replica from giving up before that time, even if its node hears no majority. */
  void keepCampaigningUntil(long time) {
    campaignsUntil = time;
  }

  /** Endless pre-votes would keep all partitions awake for as long as a cut lasts. */
  private void giveUpIfCutOff(SleepWatch node) {
    if (state.now() < campaignsUntil) {
      return;
    }
    if (refused || !state.isVoter()) {
      vainAttempts++;
    }
    refused = false;
    long idle = Math.max(node.sleepAfter(), ATTEMPTS * state.settings.electionTimeoutMax());
    boolean hopeless =
        vainAttempts >= ATTEMPTS || !WakeRules.hasMajority(state.configuration(), node);
    List<ReplicaId> absent =
        state.configuration().allVoters().stream().filter(node::isAbsent).toList();
    if (hopeless && !absent.isEmpty() && state.now() - requestedAt >= idle) {
      replica.reads.abandonUnreachable(Refusal.NOT_LEADER);
      state.become(Role.FOLLOWER, null, false);
      fallAsleep(agreement.conditions(List.of(), absent));
    }
  }

  /** Sends the heartbeats that are due, and returns the time until the next. */
  long beat(Replication leading) {
    if (watch != null) {
      return agreement.beat(leading, watch);
    }
    leading.heartbeat();
    return state.settings.heartbeatInterval();
  }

  private void sleepIfAgreed() {
    Replication leading = replica.replication();
    Asleep agreed = leading == null || watch == null ? null : agreement.reached(leading, watch);
    if (agreed != null) {
      fallAsleep(agreed);
    }
  }

  private void fallAsleep(Asleep conditions) {
    replica.probe.end();
    asleep = conditions;
    state.log.dropTail(replica.applying.appliedIndex());
  }

  void stepEnded() {
    Replication leading = replica.replication();
    if (leading == null) {
      agreement.cancel();
    }
    if (wakingRound > 0 && (leading == null || leading.confirmedRound() >= wakingRound)) {
      wakingRound = 0;
    }
    if (asleep != null) {
      Invariant.check(
          asleep.term() == state.term() && asleep.lastIndex() == state.log.lastIndex(),
          () -> "term or log changed during sleep: " + asleep);
    }
  }

  private void call(List<ReplicaId> members) {
    for (ReplicaId member : members) {
      if (watch != null && !member.equals(state.self) && watch.knowsSleep(member)) {
        state.outbox.sendAfterTerm(member, new Wake(state.term()));
      }
    }
  }

  private boolean isAbsent(ReplicaId member) {
    return watch != null && watch.isAbsent(member);
  }
}
