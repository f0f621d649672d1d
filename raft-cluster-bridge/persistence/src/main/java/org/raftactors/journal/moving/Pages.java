package org.raftactors.journal.moving;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import org.jspecify.annotations.Nullable;
import org.raftactors.journal.moving.Side.Event;

/** Reads the events of one entity in pages, and refuses numbers that do not rise. */
final class Pages {

  static final int EVENTS = 256;

  private final Side side;
  private final String id;
  private final long to;
  private final Queue<Event> unread = new ArrayDeque<>();
  private long from;

  /** Takes inclusive bounds. */
  Pages(Side side, String id, long from, long to) {
    this.side = side;
    this.id = id;
    this.from = from;
    this.to = to;
  }

  /** Gives the next page, which is empty at the end. */
  List<Event> nextPage() {
    // A short page is not the end, since pekko-persistence-jdbc may end a replay at a gap.
    List<Event> page = from > to ? List.of() : side.events(id, from, to, EVENTS);
    long previous = from - 1;
    for (Event event : page) {
      if (event.number() <= previous) {
        throw new Conflict(
            ("%s has event %d after event %d, so two writers have left two histories. Delete the"
                    + " events of one writer there")
                .formatted(side, event.number(), previous));
      }
      previous = event.number();
    }
    if (page.size() >= EVENTS) {
      // The last number is read again, since the limit may have cut off a second event with it.
      from = previous;
      return page.subList(0, page.size() - 1);
    }
    from = page.isEmpty() ? to + 1 : previous + 1;
    return page;
  }

  /** Gives the next event, or null at the end. */
  @Nullable Event nextEvent() {
    if (unread.isEmpty()) {
      unread.addAll(nextPage());
    }
    return unread.poll();
  }
}
