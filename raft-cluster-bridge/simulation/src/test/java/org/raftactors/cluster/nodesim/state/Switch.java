package org.raftactors.cluster.nodesim.state;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;
import org.apache.pekko.actor.typed.ActorSystem;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.schedule.Schedule;
import org.raftactors.cluster.nodesim.schedule.Site;

/** Lets the nodes of a run begin with {@code UnrecordedRows}, and switches them to recording. */
public final class Switch {

  /** A run begins with {@code UnrecordedRows} if its settings have this path. */
  public static final String SETTING = "simulation.switch-to-recording";

  /** Counts the running nodes that were restarted in order to record. */
  public static final String RESTARTED = "recording: node switched from factory";

  private static final String USES_FACTORY = "simulation.uses-factory";

  private final Site site;
  private final List<Machine> machines = new ArrayList<>();
  private boolean hasBegun;

  private Switch(Site site) {
    this.site = site;
  }

  /** Prepares a site that has no machines yet. */
  public static void addTo(Site site) {
    if (isIn(site.shape().settings())) {
      Switch added = new Switch(site);
      site.addPart(Switch.class, added);
      site.onNewMachine(added::install);
    }
  }

  static boolean isIn(Map<String, Object> settings) {
    return settings.containsKey(SETTING);
  }

  static boolean usesFactory(ActorSystem<?> system) {
    return system.settings().config().hasPath(USES_FACTORY);
  }

  /** Tells whether some node may still run a command bare, which then must not schedule. */
  public static boolean isPending(Site site) {
    Switch known = site.part(Switch.class);
    return known != null
        && known.machines.stream().anyMatch(each -> each.settings().containsKey(USES_FACTORY));
  }

  private void install(Machine machine) {
    if (!hasBegun) {
      machines.add(machine);
      machine.settings().put(USES_FACTORY, true);
    }
  }

  /** Restarts the nodes at random times within half a storm. */
  void begin(RandomGenerator random) {
    hasBegun = true;
    for (Machine machine : machines) {
      site.world().after(random.nextLong(Schedule.STORM.toNanos() / 2), () -> deploy(machine));
    }
  }

  private void deploy(Machine machine) {
    machine.settings().remove(USES_FACTORY);
    if (machine.process() != null) {
      site.world().trace().add("schedule", "restart " + machine + " with recording");
      site.world().count(RESTARTED);
      machine.hold();
      machine.release();
    }
  }
}
