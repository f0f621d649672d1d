package org.raftactors.internal.core.once;

import org.jspecify.annotations.Nullable;
import org.raftactors.internal.core.once.ExactlyOnceEntry.CancelTimer;
import org.raftactors.internal.core.once.ExactlyOnceEntry.Close;
import org.raftactors.internal.core.once.ExactlyOnceEntry.Decide;
import org.raftactors.internal.core.once.ExactlyOnceEntry.Fire;
import org.raftactors.internal.core.once.ExactlyOnceEntry.Numbered;
import org.raftactors.internal.core.once.ExactlyOnceEntry.Once;
import org.raftactors.internal.core.once.ExactlyOnceEntry.Open;
import org.raftactors.internal.core.once.ExactlyOnceEntry.Prepare;
import org.raftactors.internal.core.once.ExactlyOnceEntry.SetTimer;
import org.raftactors.internal.core.once.Outcome.Kind;

/**
 * The content of a table that is in use, with the table's clock. Only differences of that clock
 * count, so it may begin anew whenever the table is empty or restored.
 */
final class TableState {
  private static final long SET_FINGERPRINT = -7;
  private static final long CANCEL_FINGERPRINT = -9;

  /** Heap that an id, a ticket, a timer or a lane takes, without results and commands. */
  private static final long ROW_BYTES = 240;

  final KeptResults results;
  final Lanes lanes;
  final Receipts ids;
  final Tickets tickets;
  final Timers timers = new Timers();
  final IdSections sections = new IdSections();

  private long clock;
  private long lastEntryMillis;

  TableState(long partition, long keptResultBytes, long lastEntryMillis) {
    this.results = new KeptResults(keptResultBytes);
    this.lanes = new Lanes(partition, results);
    this.ids = new Receipts(results);
    this.tickets = new Tickets(results);
    this.lastEntryMillis = lastEntryMillis;
  }

  /** Makes the content that {@link Reshaping} has worked out; null if there is none. */
  static @Nullable TableState of(long partition, long keptResultBytes, ExactlyOnceImage.Rows rows) {
    if (rows.isEmpty()) {
      return null;
    }
    TableState state = new TableState(partition, keptResultBytes, rows.lastEntryMillis());
    state.ids.keepAll(rows.ids());
    rows.sections().forEach(state.sections::add);
    state.tickets.settled.keepAll(rows.settledTickets());
    rows.openTickets().forEach(state.tickets.open::put);
    state.tickets.expire(0, rows.lastEntryMillis());
    rows.timers().forEach(state.timers.pending::put);
    rows.lanes().forEach(state.lanes::addClosed); // last: their results are about to be asked for
    return state;
  }

  long clock() {
    return clock;
  }

  /** Returns the most that the clock can show at a time of the log. */
  long latestClock(long millis) {
    return clock + Math.max(0, millis - lastEntryMillis);
  }

  boolean isEmpty() {
    return lanes.isEmpty()
        && ids.size() == 0
        && tickets.isEmpty()
        && timers.pending.size() == 0
        && sections.isEmpty();
  }

  TableUsage usage() {
    long ticketCount = (long) tickets.open.size() + tickets.settled.size();
    long rows = ticketCount + ids.size() + timers.pending.size() + lanes.size();
    long commands = tickets.open.bytes() + timers.pending.bytes();
    return new TableUsage(
        ids.size(),
        ticketCount,
        timers.pending.size(),
        lanes.size(),
        rows * ROW_BYTES + commands + results.recordBytes(),
        fullness(ticketCount));
  }

  private double fullness(long ticketCount) {
    double commands = Math.max(tickets.open.bytes(), timers.pending.bytes());
    double fullness = commands / ExactlyOnceTable.MAX_DEFERRED_BYTES;
    fullness = Math.max(fullness, (double) ids.size() / ExactlyOnceTable.MAX_IDS);
    fullness = Math.max(fullness, (double) ticketCount / ExactlyOnceTable.MAX_TICKETS);
    fullness = Math.max(fullness, (double) timers.pending.size() / ExactlyOnceTable.MAX_TIMERS);
    return Math.max(fullness, (double) lanes.openCount() / ExactlyOnceTable.MAX_LANES);
  }

  Expiry expiry() {
    long records = Math.min(ids.leftMillis(clock), tickets.settled.leftMillis(clock));
    records = Math.min(records, sections.leftMillis(clock));
    Deferred ticket = tickets.open.first();
    return new Expiry(
        Math.min(records, lanes.leftMillis(clock)),
        ticket == null ? Expiry.NEVER : ticket.dueMillis() - lastEntryMillis);
  }

