package org.raftactors.internal.core.once;

/**
 * The time after the last entry at which something in a table may expire.
 *
 * @param recordMillis for request ids, outcomes of tickets and closed lanes, which use the clock of
 *     the table
 * @param ticketMillis for open tickets, which use the time of the log
 */
public record Expiry(long recordMillis, long ticketMillis) {
  /** Stands for a time if there is nothing of that kind. */
  public static final long NEVER = Long.MAX_VALUE;

  /** Nothing expires. */
  public static final Expiry NONE = new Expiry(NEVER, NEVER);
}
