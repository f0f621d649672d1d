package org.raftactors.cluster.nodesim.rush;

import java.util.List;
import org.raftactors.cluster.nodesim.faults.ProcessFault;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.operator.Calls;
import org.raftactors.cluster.nodesim.schedule.Action;
import org.raftactors.cluster.nodesim.schedule.Occasion;

/** A step with which some rushes begin. */
public enum Opening implements Action {
  /** Each partition gets one voter, so that no other copy can hide the mistake of a move. */
  REPLICATE_ONCE,
  /**
   * The first node is down for an election. Otherwise it nearly always leads the system partition.
   */
  KILL_OF_THE_FIRST;

  @Override
  public boolean perform(Occasion on) {
    if (this == KILL_OF_THE_FIRST) {
      Machine first = on.site().machines().get(0);
      return ProcessFault.KILL.perform(new Occasion(on.site(), first, on.random(), on.ending()));
    }
    List<Machine> serving = on.site().serving();
    if (serving.isEmpty() || on.site().hasRiskedCopies()) {
      return false;
    }
    on.site().allowVoters(1);
    var unused =
        Calls.send(on.oneOf(serving), "replicateAll 1 times", cluster -> cluster.replicate(1));
    return true;
  }
}
