package org.raftactors.internal.core.once;

import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Rows by their key and their owner, which is the digest of the application's key. Rows share a key
 * only if two keys of the application have the same position.
 *
 * <p>{@link Envelope#NO_OWNER} matches every owner, in a row and in a search. So a retry finds its
 * first attempt, whichever of the two names no owner.
 *
 * @param <R> the rows
 */
final class OwnedRows<R extends OwnedRows.Row> {
  /** The part of a row that identifies it. */
  interface Row {
    Key key();

    Id owner();
  }

  private static final Comparator<Id> OWNERS =
      Comparator.comparing(Id::high, Long::compareUnsigned)
          .thenComparing(Id::low, Long::compareUnsigned);

  /** An order that is the same on every replica. */
  static final Comparator<Row> ORDER =
      Comparator.comparing(Row::key).thenComparing(Row::owner, OWNERS);

  // A key is in one of these two maps at most.
  private final Map<Key, R> single = new HashMap<>();
  private final Map<Key, NavigableMap<Id, R>> shared = new HashMap<>();
  private int size;

  int size() {
    return size;
  }

  @Nullable R find(Key key, Id owner) {
    boolean any = owner.equals(Envelope.NO_OWNER);
    R row = single.get(key);
    if (row != null) {
      return any || row.owner().equals(owner) || row.owner().equals(Envelope.NO_OWNER) ? row : null;
    }
    NavigableMap<Id, R> rows = shared.get(key);
    if (rows == null) {
      return null;
    }
    return any
        ? rows.firstEntry().getValue()
        : rows.getOrDefault(owner, rows.get(Envelope.NO_OWNER));
  }

  /** Returns the rows of all owners, in their order. */
  Collection<R> findAll(Key key) {
    R row = single.get(key);
    if (row != null) {
      return List.of(row);
    }
    NavigableMap<Id, R> rows = shared.get(key);
    return rows == null ? List.of() : rows.values();
  }

  void add(R row) {
    NavigableMap<Id, R> rows = shared.get(row.key());
    R other = rows == null ? single.putIfAbsent(row.key(), row) : null;
    if (other != null) {
      single.remove(row.key());
      rows = new TreeMap<>(OWNERS);
      rows.put(other.owner(), other);
      shared.put(row.key(), rows);
    }
    if (rows != null && rows.putIfAbsent(row.owner(), row) != null) {
      throw new IllegalArgumentException(row.key() + " is there twice");
    }
    size++;
  }

  /** Removes a row that is here. */
  void remove(R row) {
    if (single.remove(row.key()) == null) {
      shared.computeIfPresent(
          row.key(),
          (key, rows) -> {
            rows.remove(row.owner());
            return rows.isEmpty() ? null : rows;
          });
    }
    size--;
  }
}
