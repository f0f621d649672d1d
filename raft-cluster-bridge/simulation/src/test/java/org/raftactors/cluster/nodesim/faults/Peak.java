package org.raftactors.cluster.nodesim.faults;

import java.time.Duration;
import java.util.List;
import java.util.random.RandomGenerator;
import org.raftactors.cluster.nodesim.clients.Clients;
import org.raftactors.cluster.nodesim.machine.Costs;
import org.raftactors.cluster.nodesim.resources.HeavySchedules;
import org.raftactors.cluster.nodesim.schedule.Action;
import org.raftactors.cluster.nodesim.schedule.Occasion;
import org.raftactors.cluster.nodesim.schedule.Schedule;
import org.raftactors.testkit.internal.actors.Randoms;

/** More requests and payments than the state machines can serve, because their work takes time. */
public enum Peak implements Action {
  PEAK_OF_SLOW_REQUESTS;

  private static final int REQUESTS = 200;
  private static final int PAYMENTS = 300;
  private static final Duration LENGTH = Duration.ofSeconds(3);
  private static final List<Integer> COMMAND_MILLIS = List.of(0, 2, 20);
  private static final List<Integer> QUERY_MILLIS = List.of(60, 300, 1_300);

  /** Adds a peak to each storm of a tenth of the schedules. */
  public static Schedule addTo(Schedule schedule) {
    RandomGenerator random = new Randoms(schedule.seed()).of("peaks");
    if (random.nextInt(10) > 0 || HeavySchedules.has(schedule)) {
      return schedule;
    }
    Schedule added = schedule.with(Costs.SETTINGS);
    for (int round = 0; round < schedule.rounds(); round++) {
      added = added.withEarly(PEAK_OF_SLOW_REQUESTS, round, random);
    }
    return added;
  }

  @Override
  public boolean perform(Occasion on) {
    Duration command = Duration.ofMillis(on.oneOf(COMMAND_MILLIS));
    Duration query = Duration.ofMillis(on.oneOf(QUERY_MILLIS));
    on.say(this + ", with commands of " + command + " and queries of " + query);
    on.site().machines().forEach(each -> each.costs().set(command, query));
    Clients clients = on.site().part(Clients.class);
    for (int i = 0; i < REQUESTS; i++) {
      on.site().world().after(on.random().nextLong(LENGTH.toNanos()), clients::request);
    }
    clients.payments().ifPresent(it -> it.peak(PAYMENTS, LENGTH.dividedBy(6), on.random()));
    on.endsWith(
        "commands and queries are quick again",
        () -> on.site().machines().forEach(it -> it.costs().set(Duration.ZERO, Duration.ZERO)));
    return true;
  }
}
