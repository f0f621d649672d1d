package org.raftactors.internal.core;

import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.raftactors.TransferOutcome;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.core.replication.Progress;

/**
 * Hands leadership over (thesis 3.10): no new proposals, bring the target to the end of the log,
 * tell it to campaign at once. The leader leads until it sees a newer term, and goes on as before
 * if none has come within an election timeout, or within the longer patience of the request.
 */
final class LeadershipTransfer {

  private final ReplicaState state;
  private @Nullable TransferState current;
  private CoreObserver.Resignation reason = CoreObserver.Resignation.REQUESTED;

  /** Until this time, the current transfer gets a further election timeout instead of failing. */
  private long patientUntil;

  /** Until this time, the transfer waits for a favorite: a target that was only preferred. */
  private long favoriteUntil = ReplicaState.NEVER;

  /** Voters that did not take over lately: others are asked before them. */
  private final Set<ReplicaId> unwilling = new HashSet<>();

  LeadershipTransfer(ReplicaState state) {
    this.state = state;
  }

  boolean isActive() {
    return current != null;
  }

  long nextDeadline() {
    return current == null ? ReplicaState.NEVER : Math.min(current.deadline(), favoriteUntil);
  }

  /** Starts a hand-over, or answers at once why there will be none. */
  void start(
      @Nullable Object waiter,
      @Nullable ReplicaId wanted,
      boolean insists,
      long patienceNanos,
      @Nullable Replication replication) {
    if (replication == null) {
      end(waiter, TransferOutcome.NOT_LEADER);
      return;
    }
    if (state.self.equals(wanted)) {
      end(waiter, TransferOutcome.ALREADY_LEADER);
      return;
    }
    if (current != null) {
      end(waiter, TransferOutcome.IN_PROGRESS);
      return;
    }
    boolean named = wanted != null && insists;
    boolean isFavorite = wanted != null && !insists && mayTakeOver(wanted, replication);
    ReplicaId target = named || isFavorite ? wanted : successor(replication);
    if (target == null || !state.configuration().isVoter(target)) {
      end(waiter, TransferOutcome.NO_SUCH_VOTER);
      return;
    }
    long deadline = state.now() + state.settings.electionTimeoutMin();
    current = new TransferState(target, named, waiter, deadline);
    favoriteUntil =
        isFavorite ? state.now() + state.settings.heartbeatInterval() / 4 : ReplicaState.NEVER;
    patientUntil = state.now() + patienceNanos;
    reason = waiter == null ? ownReason() : CoreObserver.Resignation.REQUESTED;
  }

  private boolean mayTakeOver(ReplicaId voter, Replication replication) {
    Progress progress = replication.follower(voter);
    return progress != null
        && replication.isInContact(progress)
        && state.configuration().isVoter(voter)
        && !unwilling.contains(voter);
  }

  /** Writes wait during a transfer, so a favorite that lags gives way to the furthest voter. */
  void passOverLateFavorite(Replication replication, boolean intakeDrained) {
    if (current == null || state.now() < favoriteUntil) {
      return;
    }
    favoriteUntil = ReplicaState.NEVER;
    Progress favorite = replication.follower(current.target());
    if (favorite == null || favorite.matchIndex() < state.commitIndex()) {
      replaceTarget(current, replication);
      progress(replication, intakeDrained);
    } else if (favorite.matchIndex() < state.log.lastIndex()) {
      favoriteUntil = state.now() + state.settings.heartbeatInterval() / 4;
    }
  }

  private CoreObserver.Resignation ownReason() {
    if (state.isStorageSlow()) {
      return CoreObserver.Resignation.SLOW_DISK;
    }
    return state.canServe()
        ? CoreObserver.Resignation.NO_VOTER
        : CoreObserver.Resignation.STATE_MACHINE;
  }

  /** The target does not take over, since it could not serve: another one is asked, if any. */
  void declined(ReplicaId from, Replication replication, boolean intakeDrained) {
    TransferState declined = current;
    if (declined == null || declined.named() || !declined.target().equals(from)) {
      return;
    }
    unwilling.add(from);
    ReplicaId next = replication.furthestVoter(unwilling);
    if (next != null) {
      current = new TransferState(next, false, declined.waiter(), declined.deadline());
      progress(replication, intakeDrained);
    }
  }

  /** The voter that is furthest, and whoever did not take over is asked again after all others. */
  private @Nullable ReplicaId successor(Replication replication) {
    ReplicaId best = replication.furthestVoter(unwilling);
    if (best == null) {
      unwilling.clear();
      best = replication.furthestVoter(unwilling);
    }
    return best;
  }

  /**
   * Tells the target to campaign if it has the whole log; repeated with each of its answers, since
   * messages get lost. Not before all of it is committed: whoever waits for an entry then learns
   * that it is done, not that nobody knows. A leader that may itself be what the commit waits for
   * does not insist on it.
   */
  void progress(Replication replication, boolean intakeDrained) {
    if (current != null && !state.configuration().isVoter(current.target())) {
      replaceTarget(current, replication);
    }
    if (current == null || !intakeDrained) {
      return;
    }
    Progress target = replication.follower(current.target());
    long last = state.log.lastIndex();
    boolean committed =
        state.commitIndex() == last || state.isStorageSlow() || isCommitLeftTo(current);
    if (target != null && target.matchIndex() == last && committed) {
      state.outbox.send(current.target(), replication.lease.surrenderTo(current.target()));
    }
  }

  /** The target lags, or a change of members that was under way has ended its vote. */
  private void replaceTarget(TransferState transfer, Replication replication) {
    ReplicaId next = transfer.named() ? null : successor(replication);
    if (next == null) {
      finish(TransferOutcome.NO_SUCH_VOTER);
    } else {
      current = new TransferState(next, false, transfer.waiter(), transfer.deadline());
    }
  }

  /**
   * A majority may need a snapshot that a leader without a state does not have, but the target
   * does. Half of the time is left for entries that are only on their way.
   */
  private boolean isCommitLeftTo(TransferState transfer) {
    long left = transfer.deadline() - state.now();
    return !state.canServe() && left <= state.settings.electionTimeoutMin() / 2;
  }

  @Nullable ReplicaId target() {
    return current == null ? null : current.target();
  }

  void onTick() {
    if (nextDeadline() <= state.now()) {
      if (current != null && state.now() < patientUntil) {
        long deadline = state.now() + state.settings.electionTimeoutMin();
        current = new TransferState(current.target(), current.named(), current.waiter(), deadline);
      } else {
        finish(TransferOutcome.TIMED_OUT);
      }
    }
  }

  void finish(TransferOutcome outcome) {
    if (current != null) {
      Object waiter = current.waiter();
      if (outcome == TransferOutcome.TIMED_OUT) {
        unwilling.add(current.target());
      } else {
        unwilling.clear();
      }
      current = null;
      end(waiter, outcome);
      state.observer().transferEnded(outcome);
      if (outcome == TransferOutcome.DONE) {
        state.observer().resigned(reason);
      }
    }
  }

  private void end(@Nullable Object waiter, TransferOutcome outcome) {
    if (waiter != null) {
      state.effect(new Effect.TransferEnded(waiter, outcome));
    }
  }
}
