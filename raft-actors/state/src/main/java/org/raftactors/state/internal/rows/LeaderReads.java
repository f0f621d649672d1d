package org.raftactors.state.internal.rows;

import java.util.OptionalLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.raftactors.ApplyContext;
import org.raftactors.internal.actor.machine.applying.BatchContext;
import org.raftactors.internal.core.post.Letter;

/**
 * Spares a replica the reads of marks that the leader has already made for a record. These reads
 * are the largest cost of a message, and of forgetting its pair.
 *
 * <p>The leader has read the state before its round. A replica relies on that only for a row which
 * has not changed since: the database has no change of the round yet, and the heap has no change of
 * that row. In every other case it reads the row. So its decision is always the one that a read
 * would give, whenever it writes its rows, and even if the leader has overlooked an earlier entry
 * of its round. Belongs to the {@link RowsMachine}; nothing is durable.
 */
final class LeaderReads {

  private final StoredState stored;
  private final Supplier<Overlay> unwritten;

  /** The last entry that may have raised the floor. Those before a start are in the database. */
  private long lastForgetting;

  LeaderReads(StoredState stored, Supplier<Overlay> unwritten) {
    this.stored = stored;
    this.unwritten = unwritten;
  }

  /**
   * Returns the sender's mark of a pair.
   *
   * @param recorded the mark that the leader has read; empty if the record has none
   */
  Letter lastSent(LetterRows rows, ApplyContext context, Letter pair, byte[] recorded) {
    if (recorded.length > 0) {
      byte[] address = rows.address(Section.SENT, pair);
      if (isAsRead(context, address, 0)) {
        return rows.fromRecord(pair, address, recorded);
      }
    }
    return rows.mark(Section.SENT, pair);
  }

  /**
   * Tells whether the first letter of a pair in a recorded delivery is known to follow the target's
   * mark, or the floor that stands in for it. A leader runs no delivery without checking that.
   */
  boolean hasAdmitted(LetterRows rows, ApplyContext context, Letter first) {
    return isAsRead(context, rows.address(Section.RECEIVED, first), lastForgetting);
  }

  /**
   * Returns the stored mark of a pair that a step of forgetting names. A leader records a step only
   * if it has found all marks as they are named.
   */
  @Nullable Letter markOf(LetterRows rows, ApplyContext context, Section section, Letter named) {
    byte[] address = rows.address(section, named);
    return isAsRead(context, address, 0)
        ? rows.known(section, address, Forgetting.expectedRow(section, named))
        : rows.get(section, named);
  }

  /** Notes an entry with a step in forgetting pairs. */
  void floorMayChange(long index) {
    lastForgetting = index;
  }

  /**
   * Tells whether a row is as the leader has read it.
   *
   * @param seenEntry an entry that the leader must have applied by then
   */
  private boolean isAsRead(ApplyContext context, byte[] address, long seenEntry) {
    OptionalLong read =
        context instanceof BatchContext host ? host.evaluatedAfter() : OptionalLong.empty();
    return read.isPresent()
        && seenEntry <= read.getAsLong()
        && stored.hasNothingAfter(read.getAsLong())
        && !unwritten.get().hides(address);
  }
}
