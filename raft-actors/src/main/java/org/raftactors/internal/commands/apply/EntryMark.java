package org.raftactors.internal.commands.apply;

import org.apache.pekko.annotation.InternalApi;
import org.raftactors.internal.core.log.EntryKind;
import org.raftactors.internal.core.log.LogEntry;

/**
 * Recognizes the last entry that a state has applied. Index and term do not suffice: a log that was
 * put back from a copy gets other entries with the same indexes, and often with the same terms.
 *
 * <p>The upper half of a mark is the lower half of the entry's index. Its lower half is a hash of
 * the entry's time and command. A configuration is left out, because a recovery rewrites it.
 */
@InternalApi
public final class EntryMark {

  private EntryMark() {}

  /** Returns the mark of an entry. */
  public static long of(LogEntry entry) {
    boolean hasCommand = entry.kind() == EntryKind.COMMAND || entry.kind() == EntryKind.HOSTED;
    long hash = WriteDigest.mix(entry.timestampMillis(), hasCommand ? entry.payload().crc32c() : 0);
    return (entry.index() << Integer.SIZE) | (hash >>> Integer.SIZE);
  }

  /** Tells whether a mark was made at an index. Release 0.3.0 may carry an older mark along. */
  public static boolean isAt(long mark, long index) {
    return (int) (mark >>> Integer.SIZE) == (int) index;
  }
}
