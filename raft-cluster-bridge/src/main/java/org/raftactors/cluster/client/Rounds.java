package org.raftactors.cluster.client;

import java.util.ArrayList;
import java.util.List;

/**
 * Group commit for callers that wait for an answer before they propose again: a state machine
 * without I/O, clock or threads. Left alone, such callers drift apart into many small batches, each
 * with messages and syncs of its own. Here the proposals to all partitions leave in rounds: the
 * next one when the last one is answered, and as many proposals have come since.
 *
 * <p>Nothing waits while few proposals are in flight, or for longer than the linger. Callers that
 * do not come back are awaited for as long as their round took. Proposals leave in the order of
 * their arrival. All times are monotonic nanoseconds.
 */
final class Rounds {

  /** Proposals in flight from which on further ones wait. */
  static final int BUSY = 8;

  /** Proposals that are a round of their own: larger ones gain little, and idle the processors. */
  static final int FULL = 256;

  static final long NEVER = Long.MAX_VALUE;

  private final long linger;
  private List<PendingProposal> waiting = new ArrayList<>();
  private long latestDeparture = NEVER;

  private long round;
  private long beganAt;
  private int unanswered;
  private boolean busy;

  /** Callers that have their answer, and have not proposed again. */
  private int expected;

  private long expectedUntil;

  Rounds(long linger) {
    this.linger = linger;
  }

  /** A new proposal, which spends at most half of its time here. */
  void add(PendingProposal proposal, long now) {
    waiting.add(proposal);
    expected = Math.max(0, expected - 1);
    latestDeparture =
        Math.min(latestDeparture, now + Math.min(linger, (proposal.deadline - now) / 2));
  }

  /** A proposal has its outcome. Those of earlier rounds hold nothing up. */
  void answered(PendingProposal proposal, long now) {
    if (proposal.round == round) {
      unanswered--;
      expected++;
      expectedUntil = now + (now - beganAt);
    }
  }

  /** Time at which the proposals that wait are to leave; {@link #NEVER} if there are none. */
  long dueAt() {
    if (waiting.isEmpty()) {
      return NEVER;
    } else if (!busy || waiting.size() >= FULL || (unanswered == 0 && expected == 0)) {
      return 0;
    }
    return unanswered == 0 ? Math.min(expectedUntil, latestDeparture) : latestDeparture;
  }

  /** Takes all proposals that wait: they are in flight from now on. */
  List<PendingProposal> take(long now) {
    if (busy) {
      round++;
      unanswered = 0;
    }
    List<PendingProposal> leaving = waiting;
    waiting = new ArrayList<>();
    latestDeparture = NEVER;
    leaving.forEach(proposal -> proposal.round = round);
    unanswered += leaving.size();
    busy = unanswered >= BUSY;
    expected = 0;
    beganAt = now;
    return leaving;
  }
}
