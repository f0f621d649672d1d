package org.raftactors.internal.core;

import java.util.random.RandomGenerator;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.core.log.LogPosition;
import org.raftactors.internal.core.log.RaftLog;
import org.raftactors.internal.core.replication.Progress;
import org.raftactors.internal.core.write.DurableState;

/** Starts cores in the two steps that a replica takes, and reads what only tests need. */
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
      core.machine().started(new LogPosition(appliedIndex, 0), 0, now);
    } else {
      // A received snapshot tells its time, which is later than any time in the journal.
      long timestamp = durable.isBaseReceived() ? durable.lastTimestampMillis() + 1 : 0;
      core.machine().started(log.positionAt(appliedIndex), timestamp, now);
    }
    return core;
  }

  /** {@return the highest index that is durable here and still in the log} */
  public static long durableIndex(RaftCore core) {
    return core.state.pipeline.durableIndex();
  }

  /**
   * The progress of a follower, as its leader knows it.
   *
   * @param follower another member
   * @return the highest index known to be durable there and equal to this log; 0 if none is, -1 if
   *     this replica does not lead or does not know the other
   */
  public static long matchIndex(RaftCore core, ReplicaId follower) {
    Progress progress = core.replica.progressOf(follower);
    return progress == null ? -1 : progress.matchIndex();
  }

  /**
   * Bytes in flight from a leader to a follower.
   *
   * @param follower another member
   * @return bytes, 0 if this replica does not lead or does not know the other
   */
  public static long inflightBytes(RaftCore core, ReplicaId follower) {
    Progress progress = core.replica.progressOf(follower);
    return progress == null ? 0 : progress.inflightBytes();
  }
}
