package org.raftactors.cluster.internal.map.system;

/**
 * The format levels that stored data can have below that of the last release. No running cluster
 * stays at them. But the rules of the map have refused commands because of them, and a replay of an
 * old log must refuse the same commands. Stopped stores and backups keep their level, too.
 */
public final class OldLevels {

  /** From this level on, a map can have plans, splits and merges. */
  public static final int RESHAPING = 3;

  /** From this level on, a map can have named applications. */
  public static final int NAMED_APPLICATIONS = 4;

  /** From this level on, a map can note that the calls of a restored cluster were resumed. */
  static final int RESUMED_CALLS = 8;

  private OldLevels() {}
}
