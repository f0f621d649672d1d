package org.raftactors.state.internal.rows;

import static org.raftactors.state.internal.rows.Section.SENT;
import static org.raftactors.state.internal.rows.Section.STALLED;
import static org.raftactors.state.internal.rows.Section.WAITING;

import org.jspecify.annotations.Nullable;
import org.raftactors.internal.core.post.Letter;

/**
 * Builds a {@link BacklogCount} from the rows in short steps, and keeps it right while they change.
 * It counts the stalls first, and then the letters. A change counts only if the steps have passed
 * its row, because a later step sees all other changes. Belongs to the {@link RowsPost}; nothing is
 * durable.
 */
final class BacklogCounter {

  /** A letter that is yet to be counted. */
  record Addition(BacklogCount.Item item, Letter mark, boolean showsLongPair) {
    static Addition of(LetterRows rows, Letter letter, BacklogCount.Item item) {
      return new Addition(item, letter.mark(), LongPairs.showsLongPair(rows, letter));
    }
  }

  final BacklogCount sums = new BacklogCount();
  private final LongPairs longPairs = new LongPairs();

  /** The section in which the next step goes on; null once all rows are counted. */
  private @Nullable Section section;

  private @Nullable Letter last;
  private long workLeft;

  /** Makes a counter. A state that has never had marks needs no step. */
  BacklogCounter(boolean used) {
    sums.used = used;
    section = used ? STALLED : null;
  }

  boolean isComplete() {
    return section == null;
  }

  /** Counts about so many further rows. No entry may be open that has sent a letter. */
  void step(LetterRows rows, long mostRows) {
    workLeft = mostRows;
    while (section != null && workLeft > 0) {
      rows.visit(section, last, row -> count(rows, row));
      if (workLeft > 0) {
        section = section == STALLED ? WAITING : null;
        last = null;
      }
    }
  }

  private boolean count(LetterRows rows, Letter row) {
    if (section == STALLED) {
      sums.stalledPairs++;
    } else {
      add(Addition.of(rows, row, itemOf(rows, row)));
    }
    last = row.mark();
    workLeft -= 1 + row.body().length / 1024;
    return workLeft > 0;
  }

  /** Tells whether the steps have passed the place of a row. */
  boolean covers(LetterRows rows, Section of, Letter row) {
    if (section != of) {
      return section != STALLED;
    }
    return last != null && !rows.isBefore(of, last, row);
  }

  /** Is false only if no pair is stalled, which spares reads. */
  boolean mayHaveStalls() {
    return section == STALLED || sums.stalledPairs > 0;
  }

  @Nullable Letter stallOf(LetterRows rows, Letter pair) {
    return mayHaveStalls() ? rows.get(STALLED, pair) : null;
  }

  /**
   * Tells whether the letter of a mark waits. No read is needed if all waiting letters are later.
   * No entry may be open that has sent a letter.
   */
  boolean waits(LetterRows rows, Letter mark) {
    boolean isEarlierThanAll = isComplete() && mark.sentAt() < sums.backlog().oldestMillis();
    return !isEarlierThanAll && rows.get(WAITING, mark) != null;
  }

  /** Returns the letter that waits before a removed one. Mostly no read is needed to find none. */
  @Nullable Letter waitingBefore(LetterRows rows, Letter removed) {
    boolean isAlone =
        removed.number() == 1 || (isComplete() && !sums.mayHaveTargetOf(itemOf(rows, removed)));
    return isAlone ? null : rows.get(WAITING, removed.before());
  }

  BacklogCount.Item itemOf(LetterRows rows, Letter letter) {
    return BacklogCount.Item.of(letter, rows.call().keySpace, stallOf(rows, letter) != null);
  }

  void add(Addition letter) {
    sums.add(letter.item);
    longPairs.add(letter.mark, letter.item.weight(), letter.showsLongPair);
  }

  void remove(LetterRows rows, Letter letter) {
    if (covers(rows, WAITING, letter)) {
      sums.remove(itemOf(rows, letter));
      longPairs.remove(letter);
    }
  }

  /** Counts a pair and its letters as stalled or not. Call it before the stall is written. */
  void changeStall(LetterRows rows, Letter pair, boolean stalled) {
    if (stalled == (rows.get(STALLED, pair) != null)) {
      return;
    } else if (covers(rows, STALLED, pair)) {
      sums.stalledPairs += stalled ? 1 : -1;
    }
    long weight = countedWeightOf(rows, pair);
    if (weight > 0) {
      sums.stallChanged(BacklogCount.Item.of(pair, rows.call().keySpace, stalled), weight);
    }
  }

  private long countedWeightOf(LetterRows rows, Letter pair) {
    LongPairs.Tail tail = longPairs.tailOf(pair);
    long weight = tail == null ? 0 : tail.weight();
    Letter end = tail == null ? lastCounted(rows, pair) : LongPairs.numbered(pair, tail.after());
    Letter letter = rows.get(WAITING, end);
    for (; letter != null; letter = rows.get(WAITING, letter.before())) {
      weight += letter.weight();
    }
    return weight;
  }

  private Letter lastCounted(LetterRows rows, Letter pair) {
    Letter sent = rows.mark(SENT, pair);
    if (covers(rows, WAITING, sent)) {
      return sent;
    }
    return section == WAITING && last != null && last.pair().equals(pair.pair())
        ? last
        : pair.none();
  }
}
