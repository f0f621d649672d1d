package org.raftactors.internal.support.codec.cbor;

import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The doubts of one reading. A value can have millions, such as a list of enums that are stored as
 * numbers. So each text is kept once, with a hash of 64 bits for each different item.
 */
final class CborDoubts {

  /** Is null between two calls, so that it keeps no class loader alive. */
  private static final ThreadLocal<@Nullable CborDoubts> NOTED = new ThreadLocal<>();

  // The constants of the hash function FNV-1a.
  private static final long BASIS = 0xcbf29ce484222325L;
  private static final long PRIME = 0x100000001b3L;

  /** A set of hashes without an object for each. */
  private static final class Hashes {
    private long[] all = new long[8];
    private int size;

    void add(long hash) {
      if (size == all.length) {
        sortWithoutDuplicates();
        all = size > all.length / 2 ? Arrays.copyOf(all, 2 * all.length) : all;
      }
      all[size++] = hash;
    }

    private void sortWithoutDuplicates() {
      Arrays.sort(all, 0, size);
      int kept = 0;
      for (int i = 0; i < size; i++) {
        if (kept == 0 || all[i] != all[kept - 1]) {
          all[kept++] = all[i];
        }
      }
      size = kept;
    }

    boolean containsAll(Hashes other) {
      sortWithoutDuplicates();
      return Arrays.stream(other.all, 0, other.size)
          .allMatch(hash -> Arrays.binarySearch(all, 0, size, hash) >= 0);
    }
  }

  private final Map<String, Hashes> items = new LinkedHashMap<>();

  private CborDoubts() {}

  /**
   * Notes a doubt of this thread's reading.
   *
   * @param advice names the field, what is stored and what to do, without any data
   * @param item the stored data, which no message may show
   */
  static void note(String advice, String item) {
    CborDoubts noted = NOTED.get();
    if (noted == null) {
      noted = new CborDoubts();
      NOTED.set(noted);
    }
    noted.items.computeIfAbsent(advice, it -> new Hashes()).add(hashOf(item));
  }

  /** Replaces the doubts of this thread, and returns the earlier ones. Null stands for none. */
  @SuppressWarnings("ReferenceEquality") // Most readings have no doubts, and need not write.
  static @Nullable CborDoubts exchange(@Nullable CborDoubts next) {
    CborDoubts noted = NOTED.get();
    if (noted != next) {
      NOTED.set(next);
    }
    return noted;
  }

  /** Returns the advice for the first doubt that is not among the others, or null. */
  @Nullable String firstNotIn(@Nullable CborDoubts others) {
    for (Map.Entry<String, Hashes> each : items.entrySet()) {
      Hashes excused = others == null ? null : others.items.get(each.getKey());
      if (excused == null || !excused.containsAll(each.getValue())) {
        return each.getKey();
      }
    }
    return null;
  }

  private static long hashOf(String text) {
    long hash = BASIS;
    for (int i = 0; i < text.length(); i++) {
      hash = (hash ^ text.charAt(i)) * PRIME;
    }
    return hash;
  }
}
