package org.raftactors.cluster.nodesim.faults;

import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.machine.NodeProcess;
import org.raftactors.cluster.nodesim.process.World;
import org.raftactors.cluster.nodesim.resources.HeavySchedules;
import org.raftactors.cluster.nodesim.schedule.Action;
import org.raftactors.cluster.nodesim.schedule.Occasion;
import org.raftactors.cluster.nodesim.schedule.Schedule;
import org.raftactors.cluster.nodesim.schedule.Site;
import org.raftactors.testkit.internal.actors.Randoms;

/**
 * A fault of the time service, which sets all wall clocks a day ahead for a part of a storm. No log
 * may get an entry with such a time, because that entry would fire the deadlines of a whole day.
 *
 * <p>A process that starts during the leap cannot tell it from a day of downtime. So the clocks are
 * set right as soon as such processes could be the majority of a partition.
 */
public enum ClockLeap implements Action {
  CLOCK_LEAP;

  private static final Duration LEAP = Duration.ofDays(1);

  /** Adds one leap to a sixth of the schedules in which no single clock jumps. */
  public static Schedule addTo(Schedule schedule) {
    RandomGenerator random = new Randoms(schedule.seed()).of("clock leap");
    boolean isDrawn =
        random.nextInt(6) == 0
            && !HeavySchedules.has(schedule)
            && schedule.steps().stream().noneMatch(it -> it.action() == ProcessFault.CLOCK_JUMP);
    return isDrawn
        ? schedule.withEarly(CLOCK_LEAP, random.nextInt(schedule.rounds()), random)
        : schedule;
  }

  @Override
  public boolean perform(Occasion on) {
    Leap leap = new Leap(on);
    if (leap.couldConvinceAMajority()) {
      return false;
    }
    judge(on.site(), on.target().clock().millis());
    leap.begin();
    return true;
  }

  private static void judge(Site site, long rightMillis) {
    World world = site.world();
    long since = world.now();
    world.every(
        Duration.ofSeconds(1),
        () -> {
          Instant right = Instant.ofEpochMilli(rightMillis).plusNanos(world.now() - since);
          Instant newest = site.logs().newestTimestamp();
          if (newest.isAfter(right.plus(LEAP.dividedBy(2)))) {
            world.fail("log time", "at " + right + ", a log has an entry of " + newest);
          }
        });
  }

  private static final class Leap {
    private final Occasion on;
    private final List<Machine> machines;
    private final List<NodeProcess> witnesses;

    /** A machine stays here when its process ends, because a leader remembers its clock. */
    private final Set<Machine> started = new HashSet<>();

    private boolean lasts;

    Leap(Occasion on) {
      this.on = on;
      this.machines = List.copyOf(on.site().machines());
      this.witnesses = on.site().serving().stream().map(Machine::process).toList();
    }

    boolean couldConvinceAMajority() {
      machines.stream()
          .filter(each -> each.process() != null && !witnesses.contains(each.process()))
          .forEach(started::add);
      return 2 * started.size() >= on.site().fewestVoters();
    }

    void begin() {
      on.say("all wall clocks leap by " + LEAP);
      lasts = true;
      for (Machine machine : machines) {
        on.site().marks(machine).add(Site.Mark.CLOCK_JUMPED);
        machine.clock().jump(LEAP);
      }
      on.endsWith("the leap is over", this::end);
      watchTheStarts();
    }

    private void watchTheStarts() {
      if (couldConvinceAMajority()) {
        end();
      } else if (lasts) {
        on.site().world().after(Duration.ofMillis(1), this::watchTheStarts);
      }
    }

    private void end() {
      if (lasts) {
        lasts = false;
        on.say("all wall clocks are set right");
        machines.forEach(each -> each.clock().jump(LEAP.negated()));
      }
    }
  }
}
