package org.raftactors.journal.internal.moving;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.Objects;
import java.util.Set;
import org.raftactors.journal.internal.moving.Side.Event;

/**
 * Notes which events a recovery gets. The comparison of the pages covers their contents, but only a
 * replay without a limit shows that the pages are what an entity sees.
 *
 * <p>With its default settings, Pekko's replay filter hides two kinds of events: those of a writer
 * that another writer has replaced, and recent events whose numbers a new writer uses again. Such
 * events do not count here. Only they take space that grows with the replay.
 */
final class Recovered {

  /** Identifies an event in a journal without a fence. */
  record Written(long number, String writer) {
    static Written of(Event event) {
      return new Written(
          event.number(), Objects.requireNonNullElse(event.stored().writerUuid(), ""));
    }
  }

  /** The filter remembers ten earlier writers. */
  private static final int WRITERS = 11;

  /** The filter holds back 100 events, including the newest event. */
  private static final int RECENT_EVENTS = 99;

  private final Deque<String> writers = new ArrayDeque<>();
  private final Deque<Written> recent = new ArrayDeque<>();
  private final Set<Written> hidden = new LinkedHashSet<>();
  private long count;
  private long first;
  private long last;
  private long hashOfNumbers;

  /** Notes the next event. Its writer is empty if the journal has a fence, or does not tell. */
  void add(long number, String writer) {
    first = first == 0 ? number : first;
    Written event = new Written(number, writer);
    if (recent.size() > RECENT_EVENTS) {
      recent.remove();
    }
    if (!writer.isEmpty() && !writer.equals(writers.peekLast())) {
      if (writers.contains(writer)) {
        hidden.add(event);
        return;
      }
      replaceWriter(event);
    }
    recent.add(event);
    last = number;
    count++;
    hashOfNumbers += hashOf(number);
  }

  private void replaceWriter(Written next) {
    writers.add(next.writer());
    if (writers.size() > WRITERS) {
      writers.remove();
    }
    for (Written earlier : recent) {
      if (earlier.number() >= next.number()) {
        hidden.add(earlier);
        count--;
        hashOfNumbers -= hashOf(earlier.number());
      }
    }
    recent.removeIf(hidden::contains);
  }

  private static long hashOf(long number) {
    return Long.rotateLeft(number * 0x9e37_79b9_7f4a_7c15L, 31) * 0x9e37_79b9_7f4a_7c15L;
  }

  /** Gives the number of the first event that the journal has replayed, or zero. */
  long first() {
    return first;
  }

  /** Gives the events that the replay filter hides. */
  Set<Written> hidden() {
    return hidden;
  }

  boolean isSameAs(Recovered other) {
    return count == other.count && hashOfNumbers == other.hashOfNumbers;
  }

  @Override
  public String toString() {
    return count == 0 ? "no event" : "%d events from %d to %d".formatted(count, first, last);
  }
}
