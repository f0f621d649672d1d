package org.raftactors.cluster.nodesim.clients;

import org.raftactors.cluster.nodesim.schedule.Action;
import org.raftactors.cluster.nodesim.schedule.Occasion;

/** The payments that a schedule adds, so that another step meets messages on their way. */
public enum PaymentAction implements Action {
  PAYMENTS,
  /** No payment follows in this storm, so no later message can bring a forgotten message along. */
  LAST_PAYMENTS;

  @Override
  public boolean perform(Occasion on) {
    on.say(name());
    on.site().part(Clients.class).payments().ifPresent(each -> each.surge(this == LAST_PAYMENTS));
    return true;
  }
}
