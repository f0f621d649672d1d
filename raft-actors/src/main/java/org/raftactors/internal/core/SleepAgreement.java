package org.raftactors.internal.core;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.core.log.LogPosition;
import org.raftactors.internal.core.membership.Quorum;
import org.raftactors.internal.core.message.SleepRequest;
import org.raftactors.internal.core.message.SleepResponse;
import org.raftactors.internal.core.replication.Progress;
import org.raftactors.internal.core.sleep.Asleep;
import org.raftactors.internal.core.sleep.SleepWatch;

/**
 * Falling asleep. An idle leader asks with each heartbeat; a follower agrees, and sleeps, if it has
 * applied the same log; the leader sleeps when all but the absent members have. Nothing is durable.
 * An agreement that stays incomplete is undone by the next ordinary heartbeat.
 *
 * <p>A partition stays awake while one of its replicas has failed or lags on a running node. The
 * system partition and partitions that run as plain actors never sleep. A stream that waits at the
 * end of the log does not keep its partition awake. A sleeping replica keeps no log entries in
 * memory.
 */
final class SleepAgreement {

  private static final long NOT_ASKING = Long.MAX_VALUE;

  /** Heartbeats of a leader at rest, or on a crowded node, within the shortest election timeout. */
  private static final int BEATS_AT_REST = 4;

  private final Replica replica;
  private final ReplicaState state;
  private final List<ReplicaId> agreed = new ArrayList<>(0);
  private long askedFromRound = NOT_ASKING;
  private long askedAt;
  private long idleSince;

  SleepAgreement(Replica replica, ReplicaState state) {
    this.replica = replica;
    this.state = state;
    this.idleSince = state.now();
  }

  /** Forgets the answers so far: those who gave them may be awake again. */
  void cancel() {
    askedFromRound = NOT_ASKING;
    agreed.clear();
  }

  /** Begins the idle time anew. */
  void postpone() {
    cancel();
    idleSince = state.now();
  }

  /** Sends a round of heartbeats or of requests to sleep, and returns the time until the next. */
  long beat(Replication leading, SleepWatch watch) {
    long interval = state.settings.heartbeatInterval();
    long timeout = state.settings.electionTimeoutMin();
    if (askedFromRound != NOT_ASKING && state.now() - askedAt >= timeout) {
      postpone();
    }
    boolean rests = isAtRest(leading, watch);
    if (!rests || state.now() - idleSince < watch.sleepAfter()) {
      cancel();
      leading.heartbeat();
      return rests || watch.isCrowded() ? Math.max(interval, timeout / BEATS_AT_REST) : interval;
    }
    SleepRequest request =
        new SleepRequest(state.term(), state.log.lastIndex(), leading.nextRound());
    if (askedFromRound == NOT_ASKING) {
      askedFromRound = request.round();
      askedAt = state.now();
    }
    for (ReplicaId member : state.configuration().members()) {
      if (!member.equals(state.self) && !isAbsent(member, leading, watch)) {
        state.outbox.send(member, request);
      }
    }
    return interval;
  }

  void onResponse(ReplicaId from, SleepResponse response) {
    if (response.term() != state.term() || response.round() < askedFromRound) {
      return;
    }
    if (!response.agreed()) {
      postpone();
    } else if (!agreed.contains(from)) {
      agreed.add(from);
    }
  }

  /** The conditions of the leader's sleep; null while it has to stay awake. */
  @Nullable Asleep reached(Replication leading, SleepWatch watch) {
    if (askedFromRound == NOT_ASKING || !isAtRest(leading, watch)) {
      return null;
    }
    List<ReplicaId> others = new ArrayList<>(state.configuration().members());
    others.remove(state.self);
    others.removeAll(agreed);
    boolean complete = others.stream().allMatch(other -> isAbsent(other, leading, watch));
    return complete ? conditions(agreed, others) : null;
  }

  Asleep conditions(List<ReplicaId> partners, List<ReplicaId> absent) {
    return new Asleep(
        state.term(),
        state.log.lastIndex(),
        state.leader(),
        state.configuration(),
        List.copyOf(partners),
        List.copyOf(absent));
  }

  /** Returns whether a follower has applied the log of a request, and has nothing else to do. */
  boolean matches(SleepRequest request) {
    LogPosition last = new LogPosition(request.lastIndex(), request.term());
    return state.log.last().equals(last) && isDone();
  }

  /** An applied entry is committed, and durable here. */
  private boolean isDone() {
    return replica.applying.appliedIndex() == state.log.lastIndex()
        && replica.reads.size() == 0
        && state.canServe();
  }

  private boolean isAtRest(Replication leading, SleepWatch watch) {
    if (!isDone()
        || replica.proposals.hasGathered()
        || replica.transfers.isActive()
        || state.configuration().isJoint()
        || !state.isVoter()) {
      return false;
    }
    for (ReplicaId member : state.configuration().members()) {
      Progress progress = leading.follower(member);
      if (progress != null && !isAbsent(member, leading, watch)) {
        boolean matched = progress.matchIndex() == state.log.lastIndex();
        boolean served = leading.hasState(member) && !progress.isSendingSnapshot();
        if (!matched || !served || !watch.knowsSleep(member)) {
          return false;
        }
      }
    }
    return Quorum.reached(state.configuration(), voter -> !isAbsent(voter, leading, watch));
  }

  /** A member that answers is there, whatever is said of its node. */
  private static boolean isAbsent(ReplicaId member, Replication leading, SleepWatch watch) {
    Progress progress = leading.follower(member);
    return progress != null
        && watch.isAbsent(member)
        && (progress.ackedRound() == 0 || !leading.isInContact(progress));
  }
}
