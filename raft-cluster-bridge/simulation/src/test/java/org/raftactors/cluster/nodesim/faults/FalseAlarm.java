package org.raftactors.cluster.nodesim.faults;

import java.util.List;
import java.util.random.RandomGenerator;
import org.raftactors.cluster.nodesim.network.Endpoint;
import org.raftactors.cluster.nodesim.network.SimulatedMembership;
import org.raftactors.cluster.nodesim.schedule.Action;
import org.raftactors.cluster.nodesim.schedule.Occasion;
import org.raftactors.cluster.nodesim.schedule.Schedule;
import org.raftactors.testkit.internal.actors.Randoms;

/** The faults that make a healthy node look as if it were gone. */
public enum FalseAlarm implements Action {
  /** The replication links from and to a node are reset. */
  LINK_RESET,

  /**
   * One other member of the Pekko cluster, which may be a client, reports a node as unreachable.
   */
  WRONG_VERDICT;

  /** Adds a false alarm to each storm of a fifth of the schedules. */
  public static Schedule addTo(Schedule schedule) {
    RandomGenerator random = new Randoms(schedule.seed()).of("false alarms");
    int rounds = random.nextInt(5) == 0 ? schedule.rounds() : 0;
    Schedule added = schedule;
    for (int round = 0; round < rounds; round++) {
      added = added.withEarly(random.nextBoolean() ? LINK_RESET : WRONG_VERDICT, round, random);
    }
    return added;
  }

  @Override
  public boolean perform(Occasion on) {
    if (!on.target().isUp()) {
      return false;
    }
    Endpoint target = on.target().process().endpoint();
    if (this == LINK_RESET) {
      on.say(this + " of " + on.target());
      target.links().reset();
      return true;
    }
    List<Endpoint> members =
        on.site().network().endpoints().stream()
            .filter(
                other ->
                    other != target
                        && other.isServed()
                        && !hasResolver(other)
                        && isMember(other, target))
            .toList();
    if (members.isEmpty() || hasResolver(target)) {
      return false;
    }
    Endpoint observer = on.oneOf(members);
    String what = this + " of " + observer.machine() + " on " + on.target();
    on.say(what);
    SimulatedMembership.of(observer).misjudge(target.address(), true);
    on.endsWith(
        "end of " + what, () -> SimulatedMembership.of(observer).misjudge(target.address(), false));
    return true;
  }

  private static boolean isMember(Endpoint other, Endpoint seenBy) {
    return SimulatedMembership.of(seenBy).members().stream()
        .anyMatch(member -> member.uniqueAddress().longUid() == other.uid());
  }

  /** A split brain resolver would down both members, so the alarm would not stay false. */
  private static boolean hasResolver(Endpoint at) {
    return at.system()
        .settings()
        .config()
        .getString("pekko.cluster.downing-provider-class")
        .contains("SplitBrainResolver");
  }
}
