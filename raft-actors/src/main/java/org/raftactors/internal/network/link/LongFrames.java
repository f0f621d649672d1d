package org.raftactors.internal.network.link;

import java.io.IOException;
import java.nio.channels.Channel;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import org.raftactors.internal.support.memory.HeapShare;

/**
 * Bounds the memory of the long frames that are arriving on all incoming links. A link that finds
 * no room stops reading and retries, and the link that has waited longest gets room first. It
 * closes a link whose frame has stalled for so long that its sender has given up, since the socket
 * of a host that lost power stays open for hours. Thread-safe.
 */
final class LongFrames {

  private record Claim(int bytes, long since) {}

  private final HeapShare heap;
  private final long timeoutNanos;

  /** By link. The frame that has stalled the longest comes first. */
  private final Map<Channel, Claim> claims = new LinkedHashMap<>();

  private final Set<Channel> waiting = new LinkedHashSet<>();

  /**
   * Makes a budget of which nothing is used.
   *
   * @param heap for all frames together; a single frame may be longer
   * @param timeout after which a stalled frame gives way to a waiting frame
   */
  LongFrames(HeapShare heap, Duration timeout) {
    this.heap = heap;
    this.timeoutNanos = timeout.toNanos();
  }

  /**
   * Claims room for the next frame of a link. The caller must {@link #release} it.
   *
   * @return false if there is no room yet; the caller must then retry, or close its link
   */
  synchronized boolean claim(Channel link, int bytes, long now) throws IOException {
    waiting.add(link);
    waiting.removeIf(each -> !each.isOpen());
    if (waiting.isEmpty() || !waiting.iterator().next().equals(link)) {
      return false;
    }
    while (!claims.isEmpty() && heap.used() + bytes > heap.limit()) {
      Map.Entry<Channel, Claim> oldest = claims.entrySet().iterator().next();
      if (now - oldest.getValue().since() < timeoutNanos) {
        return false;
      }
      release(oldest.getKey());
      oldest.getKey().close();
    }
    waiting.remove(link);
    claims.put(link, new Claim(bytes, now));
    heap.add(bytes);
    return true;
  }

  /** Notes that the frame of a link, if it has one, is still arriving. */
  synchronized void renew(Channel link, long now) {
    Claim claim = claims.remove(link);
    if (claim != null) {
      claims.put(link, new Claim(claim.bytes(), now));
    }
  }

  /** Frees the room of a link whose frame has arrived, or never will. */
  synchronized void release(Channel link) {
    Claim claim = claims.remove(link);
    if (claim != null) {
      heap.add(-claim.bytes());
    }
  }
}
