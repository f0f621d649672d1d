package org.raftactors.internal.core.membership;

/**
 * Admission of requests by key range. It is part of each configuration, and counts from the same
 * moment on.
 *
 * @param generation the number of the key range in force: 1 at first, higher with each change
 * @param sealed true if the partition takes neither proposals nor reads
 */
public record Fence(long generation, boolean sealed) {

  /** The generation of a request that names none. It counts as the first. */
  public static final long UNFENCED = 0;

  /** Of a partition whose key range has never changed. */
  public static final Fence INITIAL = new Fence(1, false);

  /**
   * Refuses generations below the first.
   *
   * @param generation at least 1
   * @param sealed true if proposals are refused
   */
  public Fence {
    if (generation < 1) {
      throw new IllegalArgumentException("generation " + generation + " must be at least 1");
    }
  }

  /**
   * Checks the generation of a request.
   *
   * @param requested a generation, or {@link #UNFENCED}
   * @throws IllegalArgumentException if it is negative
   */
  public static void checkRequested(long requested) {
    if (requested < UNFENCED) {
      throw new IllegalArgumentException("generation = " + requested + ": must not be negative");
    }
  }

  /**
   * Tells whether a request was routed by the key range in force.
   *
   * @param requested the generation that it names, or {@link #UNFENCED}
   * @return false for any request while sealed
   */
  public boolean admits(long requested) {
    return !sealed && generation == Math.max(requested, INITIAL.generation);
  }
}
