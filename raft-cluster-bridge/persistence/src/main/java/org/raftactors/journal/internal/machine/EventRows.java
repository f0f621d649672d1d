package org.raftactors.journal.internal.machine;

import java.util.List;
import java.util.Optional;
import org.raftactors.Codec;
import org.raftactors.internal.core.step.StepBound;
import org.raftactors.state.Rows;

/** Appends, deletes and replays the events of an entity. */
final class EventRows {

  // A sweep reads each event to learn its tags. This bound decides how commands are applied.
  private static final StepBound BYTES_IN_A_SWEEP = new StepBound("bytes in a sweep", 4 << 20, 1);

  private static final int BYTES_WITH_A_SNAPSHOT = 64 << 10;

  private record Head(long highest, long deletedTo) {
    static final Codec<Head> CODEC =
        In.codec(
            "the head of an entity",
            (head, out) -> out.number(head.highest).number(head.deletedTo),
            in -> new Head(in.number(), in.number()));
  }

  private EventRows() {}

  static Optional<Stored> get(String id, long sequenceNr, Rows rows) {
    return rows.get(Names.event(id, sequenceNr), Stored.CODEC);
  }

  static Answer append(Command.Append append, Rows rows, Stamper stamper) {
    String id = append.id();
    Head head = head(id, rows);
    if (head.highest != append.after()) {
      boolean isRetry =
          get(id, append.last(), rows)
              .filter(e -> e.writeId().equals(append.writeId()))
              .isPresent();
      return isRetry ? Answer.Plain.DONE : new Answer.Fenced(head.highest);
    }
    if (append.last() == head.highest) {
      return Answer.Plain.DONE;
    }
    if (head.highest == 0) {
      IndexRows.add(rows, Index.EVENT_IDS, "", id, 0, stamper.next());
    }
    long number = append.first();
    for (Change change : append.events()) {
      long stamp = stamper.next();
      Stored event = new Stored(id, number, stamp, append.writeId(), false, stamper.timed(change));
      rows.put(Names.event(id, number++), Stored.CODEC, event);
      IndexRows.add(rows, Index.EVENTS_BY_TYPE, Index.EVENTS_BY_TAG, event);
    }
    stamper.finish();
    long deletedTo = head.deletedTo == head.highest ? append.first() - 1 : head.deletedTo;
    rows.put(Names.head(id), Head.CODEC, new Head(append.last(), deletedTo));
    return Answer.Plain.DONE;
  }

  static Answer replace(Command.ReplaceEvent repair, Rows rows) {
    String id = repair.id();
    Stored old = get(id, repair.number(), rows).orElse(null);
    if (old == null || old.number() <= head(id, rows).deletedTo) {
      return Answer.Plain.MISSING;
    } else if (!old.change().digest().equals(repair.replaces())) {
      return old.change().body().equals(repair.body()) ? Answer.Plain.DONE : Answer.Plain.MISSING;
    }
    Change change = new Change(old.change().millis(), old.change().tags(), repair.body());
    Stored event = new Stored(id, old.number(), old.stamp(), old.writeId(), false, change);
    rows.put(Names.event(id, old.number()), Stored.CODEC, event);
    return Answer.Plain.DONE;
  }

  static Answer delete(Command.DeleteEvents deletion, Rows rows) {
    String id = deletion.id();
    Head head = head(id, rows);
    long to = Math.min(deletion.to(), head.highest);
    if (to <= head.deletedTo) {
      return Answer.Plain.DONE;
    }
    long reached =
        remove(id, head.deletedTo + 1, to, Command.DeleteEvents.MOST.get(), Long.MAX_VALUE, rows);
    rows.put(Names.head(id), Head.CODEC, new Head(head.highest, reached));
    return reached == to ? Answer.Plain.DONE : Answer.Plain.MORE;
  }

  static Answer hide(Command.HideEvents deletion, Rows rows) {
    String id = deletion.id();
    Head head = head(id, rows);
    long to = Math.min(deletion.to(), head.highest);
    if (to > head.deletedTo) {
      Hidden hidden = Hidden.of(id, rows);
      long first = hidden.hasEvents() ? hidden.firstEvent() : head.deletedTo + 1;
      hidden.withEvents(first, to).store(rows);
      rows.put(Names.head(id), Head.CODEC, new Head(head.highest, to));
    }
    return Answer.Plain.DONE;
  }

