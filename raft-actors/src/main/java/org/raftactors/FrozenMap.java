package org.raftactors;

import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A sorted map for a large state, which can be frozen for a {@link SnapshotView} without being
 * copied. Another thread then reads the frozen entries for as long as it needs, while the state
 * machine continues to change the map. <b>Keys and values must be immutable</b>, and not null.
 *
 * <p>While the map is frozen, its changes are kept in a second map, which lookups consult first.
 * Afterwards, each change also moves eight of those changes back, so no command waits for all of
 * them. Lookups and changes take logarithmic time. The map belongs to one thread at a time, and
 * only its {@link Frozen} entries may be used by other threads.
 *
 * @param <K> keys
 * @param <V> values
 */
public final class FrozenMap<K, V> {

  private static final int MOVED_AT_ONCE = 8;

  /** The new value of a key, or null if the key was removed. */
  private record Change<V>(@Nullable V value) {}

  /**
   * The entries that a map had when it was frozen. Any thread may read them until {@link #close}.
   *
   * @param <K> keys
   * @param <V> values
   */
  public static final class Frozen<K, V> implements AutoCloseable {
    private final SortedMap<K, V> entries;
    private volatile boolean closed;

    private Frozen(SortedMap<K, V> entries) {
      this.entries = Collections.unmodifiableSortedMap(entries);
    }

    /**
     * Returns the entries, without copying them.
     *
     * @return an unmodifiable map, which must not be used after {@link #close}
     * @throws IllegalStateException if this has been closed
     */
    public SortedMap<K, V> asMap() {
      if (closed) {
        throw new IllegalStateException(
            "the frozen entries have been closed, and may have changed");
      }
      return entries;
    }

    /** Lets the map move its changes back, and be frozen again. May be repeated. */
    @Override
    public void close() {
      closed = true;
    }
  }

  private final Comparator<? super K> order;
  private final TreeMap<K, V> base;
  private final TreeMap<K, Change<V>> changes;
  private @Nullable Frozen<K, V> frozen;
  private int size;

  private FrozenMap(Comparator<? super K> order) {
    this.order = order;
    this.base = new TreeMap<>(order);
    this.changes = new TreeMap<>(order);
  }

  /**
   * {@return an empty map whose keys are in their natural order}
   *
   * @param <K> keys
   * @param <V> values
   */
  public static <K extends Comparable<? super K>, V> FrozenMap<K, V> create() {
    return new FrozenMap<>(Comparator.<K>naturalOrder());
  }

  /**
   * {@return an empty map}
   *
   * @param order sorts the keys, and decides which keys are equal
   * @param <K> keys
   * @param <V> values
   */
  public static <K, V> FrozenMap<K, V> create(Comparator<? super K> order) {
    return new FrozenMap<>(Objects.requireNonNull(order, "order"));
  }

  /**
   * {@return the value of a key, or null if the map lacks the key}
   *
   * @param key the key
   */
  public @Nullable V get(K key) {
    Change<V> change = changes.isEmpty() ? null : changes.get(key);
    return change != null ? change.value() : base.get(key);
  }

  /** {@return the number of keys} */
  public int size() {
    return size;
  }

  /**
   * Sets the value of a key.
   *
   * @param key the key
   * @param value its new value
   * @return its previous value, or null
   */
  public @Nullable V put(K key, V value) {
    return change(key, Objects.requireNonNull(value, "value"));
  }

  /**
   * Replaces the value of a key with a value that is computed from it.
   *
   * @param key the key
   * @param next gets the present value or null, and returns the new value; it must not use this map
   * @return the new value
   */
  public V update(K key, Function<@Nullable V, V> next) {
    if (isFrozen() || !changes.isEmpty()) {
      V value = next.apply(get(key));
      put(key, value);
      return value;
    }
    V value = base.compute(key, (same, old) -> Objects.requireNonNull(next.apply(old), "value"));
    size = base.size();
    return value;
  }

  /**
   * Removes a key.
   *
   * @param key the key
   * @return its previous value, or null
   */
  public @Nullable V remove(K key) {
    return change(key, null);
  }

