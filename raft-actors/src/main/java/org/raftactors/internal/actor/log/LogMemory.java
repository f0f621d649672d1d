package org.raftactors.internal.actor.log;

import org.apache.pekko.actor.typed.ActorSystem;
import org.raftactors.internal.core.CoreSettings;
import org.raftactors.internal.core.RaftCore;
import org.raftactors.internal.support.memory.HeapShare;
import org.raftactors.internal.support.memory.HeapUse;
import org.raftactors.internal.support.memory.MemoryPlan;

/**
 * Counts the entries that a replica has in memory, and limits those that are not yet applied. A
 * replica may hold as much of these as the node still has free, so stuck partitions leave room for
 * the others. Belongs to the shell's thread.
 */
public final class LogMemory {

  private static final long LEAST_BYTES = 64 << 10;

  /** Bytes are counted in such steps, so that a small write changes no shared variable. */
  private static final long STEP = 16 << 10;

  /** The default of both settings of the backlog. What a user adds comes on top of the plan. */
  private static final long USUAL_BYTES = 16 << 20;

  private final HeapShare.Holding backlog;
  private final HeapShare.Holding tail;
  private final long added;

  public LogMemory(ActorSystem<?> system, CoreSettings settings) {
    backlog = MemoryPlan.share(system, HeapUse.BACKLOG).hold();
    tail = MemoryPlan.share(system, HeapUse.TAILS).hold();
    added = Math.max(settings.maxUncommittedBytes(), settings.maxApplyBacklogBytes()) - USUAL_BYTES;
  }

  public void stepEnded(RaftCore core) {
    long held = core.memory().backlogBytes() / STEP * STEP;
    backlog.set(held);
    tail.set(Math.max(0, core.memory().bytesInMemory() - held) / STEP * STEP);
    long free = Math.max(LEAST_BYTES, backlog.room() - held);
    core.memory().limitBacklog(added > 0 ? Math.min(free, USUAL_BYTES) + added : free);
  }

  public void stop() {
    backlog.close();
    tail.close();
  }
}
