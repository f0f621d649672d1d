package org.raftactors.internal.core.once;

import java.util.Comparator;

/**
 * An id at the position of its key: it does not matter which keys share a partition. Two keys can
 * have the same position, so request ids and timers also have an {@linkplain OwnedRows owner}.
 */
record Key(long position, long high, long low) implements Comparable<Key> {
  private static final Comparator<Key> ORDER =
      Comparator.comparingLong(Key::position)
          .thenComparingLong(Key::high)
          .thenComparingLong(Key::low);

  Key(long position, Id id) {
    this(position, id.high(), id.low());
  }

  Id id() {
    return new Id(high, low);
  }

  @Override
  public int compareTo(Key other) {
    return ORDER.compare(this, other);
  }
}
