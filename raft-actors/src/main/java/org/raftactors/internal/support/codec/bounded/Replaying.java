package org.raftactors.internal.support.codec.bounded;

/**
 * Marks the time in which a thread decodes or applies a committed entry. Every replica must then
 * get the values that the entry has always had, whichever release it runs, and none can refuse the
 * entry any more. So the default codec reads as release 0.6.0 did, also where the application's
 * {@code apply} or its own codec calls it.
 *
 * <p>It also marks the time in which a thread restores a snapshot. A replica cannot start without
 * its snapshot, so the codecs then skip whatever they would skip in the entries that it replaces.
 */
public final class Replaying {

  /** An array, so that no thread keeps the library's class loader alive. */
  private static final ThreadLocal<int[]> DEPTH = ThreadLocal.withInitial(() -> new int[2]);

  private static volatile boolean readsOtherValues;

  private Replaying() {}

  /** Must be followed by {@link #end} in a {@code finally} block. */
  public static void begin() {
    DEPTH.get()[0]++;
  }

  public static void end() {
    DEPTH.get()[0]--;
  }

  public static boolean isUnderWay() {
    return DEPTH.get()[0] > 0;
  }

  /** Must be followed by {@link #endRestoring} in a {@code finally} block. */
  public static void beginRestoring() {
    DEPTH.get()[1]++;
  }

  public static void endRestoring() {
    DEPTH.get()[1]--;
  }

  public static boolean isRestoring() {
    return DEPTH.get()[1] > 0;
  }

  /** Notes that a codec of this process reads a field which it skips in a committed entry. */
  public static void noteOtherValues() {
    readsOtherValues = true;
  }

  /** Tells whether a leader may apply a command as it has decoded it before the commit. */
  public static boolean readsSameValues() {
    return !readsOtherValues;
  }
}
