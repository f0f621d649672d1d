package org.raftactors.internal.core.once;

import org.jspecify.annotations.Nullable;
import org.raftactors.internal.core.log.LogEntry;
import org.raftactors.internal.core.once.ExactlyOnceEntry.Decide;
import org.raftactors.internal.core.once.ExactlyOnceEntry.Prepare;
import org.raftactors.internal.core.once.Outcome.Kind;

/**
 * The tickets of a table. A ticket is open until its first decision or its expiry; then its outcome
 * is kept for a time.
 *
 * <p>Open tickets expire by the time of the log, so also in an idle partition. A leap of that time
 * only rolls them back early. Outcomes go by the table's clock, which does not leap.
 */
final class Tickets {
  final Schedule open = new Schedule();
  final Receipts settled;

  Tickets(KeptResults results) {
    this.settled = new Receipts(results);
  }

  boolean isEmpty() {
    return open.size() == 0 && settled.size() == 0;
  }

  Outcome prepare(Prepare entry, LogEntry at) {
    Key key = new Key(entry.position(), entry.ticket());
    Deferred known = open.get(key);
    if (known != null) {
      boolean same = entry.body().isEmpty() || entry.body().equals(known.body());
      return Outcome.of(same ? Kind.DONE : Kind.MISMATCH);
    }
    if (outcomeOf(key) != null) {
      return Outcome.of(Kind.DONE);
    }
    if (entry.body().isEmpty()) {
      return Outcome.of(Kind.ABSENT);
    }
    long expiry = at.timestampMillis() + entry.ttlMillis();
    Deferred ticket =
        new Deferred(
            key,
            Envelope.NO_OWNER,
            expiry,
            at.index(),
            entry.keepMillis(),
            BodyFormat.pack(entry.body()));
    if (!open.hasRoomFor(ticket, ExactlyOnceTable.MAX_TICKETS - settled.size())) {
      return Outcome.of(Kind.FULL);
    }
    open.put(ticket);
    return Outcome.at(Kind.DONE, at);
  }

  <X extends Exception> Outcome decide(Decide entry, Step<X> step) throws X {
    Key key = new Key(entry.position(), entry.ticket());
    Deferred ticket = open.get(key);
    if (ticket == null) {
      Outcome first = outcomeOf(key);
      return first == null ? Outcome.of(Kind.ABSENT) : first;
    }
    if (entry.commit() && !entry.body().equals(ticket.body())) {
      return Outcome.of(Kind.EARLY); // its leader had not applied the ticket yet
    }
    Outcome outcome = entry.commit() ? step.apply() : Outcome.at(Kind.ROLLED_BACK, step.entry);
    settle(ticket, outcome, step.clock);
    return outcome;
  }

  void expire(long clock, long logMillis) {
    settled.expire(clock);
    for (Deferred t = open.first(); t != null && t.dueMillis() <= logMillis; t = open.first()) {
      settle(t, Outcome.of(Kind.EXPIRED), clock);
    }
  }

  boolean knows(Key key) {
    return open.get(key) != null || outcomeOf(key) != null;
  }

  @Nullable Outcome outcomeOf(Key key) {
    return settled.find(key, Envelope.NO_OWNER, 0);
  }

  private void settle(Deferred ticket, Outcome outcome, long clock) {
    open.remove(ticket);
    settled.keep(ticket.key(), Envelope.NO_OWNER, 0, clock + ticket.keepMillis(), outcome);
  }
}
