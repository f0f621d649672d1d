package org.raftactors.cluster.nodesim.faults;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.random.RandomGenerator;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.network.Endpoint;
import org.raftactors.cluster.nodesim.network.Network;
import org.raftactors.cluster.nodesim.resources.HeavySchedules;
import org.raftactors.cluster.nodesim.schedule.Action;
import org.raftactors.cluster.nodesim.schedule.Occasion;
import org.raftactors.cluster.nodesim.schedule.Schedule;
import org.raftactors.cluster.nodesim.schedule.Schedule.Step;
import org.raftactors.cluster.nodesim.schedule.Trigger;
import org.raftactors.cluster.nodesim.store.LastBatch;
import org.raftactors.testkit.internal.actors.Randoms;

/** The faults that leave silent connections behind. They also hit the clients without a replica. */
public enum Outage implements Action {
  /** No machine reaches any other machine. */
  TOTAL_CUT,

  /** A firewall forgets all connections. New connections pass at once. */
  ALL_FORGOTTEN,

  /** A firewall forgets the connections from and to one machine. */
  SOME_FORGOTTEN,

  /** A machine vanishes without closing its connections, and comes back with all its data. */
  REBOOT;

  private static final List<Action> LONG_FAULTS =
      List.of(
          TOTAL_CUT,
          TOTAL_CUT,
          TOTAL_CUT,
          REBOOT,
          REBOOT,
          NetworkFault.CUT,
          NetworkFault.CUT,
          NetworkFault.ONE_WAY_CUT,
          NetworkFault.PARTIAL_CUT,
          NetworkFault.PORT_CUT);

  /**
   * Gives three quarters of the schedules that are not heavy a network with TCP's back-off. A
   * firewall then forgets its connections in a third of the storms. After the last round, it does
   * so again, and another fault lasts for up to 150 s. The other steps keep their numbers.
   */
  public static Schedule addTo(Schedule schedule) {
    RandomGenerator random = new Randoms(schedule.seed()).of("outages");
    if (HeavySchedules.has(schedule) || random.nextInt(4) == 0) {
      return schedule;
    }
    Schedule added = schedule.with(Map.of(Network.TCP, true));
    for (int round = 0; round < schedule.rounds(); round++) {
      if (random.nextInt(3) == 0) {
        Duration at = Duration.ofMillis(random.nextLong(Schedule.STORM.toMillis()));
        added = with(added, round, at, forgetting(random), Duration.ZERO);
      }
    }
    Action fault = LONG_FAULTS.get(random.nextInt(LONG_FAULTS.size()));
    long millis =
        random.nextBoolean() ? random.nextLong(1_000, 60_000) : random.nextLong(60_000, 150_000);
    added = with(added, schedule.rounds(), Duration.ZERO, fault, Duration.ofMillis(millis));
    return with(added, schedule.rounds(), Duration.ZERO, forgetting(random), Duration.ZERO);
  }

  private static Outage forgetting(RandomGenerator random) {
    return random.nextBoolean() ? ALL_FORGOTTEN : SOME_FORGOTTEN;
  }

  private static Schedule with(Schedule to, int round, Duration at, Action action, Duration lasts) {
    List<Step> steps = new ArrayList<>(to.steps());
    int number = steps.stream().mapToInt(Step::number).max().orElse(-1) + 1;
    steps.add(new Step(number, round, at, action, Trigger.NONE, lasts, 0));
    return new Schedule(to.seed(), to.shape(), to.rounds(), List.copyOf(steps));
  }

  @Override
  public boolean perform(Occasion on) {
    Network network = on.site().network();
    Set<String> all = new TreeSet<>();
    on.site().machines().stream().map(Machine::name).forEach(all::add);
    network.endpoints().stream().map(Endpoint::machine).forEach(all::add);
    return switch (this) {
      case TOTAL_CUT -> cut(on, all);
      case ALL_FORGOTTEN -> forget(on, all, all);
      case SOME_FORGOTTEN -> forget(on, Set.of(on.target().name()), all);
      case REBOOT -> reboot(on);
    };
  }

  private static boolean cut(Occasion on, Set<String> all) {
    List<Network.Fault> cuts = new ArrayList<>();
    for (String machine : all) {
      Set<String> others = new TreeSet<>(all);
      others.remove(machine);
      cuts.add(Network.Fault.cut(Set.of(machine), others));
    }
    Network network = on.site().network();
    on.say(TOTAL_CUT + " of " + all);
    cuts.forEach(network::add);
    on.endsWith("end of " + TOTAL_CUT + " of " + all, () -> cuts.forEach(network::remove));
    return true;
  }

  private static boolean forget(Occasion on, Set<String> hit, Set<String> all) {
    on.say("a firewall forgets the connections of " + hit);
    on.site().network().forget(hit, all);
    return true;
  }

  private static boolean reboot(Occasion on) {
    Machine machine = on.target();
    if (!machine.isUp()) {
      return false;
    }
    on.say(REBOOT + " of " + machine);
    var unused = machine.cutPower(LastBatch.WHOLE);
    on.endsWith("start " + machine, machine::start);
    return true;
  }
}
