package org.raftactors.testkit.simulation.check;

import org.raftactors.internal.core.log.EntryKind;
import org.raftactors.internal.core.log.LogEntry;
import org.raftactors.internal.core.log.LogPosition;
import org.raftactors.internal.core.log.RaftLog;
import org.raftactors.internal.core.membership.Configuration;

/**
 * Members that each log states, read from the entries themselves. A configuration counts from its
 * entry on, committed or not, until that is cut off (Raft 6).
 */
public final class Memberships {

  private final Configuration first;
  private final Facts facts;

  Memberships(Configuration first, Facts facts) {
    this.first = first;
    this.facts = facts;
  }

  /**
   * Members that a running replica must go by.
   *
   * @param replica any that runs
   * @return those that the end of its log states
   */
  public Configuration of(ReplicaView replica) {
    RaftLog log = replica.log();
    boolean never =
        !facts.stateMembers() && log.configurations().latestIndex() == log.terms().baseIndex();
    return never ? first : latest(log);
  }

  /** Entries that nobody has seen yet are at the end, and in memory. */
  private Configuration latest(RaftLog log) {
    for (long index = log.lastIndex(); index > log.terms().baseIndex(); index--) {
      if (facts.traceMembers(index, log.termAt(index))) {
        return at(log.positionAt(index));
      }
      LogEntry entry =
          index < log.firstInMemory() ? null : log.slice(index, index, Long.MAX_VALUE).get(0);
      if (entry != null && entry.kind() == EntryKind.CONFIGURATION) {
        return entry.configuration();
      }
    }
    return at(log.base().position());
  }

  /** Members as of an entry that was written or sent somewhere, or as of the beginning. */
  Configuration at(LogPosition position) {
    Configuration stated = facts.membersAt(position.index(), position.term());
    return stated == null ? first : stated;
  }
}
