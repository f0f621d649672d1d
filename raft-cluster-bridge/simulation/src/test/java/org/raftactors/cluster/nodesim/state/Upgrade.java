package org.raftactors.cluster.nodesim.state;

import org.raftactors.cluster.nodesim.schedule.Action;
import org.raftactors.cluster.nodesim.schedule.Occasion;

/** The steps by which an operator brings an older cluster to what a new cluster begins with. */
public enum Upgrade implements Action {
  /** Must come in the first half of a storm, because its restarts take the second half. */
  SWITCH_TO_RECORDING;

  @Override
  public boolean perform(Occasion on) {
    on.site().part(Switch.class).begin(on.random());
    return true;
  }
}
