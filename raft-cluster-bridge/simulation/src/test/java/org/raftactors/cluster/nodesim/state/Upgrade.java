package org.raftactors.cluster.nodesim.state;

import java.util.List;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.operator.Calls;
import org.raftactors.cluster.nodesim.schedule.Action;
import org.raftactors.cluster.nodesim.schedule.Occasion;
import org.raftactors.internal.support.format.Feature;

/** The steps by which an operator brings an older cluster to what a new cluster begins with. */
public enum Upgrade implements Action {
  /** Must come in the first half of a storm, because its restarts take the second half. */
  SWITCH_TO_RECORDING,
  RAISE_LEVEL;

  @Override
  public boolean perform(Occasion on) {
    List<Machine> serving = on.site().serving();
    if (this == SWITCH_TO_RECORDING) {
      on.site().part(Switch.class).begin(on.random());
    } else if (serving.isEmpty()) {
      return false;
    } else {
      Machine asked = on.oneOf(serving);
      int level = levelAfter(asked.process().node().cluster().level());
      var unused = Calls.send(asked, "raise-level " + level, cluster -> cluster.raiseLevel(level));
    }
    return true;
  }

  /** One level at a time, so that storms also meet a cluster that an earlier release has made. */
  private static int levelAfter(int present) {
    return Math.min(Math.max(present, Feature.LAST_AUTOMATIC_LEVEL) + 1, Feature.NEWEST_LEVEL);
  }
}
