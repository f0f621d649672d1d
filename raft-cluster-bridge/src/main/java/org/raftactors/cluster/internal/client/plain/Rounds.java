package org.raftactors.cluster.internal.client.plain;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.raftactors.PartitionId;

/**
 * Group commit for callers that wait for an answer before they propose again: a state machine
 * without I/O, clock or threads. Left alone, such callers drift apart into many small batches, each
 * with messages and syncs of its own. Here the proposals to all partitions leave in rounds: the
 * next one when the last one is answered, and as many proposals have come since.
 *
 * <p>Nothing waits while few proposals are in flight, or for longer than the linger. Callers that
 * do not come back are awaited for as long as their round took. Proposals leave in the order of
 * their arrival. All times are monotonic nanoseconds.
 *
 * <p>Rounds only delay callers that do not wait for their answers, and let a slow partition delay
 * the other partitions. Adaptive rounds therefore <b>rest</b> after each round that left before all
 * its callers were back. Nothing waits during a rest. Each such round doubles the next rest, and
 * each complete round shortens it a little. They also rest after the client was idle, so that an
 * occasional burst of proposals does not wait.
 */
public final class Rounds {

  /** Proposals in flight from which on further ones wait. */
  public static final int BUSY = 8;

  /** Proposals that are a round of their own: larger ones gain little, and idle the processors. */
  static final int FULL = 256;

  /** Each partition has batches of its own, so a round grows by this many proposals for each. */
  static final int FULL_PER_PARTITION = 64;

  /** The number of partitions at which a round stops growing. */
  static final int MOST_PARTITIONS = 64;

  static final long NEVER = Long.MAX_VALUE;

  /** The longest rest, as a multiple of the linger. */
  static final int LONGEST_REST = 100;

  private final long linger;
  private final boolean adapts;
  private List<PendingProposal> waiting = new ArrayList<>();
  private final Set<PartitionId> touched = new HashSet<>();
  private long latestDeparture = NEVER;

  private long round = PendingProposal.NO_ROUND + 1;
  private long beganAt;
  private int unanswered;
  private boolean busy;

  /** Callers that have their answer, and have not proposed again. */
  private int expected;

  private long expectedUntil;

  private long rest;
  private long restUntil;
  private long lastInputAt;

  Rounds(long linger, boolean adapts) {
    this.linger = linger;
    this.adapts = adapts;
  }

  /** A new proposal, which spends at most half of its time here. */
  void add(PendingProposal proposal, PartitionId owner, long now) {
    if (adapts && unanswered == 0 && now - Math.max(lastInputAt, restUntil) > linger) {
      busy = false;
      restUntil = now + Math.max(linger, rest);
    }
    lastInputAt = now;
    waiting.add(proposal);
    if (busy && touched.size() < MOST_PARTITIONS) {
      touched.add(owner);
    }
    expected = Math.max(0, expected - 1);
    latestDeparture =
        Math.min(latestDeparture, now + Math.min(linger, (proposal.deadline - now) / 2));
  }

  /** A proposal has its outcome. Those of earlier rounds hold nothing up. */
  void answered(PendingProposal proposal, long now) {
    if (proposal.round == round) {
      lastInputAt = now;
      unanswered--;
      expected++;
      expectedUntil = now + (now - beganAt);
    }
  }

  /** Time at which the proposals that wait are to leave; {@link #NEVER} if there are none. */
  long dueAt() {
    if (waiting.isEmpty()) {
      return NEVER;
    } else if (!busy || isFull() || isComplete()) {
      return 0;
    }
    return unanswered == 0 ? Math.min(expectedUntil, latestDeparture) : latestDeparture;
  }

  private boolean isFull() {
    return waiting.size() >= Math.max(FULL, FULL_PER_PARTITION * touched.size());
  }

  private boolean isComplete() {
    return unanswered == 0 && expected == 0;
  }

  /** Time until which no proposal waits, so that proposals need not be added at all. */
  long restUntil() {
    return restUntil;
  }

  /** Takes all proposals that wait: they are in flight from now on. */
  List<PendingProposal> take(long now) {
    if (busy) {
      if (isComplete()) {
        rest -= rest / 8;
      } else if (adapts) {
        rest = Math.min(Math.max(linger / 4, 2 * rest), LONGEST_REST * linger);
        restUntil = now + rest;
      }
      round++;
      unanswered = 0;
    }
    List<PendingProposal> leaving = waiting;
    waiting = new ArrayList<>();
    touched.clear();
    latestDeparture = NEVER;
    leaving.forEach(proposal -> proposal.round = round);
    unanswered += leaving.size();
    busy = unanswered >= BUSY && now >= restUntil;
    expected = 0;
    beganAt = now;
    return leaving;
  }
}
