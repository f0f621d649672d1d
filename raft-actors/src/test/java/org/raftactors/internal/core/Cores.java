package org.raftactors.internal.core;

import java.util.random.RandomGenerator;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.core.log.LogPosition;
import org.raftactors.internal.core.log.RaftLog;
import org.raftactors.internal.core.write.DurableState;

/** Starts cores in the two steps that a replica takes. */
public final class Cores {

  private Cores() {}

  /**
   * Returns a follower whose state machine has started at an index. Below the log's base, its state
   * is lost.
   */
  public static RaftCore started(
      CoreSettings settings,
      ReplicaId self,
      DurableState durable,
      RaftLog log,
      long appliedIndex,
      RandomGenerator random,
      long now) {
    RaftCore core = new RaftCore(settings, self, durable, log, random, now);
    if (appliedIndex < log.terms().baseIndex()) {
      core.machineStarted(new LogPosition(appliedIndex, 0), 0, now);
    } else {
      // A received snapshot tells its time, which is later than any time in the journal.
      long timestamp = durable.isBaseReceived() ? durable.lastTimestampMillis() + 1 : 0;
      core.machineStarted(log.positionAt(appliedIndex), timestamp, now);
    }
    return core;
  }
}
