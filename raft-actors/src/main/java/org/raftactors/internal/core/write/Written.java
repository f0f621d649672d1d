package org.raftactors.internal.core.write;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.raftactors.internal.core.log.LogEntry;
import org.raftactors.internal.core.log.LogPosition;
import org.raftactors.internal.core.log.RaftLog;
import org.raftactors.internal.core.log.SnapshotBase;
import org.raftactors.internal.core.membership.Configuration;

/**
 * The one event of the journal. It is complete in itself: after it, the hard state is what it says
 * and the log is what the log was up to {@code previous}, followed by {@code entries}. An event
 * without entries names the end of the log as previous and so cuts nothing.
 *
 * @param hardState term and vote
 * @param base position and configuration that the log stands on
 * @param previous the position directly before the first of the entries
 * @param entries only those that the log lacked
 * @param commitHint a commit index known when this was written, at most the last index after it
 * @param ended true if the replica has left the partition for good: then it says nothing else, and
 *     whatever stands before it is of no meaning any more
 * @param exactlyOnceBase true if the state at the base may include exactly-once entries
 * @param writeMark replaces the mark of the earlier events, or null to keep that mark
 */
public record Written(
    HardState hardState,
    SnapshotBase base,
    LogPosition previous,
    List<LogEntry> entries,
    long commitHint,
    boolean ended,
    boolean exactlyOnceBase,
    @Nullable WriteMark writeMark) {

  /** The last event of a replica that has left: its id must never vote again. */
  public static final Written END =
      new Written(
          new HardState(0, null),
          SnapshotBase.initial(Configuration.ofVoters(List.of())),
          LogPosition.ZERO,
          List.of(),
          0,
          true,
          false,
          null);

  /**
   * An event of a replica that lives.
   *
   * @param hardState as above
   * @param base as above
   * @param previous as above
   * @param entries as above
   * @param commitHint as above
   */
  public Written(
      HardState hardState,
      SnapshotBase base,
      LogPosition previous,
      List<LogEntry> entries,
      long commitHint) {
    this(hardState, base, previous, entries, commitHint, false, false, null);
  }

  /** {@return the same on a base that may include exactly-once entries} */
  public Written onExactlyOnceBase() {
    return new Written(hardState, base, previous, entries, commitHint, ended, true, writeMark);
  }

  /** {@return the same with a mark} */
  public Written with(WriteMark mark) {
    return new Written(
        hardState, base, previous, entries, commitHint, ended, exactlyOnceBase, mark);
  }

  /**
   * Brings a log to what it was after this event.
   *
   * @param log as it was before
   * @param tailBytes most that it keeps in memory
   */
  public void replayInto(RaftLog log, long tailBytes) {
    log.replay(base, previous, entries, tailBytes);
  }

  public long lastIndex() {
    return previous.index() + entries.size();
  }
}
