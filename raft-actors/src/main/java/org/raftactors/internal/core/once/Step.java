package org.raftactors.internal.core.once;

import org.raftactors.internal.core.log.LogEntry;
import org.raftactors.internal.core.once.Outcome.Kind;

/**
 * The application of one entry, which notes if the state machine was called.
 *
 * @param <X> the failure of the machine
 */
final class Step<X extends Exception> {
  /** Stands for the slot of an entry without a record. */
  static final int BARE = -3;

  final LogEntry entry;

  /** The {@link Recorded#idSlot}, or {@link #BARE}. */
  final int idSlot;

  /** The table's clock at this entry. */
  final long clock;

  /** The digest of the request's key, or {@link Envelope#NO_OWNER}. */
  final Id owner;

  /** True if the time to live of a known id begins anew. */
  final boolean renews;

  private final ExactlyOnceEntry hosted;
  private final ExactlyOnceTable.Machine<X> machine;
  private boolean applied;

  Step(LogEntry entry, long clock, Envelope read, int idSlot, ExactlyOnceTable.Machine<X> machine) {
    this.idSlot = idSlot;
    this.entry = entry;
    this.clock = clock;
    this.hosted = read.entry();
    this.owner = read.owner();
    this.renews = read.renews();
    this.machine = machine;
  }

  /** Gives the entry's commands to the state machine. */
  Outcome apply() throws X {
    byte[] result;
    try {
      result = machine.apply(hosted);
    } catch (EntryRefused e) {
      return e.reason().at(entry);
    }
    applied = true;
    return result == null
        ? Outcome.at(Kind.LOST, entry)
        : new Outcome(Kind.RESULT, result, entry.index(), entry.term());
  }

  boolean wasSkipped() {
    return !applied && Skipped.mayApply(hosted);
  }
}
