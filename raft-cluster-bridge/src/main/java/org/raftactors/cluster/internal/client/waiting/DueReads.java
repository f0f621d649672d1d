package org.raftactors.cluster.internal.client.waiting;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;

/**
 * The reads that wait for their turn. The turns go alternately to the oldest read, and to the read
 * with the nearest deadline. So a short wait does not expire behind thousands of long waits, and
 * each read gets its turn. Only tasks of the {@link WaitingReads} use this.
 */
final class DueReads {

  private record Turn(long endsAt, long number, SharedRead read) {}

  private final Map<SharedRead, Turn> byAge = new LinkedHashMap<>();
  private final NavigableSet<Turn> byDeadline = new TreeSet<>(DueReads::compare);
  private long added;
  private boolean isTurnOfOldest;

  private static int compare(Turn one, Turn other) {
    return one.endsAt != other.endsAt
        ? Long.signum(one.endsAt - other.endsAt)
        : Long.compare(one.number, other.number);
  }

  boolean isEmpty() {
    return byAge.isEmpty();
  }

  /** A read that is already due keeps its age, and the nearer of both deadlines. */
  void add(SharedRead read) {
    Turn earlier = byAge.get(read);
    if (earlier != null) {
      if (earlier.endsAt - read.endsAt <= 0) {
        return;
      }
      byDeadline.remove(earlier);
    }
    Turn turn = new Turn(read.endsAt, added++, read);
    byAge.put(read, turn);
    byDeadline.add(turn);
  }

  void remove(SharedRead read) {
    Turn turn = byAge.remove(read);
    if (turn != null) {
      byDeadline.remove(turn);
    }
  }

  /** Removes the read whose turn it is. There must be one. */
  SharedRead take() {
    isTurnOfOldest = !isTurnOfOldest;
    SharedRead read = isTurnOfOldest ? byAge.keySet().iterator().next() : byDeadline.first().read;
    remove(read);
    return read;
  }
}
