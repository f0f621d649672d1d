package org.raftactors.journal.internal.machine;

import java.util.concurrent.atomic.AtomicReferenceArray;
import org.raftactors.internal.support.util.KeySpace;

/**
 * Pekko assigns each persistence id to one of 1,024 slices. Each slice is one key of the cluster,
 * so all rows of an entity stay in one partition. The keys are part of the stored format.
 *
 * <p>The key of slice <i>s</i> is the first of the texts {@code s/0}, {@code s/1} and so on whose
 * position in a key space of 16 partitions lies in the <i>s</i>-th 1,024th of all positions.
 */
public final class Slices {

  /** The number of slices, which Pekko fixes. */
  public static final int COUNT = 1024;

  // The keys do not depend on the cluster's own key space, because a restore may change that space.
  private static final KeySpace DEFAULT_SPACE = new KeySpace(16);
  private static final int POSITION_BITS_WITHIN_A_SLICE = 54;
  private static final AtomicReferenceArray<String> KEYS = new AtomicReferenceArray<>(COUNT);

  private Slices() {}

  /** Gives the slice of a persistence id, as Pekko's {@code sliceForPersistenceId} does. */
  public static int of(String persistenceId) {
    return Math.abs(persistenceId.hashCode() % COUNT);
  }

  /**
   * Gives the key of a slice. With 16 initial partitions, each partition holds consecutive slices.
   * With another number, the slices are spread by their hashes.
   */
  public static String key(int slice) {
    String key = KEYS.get(slice);
    if (key == null) {
      int attempt = 0;
      do {
        key = slice + "/" + attempt++;
      } while (DEFAULT_SPACE.position(key) >>> POSITION_BITS_WITHIN_A_SLICE != slice);
      KEYS.set(slice, key);
    }
    return key;
  }

  /** Gives the part of a typed persistence id before its separator, or else an empty text. */
  public static String entityType(String persistenceId) {
    return persistenceId.substring(0, Math.max(0, persistenceId.indexOf('|')));
  }
}
