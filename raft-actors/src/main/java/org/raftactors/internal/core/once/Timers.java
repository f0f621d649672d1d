package org.raftactors.internal.core.once;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.raftactors.internal.core.log.LogEntry;
import org.raftactors.internal.core.once.ExactlyOnceEntry.CancelTimer;
import org.raftactors.internal.core.once.ExactlyOnceEntry.Fire;
import org.raftactors.internal.core.once.ExactlyOnceEntry.SetTimer;
import org.raftactors.internal.core.once.Outcome.Kind;

/** The pending timers of a table. They go by the time of the log. */
final class Timers {
  /** Longest time for which a timer stays aside. A codec may have failed only for a moment. */
  private static final long ASIDE_MILLIS = 60_000;

  final Schedule pending = new Schedule();

  /** Time of the log at which the timers that were set aside are due again. Not replicated. */
  private long asideUntil;

  Outcome set(SetTimer entry, Id owner, LogEntry at) {
    Key key = new Key(entry.position(), entry.timer());
    long due = Math.max(entry.atMillis(), at.timestampMillis() + entry.delayMillis());
    Deferred timer = new Deferred(key, owner, due, at.index(), 0, BodyFormat.pack(entry.body()));
    if (!pending.hasRoomFor(timer, ExactlyOnceTable.MAX_TIMERS)) {
      return Outcome.of(Kind.FULL);
    }
    remove(key, owner);
    pending.put(timer);
    return Outcome.at(Kind.DONE, at);
  }

  Outcome cancel(CancelTimer entry, Id owner, LogEntry at) {
    boolean wasPending = remove(new Key(entry.position(), entry.timer()), owner);
    return Outcome.at(wasPending ? Kind.DONE : Kind.ABSENT, at);
  }

  /** Tells whether the request would cancel a timer. */
  boolean isPending(CancelTimer entry, Id owner) {
    return pending.find(new Key(entry.position(), entry.timer()), owner) != null;
  }

  private boolean remove(Key key, Id owner) {
    Deferred timer = pending.find(key, owner);
    if (timer != null) {
      pending.remove(timer);
    }
    return timer != null;
  }

  /** The entry names no owner. The index that set a timer tells it from those of other keys. */
  @Nullable Deferred firedBy(Fire entry) {
    Deferred earliest = null;
    for (Deferred timer : pending.findAll(new Key(entry.position(), entry.timer()))) {
      boolean other = timer.index() != entry.setIndex() || !entry.body().equals(timer.body());
      if (!other && (earliest == null || timer.dueMillis() < earliest.dueMillis())) {
        earliest = timer;
      }
    }
    return earliest;
  }

  <X extends Exception> Outcome fire(Fire entry, Step<X> step) throws X {
    Deferred timer = firedBy(entry);
    if (timer == null) {
      return Outcome.of(Kind.ABSENT);
    }
    if (step.entry.timestampMillis() < timer.dueMillis()) {
      return Outcome.of(Kind.EARLY);
    }
    Outcome outcome = step.apply();
    pending.remove(timer);
    return outcome;
  }

  void setAside(Fire entry) {
    for (Deferred timer : pending.findAll(new Key(entry.position(), entry.timer()))) {
      if (entry.body().equals(timer.body())) {
        pending.setAside(timer);
      }
    }
  }

  long nextDueMillis() {
    Deferred first = pending.first();
    return Math.min(
        first == null ? Long.MAX_VALUE : first.dueMillis(),
        pending.sizeAside() == 0 ? Long.MAX_VALUE : asideUntil);
  }

  List<Fire> due(long logMillis, int maxCount, long maxBytes) {
    if (logMillis >= asideUntil) {
      pending.takeBack();
      asideUntil = logMillis + ASIDE_MILLIS;
    }
    List<Fire> due = new ArrayList<>();
    long bytes = 0;
    for (Deferred timer : pending.inOrder()) {
      bytes += timer.packed().length;
      if (timer.dueMillis() > logMillis
          || due.size() >= maxCount
          || (bytes > maxBytes && !due.isEmpty())) {
        break;
      }
      due.add(new Fire(timer.key().position(), timer.key().id(), timer.index(), timer.body()));
    }
    return due;
  }
}
