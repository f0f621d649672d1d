package org.raftactors;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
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
import org.raftactors.internal.support.codec.bounded.CodecCalls;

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
 * <p>While the map is frozen, it needs memory for the old and the new value of each changed key.
 * For a split, {@link #moveTo} moves the keys of a range to the child's map. For a merge, use
 * {@code source.forEach(map::put)}.
 *
 * @param <K> keys
 * @param <V> values
 */
public final class FrozenMap<K, V> {

  private static final int MOVED_AT_ONCE = 8;
  private static final int SNAPSHOT_VERSION = 1;

  /**
   * A change that the base does not have yet.
   *
   * @param added the key object, if the key was absent before it got this value or an earlier
   *     pending value; null if the key object of the base stays
   * @param value the new value, or null if the key was removed
   */
  private record Change<K, V>(@Nullable K added, @Nullable V value) {}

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
  private final TreeMap<K, Change<K, V>> changes;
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
   * @param order sorts the keys, and decides which keys are equal. As in a {@link TreeMap}, an
   *     entry keeps the key object with which it was added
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
    Change<K, V> change = changes.isEmpty() ? null : changes.get(key);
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
        Change<K, V> pending = changes.get(key);
        K added = pending == null ? null : pending.added();
        changes.put(key, new Change<>(before == null ? key : added, value));
      }
    } else {
      Change<K, V> pending = changes.remove(key);
      if (pending != null) {
        moveBack(key, pending);
      }
      before = changeBase(key, value);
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
      Map.Entry<K, Change<K, V>> first = changes.pollFirstEntry();
      moveBack(first.getKey(), first.getValue());
    }
  }

  private void moveBack(K key, Change<K, V> change) {
    K added = change.added();
    if (added != null) {
      base.remove(key); // A put would keep the object of an equal key that was removed meanwhile.
    }
    changeBase(added != null ? added : key, change.value());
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
   * Freezes the present entries, and returns a view that writes them in the format that {@link
   * #restore} reads. Closing the view closes the frozen entries. Join the views of several maps
   * with {@link SnapshotView#andThen}.
   *
   * <p>The format has one byte with the version 1, the number of entries, and then each key and
   * each value after its length. The numbers have four bytes, in big-endian order.
   *
   * @param keys encodes the keys, on the thread that writes the view
   * @param values encodes the values, on the same thread
   * @return a view for {@link StateMachine#snapshot}
   * @throws IllegalStateException if this map is frozen
   */
  public SnapshotView snapshot(Codec<K> keys, Codec<V> values) {
    Frozen<K, V> entries = freeze();
    return new SnapshotView() {
      @Override
      public void writeTo(OutputStream out) throws IOException {
        DataOutputStream data = new DataOutputStream(out);
        data.writeByte(SNAPSHOT_VERSION);
        data.writeInt(entries.asMap().size());
        for (Map.Entry<K, V> entry : entries.asMap().entrySet()) {
          write(data, CodecCalls.encode(keys, entry.getKey(), Integer.MAX_VALUE));
          write(data, CodecCalls.encode(values, entry.getValue(), Integer.MAX_VALUE));
        }
      }

      @Override
      public void close() {
        entries.close();
      }
    };
  }

  /**
   * Adds the entries that a view from {@link #snapshot} has written. It reads no byte beyond them,
   * so the same stream can continue with other state.
   *
   * @param in usually {@link SnapshotReader#state}; it is not closed
   * @param keys decodes the keys
   * @param values decodes the values
   * @throws IOException if the stream fails, ends early or has another format
   */
  public void restore(InputStream in, Codec<K> keys, Codec<V> values) throws IOException {
    DataInputStream data = new DataInputStream(in);
    int version = data.readUnsignedByte();
    if (version != SNAPSHOT_VERSION) {
      throw new IOException(
          "the snapshot of a FrozenMap begins with version %d, but this release reads only %d"
              .formatted(version, SNAPSHOT_VERSION));
    }
    for (int left = readSize(data); left > 0; left--) {
      put(read(data, keys), read(data, values));
    }
  }

  private static void write(DataOutputStream data, byte[] bytes) throws IOException {
    data.writeInt(bytes.length);
    data.write(bytes);
  }

  private static <T> T read(DataInputStream data, Codec<T> codec) throws IOException {
    int length = readSize(data);
    byte[] bytes = data.readNBytes(length); // A wrong length must not allocate gigabytes.
    if (bytes.length < length) {
      throw new EOFException("the snapshot of a FrozenMap ends within an entry");
    }
    return CodecCalls.decode(codec, bytes, 0, length);
  }

  private static int readSize(DataInputStream data) throws IOException {
    int size = data.readInt();
    if (size < 0) {
      throw new IOException("the snapshot of a FrozenMap has the negative size " + size);
    }
    return size;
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
    visit(base, changes, Integer.MAX_VALUE, action);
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
    visit(base.subMap(from, to), changes.subMap(from, to), Integer.MAX_VALUE, action);
  }

  /**
   * Copies the first entries of a range of keys, without visiting the rest of the range.
   *
   * @param from the first key of the range
   * @param to the first key after the range
   * @param most the greatest number of entries
   * @return a new map in the order of this map
   * @throws IllegalArgumentException if {@code from} comes after {@code to}, or {@code most} is
   *     negative
   */
  public SortedMap<K, V> page(K from, K to, int most) {
    if (most < 0) {
      throw new IllegalArgumentException("most = " + most + ": must not be negative");
    }
    TreeMap<K, V> page = new TreeMap<>(order);
    visit(base.subMap(from, to), changes.subMap(from, to), most, page::put);
    return page;
  }

  private void visit(
      SortedMap<K, V> old,
      SortedMap<K, Change<K, V>> recent,
      int most,
      BiConsumer<? super K, ? super V> action) {
    Iterator<Map.Entry<K, V>> olds = old.entrySet().iterator();
    Iterator<Map.Entry<K, Change<K, V>>> recents = recent.entrySet().iterator();
    Map.Entry<K, V> next = nextOf(olds);
    Map.Entry<K, Change<K, V>> change = nextOf(recents);
    int left = most;
    while (left > 0) {
      if (next != null && (change == null || order.compare(next.getKey(), change.getKey()) < 0)) {
        action.accept(next.getKey(), next.getValue());
        left--;
        next = nextOf(olds);
      } else if (change == null) {
        return;
      } else {
        K key = change.getValue().added();
        if (next != null && order.compare(next.getKey(), change.getKey()) == 0) {
          key = key != null ? key : next.getKey();
          next = nextOf(olds);
        }
        V value = change.getValue().value();
        if (value != null) {
          action.accept(Objects.requireNonNull(key), value);
          left--;
        }
        change = nextOf(recents);
      }
    }
  }

  private static <E> @Nullable E nextOf(Iterator<E> iterator) {
    return iterator.hasNext() ? iterator.next() : null;
  }
}
