package org.raftactors.internal.actor.intake;

import org.raftactors.internal.commands.apply.ExactlyOnceProgress;
import org.raftactors.internal.core.RaftCore;

/**
 * Decides whether a leader records outcomes. It does if its application asks for that, and also
 * while request ids are in rows, because only an evaluation can find them there. Belongs to the
 * shell; nothing is durable.
 */
final class RecordingMode {

  private final RaftCore core;
  private boolean wanted;

  RecordingMode(RaftCore core) {
    this.core = core;
  }

  void machineStarted(boolean records) {
    wanted = records;
  }

  /** Tells whether new request ids become rows, and so need no room on the heap. */
  boolean keepsIdsInRows() {
    return wanted;
  }

  /** Called after each input of the core. */
  void follow(ExactlyOnceProgress applied, long now) {
    boolean records = wanted || applied.idRowsMillis() >= 0;
    if (records != core.proposals().areEvaluated()) {
      core.proposals().evaluate(records, now);
    }
  }
}
