package org.raftactors.internal.network.remoting;

import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.raftactors.internal.support.codec.MessagePart;
import org.raftactors.internal.support.memory.HeapShare;

/**
 * Messages of which some parts have arrived. Remoting keeps their order, so a gap means that the
 * message is lost. Beyond a bound in bytes, the oldest is lost, too. Thread-safe.
 */
final class Reassembly {

  private static final class Partial {
    final byte[] bytes;
    int filled;

    Partial(int total) {
      this.bytes = new byte[total];
    }
  }

  private final HeapShare heap;
  private final Map<Long, Partial> partials = new LinkedHashMap<>();

  Reassembly(HeapShare heap) {
    this.heap = heap;
  }

  /** Takes a part; returns the whole message with its last one, else null. */
  synchronized byte @Nullable [] add(MessagePart part) {
    if (part.offset() == 0 && !partials.containsKey(part.id())) {
      while (!partials.isEmpty() && heap.used() + part.total() > heap.limit()) {
        forget(partials.keySet().iterator().next());
      }
      partials.put(part.id(), new Partial(part.total()));
      heap.add(part.total());
    }
    Partial partial = partials.get(part.id());
    if (partial == null
        || partial.filled != part.offset()
        || partial.bytes.length != part.total()) {
      forget(part.id());
      return null;
    }
    System.arraycopy(part.bytes(), 0, partial.bytes, partial.filled, part.bytes().length);
    partial.filled += part.bytes().length;
    if (partial.filled < part.total()) {
      return null;
    }
    forget(part.id());
    return partial.bytes;
  }

  /** Gives a message up if no more than so many of its bytes have arrived. */
  synchronized void forgetIfStillAt(long id, int filled) {
    Partial partial = partials.get(id);
    if (partial != null && partial.filled == filled) {
      forget(id);
    }
  }

  synchronized void forget(long id) {
    Partial partial = partials.remove(id);
    if (partial != null) {
      heap.add(-partial.bytes.length);
    }
  }
}
