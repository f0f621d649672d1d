package org.raftactors.journal.internal.reading;

import java.util.BitSet;
import org.jspecify.annotations.Nullable;
import org.raftactors.journal.internal.machine.Answer;
import org.raftactors.journal.internal.machine.Query;
import org.raftactors.journal.internal.machine.Stamps;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fails a query that would continue after a change which a restore or a recovery has undone.
 *
 * <p>It misses an undone offset if the new cluster's clocks begin before that offset. After an
 * uneven restore, a reader may also have handled lost events although the event of its offset has
 * survived. The query then only logs a warning.
 */
final class OffsetCheck {

  private static final Logger LOG = LoggerFactory.getLogger(OffsetCheck.class);

  private final Cursor cursor;
  private final BitSet unchecked;
  private final long offset;
  private boolean isAsking;
  private boolean isDoubtful;

  OffsetCheck(Cursor cursor, BitSet slices, long offset) {
    this.cursor = cursor;
    this.unchecked = (BitSet) slices.clone();
    this.offset = offset;
  }

  /** Asks a partition if that is needed. The cursor takes a step after each answer. */
  boolean hasPassed(Watch watch) {
    BitSet slices = (BitSet) unchecked.clone();
    slices.and(watch.slices());
    if (offset == 0 || slices.isEmpty() || !cursor.poll.port().knowsRestores()) {
      return true;
    } else if (!isAsking && watch.hasTurn(cursor)) {
      isAsking = true;
      var query = new Query.FindGaps(slices, Stamps.stampOf(offset));
      watch.read(cursor, query, watch.levelOfClock(), answer -> answered(slices, answer));
    }
    return false;
  }

  // A new projection passes the gaps of other slices, too, so they are no ground for a refusal.
  private void answered(BitSet slices, @Nullable Answer answer) {
    isAsking = false;
    if (!(answer instanceof Answer.Clock gaps)) {
      return;
    }
    unchecked.andNot(slices);
    isDoubtful |= !gaps.changed().isEmpty();
    if (gaps.changed().get(Stamps.sliceOf(offset))) {
      String text =
          "the offset %d is from a time that a restore or a recovery has undone, so its reader may"
              + " have handled events that no longer exist. Empty the read model, and rebuild the"
              + " projection from NoOffset";
      cursor.fail(new IllegalArgumentException(text.formatted(offset)));
    } else if (isDoubtful && unchecked.isEmpty()) {
      LOG.warn(
          "A query continues at the offset {}, but a restore or a recovery has set some of its"
              + " slices further back. Rebuild its projection unless you have reset it since then.",
          offset);
    }
  }
}
