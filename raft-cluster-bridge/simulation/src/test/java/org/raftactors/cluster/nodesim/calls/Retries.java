package org.raftactors.cluster.nodesim.calls;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.IntSupplier;
import org.raftactors.cluster.nodesim.process.MachineClock;
import org.raftactors.cluster.nodesim.process.World;

/**
 * Knows whose calls of one kind are retries in one process, and what bad keys do with the places
 * for retries. It learns that from the handlers and the clock, and never asks the node.
 */
public final class Retries {

  private final World world;
  private final MachineClock clock;
  private final int places;
  private final boolean hasRate;
  private final IntSupplier runningBadAttempts;
  private final long madeAt;

  /** The keys whose last attempt has failed. */
  private final Set<String> marked = new HashSet<>();

  private final Map<String, Long> succeededAt = new HashMap<>();
  private int badStarts;
  private long badStartAt;

  Retries(
      World world,
      MachineClock clock,
      int placesOfKind,
      boolean hasRate,
      IntSupplier runningBadAttempts) {
    this.world = world;
    this.clock = clock;
    this.places = Math.max(1, 3 * placesOfKind / 4);
    this.hasRate = hasRate;
    this.runningBadAttempts = runningBadAttempts;
    this.madeAt = world.now();
  }

  void failed(String key) {
    marked.add(key);
  }

  void succeeded(String key) {
    marked.remove(key);
    succeededAt.put(key, world.now());
  }

  void startedForABadKey() {
    badStarts++;
    badStartAt = world.now();
  }

  /** Tells whether the last attempt of a key has failed. */
  public boolean marks(String key) {
    return marked.contains(key);
  }

  /** A node also marks a key, without an attempt, if only its own clock has passed a deadline. */
  public boolean mayMark(String key) {
    return marks(key) || clock.wasAheadAfter(succeededAt.getOrDefault(key, madeAt));
  }

  /** Tells whether so many bad keys can use up the places for retries, or the rate. */
  public boolean areScarceBeside(int badKeys) {
    return places <= badKeys || hasRate;
  }

  /** Counts the retries of bad keys. */
  public int badStarts() {
    return badStarts;
  }

  /** Returns the last time at which bad keys started a retry or ran in all places for retries. */
  public long takenAt() {
    return runningBadAttempts.getAsInt() >= places ? world.now() : badStartAt;
  }
}
