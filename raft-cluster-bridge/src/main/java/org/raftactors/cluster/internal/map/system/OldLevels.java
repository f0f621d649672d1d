package org.raftactors.cluster.internal.map.system;

/**
 * The format levels that stored data can have below that of the last release. No running cluster
 * stays at them. But the rules of the map have refused commands because of them, and a replay of an
 * old log must refuse the same commands. Stopped stores and backups keep their level, too.
 *
 * <p>Release 0.1.0 wrote level 0, 0.2.0 up to 3, 0.3.0 up to 4, 0.4.0 up to 5, 0.5.0 up to 6, 0.6.0
 * up to 7, and 0.7.0 and 0.8.0 up to 8.
 *
 * <p>Level 2 brought exactly-once entries, and level 4 their version 2. Level 5 brought their
 * version 3 and the log archive, and level 6 recording. Level 7 brought suspended keys and the
 * forgetting of pairs. Level 8 brought calls, traces, inherited floors, {@code HOLD_FORGOTTEN} and
 * a {@code RESET} of several pairs.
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
