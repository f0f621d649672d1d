package org.raftactors.journal.moving;

import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Notes which events a recovery gets, in constant space. The comparison of the pages covers their
 * contents, but only a replay without a limit shows that the pages are what an entity sees.
 */
final class Recovered {

  /** Pekko's replay filter remembers ten earlier writers by default. */
  private static final int WRITERS = 11;

  private final Deque<String> writers = new ArrayDeque<>();
  private long count;
  private long first;
  private long last;
  private long hashOfNumbers;
  private long firstStale;

  /** Notes the next event. Its writer is empty if the journal has a fence, or does not tell. */
  void add(long number, String writer) {
    first = count++ == 0 ? number : first;
    last = number;
    hashOfNumbers = (hashOfNumbers + number) * 0x9e37_79b9_7f4a_7c15L;
    if (writer.isEmpty() || writer.equals(writers.peekLast())) {
      return;
    }
    if (!writers.contains(writer)) {
      writers.add(writer);
    } else if (firstStale == 0) {
      firstStale = number;
    }
    if (writers.size() > WRITERS) {
      writers.remove();
    }
  }

  /** Gives the number of the first event, or zero. */
  long first() {
    return first;
  }

  /** Gives the number of the first event whose writer a later writer had replaced, or zero. */
  long firstStale() {
    return firstStale;
  }

  boolean isSameAs(Recovered other) {
    return count == other.count && hashOfNumbers == other.hashOfNumbers;
  }

  @Override
  public String toString() {
    return count == 0 ? "no event" : "%d events from %d to %d".formatted(count, first, last);
  }
}
