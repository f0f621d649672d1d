package org.raftactors.cluster.nodesim;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.raftactors.ReadLevel;
import org.raftactors.cluster.nodesim.clients.BackupAction;
import org.raftactors.cluster.nodesim.clients.Clients;
import org.raftactors.cluster.nodesim.faults.DiskFault;
import org.raftactors.cluster.nodesim.faults.NetworkFault;
import org.raftactors.cluster.nodesim.faults.ProcessFault;
import org.raftactors.cluster.nodesim.judges.Chronicle;
import org.raftactors.cluster.nodesim.judges.Convergence;
import org.raftactors.cluster.nodesim.judges.Copies;
import org.raftactors.cluster.nodesim.judges.Exits;
import org.raftactors.cluster.nodesim.judges.Linearizability;
import org.raftactors.cluster.nodesim.judges.Plans;
import org.raftactors.cluster.nodesim.judges.Progress;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.machine.NodeProcess;
import org.raftactors.cluster.nodesim.operator.Operator;
import org.raftactors.cluster.nodesim.process.Trace;
import org.raftactors.cluster.nodesim.process.Violation;
import org.raftactors.cluster.nodesim.process.World;
import org.raftactors.cluster.nodesim.schedule.Action;
import org.raftactors.cluster.nodesim.schedule.Schedule;
import org.raftactors.cluster.nodesim.schedule.Site;
import org.raftactors.cluster.nodesim.schedule.Storm;

/** One run of real nodes through a schedule: founding, storms and calms, and a final healing. */
final class Run {

  /** All that a schedule can do. */
  static final List<Action> ACTIONS =
      Stream.<Action[]>of(
              ProcessFault.values(),
              NetworkFault.values(),
              DiskFault.values(),
              BackupAction.values())
          .flatMap(Stream::of)
          .toList();

  /** The end of a run. The violation is null if the judges have found nothing. */
  record Outcome(@Nullable Violation violation, Trace trace, Map<String, Long> counters) {}

  private final World world;
  private final Schedule schedule;
  private final Site site;
  private final Linearizability linearizability;
  private final Clients clients;
  private final Progress progress;

  private Run(World world, Schedule schedule) {
    this.world = world;
    this.schedule = schedule;
    Chronicle chronicle = new Chronicle(world);
    this.site = new Site(world, schedule.shape(), chronicle::observer);
    this.linearizability = new Linearizability(world, chronicle);
    this.clients = new Clients(site, chronicle, linearizability);
    this.progress = new Progress(site, Clients.KEYS, this::writeAndRead);
    var unused = new Exits(site);
    var unusedCopies = new Copies(site, Clients.KEYS);
  }

  /** Draws the schedule of a seed, with its faults and with the calls of the operator. */
  static Schedule draw(long seed) {
    return Operator.addTo(Schedule.draw(seed, ACTIONS));
  }

  static Outcome of(Schedule schedule) {
    try (World world = new World(schedule.seed())) {
      Violation violation = null;
      try {
        new Run(world, schedule).perform();
      } catch (Violation found) {
        violation = found;
      } catch (RuntimeException | AssertionError e) {
        violation = world.unexpected(e);
      }
      world.counters().put("tasks", world.tasks());
      world.counters().put("virtual seconds", world.now() / 1_000_000_000);
      return new Outcome(violation, world.trace(), world.counters());
    }
  }

  private void perform() {
    world.trace().add("schedule", schedule.shape().toString());
    site.addFounders();
    site.machines().forEach(Machine::start);
    // In a third of the runs, the first storm hits the founding of the cluster.
    if (world.random("founding").nextInt(3) > 0) {
      awaitStarts();
    }
    Storm storm = new Storm(site, schedule);
    for (int round = 0; round < schedule.rounds(); round++) {
      clients.load(true);
      storm.rage(round);
      clients.load(false);
      progress.demandAlsoAfterARestart(round);
      new Plans(site).demandTheirEnd();
    }
    storm.heal();
    awaitStarts();
    progress.demand();
    new Plans(site).demandTheirEnd();
    new Convergence(site).demand();
    clients.finish();
    readEverything();
    linearizability.check();
    world.runFor(Duration.ZERO);
  }

  private void awaitStarts() {
    for (Machine machine : site.machines()) {
      if (!world.runUntil(() -> !machine.isWanted() || isStarted(machine), Progress.PATIENCE)) {
        world.fail("progress", machine + " does not start, although there is no fault");
      }
    }
  }

  private static boolean isStarted(Machine machine) {
    return machine.isUp() && machine.process().isStarted();
  }

  /** The last reads show to the judges whatever has been lost. */
  private void readEverything() {
    for (String key : Clients.KEYS) {
      long end = world.now() + Progress.PATIENCE.toNanos();
      boolean answered = false;
      while (!answered && world.now() < end) {
        awaitStarts();
        var read = clients.read(site.serving().get(0).process(), key, ReadLevel.LINEARIZABLE);
        answered = world.runUntil(read::isDone, Duration.ofSeconds(10)) && read.join();
      }
      if (!answered) {
        world.fail("progress", key + " cannot be read, although everything has healed");
      }
    }
  }

  private CompletableFuture<Boolean> writeAndRead(NodeProcess at, String key) {
    return clients
        .write(at, key)
        .thenCompose(
            done ->
                done
                    ? clients.read(at, key, ReadLevel.LINEARIZABLE)
                    : CompletableFuture.completedFuture(false));
  }
}
