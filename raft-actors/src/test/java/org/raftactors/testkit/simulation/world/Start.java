package org.raftactors.testkit.simulation.world;

import org.jspecify.annotations.Nullable;
import org.raftactors.internal.core.log.LogPosition;
import org.raftactors.internal.core.membership.Configuration;
import org.raftactors.internal.core.write.DurableState;

/**
 * Initial state of a state machine, chosen as in production: from its own storage if that reaches
 * the log's base, else from the newest good snapshot within the log, else from nothing. In the last
 * case the state is missing if the log does not reach back to the beginning.
 *
 * @param registers its state
 * @param position the last one that it has applied
 * @param file the snapshot that it was restored from; null if from nothing or from its own storage
 * @param members as of there
 * @param timestampMillis not below that of the last entry that it has applied
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
record Start(
    long[] registers,
    LogPosition position,
    @Nullable SnapshotFile file,
    Configuration members,
    long timestampMillis) {

  static Start of(Node node, DurableState log) {
    long base = log.base().position().index();
    long claimed = node.keptIndex();
    if (claimed > 0 && claimed >= base) {
      LogPosition position = new LogPosition(claimed, log.terms().termAt(claimed));
      long latest = Math.max(log.lastTimestampMillis(), node.files().latestWithin(log));
      return new Start(node.kept(), position, null, log.configurations().at(claimed), latest);
    }
    SnapshotFile file = node.files().newestWithin(log);
    return file != null
        ? new Start(
            file.registers().clone(),
            file.base().position(),
            file,
            file.base().configuration(),
            file.timestampMillis())
        : new Start(
            new long[node.kept().length], LogPosition.ZERO, null, log.base().configuration(), 0);
  }

  /** Returns whether the state below the log's base is lost. */
  static boolean isMissing(Node node) {
    DurableState log = node.disk().state();
    return of(node, log).position().index() < log.base().position().index();
  }
}
