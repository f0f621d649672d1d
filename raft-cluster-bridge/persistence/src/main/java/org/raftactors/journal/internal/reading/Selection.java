package org.raftactors.journal.internal.reading;

import java.util.BitSet;
import java.util.Objects;
import org.raftactors.journal.internal.machine.Index;
import org.raftactors.journal.internal.machine.Slices;

/**
 * The changes that a query over slices reads.
 *
 * @param index the index
 * @param name a tag, an entity type, or an empty text for an index of ids
 * @param minSlice the first slice
 * @param maxSlice the last slice
 */
public record Selection(Index index, String name, int minSlice, int maxSlice) {

  /** Refuses slices that do not exist. */
  public Selection {
    Objects.requireNonNull(name, "a query needs a tag or an entity type");
    if (minSlice < 0 || minSlice > maxSlice || maxSlice >= Slices.COUNT) {
      throw new IllegalArgumentException(
          "minSlice is %d and maxSlice is %d, but 0 <= minSlice <= maxSlice <= 1023 must hold"
              .formatted(minSlice, maxSlice));
    }
  }

  /** Selects from all slices. */
  public Selection(Index index, String name) {
    this(index, name, 0, Slices.COUNT - 1);
  }

  BitSet slices() {
    BitSet slices = new BitSet();
    slices.set(minSlice, maxSlice + 1);
    return slices;
  }
}
