package org.raftactors;

import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Optional;

/**
 * Required freshness of a read.
 *
 * <p>Any replica can serve any level. After a split or merge, a client expects the partition to
 * have its new key range. A replica that has not applied the change yet does not answer that
 * client's reads at any level, and neither does a replica whose partition is sealed for a merge or
 * removal. The client retries in both cases.
 */
public sealed interface ReadLevel {

  /**
   * Sees every write that was acknowledged before the read began. Costs a round of messages to a
   * majority, not a log entry.
   */
  ReadLevel LINEARIZABLE = new Linearizable();

  /**
   * Sees the same as {@link #LINEARIZABLE}, provided that clocks keep within {@code
   * raft-actors.partition.lease-clock-drift}. A leader that holds a lease answers without any
   * message. Without one, as at a follower or while {@code lease-reads} is off, it is a
   * linearizable read.
   *
   * <p>With the defaults, a lease lasts 900 ms from the heartbeat that a majority has answered. A
   * pause, a cut, a suspended machine, a restart with the same settings, a transfer of leadership
   * and a change of the voters are all safe. A virtual machine that is frozen with both of its
   * clocks is not safe. The meter {@code raft.lease.reads} counts the reads that found a lease.
   */
  ReadLevel LEASE = new Linearizable(true);

  /**
   * Whatever this replica has applied, provided that it has caught up with its leader within the
   * given time; otherwise it rejects the read as {@link RejectReason#UNAVAILABLE}. A follower hears
   * of its leader about once in a heartbeat: less than that can hardly be met. At the leader the
   * time counts from when it sent the last heartbeat that a majority has answered. At a follower it
   * counts from when the follower handled the leader's message; by how much a slow network or a
   * pause of its process made that message older, it cannot know. Nor can it know that this leader
   * has been replaced, until the leader steps down.
   *
   * <p>If a leader's monotonic clock stands still while its machine is suspended, the wall clock
   * supplies the missing time, unless it is set back meanwhile. If the state is too old only
   * because the partition is idle or asleep, the replica asks the leader at once. With sleep
   * switched off, an age of less than two heartbeat intervals may be impossible to meet. If the
   * local replica is too old, a client waits for {@code election-timeout-min}, and then asks the
   * leader and the other replicas.
   *
   * @param maxLag maximum age of the state, at least zero
   * @return the level
   */
  static ReadLevel stale(Duration maxLag) {
    return new Stale(maxLag);
  }

  /**
   * Sees the write or the read that gave the token, and all before it. A replica that knows that
   * point to be committed answers without any message, however old its state is otherwise. Any
   * other replica serves a linearizable read, and so does one of another partition than the
   * token's. A token that proves not to be of the partition's history is rejected as {@link
   * RejectReason#TOO_LARGE}.
   *
   * <p>For reads that never go back in time, keep the token with the highest index for each
   * partition, from reads as well as writes. If partitions split or merge, keep the latest token
   * for each key instead, because nodes may briefly disagree about a key's partition.
   *
   * <p>A token is rejected with the cause {@code foreign-token} if it lies beyond what the
   * partition has committed, or if the entry at its index has another term. A restore and a
   * recovery skip many terms, so the token of a write that they have lost is rejected. Once log
   * compaction has deleted its entry, any other token from before them is rejected, too. Only in a
   * partition that the new cluster has created can an old token match by accident.
   *
   * @param token of an earlier answer
   * @return the level
   */
  static ReadLevel atLeast(Token token) {
    return new Stale(Stale.ANY_LAG, Optional.of(token));
  }

  /**
   * See {@link #LINEARIZABLE} and {@link #LEASE}.
   *
   * @param lease true if the leader's lease may stand in for a round of messages
   */
  record Linearizable(boolean lease) implements ReadLevel {

    /** Relies on no clock. */
    public Linearizable() {
      this(false);
    }
  }

  /**
   * A state that may be old, within a bound: a time ({@link #stale}) or a token ({@link #atLeast}).
   *
   * @param maxLag maximum age of the state, at least zero; {@link ChronoUnit#FOREVER} with a token
   * @param token the oldest state that will do
   */
  record Stale(Duration maxLag, Optional<Token> token) implements ReadLevel {

    private static final Duration ANY_LAG = ChronoUnit.FOREVER.getDuration();

    /**
     * Refuses negative numbers, and two bounds at once.
     *
     * @param maxLag maximum age of the state, at least zero
     * @param token the oldest state that will do
     */
    public Stale {
      if (maxLag.isNegative()) {
        throw new IllegalArgumentException("max lag " + maxLag + " must not be negative");
      }
      if (token.isPresent() && !maxLag.equals(ANY_LAG)) {
        throw new IllegalArgumentException(
            "max lag " + maxLag + " cannot go with a token: use ReadLevel.atLeast or stale");
      }
      if (token.isPresent() && (token.get().term() < 0 || token.get().index() < 0)) {
        throw new IllegalArgumentException(
            "token " + token.get().asText() + " must not have a negative term or index");
      }
    }

    /**
     * Bounded by time.
     *
     * @param maxLag maximum age of the state, at least zero
     */
    public Stale(Duration maxLag) {
      this(maxLag, Optional.empty());
    }

    @Override
    public String toString() {
      return token.map(at -> "AtLeast[" + at.asText() + "]").orElse("Stale[maxLag=" + maxLag + "]");
    }
  }
}
