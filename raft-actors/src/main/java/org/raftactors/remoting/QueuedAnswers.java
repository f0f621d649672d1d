package org.raftactors.remoting;

import java.util.HashMap;
import java.util.Map;
import org.apache.pekko.actor.Address;

/**
 * The bytes of answers that fit a frame, and have not reached their askers yet. Remoting bounds its
 * queues by messages only, so these answers could fill the heap and a slow link. One asker gets
 * half of the room at most. The requests that a {@link RequestRelay} has passed on are counted in
 * the same way. Thread-safe; nothing is durable.
 */
final class QueuedAnswers {

  private final long maxBytes;
  private final Map<Address, Long> bytesTo = new HashMap<>();
  private long total;

  QueuedAnswers(long maxBytes) {
    this.maxBytes = maxBytes;
  }

  /** An asker for whom nothing is queued always has room, however slow other askers are. */
  synchronized boolean hasRoom(Address asker) {
    Long bytes = bytesTo.get(asker);
    return bytes == null || (bytes < maxBytes / 2 && total < maxBytes);
  }

  synchronized void add(Address asker, long bytes) {
    total += bytes;
    bytesTo.merge(asker, bytes, Long::sum);
  }

  synchronized void remove(Address asker, long bytes) {
    total -= bytes;
    bytesTo.computeIfPresent(asker, (same, before) -> before == bytes ? null : before - bytes);
  }
}
