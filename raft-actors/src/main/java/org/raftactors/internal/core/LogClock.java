package org.raftactors.internal.core;

import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.core.membership.Configuration;
import org.raftactors.internal.core.membership.Quorum;

/**
 * The time of the log, which new entries are stamped with. It never goes back, and no single clock
 * moves or stops it: a leader takes its own wall clock only as far as a majority of clocks confirms
 * it, and without any word of a clock the time goes on as the monotonic time does.
 *
 * <p>A log that is behind its clocks, after a stop of the whole cluster, follows them at once. One
 * that is ahead of them goes on a little slower until they have caught up. Where a leader knows no
 * clock but its own, in a partition with one voter, it follows at once when it starts. Later it
 * takes a leap of more than a week for a wrong date. The time then goes on as the monotonic time
 * does, until the clock is set right or the replica starts again.
 *
 * <p>The time also follows the messages that other logs send, so that none arrives before it was
 * sent. It does so only up to two seconds beyond the majority's clock, because one partition with a
 * wrong time would otherwise fire the deadlines of all others.
 *
 * <p>A leap of all clocks would have a majority. So each process gives its replicas a {@code
 * SteadyClock} as their wall clock, which leaves out a leap until it has lasted. If that leap was a
 * suspension, the time is too early meanwhile, and whatever is counted from it would end early. So
 * the followers tell of such a leap, and the leader knows when the time {@linkplain #mayLeap may be
 * about to leap}.
 */
final class LogClock {

  private static final long MILLI = 1_000_000;

  /** So far from what a majority says, a leader's clock is still taken as it is. */
  private static final long TOLERANCE_MILLIS = 1_000;

  /** So far beyond what a majority says, the time follows a message. */
  private static final long MESSAGE_LEAD_MILLIS = 2_000;

  /** The log time is not more exact than this, so a smaller leap is no reason to hold writes. */
  private static final long SMALL_LEAP_MILLIS = 2_000;

  /** Up to this length, a leap of the only clock is taken for a suspension. */
  private static final long LONGEST_SUSPENSION_MILLIS = 7 * 86_400_000L;

  /** So long after a resumption, an answer may still be one that was sent before the suspension. */
  private static final long OLD_ANSWERS = 1_000 * MILLI;

  /** So long counts the word of a replica that has fallen silent. Its leap is decided by then. */
  private static final long WORD_LASTS = 65_000 * MILLI;

  private static final long SLOWER = ClockReport.SLOWER;

  /** The wall clock of one replica: what it showed when the monotonic time here was zero. */
  private static final class Reading {
    long zeroMillis;
    long heardAt;

    /** Whether that clock leaves out a leap; null if the replica has not told. */
    @Nullable Boolean hasLeapt;
  }

  private final ReplicaId self;
  private final Map<ReplicaId, Reading> others = new LinkedHashMap<>();

  /** The time as of a monotonic one, in milliseconds and what has passed of the next. */
  private long millis;

  private long nanos;
  private long at;

  /** True once the time was seen to go on since the start: a step of the clock is none of it. */
  private boolean running;

  private @Nullable Reading own;
  private long lastReadMillis;

  /** The leap that the clock here leaves out, or 0, and the time at which it was first seen. */
  private long ownLeapMillis;

  private long ownLeapSince;

  /** The newest time of sending among the messages since the last advance; 0 if there were none. */
  private long sentAt;

  /** True if all replicas read the clock of a test. Then the time follows that clock alone. */
  boolean isOfTest;

  LogClock(ReplicaId self, long lastTimestampMillis, long now) {
    this.self = self;
    this.millis = lastTimestampMillis;
    this.at = now;
  }

  /** The wall clock here was read. */
  void read(long now, long wallClockMillis) {
    Reading reading = own;
    if (reading == null) {
      reading = new Reading();
      own = reading;
    }
    reading.zeroMillis = wallClockMillis - now / MILLI;
    lastReadMillis = wallClockMillis;
  }

  /** The clock here leaves out a leap of this length, which has not lasted yet. */
  void leavesOut(long leapMillis, long now) {
    ownLeapSince = hasLeapt() ? ownLeapSince : now;
    ownLeapMillis = leapMillis > SMALL_LEAP_MILLIS ? leapMillis : 0;
  }

  boolean hasLeapt() {
    return ownLeapMillis > 0;
  }

  /** The time that the wall clock here shows, 0 if it was never read. */
  long wallClock(long now) {
    Reading reading = own;
    return reading == null ? 0 : reading.zeroMillis + now / MILLI;
  }

  /**
   * Another replica has told its wall clock; 0 if it does not know how to.
   *
   * @param hasLeapt whether that clock leaves out a leap; null for a vote, which does not tell
   */
  void heard(ReplicaId replica, long clockMillis, @Nullable Boolean hasLeapt, long now) {
    if (clockMillis != 0) {
      Reading reading = others.computeIfAbsent(replica, r -> new Reading());
      reading.zeroMillis = clockMillis - now / MILLI;
      reading.heardAt = now;
      reading.hasLeapt = hasLeapt;
    }
  }

  /** An entry is in the log. */
  void saw(long timestampMillis, long now) {
    millis = Math.max(millis, timestampMillis);
    nanos = 0;
    at = now;
    running = true;
  }

  /** The time that the last entry has, or that came after it. */
  long millis() {
    return millis;
  }

