package org.raftactors.testkit.simulation.check;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.raftactors.internal.core.log.EntryKind;
import org.raftactors.internal.core.log.LogEntry;
import org.raftactors.internal.core.log.LogPosition;
import org.raftactors.internal.core.membership.Configuration;

/**
 * Every entry that was ever written or sent, by index and term: the same everywhere, and with the
 * same entry before it (log matching).
 */
final class Facts {

  /** One entry at an index; the others at the same index have other terms. */
  private static final class Fact {
    final LogEntry entry;
    final long previousTerm;
    final @Nullable Fact next;

    /** Members as of this entry; null if none were stated, or that is not known yet. */
    @Nullable Configuration members;

    /** False while an entry before it has not been seen. */
    boolean isTraced;

    Fact(LogEntry entry, long previousTerm, @Nullable Fact next) {
      this.entry = entry;
      this.previousTerm = previousTerm;
      this.next = next;
    }
  }

  private final Requests requests;
  private @Nullable Fact[] facts = new @Nullable Fact[256];
  private boolean stateMembers;

  Facts(Requests requests) {
    this.requests = requests;
  }

  void see(LogPosition previous, List<LogEntry> entries) {
    long previousTerm = previous.term();
    for (int i = 0; i < entries.size(); i++) {
      LogEntry entry = entries.get(i);
      see(entry, previousTerm);
      previousTerm = entry.term();
    }
  }

  @SuppressWarnings("ReferenceEquality") // nearly always the very same entry
  private void see(LogEntry entry, long previousTerm) {
    int index = (int) entry.index();
    if (index >= facts.length) {
      facts = Arrays.copyOf(facts, Math.max(index + 1, facts.length * 2));
    }
    Fact first = facts[index];
    Fact known = find(first, entry.term());
    if (known == null) {
      facts[index] = new Fact(entry, previousTerm, first);
      stateMembers |= entry.kind() == EntryKind.CONFIGURATION;
      checkTimestamp(entry, previousTerm);
      requests.appended(entry);
      return;
    }
    if (known.previousTerm != previousTerm
        || (known.entry != entry && !isSame(known.entry, entry))) {
      throw new Violation(
          Property.LOG_MATCHING,
          "at "
              + entry.position()
              + " is "
              + requests.describe(entry)
              + " after term "
              + previousTerm
              + ", and elsewhere "
              + requests.describe(known.entry)
              + " after term "
              + known.previousTerm);
    }
  }

  /** Returns whether any entry has stated members. */
  boolean stateMembers() {
    return stateMembers;
  }

  /** Returns whether it is known which members were stated last, up to an entry. */
  boolean traceMembers(long index, long term) {
    Fact fact = index < facts.length ? find(facts[(int) index], term) : null;
    return index == 0 || (fact != null && (fact.isTraced || trace(fact)));
  }

  /** Goes back to an entry that states members, or of which that is known. */
  private boolean trace(Fact last) {
    Deque<Fact> untraced = new ArrayDeque<>();
    Fact fact = last;
    while (fact != null && !fact.isTraced) {
      untraced.push(fact);
      if (fact.entry.kind() == EntryKind.CONFIGURATION) {
        fact.members = fact.entry.configuration();
        fact.isTraced = true;
      } else if (fact.entry.index() == 1) {
        fact.isTraced = true;
      } else {
        fact = find(facts[(int) fact.entry.index() - 1], fact.previousTerm);
      }
    }
    if (fact == null) {
      return false;
    }
    for (Fact later : untraced) {
      later.members = fact.members;
      later.isTraced = true;
    }
    return true;
  }

  /** The members that were stated last, up to an entry that is traced; null if none were. */
  @Nullable Configuration membersAt(long index, long term) {
    return traceMembers(index, term) && index > 0 ? traced(index, term) : null;
  }

  private @Nullable Configuration traced(long index, long term) {
    Fact fact = find(facts[(int) index], term);
    return fact == null ? null : fact.members;
  }

  private void checkTimestamp(LogEntry entry, long previousTerm) {
    Fact before = find(facts[(int) entry.index() - 1], previousTerm);
    if (before != null && before.entry.timestampMillis() > entry.timestampMillis()) {
      throw new Violation(
          Property.LOG_MATCHING, "the timestamp of " + entry.position() + " goes back");
    }
  }

  private static @Nullable Fact find(@Nullable Fact first, long term) {
    Fact fact = first;
    while (fact != null && fact.entry.term() != term) {
      fact = fact.next;
    }
    return fact;
  }

  private static boolean isSame(LogEntry one, LogEntry other) {
    return one.kind() == other.kind()
        && one.timestampMillis() == other.timestampMillis()
        && one.payload().length() == other.payload().length()
        && one.payload().crc32c() == other.payload().crc32c();
  }
}
