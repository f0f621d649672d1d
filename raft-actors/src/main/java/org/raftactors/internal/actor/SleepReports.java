package org.raftactors.internal.actor;

import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.raftactors.internal.actor.lookup.ReplicaNode;
import org.raftactors.internal.actor.shared.TailBudget;
import org.raftactors.internal.core.RaftCore;
import org.raftactors.internal.core.sleep.Asleep;
import org.raftactors.internal.core.sleep.SleepWatch;

/**
 * Tells the node and the budget of tails whether one incarnation sleeps. One that has stopped does
 * not: that is how its sleeping partners learn of its end. On the shell's thread only.
 */
final class SleepReports {

  private final RaftCore core;
  private final TailBudget tails;
  private final @Nullable SleepWatch watch;
  private @Nullable Asleep reported;

  SleepReports(RaftCore core, ReplicaNode node, TailBudget tails) {
    this.core = core;
    this.tails = tails;
    this.watch = node.sleepWatch().orElse(null);
    if (watch != null) {
      core.allowSleep(watch);
    }
  }

  /** Returns true if the replica has fallen asleep or woken. */
  boolean stepEnded() {
    return report(core.asleep());
  }

  void stop() {
    report(null);
  }

  private boolean report(@Nullable Asleep asleep) {
    if (watch == null || Objects.equals(asleep, reported)) {
      return false;
    }
    if (reported == null) {
      tails.leave();
    } else if (asleep == null) {
      tails.join();
    }
    reported = asleep;
    watch.changed(asleep);
    return true;
  }
}
