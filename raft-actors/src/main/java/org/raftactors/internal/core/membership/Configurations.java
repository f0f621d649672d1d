package org.raftactors.internal.core.membership;

import java.util.Arrays;
import org.raftactors.internal.core.invariant.Invariant;

/**
 * The configurations of a log: that at its base, and those of the entries above. Each counts from
 * its index on, committed or not (Raft 6). Immutable, so that the journal's state and the log in
 * memory can share it.
 */
public final class Configurations {

  private final long[] indexes;
  private final Configuration[] configurations;

  private Configurations(long[] indexes, Configuration[] configurations) {
    this.indexes = indexes;
    this.configurations = configurations;
  }

  /**
   * The configurations of a log without entries.
   *
   * @param baseIndex the index that the log stands on
   * @param configuration in force there
   * @return that one alone
   */
  public static Configurations startingAt(long baseIndex, Configuration configuration) {
    return new Configurations(new long[] {baseIndex}, new Configuration[] {configuration});
  }

  /** {@return the configuration that counts now} */
  public Configuration latest() {
    return configurations[configurations.length - 1];
  }

  /** {@return the index of the entry that states the latest one; that of the base if none does} */
  public long latestIndex() {
    return indexes[indexes.length - 1];
  }

  /**
   * The configuration in force at an index.
   *
   * @param index at least that of the base
   * @return the last one that was stated up to there
   */
  public Configuration at(long index) {
    return configurations[placeOf(index)];
  }

  /**
   * The index from which the configuration at another one counts.
   *
   * @param index at least that of the base
   * @return the index of an entry, or that of the base
   */
  public long inForceSince(long index) {
    return indexes[placeOf(index)];
  }

  /** {@return the indexes of the entries above the base that state one, ascending} */
  public long[] indexesAboveBase() {
    return Arrays.copyOfRange(indexes, 1, indexes.length);
  }

  /**
   * The configurations after one more.
   *
   * @param index of the entry that states it, above all others
   * @param configuration members that it states
   * @return the longer list
   */
  public Configurations with(long index, Configuration configuration) {
    Invariant.check(
        index > latestIndex(),
        () -> "configuration at " + index + " does not follow the one at " + latestIndex());
    int n = indexes.length;
    long[] newIndexes = Arrays.copyOf(indexes, n + 1);
    Configuration[] newConfigurations = Arrays.copyOf(configurations, n + 1);
    newIndexes[n] = index;
    newConfigurations[n] = configuration;
    return new Configurations(newIndexes, newConfigurations);
  }

  /**
   * The configurations without a suffix of the log: those before count again.
   *
   * @param index the last index that is kept, at least that of the base
   * @return the shorter list
   */
  public Configurations keepUpTo(long index) {
    if (index >= latestIndex()) {
      return this;
    }
    int keep = placeOf(index) + 1;
    return new Configurations(Arrays.copyOf(indexes, keep), Arrays.copyOf(configurations, keep));
  }

  /**
   * The configurations without a prefix of the log. The new base names the one in force there. If
   * that was not stated by an entry, but told to this replica when it started, the base counts.
   *
   * @param index the new base index, at least the old one
   * @param configuration that the new base names
   * @return the shorter list
   */
  public Configurations startingFrom(long index, Configuration configuration) {
    int from = placeOf(index);
    Invariant.check(
        from == 0 || configurations[from].equals(configuration),
        () -> "base " + index + " names " + configuration + ", the log " + configurations[from]);
    long[] newIndexes = Arrays.copyOfRange(indexes, from, indexes.length);
    Configuration[] newConfigurations =
        Arrays.copyOfRange(configurations, from, configurations.length);
    newIndexes[0] = index;
    newConfigurations[0] = configuration;
    return new Configurations(newIndexes, newConfigurations);
  }

  private int placeOf(long index) {
    int last = indexes.length - 1;
    if (index >= indexes[last]) {
      return last; // nearly always asked about the end
    }
    Invariant.check(
        index >= indexes[0],
        () -> "no configuration is known at " + index + ", below the base " + indexes[0]);
    int found = Arrays.binarySearch(indexes, index);
    return found >= 0 ? found : -found - 2;
  }
}
