package org.raftactors.internal.core;

import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.core.membership.Quorum;
import org.raftactors.internal.core.message.HeartbeatAck;
import org.raftactors.internal.core.message.TimeoutNow;

/**
 * A leader's knowledge that nobody else can have been elected (thesis 6.4.1): the {@link
 * VotePromise}s of a quorum of the present voters still last. Each counts from when its heartbeat
 * left, less the clock drift. Lives for one leadership, is not durable, and has no timer: each read
 * compares it with the clock.
 *
 * <p>If the leader and a follower have different election timeouts, the shorter timeout counts. A
 * new leader has a lease once its first entry is committed and a heartbeat has been answered. While
 * the voters change, the lease needs a majority of both the old and the new voters. A leader gives
 * up its lease before it steps down or transfers leadership, so its successor need not wait.
 */
final class Lease {

  private static final long MILLI = 1_000_000;

  /** Rounds that are kept for the time of one lease. Others count as the one kept before them. */
  private static final int ROUNDS = 64;

  /**
   * A moment on both clocks. The monotonic one may stand still while the machine is suspended, so
   * the wall clock ends a promise, too. It never prolongs one.
   */
  private record Moment(long nanos, long wallMillis) {}

  private final ReplicaState state;
  private final NavigableMap<Long, Moment> sentRounds = new TreeMap<>();
  private final Map<ReplicaId, Moment> promisedUntil = new HashMap<>();

  /** A successor may win, whatever was promised, until an entry beyond this index is committed. */
  private long surrenderedThrough;

  Lease(ReplicaState state) {
    this.state = state;
  }

  /** A round of heartbeats is about to leave. */
  void sent(long round) {
    if (!state.settings.hasLeases()) {
      return;
    }
    long now = state.now();
    long duration = state.settings.leaseDuration();
    Map.Entry<Long, Moment> last = sentRounds.lastEntry();
    if (last == null || now - last.getValue().nanos() >= duration / ROUNDS) {
      sentRounds.put(round, new Moment(now, state.clock.wallClock(now)));
      sentRounds.values().removeIf(sent -> now - sent.nanos() >= duration);
    }
  }

  /** A follower without leases promises nothing. */
  void acknowledged(ReplicaId follower, HeartbeatAck ack) {
    long timeout = state.settings.electionTimeoutMin();
    long promised = Math.min(ack.promiseNanos(), timeout);
    Map.Entry<Long, Moment> round = promised > 0 ? sentRounds.floorEntry(ack.round()) : null;
    if (round != null) {
      long lasts = (long) ((double) promised / timeout * state.settings.leaseDuration());
      Moment sent = round.getValue();
      Moment until = new Moment(sent.nanos() + lasts, sent.wallMillis() + lasts / MILLI);
      promisedUntil.merge(follower, until, (a, b) -> a.nanos() > b.nanos() ? a : b);
    }
  }

  void forget(ReplicaId formerMember) {
    promisedUntil.remove(formerMember);
  }

  /**
   * Gives the lease up, and returns the word that lets a successor campaign. That word and the
   * successor's requests may arrive at any time, also long after the transfer was abandoned. They
   * are harmless once a further entry is committed: a successor with that entry ignores the word,
   * and one without it cannot win. One that never promised may be of a release that obeys in any
   * case; then this leadership has no lease again.
   */
  TimeoutNow surrenderTo(ReplicaId successor) {
    if (!promisedUntil.containsKey(successor)) {
      surrenderedThrough = Long.MAX_VALUE;
      return new TimeoutNow(state.term());
    }
    surrenderedThrough = Math.max(surrenderedThrough, state.log.lastIndex());
    return new TimeoutNow(state.term(), state.log.lastIndex());
  }

  /** Returns whether the commit index here covers all that is committed anywhere. */
  boolean holds(long wallMillis) {
    return state.settings.hasLeases()
        && state.log.termAt(state.commitIndex()) == state.term()
        && state.commitIndex() > surrenderedThrough
        && Quorum.reached(state.configuration(), voter -> isBound(voter, wallMillis));
  }

  /** The leader itself votes for nobody else before it has stepped down. */
  private boolean isBound(ReplicaId voter, long wallMillis) {
    Moment until = promisedUntil.get(voter);
    return voter.equals(state.self)
        || (until != null && state.now() < until.nanos() && wallMillis < until.wallMillis());
  }
}