  private @Nullable V change(K key, @Nullable V value) {
    Objects.requireNonNull(key, "key");
    V before;
    if (isFrozen()) {
      before = get(key);
      if (value == null && !base.containsKey(key)) {
        changes.remove(key); // Keys that come and go must not pile up during a long snapshot.
      } else {
        changes.put(key, new Change<>(value));
      }
    } else {
      Change<V> pending = changes.remove(key);
      V inBase = changeBase(key, value);
      before = pending != null ? pending.value() : inBase;
      moveBack(MOVED_AT_ONCE);
    }
    size += (value == null ? 0 : 1) - (before == null ? 0 : 1);
    return before;
  }

  private boolean isFrozen() {
    if (frozen != null && frozen.closed) {
      frozen = null;
    }
    return frozen != null;
  }

  private @Nullable V changeBase(K key, @Nullable V value) {
    return value == null ? base.remove(key) : base.put(key, value);
  }

  private void moveBack(int most) {
    for (int i = 0; i < most && !changes.isEmpty(); i++) {
      Map.Entry<K, Change<V>> first = changes.pollFirstEntry();
      changeBase(first.getKey(), first.getValue().value());
    }
  }

  /**
   * Freezes the present entries. The call first moves back any changes that are left from the last
   * time that the map was frozen, and otherwise takes constant time.
   *
   * @return the entries, to be closed in {@link SnapshotView#close}
   * @throws IllegalStateException if the entries of the previous call have not been closed
   */
  public Frozen<K, V> freeze() {
    thaw();
    Frozen<K, V> now = new Frozen<>(base);
    frozen = now;
    return now;
  }

  /**
   * Moves some entries to another map, as a split requires. No view is open during a split.
   *
   * @param other gets the entries, which replace those with equal keys
   * @param moves selects the keys, such as {@code range::contains}
   * @throws IllegalArgumentException if the other map is this map
   * @throws IllegalStateException if this map is frozen
   */
  public void moveTo(FrozenMap<K, V> other, Predicate<? super K> moves) {
    if (equals(other)) {
      throw new IllegalArgumentException("entries cannot be moved to the map that has them");
    }
    thaw();
    for (Iterator<Map.Entry<K, V>> all = base.entrySet().iterator(); all.hasNext(); ) {
      Map.Entry<K, V> entry = all.next();
      if (moves.test(entry.getKey())) {
        other.put(entry.getKey(), entry.getValue());
        all.remove();
        size--;
      }
    }
  }

  /** Moves all changes back, which requires that nobody reads the base any more. */
  private void thaw() {
    if (isFrozen()) {
      throw new IllegalStateException(
          "the map is still frozen: close the result of freeze() in SnapshotView.close()");
    }
    moveBack(Integer.MAX_VALUE);
  }

  /**
   * Visits the present entries in the order of their keys.
   *
   * @param action must not change this map
   */
  public void forEach(BiConsumer<? super K, ? super V> action) {
    visit(base, changes, action);
  }

  /**
   * Visits the present entries of a range of keys, in the order of their keys.
   *
   * @param from the first key of the range
   * @param to the first key after the range
   * @param action must not change this map
   * @throws IllegalArgumentException if {@code from} comes after {@code to}
   */
  public void forEach(K from, K to, BiConsumer<? super K, ? super V> action) {
    visit(base.subMap(from, to), changes.subMap(from, to), action);
  }

  private void visit(
      SortedMap<K, V> old,
      SortedMap<K, Change<V>> recent,
      BiConsumer<? super K, ? super V> action) {
    Iterator<Map.Entry<K, V>> olds = old.entrySet().iterator();
    Map.Entry<K, V> next = nextOf(olds);
    for (Map.Entry<K, Change<V>> change : recent.entrySet()) {
      for (;
          next != null && order.compare(next.getKey(), change.getKey()) <= 0;
          next = nextOf(olds)) {
        if (order.compare(next.getKey(), change.getKey()) < 0) {
          action.accept(next.getKey(), next.getValue());
        }
      }
      V value = change.getValue().value();
      if (value != null) {
        action.accept(change.getKey(), value);
      }
    }
    for (; next != null; next = nextOf(olds)) {
      action.accept(next.getKey(), next.getValue());
    }
  }

  private static <E> @Nullable E nextOf(Iterator<E> iterator) {
    return iterator.hasNext() ? iterator.next() : null;
  }
}
