package org.raftactors.internal.commands.apply;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.Nullable;
import org.raftactors.internal.core.log.EntryKind;
import org.raftactors.internal.core.log.LogEntry;
import org.raftactors.internal.core.once.Body;
import org.raftactors.internal.core.once.Expiry;
import org.raftactors.internal.core.once.Skipped;
import org.raftactors.internal.core.once.TableUsage;

/**
 * The part of a replica's {@link ExactlyOnceState} that other threads may see. Immutable.
 *
 * @param skipped the exactly-once entries that had no effect
 * @param knownAfter the index above which that is complete
 * @param nextDueMillis log time of the next timer, {@link Long#MAX_VALUE} without one
 * @param timersAside number of due timers whose commands this replica cannot read, or have failed
 * @param usage the size of the table
 * @param expiry the time until something in the table expires
 * @param idRowsMillis the time until all request ids in rows may be dropped; -1 if there are none
 */
@InternalApi
public record ExactlyOnceProgress(
    Skipped skipped,
    long knownAfter,
    long nextDueMillis,
    int timersAside,
    TableUsage usage,
    Expiry expiry,
    long idRowsMillis) {
  /** Before anything is applied. */
  public static final ExactlyOnceProgress NONE =
      new ExactlyOnceProgress(Skipped.NONE, 0, Long.MAX_VALUE, 0, TableUsage.NONE, Expiry.NONE, -1);

  /**
   * Finds the commands that an entry gave to the state machine.
   *
   * @param entry of any kind, applied here
   * @return {@link Body#NONE} if there were none; null if that is not known, since the state came
   *     from a replica whose log began later
   */
  public @Nullable Body appliedBy(LogEntry entry) {
    return entry.kind() == EntryKind.HOSTED && entry.index() <= knownAfter
        ? null
        : skipped.appliedBy(entry);
  }
}
