package org.raftactors.journal.internal.writing;

import java.util.HashMap;
import java.util.Map;
import org.raftactors.internal.support.monitoring.LogText;
import org.raftactors.journal.JournalException;

/**
 * Bounds the snapshots that wait for an earlier save of their entity. A classic actor does not wait
 * for its saves, so it could fill the heap with them, above all during an outage. Thread-safe.
 */
final class WaitingSaves {

  private static final long MOST_BYTES = 64L << 20;
  private static final int BYTES_BESIDE_A_SNAPSHOT = 1024;

  private final Map<String, Integer> saves = new HashMap<>();
  private long bytes;

  /** Admits a save or throws, and gives what must run when that save has ended. */
  synchronized Runnable admit(String id, long size) {
    long counted = saves.containsKey(id) ? size + BYTES_BESIDE_A_SNAPSHOT : 0;
    if (counted > 0 && bytes > 0 && bytes + counted > MOST_BYTES) {
      throw new JournalException(
          ("the snapshot of %s was not saved, because its earlier save has not ended, and such"
                  + " snapshots may take only 64 MiB in a process. Actors make snapshots faster"
                  + " than the journal stores them, so wait for the answer to each save")
              .formatted(LogText.key(id)),
          null);
    }
    saves.merge(id, 1, Integer::sum);
    bytes += counted;
    return () -> end(id, counted);
  }

  private synchronized void end(String id, long counted) {
    saves.computeIfPresent(id, (same, count) -> count == 1 ? null : count - 1);
    bytes -= counted;
  }
}
