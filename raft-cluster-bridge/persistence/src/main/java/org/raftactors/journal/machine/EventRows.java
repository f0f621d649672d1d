package org.raftactors.journal.machine;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.raftactors.Codec;
import org.raftactors.state.Rows;

/** Appends, deletes and replays the events of an entity. */
final class EventRows {

  private static final int DELETIONS_IN_A_COMMAND = 1000;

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

  static Answer delete(Command.DeleteEvents deletion, Rows rows) {
    String id = deletion.id();
    Head head = head(id, rows);
    long to = Math.min(deletion.to(), head.highest);
    if (to <= head.deletedTo) {
      return Answer.Plain.DONE;
    }
    List<Long> deleted = new ArrayList<>();
    rows.scan(
        Names.events(id, head.deletedTo + 1, to),
        row -> {
          Stored event = row.value(Stored.CODEC);
          rows.delete(row.nameBytes());
          IndexRows.remove(rows, Index.EVENTS_BY_TYPE, Index.EVENTS_BY_TAG, event);
          deleted.add(event.number());
          return deleted.size() < DELETIONS_IN_A_COMMAND;
        });
    long reached = deleted.size() < DELETIONS_IN_A_COMMAND ? to : deleted.get(deleted.size() - 1);
    rows.put(Names.head(id), Head.CODEC, new Head(head.highest, reached));
    return reached == to ? Answer.Plain.DONE : Answer.Plain.MORE;
  }

  static Answer replay(Query.Replay replay, Rows rows) {
    String id = replay.id();
    Head head = head(id, rows);
    long from = Math.max(replay.from(), head.deletedTo + 1);
    long to = Math.min(replay.to(), head.highest);
    Portion page = new Portion(replay.limit());
    if (from <= to && !page.isFull()) {
      rows.scan(Names.events(id, from, to), row -> page.add(row.value(Stored.CODEC)));
    }
    List<Stored> events = page.changes();
    long next = events.isEmpty() ? from : events.get(events.size() - 1).number() + 1;
    boolean beginsAtDeleted = head.deletedTo > 0 && replay.from() <= head.deletedTo;
    return new Answer.Events(
        head.highest,
        head.deletedTo,
        beginsAtDeleted ? SnapshotRows.newestNumber(id, rows) : 0,
        events,
        page.isFull() && next <= to);
  }

  private static Head head(String id, Rows rows) {
    return rows.get(Names.head(id), Head.CODEC).orElse(new Head(0, 0));
  }
}
