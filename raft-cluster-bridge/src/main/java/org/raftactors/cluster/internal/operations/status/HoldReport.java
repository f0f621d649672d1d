package org.raftactors.cluster.internal.operations.status;

import java.util.List;
import org.apache.pekko.actor.typed.ActorSystem;
import org.raftactors.cluster.internal.runtime.state.NodeState;
import org.raftactors.internal.support.monitoring.LastingProblems;
import org.raftactors.internal.support.monitoring.LastingProblems.Problem;

/** Tells {@code explain} that a node's cluster is held after a restore or a recovery. */
public final class HoldReport {
  private static final Problem HELD =
      Problem.of(
          LastingProblems.Kind.CLUSTER_HELD,
          "runs no calls, projections or leader work, and writes neither a log archive nor periodic"
              + " backups, because its cluster comes from a restore or a recovery",
          "If this cluster replaces the old one, work through the checklist after a restore, and"
              + " run `resume`. Never resume a rehearsal. If this finding stays after `resume`, see"
              + " to the findings about p0, from which each node learns that the hold has ended.");

  private HoldReport() {}

  public static void install(ActorSystem<?> system, NodeState state) {
    LastingProblems.get(system).watch(HELD, () -> state.isHeld() ? List.of(HELD) : List.of());
  }
}
