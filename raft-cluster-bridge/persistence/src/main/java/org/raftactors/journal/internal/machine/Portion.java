package org.raftactors.journal.internal.machine;

import java.util.ArrayList;
import java.util.List;

/** Collects the changes for one answer, up to a number and a size. */
final class Portion {

  private final List<Stored> changes = new ArrayList<>();
  private final int limit;
  private final long maxBytes;
  private long bytes;

  Portion(int limit) {
    this(limit, JournalMachine.PAGE_BYTES.get());
  }

  Portion(int limit, long maxBytes) {
    this.limit = limit;
    this.maxBytes = maxBytes;
  }

  /** Adds a change, and tells whether there is room for another. */
  boolean add(Stored change) {
    changes.add(change);
    bytes += change.size();
    return !isFull();
  }

  boolean isFull() {
    return changes.size() >= limit || bytes >= maxBytes;
  }

  List<Stored> changes() {
    return changes;
  }
}
