package org.raftactors.internal.core.once;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A pending timer or an open ticket, for a reader that visits all of them in several steps.
 *
 * @param place lets that reader continue after the table has changed
 * @param position the position of its key
 * @param dueMillis the log time at which the timer is due or the ticket expires
 */
@SuppressWarnings("ArrayRecordComponent") // never changed or compared
public record DeferredCommands(
    byte[] place, boolean isTimer, long position, long dueMillis, Body body) {

  private static final int PLACE_BYTES = 1 + 7 * Long.BYTES;

  /** Finds the first timer, or else ticket, from a place on. The empty place comes before all. */
  static @Nullable DeferredCommands from(TableState state, byte[] place, boolean inclusive) {
    Deferred probe = place.length == 0 ? null : probeAt(place);
    if (probe != null && place[0] == 0) {
      return of(state.tickets.open.firstFrom(probe, inclusive), false);
    }
    Deferred timer = state.timers.pending.firstFrom(probe, inclusive);
    return timer != null ? of(timer, true) : of(state.tickets.open.firstFrom(null, true), false);
  }

  private static @Nullable DeferredCommands of(@Nullable Deferred row, boolean isTimer) {
    if (row == null) {
      return null;
    }
    ByteBuffer place = ByteBuffer.allocate(PLACE_BYTES).put((byte) (isTimer ? 1 : 0));
    place.putLong(row.key().position()).putLong(row.key().high()).putLong(row.key().low());
    place.putLong(row.owner().high()).putLong(row.owner().low());
    place.putLong(row.dueMillis()).putLong(row.index());
    return new DeferredCommands(
        place.array(), isTimer, row.key().position(), row.dueMillis(), row.body());
  }

  private static Deferred probeAt(byte[] place) {
    ByteBuffer in = ByteBuffer.wrap(place, 1, PLACE_BYTES - 1);
    Key key = new Key(in.getLong(), in.getLong(), in.getLong());
    Id owner = new Id(in.getLong(), in.getLong());
    return new Deferred(key, owner, in.getLong(), in.getLong(), 0, new byte[0]);
  }
}
