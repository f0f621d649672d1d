package org.raftactors.journal.internal.machine;

import java.time.Instant;
import org.raftactors.state.DiskState;

/**
 * A stamp orders the changes of a partition. It is the log's time in microseconds, or the
 * partition's clock plus one if that is more. So no later change of the partition's slices has a
 * stamp at or below the clock. An offset combines a stamp with a slice.
 *
 * <p>The offset is the stamp times 1,024 plus the slice. A partition's clock only rises, also
 * across splits and merges. A query emits an event only when the clocks of all its partitions have
 * reached the event's stamp. If a quiet partition holds an event back, the query raises that
 * partition's clock with a small write. A wrong wall clock therefore neither loses an event nor
 * holds it back.
 */
public final class Stamps {

  /** The clock of an empty partition. It keeps our offsets above those of other journals. */
  public static final long BEGINNING = micros(Instant.parse("2001-01-01T00:00:00Z"));

  // A later log time counts as this time, so that offsets cannot overflow.
  private static final Instant LATEST = Instant.parse("2200-01-01T00:00:00Z");

  private Stamps() {}

  /** Gives the offset of a change. */
  public static long offset(long stamp, int slice) {
    return stamp * Slices.COUNT + slice;
  }

  /** Gives the highest offset that has the stamp. */
  public static long lastOffset(long stamp) {
    return offset(stamp, Slices.COUNT - 1);
  }

  /** Gives the stamp of an offset. */
  public static long stampOf(long offset) {
    return offset / Slices.COUNT;
  }

  /** Gives the slice of an offset. */
  public static int sliceOf(long offset) {
    return (int) (offset % Slices.COUNT);
  }

  static long clock(DiskState state) {
    return Math.max(BEGINNING, state.clock());
  }

  /** Takes the next stamp, and raises the clock to it. */
  static long next(DiskState state, Instant logTime) {
    long stamp = Math.max(micros(logTime.isAfter(LATEST) ? LATEST : logTime), clock(state) + 1);
    state.raiseClock(stamp);
    return stamp;
  }

  static Answer advance(DiskState state, long stamp) {
    long before = clock(state);
    state.raiseClock(stamp);
    return new Answer.Advanced(before);
  }

  private static long micros(Instant time) {
    return time.getEpochSecond() * 1_000_000 + time.getNano() / 1_000;
  }
}
