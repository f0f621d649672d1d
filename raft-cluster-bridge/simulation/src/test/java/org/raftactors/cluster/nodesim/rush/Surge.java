package org.raftactors.cluster.nodesim.rush;

import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.raftactors.cluster.nodesim.clients.Clients;
import org.raftactors.cluster.nodesim.faults.ProcessFault;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.schedule.Action;
import org.raftactors.cluster.nodesim.schedule.Occasion;

/** Many things that happen at once. */
enum Surge implements Action {
  /** So many requests that some of them meet each step of a change. */
  BURST_OF_REQUESTS,
  /** All nodes are killed and start again, except for one node, which stays down. */
  RESTART_OF_THE_REST,
  /**
   * A node is away for some seconds, and returns just when the oldest other node goes and all
   * restart.
   */
  RELAY_OF_ABSENCES;

  private static final int REQUESTS = 150;
  private static final Duration BURST = Duration.ofMillis(120);

  @Override
  public boolean perform(Occasion on) {
    return switch (this) {
      case BURST_OF_REQUESTS -> burst(on);
      case RESTART_OF_THE_REST -> restartAllButOne(on, on::oneOf);
      case RELAY_OF_ABSENCES -> relay(on);
    };
  }

  private static boolean burst(Occasion on) {
    Clients clients = on.site().part(Clients.class);
    for (int i = 0; i < REQUESTS; i++) {
      on.site().world().after(on.random().nextLong(BURST.toNanos()), clients::request);
    }
    return true;
  }

  /** The node that has missed the most is then needed for a majority. */
  private static boolean relay(Occasion on) {
    if (!on.target().isWanted() || !ProcessFault.KILL.perform(on)) {
      return false;
    }
    BooleanSupplier rages = on.whileItsStormRages();
    Runnable handOver =
        () -> {
          if (rages.getAsBoolean()
              && !on.target().isWanted()
              && restartAllButOne(on, running -> running.get(0))) {
            on.say("start " + on.target());
            on.target().start();
          }
        };
    on.site().world().after(Duration.ofMillis(on.random().nextInt(6_000, 10_000)), handOver);
    return true;
  }

  private static boolean restartAllButOne(Occasion on, Function<List<Machine>, Machine> choice) {
    List<Machine> running =
        on.site().machines().stream().filter(each -> each.isWanted() && each.isUp()).toList();
    if (running.isEmpty()) {
      return false;
    }
    Machine absent = choice.apply(running);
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
