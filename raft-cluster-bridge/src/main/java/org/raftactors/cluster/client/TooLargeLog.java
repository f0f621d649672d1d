package org.raftactors.cluster.client;

import org.raftactors.monitoring.ThrottledLog;
import org.slf4j.LoggerFactory;

/** Logs by how much a request was too large, since its rejection does not tell. For any thread. */
public final class TooLargeLog {

  private final ThrottledLog log = new ThrottledLog(LoggerFactory.getLogger(TooLargeLog.class));
  private final int maxBytes;

  public TooLargeLog(int maxBytes) {
    this.maxBytes = maxBytes;
  }

  /**
   * Looks at a request. Its key is the user's data, and stays out of the log.
   *
   * @param kind of the request
   * @param bytes its size
   */
  public void check(String kind, int bytes) {
    if (bytes > maxBytes) {
      log.about(kind)
          .warn(
              "a {} of {} bytes is rejected as TOO_LARGE: raft-actors.partition.max-entry-bytes"
                  + " allows {}",
              kind,
              bytes,
              maxBytes);
    }
  }
}
