package org.raftactors.core.hosted;

import java.util.ArrayList;
import java.util.List;
import org.raftactors.core.hosted.HostedEntry.CancelTimer;
import org.raftactors.core.hosted.HostedEntry.Fire;
import org.raftactors.core.hosted.HostedEntry.SetTimer;
import org.raftactors.core.hosted.Outcome.Kind;
import org.raftactors.core.log.LogEntry;

/** The pending timers of a table. They go by the time of the log. */
final class Timers {
  final Schedule pending = new Schedule();

  Outcome set(SetTimer entry, LogEntry at) {
    Key key = new Key(entry.position(), entry.timer());
    long due = Math.max(entry.atMillis(), at.timestampMillis() + entry.delayMillis());
    Deferred timer = new Deferred(key, due, at.index(), 0, BodyFormat.pack(entry.body()));
    if (!pending.hasRoomFor(timer, HostedTable.MAX_TIMERS)) {
      return Outcome.of(Kind.FULL);
    }
    pending.put(timer);
    return Outcome.at(Kind.DONE, at);
  }

  Outcome cancel(CancelTimer entry, LogEntry at) {
    boolean wasPending = pending.remove(new Key(entry.position(), entry.timer()));
    return Outcome.at(wasPending ? Kind.DONE : Kind.ABSENT, at);
  }

  <X extends Exception> Outcome fire(Fire entry, Step<X> step) throws X {
    Deferred timer = pending.get(new Key(entry.position(), entry.timer()));
    if (timer == null || timer.index() != entry.setIndex() || !entry.body().equals(timer.body())) {
      return Outcome.of(Kind.ABSENT);
    }
    if (step.entry.timestampMillis() < timer.dueMillis()) {
      return Outcome.of(Kind.EARLY);
    }
    Outcome outcome = step.apply();
    pending.remove(timer.key());
    return outcome;
  }

  List<Fire> due(long logMillis, int maxCount, long maxBytes) {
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
