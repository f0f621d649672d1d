package org.raftactors.state.internal.rows;

import org.raftactors.state.DiskState;

/** Stands for a slow disk, since the simulated disk holds a lock under which no task can pause. */
public final class SlowReads {

  private SlowReads() {}

  /** Waits at the place where a command waits for the database. */
  public static void read(DiskState state, Runnable wait) {
    ((Call) ((OneKey) state).state).access.run(wait);
  }
}
