package org.raftactors.internal.core.once;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Deferred commands, by key and in the order in which they are due. */
final class Schedule {
  private final OwnedRows<Deferred> byKey = new OwnedRows<>();
  private final TreeSet<Deferred> byDue =
      new TreeSet<>(
          Comparator.comparingLong(Deferred::dueMillis)
              .thenComparingLong(Deferred::index)
              .thenComparing(OwnedRows.ORDER));

  /** Those that this replica passes over. No entry is decided by that, so replicas may differ. */
  private final TreeSet<Deferred> aside = new TreeSet<>(byDue.comparator());

  private long bytes;

  int size() {
    return byKey.size();
  }

  /** Returns the size of all commands. */
  long bytes() {
    return bytes;
  }

  @Nullable Deferred get(Key key) {
    return find(key, Envelope.NO_OWNER);
  }

  @Nullable Deferred find(Key key, Id owner) {
    return byKey.find(key, owner);
  }

  Collection<Deferred> findAll(Key key) {
    return byKey.findAll(key);
  }

  /** True if the bounds would hold with this one in place of the one that it matches. */
  boolean hasRoomFor(Deferred deferred, int maxCount) {
    Deferred replaced = find(deferred.key(), deferred.owner());
    long others = bytes - (replaced == null ? 0 : replaced.packed().length);
    return (replaced != null || size() < maxCount)
        && others + deferred.packed().length <= ExactlyOnceTable.MAX_DEFERRED_BYTES;
  }

  void put(Deferred deferred) {
    byKey.add(deferred);
    byDue.add(deferred);
    bytes += deferred.packed().length;
  }

  /** Removes one that is here. */
  void remove(Deferred deferred) {
    byKey.remove(deferred);
    byDue.remove(deferred);
    aside.remove(deferred);
    bytes -= deferred.packed().length;
  }

  /** Keeps a command, but leaves it out of {@link #first} and {@link #inOrder}. */
  void setAside(Deferred deferred) {
    byDue.remove(deferred);
    aside.add(deferred);
  }

  /** Undoes each {@link #setAside}. */
  void takeBack() {
    byDue.addAll(aside);
    aside.clear();
  }

  int sizeAside() {
    return aside.size();
  }

  @Nullable Deferred first() {
    return byDue.isEmpty() ? null : byDue.first();
  }

  /** Returns the first row from a row on, or the first of all, even if it was set aside. */
  @Nullable Deferred firstFrom(@Nullable Deferred from, boolean inclusive) {
    return Stream.of(byDue, aside)
        .map(rows -> from == null ? rows : rows.tailSet(from, inclusive))
        .filter(rows -> !rows.isEmpty())
        .map(rows -> rows.first())
        .min(byDue.comparator())
        .orElse(null);
  }

  Iterable<Deferred> inOrder() {
    return byDue;
  }

  List<Deferred> rows() {
    if (aside.isEmpty()) {
      return List.copyOf(byDue);
    }
    TreeSet<Deferred> all = new TreeSet<>(byDue);
    all.addAll(aside);
    return List.copyOf(all);
  }
}
