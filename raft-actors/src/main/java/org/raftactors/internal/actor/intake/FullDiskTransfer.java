package org.raftactors.internal.actor.intake;

import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.support.util.BackOff;

/**
 * Time at which a leader whose disk is full hands leadership over: some while after it has had to
 * refuse a proposal, and twice as long after that in its next leadership that begins so. Nobody
 * knows whether the others have room: where none has, leadership goes round, more slowly each time.
 *
 * <p>Kept by one incarnation of a replica, over its leaderships. The wait is short again when this
 * disk has room, or when another leader has taken writes.
 */
final class FullDiskTransfer {

  /** The longest wait, in first waits. */
  private static final long LONGEST = 256;

  private BackOff wait;
  private long refusingInTerm = -1;
  private long refusingAtIndex;
  private long dueAt;
  private @Nullable ReplicaId lastSuccessor;

  /**
   * Makes one.
   *
   * @param firstWait nanoseconds
   */
  FullDiskTransfer(long firstWait) {
    this.wait = BackOff.of(firstWait, LONGEST * firstWait);
  }

  /**
   * A proposal was refused.
   *
   * @param term in which this replica leads
   * @param commitIndex of this replica
   * @param now monotonic nanoseconds
   * @return true if leadership is to be handed over now
   */
  boolean isDue(long term, long commitIndex, long now) {
    if (term != refusingInTerm) {
      // Even a leader without room appends one entry, with which it begins its term.
      if (commitIndex - refusingAtIndex > term - refusingInTerm) {
        wait = wait.reset();
      }
      refusingInTerm = term;
      dueAt = now + wait.pause();
    }
    refusingAtIndex = commitIndex;
    if (now - dueAt < 0) {
      return false;
    }
    wait = wait.doubled();
    dueAt = now + wait.pause(); // if nobody takes it
    return true;
  }

  /**
   * Chooses the next leader. The candidates take turns in the order of their ids, because two full
   * replicas would otherwise pass the leadership back and forth while a third replica has room.
   *
   * @param candidates the other voters that have all committed entries
   * @return null if there is no candidate
   */
  @Nullable ReplicaId successor(ReplicaId self, List<ReplicaId> candidates) {
    NavigableSet<ReplicaId> ordered = new TreeSet<>(candidates);
    ReplicaId next = ordered.higher(lastSuccessor == null ? self : lastSuccessor);
    lastSuccessor = next == null ? ordered.pollFirst() : next;
    return lastSuccessor;
  }

  /** A proposal was not refused. */
  void roomIsBack() {
    wait = wait.reset();
    refusingInTerm = -1;
  }
}
