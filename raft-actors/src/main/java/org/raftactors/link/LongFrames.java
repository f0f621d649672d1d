package org.raftactors.link;

import java.io.Closeable;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Bounds the memory of the long frames that are arriving on all incoming links. A link that finds
 * no room stops reading until there is some. It closes a link whose frame has taken so long that
 * its sender has given up, since the socket of a host that lost power stays open for hours.
 * Thread-safe.
 */
final class LongFrames {

  private record Claim(int bytes, long since) {}

  private final long maxBytes;
  private final long timeoutNanos;

  /** By link, the oldest first. */
  private final Map<Closeable, Claim> claims = new LinkedHashMap<>();

  private long claimedBytes;

  /**
   * Makes a budget of which nothing is used.
   *
   * @param maxBytes for all frames together; a single frame may be longer
   * @param timeout after which an unfinished frame gives way to a waiting frame
   */
  LongFrames(long maxBytes, Duration timeout) {
    this.maxBytes = maxBytes;
    this.timeoutNanos = timeout.toNanos();
  }

  /** Waits for room for the next frame of a link. The caller must {@link #release} it. */
  synchronized void claim(Closeable link, int bytes) throws IOException {
    while (!claims.isEmpty() && claimedBytes + bytes > maxBytes) {
      Map.Entry<Closeable, Claim> oldest = claims.entrySet().iterator().next();
      long left = timeoutNanos - (System.nanoTime() - oldest.getValue().since());
      if (left <= 0) {
        oldest.getKey().close(); // its reader then releases the claim
      }
      try {
        TimeUnit.NANOSECONDS.timedWait(this, left > 0 ? left : timeoutNanos);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new InterruptedIOException("no room for a frame of " + bytes + " bytes");
      }
    }
    claims.put(link, new Claim(bytes, System.nanoTime()));
    claimedBytes += bytes;
  }

  /** Frees the room of a link whose frame has arrived, or never will. */
  synchronized void release(Closeable link) {
    Claim claim = claims.remove(link);
    if (claim != null) {
      claimedBytes -= claim.bytes();
      notifyAll();
    }
  }
}