  /** Tells whether a request retries a known one, or cancels a pending timer. */
  boolean knows(ExactlyOnceEntry entry, Id owner) {
    long position = entry.position();
    if (entry instanceof Once e) {
      return ids.find(new Key(position, e.id()), owner, 0) != null;
    } else if (entry instanceof SetTimer e) {
      return ids.find(new Key(position, e.request()), owner, 0) != null;
    } else if (entry instanceof CancelTimer e) {
      return timers.isPending(e, owner)
          || ids.find(new Key(position, e.request()), owner, 0) != null;
    }
    return entry instanceof Prepare e && tickets.knows(new Key(position, e.ticket()));
  }

  /**
   * Moves the clock to an entry, and returns true if something may have expired.
   *
   * @param quietMillis the part of the gap before the entry that its leader has measured
   */
  boolean pass(long timestampMillis, long quietMillis) {
    long elapsed = timestampMillis - lastEntryMillis;
    lastEntryMillis = timestampMillis;
    if (elapsed <= 0) {
      return false;
    }
    long step = Math.min(elapsed, ExactlyOnceTable.MAX_STEP_MILLIS);
    clock += Math.max(step, Math.min(elapsed, quietMillis));
    lanes.expire(clock);
    ids.expire(clock);
    tickets.expire(clock, timestampMillis);
    return true;
  }

  <X extends Exception> Outcome decide(ExactlyOnceEntry entry, Step<X> step) throws X {
    if (entry instanceof Numbered e) {
      return lanes.apply(e, step);
    } else if (entry instanceof Once e) {
      return once(e, e.id(), e.fingerprint(), e.ttlMillis(), step);
    } else if (entry instanceof SetTimer e) {
      return once(e, e.request(), SET_FINGERPRINT, e.keepMillis(), step);
    } else if (entry instanceof CancelTimer e) {
      return once(e, e.request(), CANCEL_FINGERPRINT, e.keepMillis(), step);
    } else if (entry instanceof Fire e) {
      return timers.fire(e, step);
    } else if (entry instanceof Prepare e) {
      return tickets.prepare(e, step.entry);
    } else if (entry instanceof Decide e) {
      return tickets.decide(e, step);
    } else if (entry instanceof Open e) {
      return lanes.open(e, step);
    }
    lanes.remove(((Close) entry).lane());
    return Outcome.at(Kind.DONE, step.entry);
  }

  private <X extends Exception> Outcome once(
      ExactlyOnceEntry entry, Id id, long fingerprint, long keepMillis, Step<X> step) throws X {
    Key key = new Key(entry.position(), id);
    Outcome first = ids.find(key, step.owner, fingerprint);
    if (first != null) {
      if (step.renews && first.kind() != Kind.MISMATCH) {
        ids.renew(key, step.owner, clock + keepMillis);
        // A renewal without commands has no use for the result, which may be large.
        return entry.body().isEmpty() ? Outcome.at(Kind.DONE, step.entry) : first;
      }
      return first;
    }
    if (StoredIds.covers(entry) && step.idSlot >= Recorded.NO_ID) {
      Outcome recorded = step.apply();
      if (step.idSlot >= 0) {
        sections.keep(step.idSlot % IdSections.COUNT, clock, keepMillis);
      }
      return recorded;
    } else if (StoredIds.covers(entry) && step.idSlot == Step.BARE && !sections.isEmpty()) {
      return Outcome.of(Kind.EARLY); // Its leader has not looked at the rows, but will for a retry.
    }
    if (entry instanceof Once && entry.body().isEmpty()) {
      return Outcome.of(Kind.ABSENT);
    }
    Outcome outcome = hasRoomFor(entry, step.owner) ? execute(entry, step) : Outcome.of(Kind.FULL);
    if (outcome.kind() != Kind.FULL) {
      ids.keep(key, step.owner, fingerprint, clock + keepMillis, outcome);
    }
    return outcome;
  }

  /**
   * A pending timer can be cancelled beyond the bound, which adds one id for each timer at most. An
   * entry without an owner is decided as release 0.2.0 decides it.
   */
  private boolean hasRoomFor(ExactlyOnceEntry entry, Id owner) {
    return ids.size() < ExactlyOnceTable.MAX_IDS
        || (entry instanceof CancelTimer cancel
            && !owner.equals(Envelope.NO_OWNER)
            && timers.isPending(cancel, owner));
  }

  private <X extends Exception> Outcome execute(ExactlyOnceEntry entry, Step<X> step) throws X {
    if (entry instanceof SetTimer set) {
      return timers.set(set, step.owner, step.entry);
    }
    return entry instanceof CancelTimer cancel
        ? timers.cancel(cancel, step.owner, step.entry)
        : step.apply();
  }

  ExactlyOnceImage.Rows rows() {
    return new ExactlyOnceImage.Rows(
        lastEntryMillis,
        lanes.rows(clock),
        ids.rows(clock),
        tickets.open.rows(),
        tickets.settled.rows(clock),
        timers.pending.rows(),
        sections.rows(clock));
  }
}
