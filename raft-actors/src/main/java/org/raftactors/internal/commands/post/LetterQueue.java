package org.raftactors.internal.commands.post;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.raftactors.internal.core.post.Letter;
import org.raftactors.internal.support.memory.HeapShare;

/** A queue of a {@link Relay}, whose weight counts towards the bound of the node. */
final class LetterQueue {

  private final HeapShare held;
  final ArrayDeque<Letter> letters = new ArrayDeque<>();
  long weight;

  LetterQueue(HeapShare held) {
    this.held = held;
  }

  void add(Letter letter) {
    letters.add(letter);
    weigh(letter.weight());
  }

  /** Returns the letters for one entry, which is at least one letter unless there is none. */
  List<Letter> first(int limit, long heaviestEntry) {
    List<Letter> first = new ArrayList<>();
    long sum = 0;
    for (Letter letter : letters) {
      sum += letter.weight();
      if (first.size() == limit || (sum > heaviestEntry && !first.isEmpty())) {
        break;
      }
      first.add(letter);
    }
    return first;
  }

  void remove(int count) {
    for (int i = 0; i < count; i++) {
      weigh(-letters.remove().weight());
    }
  }

  void removeIf(Predicate<Letter> unwanted) {
    weigh(-letters.stream().filter(unwanted).mapToLong(Letter::weight).sum());
    letters.removeIf(unwanted);
  }

  void clear() {
    remove(letters.size());
  }

  private void weigh(long more) {
    weight += more;
    held.add(more);
  }
}
