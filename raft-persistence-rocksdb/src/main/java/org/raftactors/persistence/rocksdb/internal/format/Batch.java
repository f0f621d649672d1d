package org.raftactors.persistence.rocksdb.internal.format;

import java.util.ArrayList;
import java.util.List;

/**
 * The changes that become durable together.
 *
 * @param previousHash the running hash before this batch
 * @param history the store's history after this batch
 */
public record Batch(long previousHash, HistoryEntry history, List<Change> changes) {

  /** Returns all changes, and the history after them. */
  public List<Change> asRows() {
    List<Change> rows = new ArrayList<>(changes);
    rows.add(Change.history(history));
    return rows;
  }

  /** Tells whether it only appends events, so that a store with segments writes no row for it. */
  public boolean onlyAppends() {
    for (Change change : changes) {
      if (change.kind() != Change.Kind.EVENT) {
        return false;
      }
    }
    return true;
  }
}
