package org.raftactors.internal.support.util;

import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import org.jspecify.annotations.Nullable;

/**
 * A key of a map that compares its object by identity and does not keep it alive. After the object
 * was collected, the key equals only itself, so the map's owner can still remove its entry.
 */
public final class WeakIdentity extends WeakReference<Object> {
  private final int hash;

  /**
   * Makes a key.
   *
   * @param queue receives the key after the object was collected; null for a key that only looks up
   */
  public WeakIdentity(Object object, @Nullable ReferenceQueue<Object> queue) {
    super(object, queue);
    this.hash = System.identityHashCode(object);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    Object object = get();
    return this == other
        || (object != null && other instanceof WeakIdentity key && key.refersTo(object));
  }

  @Override
  public int hashCode() {
    return hash;
  }
}
