package org.raftactors.cluster.nodesim.clients;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.raftactors.cluster.nodesim.faults.ApplicationFault;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.money.Bank;
import org.raftactors.cluster.nodesim.money.Flaw;
import org.raftactors.cluster.nodesim.money.Order;
import org.raftactors.cluster.nodesim.schedule.Action;
import org.raftactors.cluster.nodesim.schedule.Occasion;
import org.raftactors.cluster.nodesim.schedule.Schedule;
import org.raftactors.cluster.nodesim.state.Switch;
import org.raftactors.testkit.internal.actors.Randoms;

/** Sends a command with a flaw amid a surge of payments. The flaw is fixed when the step ends. */
public record BadCommand(Flaw.Kind kind, Flaw.Route route) implements Action {

  /**
   * The nodes can run bad commands if the settings have this path. Its value is the name of the bad
   * command that {@link HealthyKeys} sends at the end of the run.
   */
  public static final String SETTING = "simulation.bad-command";

  static final String TIMEOUT = "raft-actors.recording.command-timeout";

  private static final List<String> TIMEOUTS = List.of("auto", "auto", "2s", "5s");
  private static final List<BadCommand> ALL =
      Stream.of(Flaw.Kind.values())
          .flatMap(kind -> Stream.of(Flaw.Route.values()).map(route -> new BadCommand(kind, route)))
          .toList();

  /** Adds up to two bad commands to each storm of a schedule that records, and one to its end. */
  public static Schedule addTo(Schedule schedule) {
    RandomGenerator random = new Randoms(schedule.seed()).of("bad commands");
    Schedule added =
        draw(random)
            .atTheEndOf(schedule)
            .with(Map.of(TIMEOUT, TIMEOUTS.get(random.nextInt(TIMEOUTS.size()))));
    for (int round = 0; round < schedule.rounds(); round++) {
      for (int left = random.nextInt(3); left > 0; left--) {
        added = added.withEarly(draw(random), round, random);
      }
    }
    return added;
  }

  private static BadCommand draw(RandomGenerator random) {
    return ALL.get(random.nextInt(ALL.size()));
  }

  /** Returns the command for the end of a run. */
  static Optional<BadCommand> in(Map<String, Object> settings) {
    return ALL.stream().filter(each -> each.name().equals(settings.get(SETTING))).findAny();
  }

  /** Returns a schedule whose healed cluster gets this command. */
  public Schedule atTheEndOf(Schedule schedule) {
    return schedule.with(ApplicationFault.THREADS_THAT_MAY_HANG).with(Map.of(SETTING, name()));
  }

  /** Tells whether this is a caller's command that ends by itself after a few seconds. */
  boolean isBriefRequest() {
    return (kind == Flaw.Kind.SLUGGISH || kind == Flaw.Kind.THROWING_LATE)
        && (route == Flaw.Route.REQUEST || route == Flaw.Route.REQUEST_WITH_ID);
  }

  @Override
  public String name() {
    return kind + "_" + route;
  }

  @Override
  public boolean perform(Occasion on) {
    Payments payments = on.site().part(Clients.class).payments().orElseThrow();
    List<Machine> serving = on.site().serving();
    if (serving.isEmpty() || Switch.isPending(on.site())) {
      return false;
    }
    String key = on.oneOf(Bank.MAIN_ACCOUNTS);
    String sender =
        on.oneOf(Bank.MAIN_ACCOUNTS.stream().filter(each -> !each.equals(key)).toList());
    Order bad = payments.sendBy(route, on.oneOf(serving).process(), sender, key);
    payments.money().spoil(bad, Flaw.draw(kind, on.random()));
    payments.surge(false);
    on.say(name() + ": " + bad);
    on.endsWith(bad + " is fixed", () -> payments.money().flaws().fix(bad));
    return true;
  }
}
