package org.raftactors.journal.nodesim;

import java.util.Map;
import java.util.TreeMap;
import org.raftactors.cluster.nodesim.process.World;

/**
 * A number of an entity that only rises, such as the number of its newest snapshot. This class
 * remembers when each value was first attempted, and when it was first known to be stored.
 */
final class Rise {

  /** Stands for a time that has not come. */
  static final long NEVER = Long.MAX_VALUE;

  /** Stands for a time before the run. */
  static final long ALWAYS = Long.MIN_VALUE;

  private final World world;
  private final TreeMap<Long, Long> attemptedAt = new TreeMap<>(Map.of(0L, ALWAYS));
  private final TreeMap<Long, Long> knownAt = new TreeMap<>(Map.of(0L, ALWAYS));

  Rise(World world) {
    this.world = world;
  }

  void attempt(long value) {
    attemptedAt.putIfAbsent(value, world.now());
  }

  boolean wasAttempted(long value) {
    return attemptedAt.containsKey(value);
  }

  long highestAttempt() {
    return attemptedAt.lastKey();
  }

  /** Returns the time of the first attempt that can have reached a value. */
  long firstAttemptOf(long value) {
    return attemptedAt.tailMap(value).values().stream().min(Long::compare).orElse(NEVER);
  }

  /** Notes that no attempt so far has gone beyond a value, or ever will. */
  void limitAttempts(long value) {
    if (highestAttempt() > value) {
      attemptedAt.put(value, firstAttemptOf(value));
      attemptedAt.tailMap(value, false).clear();
    }
  }

  void learn(long value) {
    if (value > known()) {
      knownAt.put(value, world.now());
    }
  }

  long known() {
    return knownAt.lastKey();
  }

  /** Returns the time since which a higher value has been known. */
  long exceededAt(long value) {
    Map.Entry<Long, Long> higher = knownAt.higherEntry(value);
    return higher == null ? NEVER : higher.getValue();
  }

  /** Forgets what was learned at a time or later. */
  void forgetSince(long time) {
    knownAt.tailMap(0L, false).values().removeIf(at -> at >= time);
  }

  /** Goes on at a value, which may be lower than the known value. */
  void fallTo(long value) {
    knownAt.tailMap(value, false).clear();
    learn(value);
  }
}
