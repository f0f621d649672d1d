package org.raftactors.cluster.nodesim.resources;

import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.raftactors.cluster.nodesim.judges.Exits;
import org.raftactors.cluster.nodesim.judges.Progress;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.process.World;
import org.raftactors.cluster.nodesim.schedule.Schedule;
import org.raftactors.cluster.nodesim.schedule.Site;
import org.raftactors.cluster.nodesim.schedule.Storm;

/** One run through a heavy schedule. All its faults end with their storms. */
public final class HeavyRun {

  /** An application with large data, and its clients. The loads find it as a part of the site. */
  public interface Workload {

    /** Prepares the loads, after the nodes have started. */
    void begin();

    /** Demands that the cluster serves again, and has lost nothing. No fault lasts. */
    void demandService();
  }

  private HeavyRun() {}

  /** Plays a schedule with the workload that a function installs on the site. */
  public static void perform(World world, Schedule schedule, Function<Site, Workload> install) {
    world.trace().add("schedule", schedule.shape().toString());
    Site site = new Site(world, schedule.shape(), machine -> null); // No ledger gets a command.
    Heaps heaps = new Heaps(site);
    var unused = new Exits(site);
    Workload workload = install.apply(site);
    site.addFounders();
    site.machines().forEach(Machine::start);
    awaitStarts(site);
    workload.begin();
    Storm storm = new Storm(site, schedule);
    for (int round = 0; round < schedule.rounds(); round++) {
      storm.rage(round);
      awaitStarts(site);
      workload.demandService();
      heaps.sampleAtRest();
    }
    heaps.demandNoWaitingRows();
    heaps.tracePeaks();
    world.runFor(Duration.ZERO);
  }

  private static void awaitStarts(Site site) {
    demand(site.world(), "all nodes start", () -> site.serving().size() == site.machines().size());
  }

  /** Makes attempts until an attempt succeeds, and fails the run if that takes too long. */
  public static void demand(World world, String what, BooleanSupplier attempt) {
    long end = world.now() + Progress.PATIENCE.toNanos();
    while (!attempt.getAsBoolean()) {
      if (world.now() > end) {
        world.fail("progress", "after a heavy load, it does not come true that " + what);
      }
      world.runFor(Duration.ofMillis(500));
    }
  }
}
