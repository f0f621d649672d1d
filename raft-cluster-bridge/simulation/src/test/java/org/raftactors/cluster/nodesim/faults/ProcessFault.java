package org.raftactors.cluster.nodesim.faults;

import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.process.SimulatedProcess;
import org.raftactors.cluster.nodesim.schedule.Action;
import org.raftactors.cluster.nodesim.schedule.Occasion;
import org.raftactors.cluster.nodesim.schedule.Site;
import org.raftactors.cluster.nodesim.schedule.Site.Mark;
import org.raftactors.cluster.nodesim.schedule.Trigger;
import org.raftactors.cluster.nodesim.store.LastBatch;

/** The faults of processes, of their power and of their clocks. */
public enum ProcessFault implements Action {
  KILL(ProcessFault::kill),
  STOP(ProcessFault::stop),
  PAUSE(on -> pause(on, false)),
  /** A pause during which the monotonic clock stands still, as in a suspended virtual machine. */
  SUSPEND(on -> pause(on, true)),
  POWER_CUT(on -> cutPower(on, List.of(on.target()))),
  WIDE_POWER_CUT(ProcessFault::cutPowerWidely),
  CLOCK_DRIFT(ProcessFault::drift),
  CLOCK_JUMP(ProcessFault::jump);

  /** Two clocks then differ by less than the default of {@code lease-clock-drift}. */
  private static final double MAX_DRIFT = 0.04;

  @SuppressWarnings("ImmutableEnumChecker") // The functions have no state.
  private final Predicate<Occasion> fault;

  ProcessFault(Predicate<Occasion> fault) {
    this.fault = fault;
  }

  @Override
  public boolean perform(Occasion occasion) {
    return fault.test(occasion);
  }

  @Override
  public boolean isPossibleAt(Trigger trigger) {
    return this != STOP || trigger != Trigger.STOPPING;
  }

  private static boolean kill(Occasion on) {
    Machine machine = on.target();
    if (machine.process() == null) {
      return false;
    }
    on.say("kill " + machine);
    startAgain(on, machine);
    machine.kill();
    return true;
  }

  private static boolean stop(Occasion on) {
    Machine machine = on.target();
    if (!machine.isUp()) {
      return false;
    }
    on.say("stop " + machine);
    startAgain(on, machine);
    machine.stop();
    return true;
  }

  private static void startAgain(Occasion on, Machine machine) {
    if (machine.isWanted()) {
      on.endsWith("start " + machine, machine::start);
    }
  }

  private static boolean pause(Occasion on, boolean clockStops) {
    Machine machine = on.target();
    if (machine.process() == null || !machine.process().process().isRunning()) {
      return false;
    }
    SimulatedProcess process = machine.process().process();
    on.say((clockStops ? "suspend " : "pause ") + process);
    on.site().marks(machine).add(Mark.STALLED);
    process.pause();
    machine.clock().standStill(clockStops);
    process.onEnd(() -> machine.clock().standStill(false));
    on.endsWith(
        "resume " + process,
        () -> {
          if (process.isAlive()) {
            machine.clock().standStill(false);
            process.resume();
          }
        });
    return true;
  }

  private static boolean cutPowerWidely(Occasion on) {
    boolean all = on.random().nextBoolean();
    return cutPower(
        on,
        on.site().machines().stream()
            .filter(each -> all || each == on.target() || on.random().nextBoolean())
            .toList());
  }

  private static boolean cutPower(Occasion on, List<Machine> machines) {
    Site site = on.site();
    boolean hasAllCopies =
        site.fewestVoters() >= 3 && !site.hasLostData() && !site.anyHas(Mark.DIVERGED);
    // Machines that do the same work are likely to be hit in the middle of the same write.
    boolean tearsAll = hasAllCopies && on.random().nextInt(3) == 0;
    for (Machine machine : machines) {
      // One machine of a run may lose an acknowledged write, which is never a majority of copies.
      boolean mayLose = hasAllCopies && !site.anyHas(Mark.LOST_WRITE);
      LastBatch last =
          mayLose || site.marks(machine).contains(Mark.LOST_WRITE)
              ? on.oneOf(List.of(LastBatch.WHOLE, LastBatch.ABSENT, LastBatch.UNREADABLE))
              : on.oneOf(List.of(LastBatch.WHOLE, LastBatch.ABSENT));
      last = tearsAll ? LastBatch.TORN : last;
      startAgain(on, machine);
      int lost = machine.cutPower(last).size();
      on.say("cut the power of " + machine + ": last batch " + last + ", " + lost + " lost");
      if (last == LastBatch.UNREADABLE || last == LastBatch.TORN) {
        site.marks(machine).add(Mark.POWER_CUT);
      }
      if (lost > 0) {
        site.marks(machine).add(Mark.LOST_WRITE);
      }
    }
    return true;
  }

  private static boolean drift(Occasion on) {
    double rate = 1 + on.random().nextDouble(-MAX_DRIFT, MAX_DRIFT);
    on.say("the monotonic clock of " + on.target() + " runs at " + (int) (rate * 100) + " %");
    on.target().clock().drift(rate);
    return true;
  }

  private static boolean jump(Occasion on) {
    Duration by = Duration.ofSeconds(on.oneOf(List.of(-86_400, -60, -2, 2, 60, 86_400)));
    on.say("the wall clock of " + on.target() + " jumps by " + by);
    on.site().marks(on.target()).add(Mark.CLOCK_JUMPED);
    on.target().clock().jump(by);
    on.endsWith("the wall clock is set right", () -> on.target().clock().jump(by.negated()));
    return true;
  }
}
