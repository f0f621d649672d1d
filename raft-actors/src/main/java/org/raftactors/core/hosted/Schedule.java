package org.raftactors.core.hosted;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Deferred commands, by key and in the order in which they are due. */
final class Schedule {
  private final Map<Key, Deferred> byKey = new HashMap<>();
  private final TreeSet<Deferred> byDue =
      new TreeSet<>(
          Comparator.comparingLong(Deferred::dueMillis)
              .thenComparingLong(Deferred::index)
              .thenComparing(Deferred::key));
  private long bytes;

  int size() {
    return byKey.size();
  }

  @Nullable Deferred get(Key key) {
    return byKey.get(key);
  }

  /** True if the bounds would hold after {@link #put}. */
  boolean hasRoomFor(Deferred deferred, int maxCount) {
    Deferred replaced = byKey.get(deferred.key());
    long others = bytes - (replaced == null ? 0 : replaced.packed().length);
    return (replaced != null || size() < maxCount)
        && others + deferred.packed().length <= HostedTable.MAX_DEFERRED_BYTES;
  }

  void put(Deferred deferred) {
    remove(deferred.key());
    byKey.put(deferred.key(), deferred);
    byDue.add(deferred);
    bytes += deferred.packed().length;
  }

  boolean remove(Key key) {
    Deferred removed = byKey.remove(key);
    if (removed != null) {
      byDue.remove(removed);
      bytes -= removed.packed().length;
    }
    return removed != null;
  }

  @Nullable Deferred first() {
    return byDue.isEmpty() ? null : byDue.first();
  }

  Iterable<Deferred> inOrder() {
    return byDue;
  }

  List<Deferred> rows() {
    return List.copyOf(byDue);
  }
}
