package org.raftactors.internal.core.once;

/**
 * The size of a table, or the sum of several tables.
 *
 * @param ids request ids, with those of the calls that set or cancel a timer
 * @param tickets tickets that are open, or whose outcome is kept
 * @param timers pending timers
 * @param sessions lanes, with the closed lanes from before a split or merge
 * @param bytes an estimate of the heap that all these take, without the bytes of results
 * @param fullness the highest ratio of a count or size to its limit in one partition
 */
public record TableUsage(
    long ids, long tickets, long timers, long sessions, long bytes, double fullness) {
  /** The usage of an empty table. */
  public static final TableUsage NONE = new TableUsage(0, 0, 0, 0, 0, 0);

  /**
   * {@return the sum of both}
   *
   * @param other the usage of another table
   */
  public TableUsage plus(TableUsage other) {
    return new TableUsage(
        ids + other.ids,
        tickets + other.tickets,
        timers + other.timers,
        sessions + other.sessions,
        bytes + other.bytes,
        Math.max(fullness, other.fullness));
  }
}
