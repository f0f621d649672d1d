package org.raftactors.internal.support.format;

/**
 * The levels that the running code knows: that of the last release, and that of the next format.
 *
 * <p>The <em>format level</em> is stored in the cluster's map. It rises only if all nodes read it,
 * and never falls, so it guards what is stored. The <em>peer level</em> is what a replica reports
 * to the other replicas of its partition, so that a group without a map has a guard, too. It falls
 * when a replica goes back to an earlier release.
 */
public final class FormatLevel {

  /**
   * The level of the last release, which this release writes without asking. A cluster with a lower
   * level is raised to it before anything else changes its map.
   */
  public static final int BASE = 8;

  /** The highest format level that this release reads. All its new formats share this level. */
  public static final int NEWEST = 9;

  /** The peer level of the last release. */
  public static final int BASE_PEER = 7;

  /** The peer level that the replicas of this release report. */
  public static final int NEWEST_PEER = 8;

  private FormatLevel() {}
}
