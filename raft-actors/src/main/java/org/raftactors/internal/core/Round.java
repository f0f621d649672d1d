package org.raftactors.internal.core;

import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.raftactors.internal.core.log.LogEntry;

/**
 * Proposals that a leader's state machine evaluates before they enter the log. A round begins only
 * when the state machine has been handed the whole log, and its entries are appended at exactly
 * these indexes and this time, or not at all.
 *
 * @param waiters of the entries. A waiter is null if an earlier round may have run and so changed
 *     its decoded command
 * @param admittedAt the monotonic time at which the leader has taken each proposal
 * @param mostBytes the room for uncommitted entries. The round ends with the record that fills it
 * @param timeMayLeap if true, the round ends before the first request that uses its time, and the
 *     remaining requests are refused
 * @param promised the number of first entries that are {@linkplain Proposal#isPromised promised}
 */
public record Round(
    List<LogEntry> entries,
    List<@Nullable Object> waiters,
    List<Long> admittedAt,
    long mostBytes,
    boolean timeMayLeap,
    int promised) {

  /** Returns when the proposal that has waited longest was taken. */
  public long firstAdmittedAt() {
    return Collections.min(admittedAt);
  }
}
