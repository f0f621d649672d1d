package org.raftactors.internal.network.remoting;

import java.util.HashMap;
import java.util.Map;
import org.apache.pekko.actor.Address;
import org.raftactors.internal.support.memory.HeapShare;

/**
 * The bytes of answers that fit a frame, and have not reached their askers yet. Remoting bounds its
 * queues by messages only, so these answers could fill the heap and a slow link. One asker gets
 * half of the room at most. The requests that a {@link RequestRelay} has passed on are counted in
 * the same way. Thread-safe; nothing is durable.
 */
final class QueuedAnswers {

  private final HeapShare heap;
  private final Map<Address, Long> bytesTo = new HashMap<>();

  QueuedAnswers(HeapShare heap) {
    this.heap = heap;
  }

  /** An asker for whom nothing is queued always has room, however slow other askers are. */
  synchronized boolean hasRoom(Address asker) {
    Long bytes = bytesTo.get(asker);
    return bytes == null || (bytes < heap.limit() / 2 && heap.used() < heap.limit());
  }

  synchronized void add(Address asker, long bytes) {
    heap.add(bytes);
    bytesTo.merge(asker, bytes, Long::sum);
  }

  synchronized void remove(Address asker, long bytes) {
    heap.add(-bytes);
    bytesTo.computeIfPresent(asker, (same, before) -> before == bytes ? null : before - bytes);
  }
}