  /** Skips one number, hides all events, and gives that number. */
  static long erase(String id, Rows rows, Stamper stamper) {
    Head head = head(id, rows);
    if (head.highest == 0) {
      IndexRows.add(rows, Index.EVENT_IDS, "", id, 0, stamper.next());
      stamper.finish();
    }
    long skipped = head.highest + 1;
    rows.put(Names.head(id), Head.CODEC, new Head(skipped, head.deletedTo));
    hide(new Command.HideEvents(id, skipped), rows);
    return skipped;
  }

  static long highest(String id, Rows rows) {
    return head(id, rows).highest;
  }

  static long deletedTo(String id, Rows rows) {
    return head(id, rows).deletedTo;
  }

  /** Removes the first hidden events, and gives what is left. */
  static Hidden sweep(Hidden hidden, int limit, Rows rows) {
    long last = hidden.lastEvent();
    long reached =
        remove(hidden.id(), hidden.firstEvent(), last, limit, BYTES_IN_A_SWEEP.get(), rows);
    return reached == last ? hidden.withEvents(0, 0) : hidden.withEvents(reached + 1, last);
  }

  /** Removes the first events of a range, and gives the number up to which none is left. */
  private static long remove(String id, long from, long to, int limit, long maxBytes, Rows rows) {
    var step =
        new Object() {
          int events;
          long bytes;
          long reached = to;
        };
    rows.scan(
        Names.events(id, from, to),
        row -> {
          Stored event = row.value(Stored.CODEC);
          step.bytes += row.valueSize();
          rows.delete(row.nameBytes());
          IndexRows.remove(rows, Index.EVENTS_BY_TYPE, Index.EVENTS_BY_TAG, event);
          if (++step.events < limit && step.bytes < maxBytes) {
            return true;
          }
          step.reached = event.number();
          return false;
        });
    return step.reached;
  }

  static Answer replay(Query.Replay replay, Rows rows) {
    return replay(replay, new Portion(replay.limit()), rows);
  }

  /** Adds the later events to a snapshot if they are few, since many answers may wait at once. */
  static Answer addTo(Answer.Snapshots found, String id, Rows rows) {
    if (found.snapshots().stream().anyMatch(snapshot -> snapshot.parts() > 1)) {
      return found;
    }
    var all = new Query.Replay(id, found.nextEvent(), Long.MAX_VALUE, Integer.MAX_VALUE);
    Portion page = new Portion(all.limit(), BYTES_WITH_A_SNAPSHOT);
    Answer.Events events = replay(all, page, rows);
    return page.isFull() ? found : new Answer.Recovery(found, events);
  }

  private static Answer.Events replay(Query.Replay replay, Portion page, Rows rows) {
    String id = replay.id();
    Head head = head(id, rows);
    long from = Math.max(replay.from(), head.deletedTo + 1);
    long to = Math.min(replay.to(), head.highest);
    if (from <= to && !page.isFull()) {
      rows.scan(Names.events(id, from, to), row -> page.add(row.value(Stored.CODEC)));
    }
    List<Stored> events = page.changes();
    long next = events.isEmpty() ? from : events.get(events.size() - 1).number() + 1;
    boolean beginsAtDeleted = head.deletedTo > 0 && replay.from() <= head.deletedTo;
    return new Answer.Events(
        head.highest,
        head.deletedTo,
        beginsAtDeleted ? newestSnapshot(replay, rows) : 0,
        events,
        page.isFull() && next <= to);
  }

  // A recovery that has loaded a snapshot before an erasure must fail. Otherwise it would keep the
  // erased state, and pass the fence.
  private static long newestSnapshot(Query.Replay replay, Rows rows) {
    long erasedTo = replay.from() > 1 ? Erasure.of(replay.id(), rows).highest() : 0;
    return Math.max(erasedTo, SnapshotRows.newestNumber(replay.id(), rows));
  }

  private static Head head(String id, Rows rows) {
    return rows.get(Names.head(id), Head.CODEC).orElse(new Head(0, 0));
  }
}
