package org.raftactors.cluster.nodesim.rush;

import java.time.Duration;
import java.util.List;
import org.raftactors.cluster.nodesim.clients.Clients;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.schedule.Action;
import org.raftactors.cluster.nodesim.schedule.Occasion;

/** Many things that happen at once. */
enum Surge implements Action {
  /** So many requests that some of them meet each step of a change. */
  BURST_OF_REQUESTS,
  /** All nodes are killed and start again, except for one node, which stays down. */
  RESTART_OF_THE_REST;

  private static final int REQUESTS = 150;
  private static final Duration BURST = Duration.ofMillis(120);

  @Override
  public boolean perform(Occasion on) {
    if (this == BURST_OF_REQUESTS) {
      Clients clients = on.site().part(Clients.class);
      for (int i = 0; i < REQUESTS; i++) {
        on.site().world().after(on.random().nextLong(BURST.toNanos()), clients::request);
      }
      return true;
    }
    List<Machine> running =
        on.site().machines().stream().filter(each -> each.isWanted() && each.isUp()).toList();
    if (running.isEmpty()) {
      return false;
    }
    Machine absent = running.contains(on.target()) ? on.target() : on.oneOf(running);
    on.say("kill " + running + ", and start them again without " + absent);
    for (Machine machine : running) {
      machine.kill();
      if (machine == absent) {
        on.endsWith("start " + machine, machine::start);
      } else {
        machine.start();
      }
    }
    return true;
  }
}
