package org.raftactors.state.internal.rows;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.raftactors.internal.core.post.Letter;

/**
 * Sums up the counted letters of each pair in which many wait, so that a stall need not read them.
 * A sum leaves out fewer than twice {@link #SPACING} first letters of its pair, and a pair without
 * a sum has no more than that. Only if several thousand pairs are long at once do the further pairs
 * get no sum. Belongs to a {@link BacklogCounter}; nothing is durable.
 */
final class LongPairs {

  /** Only one of so many letters costs a read, which tells whether its pair is long. */
  private static final int SPACING = 32;

  private static final long HEAVIEST_KEYS = 1 << 20;

  /** The weight of a pair's letters that follow the letter with the number {@code after}. */
  record Tail(long after, long weight) {}

  private final Map<List<String>, Tail> tails = new HashMap<>(0);
  private long weightOfKeys;

  /** Tells whether a letter should begin a sum, unless its pair has one. */
  static boolean showsLongPair(LetterRows rows, Letter letter) {
    return letter.number() % SPACING == 0
        && letter.number() > SPACING
        && rows.get(Section.WAITING, numbered(letter, letter.number() - SPACING)) != null;
  }

  /** Returns a stand-in by which the letter of a pair with some number can be read. */
  static Letter numbered(Letter pair, long number) {
    return new Letter(pair.from(), pair.to(), number, 0, 0, 0);
  }

  @Nullable Tail tailOf(Letter pair) {
    return tails.isEmpty() ? null : tails.get(pair.pair());
  }

  /** Takes the letters of a pair in their order. */
  void add(Letter mark, long weight, boolean showsLongPair) {
    Tail tail = tailOf(mark);
    if (tail != null) {
      tails.put(mark.pair(), new Tail(tail.after, tail.weight + weight));
    } else if (showsLongPair && weightOfKeys < HEAVIEST_KEYS) {
      tails.put(mark.pair(), new Tail(mark.number() - 1, weight));
      weightOfKeys += mark.none().weight();
    }
  }

  void remove(Letter letter) {
    Tail tail = tailOf(letter);
    if (tail == null || letter.number() <= tail.after) {
      return;
    }
    if (tail.weight > letter.weight()) {
      tails.put(letter.pair(), new Tail(tail.after, tail.weight - letter.weight()));
    } else {
      tails.remove(letter.pair());
      weightOfKeys -= letter.none().weight();
    }
  }
}
