package org.raftactors.internal.core.once;

/**
 * The 16 bytes that name a request, a ticket or a timer.
 *
 * @param high the first eight bytes; of a ticket, the stamp of its proposer's {@link HybridClock}
 * @param low the last eight bytes
 */
public record Id(long high, long low) {}
