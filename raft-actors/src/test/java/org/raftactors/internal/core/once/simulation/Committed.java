package org.raftactors.internal.core.once.simulation;

import org.raftactors.internal.core.log.EntryKind;
import org.raftactors.internal.core.log.LogEntry;
import org.raftactors.internal.core.once.Body;
import org.raftactors.internal.core.once.ExactlyOnceEntry;
import org.raftactors.internal.core.once.ExactlyOnceTable;
import org.raftactors.internal.core.once.ExactlyOnceTable.Machine;
import org.raftactors.internal.core.once.Outcome;
import org.raftactors.internal.core.once.Outcome.Kind;

/**
 * A committed entry, and what a table made of it.
 *
 * @param entry the entry
 * @param applied the commands that reached the state machine
 * @param outcome the answer
 */
record Committed(LogEntry entry, Body applied, Outcome outcome) {

  static Committed by(ExactlyOnceTable table, LogEntry entry) {
    if (entry.kind() != EntryKind.HOSTED) {
      table.pass(entry.timestampMillis());
      return new Committed(entry, Body.NONE, Outcome.of(Kind.DONE));
    }
    Body[] applied = {Body.NONE};
    Machine<RuntimeException> machine =
        hosted -> {
          Oracle.require(!hosted.body().isEmpty(), "applied without its commands", hosted);
          applied[0] = hosted.body();
          return Oracle.resultOf(entry);
        };
    Outcome outcome = table.apply(entry, machine);
    return new Committed(entry, applied[0], outcome);
  }

  /** True if the two differ at most in that this one's result is lost. */
  boolean agreesWith(Committed reference) {
    boolean lost = outcome.kind() == Kind.LOST && reference.outcome.kind() == Kind.RESULT;
    return applied.equals(reference.applied) && (lost || outcome.equals(reference.outcome));
  }

  @Override
  public String toString() {
    Object content =
        entry.kind() == EntryKind.HOSTED ? ExactlyOnceEntry.decode(entry.payload()) : entry.kind();
    return entry.index() + " at " + entry.timestampMillis() + " " + content + " -> " + outcome;
  }
}