  /** Entries up to that time were applied here, in this log or before it. */
  void notBefore(long timestampMillis, long now) {
    if (timestampMillis > millis) {
      millis = timestampMillis;
      nanos = 0;
      at = now;
    }
  }

  /** At a leader: a message that was sent at a time of another log waits for its entry. */
  void received(long sentAtMillis) {
    sentAt = Math.max(sentAt, sentAtMillis);
  }

  /** At a leader: lets the time go on to the present, and tells it. */
  long advance(Configuration configuration, long now) {
    if (isOfTest) {
      millis = Math.max(millis, lastReadMillis);
      return millis;
    }
    long elapsed = Math.max(0, now - at);
    long majority = majority(configuration);
    boolean confirmed = majority != Long.MIN_VALUE;
    long wanted = wanted(majority, now);
    long ahead = millis + (nanos + elapsed) / MILLI - wanted;
    boolean isWrongDate = !confirmed && running && -ahead > LONGEST_SUSPENSION_MILLIS;
    if (isWrongDate) {
      pass(elapsed);
    } else if (ahead >= 0) {
      pass(elapsed - elapsed / SLOWER);
      millis = Math.max(millis, wanted);
    } else {
      millis = wanted;
      nanos = 0;
    }
    if (!isWrongDate) { // A message does not confirm a leap.
      long clock = confirmed ? majority + now / MILLI : wanted;
      millis = Math.max(millis, Math.min(sentAt, clock + MESSAGE_LEAD_MILLIS));
    }
    sentAt = 0;
    at = Math.max(at, now);
    running = true;
    return millis;
  }

  /**
   * At a leader, right after {@link #advance}: tells whether the time would leap if the leaps that
   * the clocks leave out turn out to last. The leap of a minority cannot cause that.
   */
  boolean mayLeap(Configuration configuration, long now) {
    if (isOfTest) {
      return false;
    }
    long latest =
        majority(configuration) == Long.MIN_VALUE
            ? latestZeroMillis(self, now)
            : Quorum.highestReached(configuration, voter -> latestZeroMillis(voter, now));
    return latest > millis - now / MILLI + SMALL_LEAP_MILLIS;
  }

  /** At a leader: the time that the clocks show, with a leap that the log time may soon follow. */
  long clocksMillis(Configuration configuration, long now) {
    return wanted(majority(configuration), now) + (mayLeap(configuration, now) ? ownLeapMillis : 0);
  }

  /** A replica that may have leapt without telling is assumed to show what this machine shows. */
  private long latestZeroMillis(ReplicaId replica, long now) {
    long ofThisMachine = zeroMillis(self) + ownLeapMillis;
    Reading reading = others.get(replica);
    if (reading == null) {
      return replica.equals(self) ? ofThisMachine : Long.MIN_VALUE;
    }
    long silence = now - reading.heardAt;
    if (silence < WORD_LASTS && Boolean.TRUE.equals(reading.hasLeapt)) {
      return Long.MAX_VALUE;
    }
    // A voter that has fallen silent after its vote must not confirm a wrong clock here for long.
    boolean isUntold =
        (silence < OLD_ANSWERS && reading.hasLeapt == null)
            || (hasLeapt() && reading.heardAt - ownLeapSince < OLD_ANSWERS);
    return isUntold ? Math.max(reading.zeroMillis, ofThisMachine) : reading.zeroMillis;
  }

  private void pass(long elapsed) {
    millis = Math.max(millis, millis + (nanos + elapsed) / MILLI);
    nanos = (nanos + elapsed) % MILLI;
  }

  private long wanted(long majority, long now) {
    long wall = wallClock(now);
    if (majority == Long.MIN_VALUE) {
      return wall;
    }
    long confirmed = majority + now / MILLI;
    return Math.min(Math.max(wall, confirmed - TOLERANCE_MILLIS), confirmed + TOLERANCE_MILLIS);
  }

  /**
   * The latest time that a majority of clocks has reached, as of the monotonic time zero; {@link
   * Long#MIN_VALUE} if too few are known, or there is one only.
   */
  private long majority(Configuration configuration) {
    return configuration.hasOneVoter()
        ? Long.MIN_VALUE
        : Quorum.highestReached(configuration, this::zeroMillis);
  }

  private long zeroMillis(ReplicaId replica) {
    Reading reading = replica.equals(self) ? own : others.get(replica);
    return reading == null ? Long.MIN_VALUE : reading.zeroMillis;
  }

  /** At a leader: how far its clocks and its log are apart. */
  ClockReport report(Configuration configuration, long now) {
    if (isOfTest) {
      return new ClockReport(Math.max(millis, lastReadMillis), 0, null, 0);
    }
    long majority = majority(configuration);
    ReplicaId furthest = null;
    long ahead = 0;
    if (majority != Long.MIN_VALUE) {
      for (ReplicaId member : configuration.members()) {
        long zero = zeroMillis(member);
        if (zero != Long.MIN_VALUE && Math.abs(zero - majority) > Math.abs(ahead)) {
          furthest = member;
          ahead = zero - majority;
        }
      }
    }
    // Only a write lets the time go on, so an idle leader must add the time since then.
    long elapsed = Math.max(0, now - at) / MILLI;
    long present = millis + elapsed - elapsed / SLOWER;
    return new ClockReport(present, present - wanted(majority, now), furthest, ahead);
  }
}
