package org.raftactors.journal.internal.moving;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.raftactors.internal.core.step.StepBound;
import org.raftactors.journal.internal.moving.Side.Event;

/** Reads the events of one entity in pages, and refuses numbers that do not rise. */
final class Pages {

  static final int EVENTS = 256;

  private static final StepBound PAGE = new StepBound("events in a page of an import", EVENTS, 4);

  private final Side side;
  private final String id;
  private final long to;
  private final Predicate<Event> isWanted;
  private final Queue<Event> unread = new ArrayDeque<>();
  private long from;

  /** Takes inclusive bounds. */
  Pages(Side side, String id, long from, long to, Predicate<Event> isWanted) {
    this.isWanted = isWanted;
    this.side = side;
    this.id = id;
    this.from = from;
    this.to = to;
  }

  /** Gives the next page, which is empty at the end. */
  List<Event> nextPage() {
    List<Event> page = List.of();
    // A short page is not the end, since pekko-persistence-jdbc may end a replay at a gap.
    while (page.isEmpty() && from <= to) {
      List<Event> read = side.events(id, from, to, PAGE.get());
      requireRising(read.stream().filter(isWanted).toList());
      long last = read.stream().mapToLong(Event::number).max().orElse(to);
      // The last number is read again, since the limit may have cut off a second event with it.
      from = read.size() >= PAGE.get() && last > from ? last : last + 1;
      page = read.stream().filter(event -> event.number() < from).filter(isWanted).toList();
    }
    return page;
  }

  private void requireRising(List<Event> page) {
    long previous = from - 1;
    for (Event event : page) {
      if (event.number() <= previous) {
        throw new Conflict(
            "%s has event %d after event %d, but the numbers of a history must rise. %s"
                .formatted(side, event.number(), previous, EntityMove.SKIP_THEM));
      }
      previous = event.number();
    }
  }

  /** Gives the next event, or null at the end. */
  @Nullable Event nextEvent() {
    if (unread.isEmpty()) {
      unread.addAll(nextPage());
    }
    return unread.poll();
  }
}
