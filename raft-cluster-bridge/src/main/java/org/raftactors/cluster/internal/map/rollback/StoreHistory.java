package org.raftactors.cluster.internal.map.rollback;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The last starts of a store, which tell whether it still holds what it once held. An older copy
 * lacks the later starts, and one that went on by itself has other ones in their places, however
 * far it has come since.
 *
 * @param starts in order, their numbers without gaps
 */
record StoreHistory(List<StoreStart> starts) {

  /**
   * Starts that are kept, each about 30 bytes. Of a known start that is not among them, only the
   * batch can be compared. So it takes a node that is started every ten seconds for a day while
   * another one is away.
   */
  static final int KEPT = 10_000;

  /** Starts that are told in each hello. */
  private static final int TOLD = 16;

  StoreHistory {
    starts = List.copyOf(starts);
  }

  /** With one more start. */
  StoreHistory startedBy(long run, long batch) {
    List<StoreStart> more = new ArrayList<>(starts);
    long number = starts.isEmpty() ? 1 : last().number() + 1;
    more.add(new StoreStart(number, run, batch));
    return new StoreHistory(more.subList(Math.max(0, more.size() - KEPT), more.size()));
  }

  /** The last starts, for a hello. */
  List<StoreStart> told() {
    return starts.subList(Math.max(0, starts.size() - TOLD), starts.size());
  }

  /** True unless a start is so early that these, the last ones, say nothing of it. */
  boolean reachesBackTo(StoreMark known) {
    return starts.isEmpty() || starts.get(0).number() <= known.start();
  }

  /** Position that the store has reached; empty if it has had no start. */
  Optional<StoreMark> mark(long batch) {
    return starts.isEmpty()
        ? Optional.empty()
        : Optional.of(new StoreMark(last().number(), last().run(), batch));
  }

  /**
   * Tells whether a store holds what was once there.
   *
   * @param known mark that the store had reached once
   * @param batch the last batch that is synced now
   */
  boolean holds(StoreMark known, long batch) {
    if (starts.isEmpty()) {
      return false;
    }
    long place = known.start() - starts.get(0).number();
    if (place < 0) {
      return known.batch() <= starts.get(0).batch();
    }
    if (place >= starts.size() || starts.get((int) place).run() != known.run()) {
      return false;
    }
    boolean isLast = place == starts.size() - 1;
    return known.batch() <= (isLast ? batch : starts.get((int) place + 1).batch());
  }

  /** Tells whether a run has made the last start. */
  boolean isLast(long run) {
    return !starts.isEmpty() && last().run() == run;
  }

  private StoreStart last() {
    return starts.get(starts.size() - 1);
  }
}
