package org.raftactors.journal.internal.connection;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Keeps what one call for an entity has learnt for the next call. That call may never come, so the
 * oldest values are dropped when the values together are too large. Thread-safe.
 *
 * @param <T> the type of the values
 */
public final class Handover<T> {

  private static final int BYTES_OF_AN_ENTRY = 128;

  private record Kept<T>(T value, long bytes) {}

  private final Map<String, Kept<T>> kept = new LinkedHashMap<>();
  private final long maxBytes;
  private long bytes;
  private boolean hasOverflowed;

  /** Takes the bound of all values. */
  public Handover(long maxBytes) {
    this.maxBytes = maxBytes;
  }

  /** Keeps a value of the given size in place of the entity's earlier value. */
  public synchronized void put(String id, T value, long size) {
    drop(id);
    Kept<T> entry = new Kept<>(value, size + BYTES_OF_AN_ENTRY + 2L * id.length());
    kept.put(id, entry);
    bytes += entry.bytes;
    while (bytes > maxBytes) {
      drop(kept.keySet().iterator().next());
      hasOverflowed = true;
    }
  }

  /** Tells whether any value has ever been dropped for lack of room. */
  public synchronized boolean hasOverflowed() {
    return hasOverflowed;
  }

  /** Gives the entity's value. */
  public synchronized Optional<T> get(String id) {
    return Optional.ofNullable(kept.get(id)).map(Kept::value);
  }

  /** Removes the entity's value, and gives it. */
  public synchronized Optional<T> take(String id) {
    Optional<T> value = get(id);
    drop(id);
    return value;
  }

  /** Removes the entity's value. */
  public synchronized void drop(String id) {
    Kept<T> entry = kept.remove(id);
    if (entry != null) {
      bytes -= entry.bytes;
    }
  }
}
