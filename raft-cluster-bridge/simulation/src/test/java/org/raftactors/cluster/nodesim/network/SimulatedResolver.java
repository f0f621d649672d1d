package org.raftactors.cluster.nodesim.network;

import com.typesafe.config.Config;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.apache.pekko.cluster.UniqueAddress;
import org.raftactors.cluster.nodesim.process.SimulatedProcess;

/**
 * The model of Pekko's split brain resolver with the strategy keep-majority, in a cluster whose
 * members all have the counted role. The first reachable member decides once nothing has changed
 * for {@code stable-after}. The model lacks {@code down-all-when-unstable}.
 */
final class SimulatedResolver {

  private static final long TICK = 1_000_000_000L;

  private record Situation(List<UniqueAddress> members, Set<UniqueAddress> unreachable) {}

  private final SimulatedMembership membership;
  private final SimulatedProcess process;
  private final long stableAfter;
  private Situation last = new Situation(List.of(), Set.of());
  private long since;

  private SimulatedResolver(
      SimulatedMembership membership, SimulatedProcess process, long stableAfter) {
    this.membership = membership;
    this.process = process;
    this.stableAfter = stableAfter;
  }

  static void start(SimulatedMembership membership, SimulatedProcess process, Config config) {
    if (!config.getString("pekko.cluster.downing-provider-class").isEmpty()) {
      long stableAfter =
          config.getDuration("pekko.cluster.split-brain-resolver.stable-after").toNanos();
      process.after(TICK, new SimulatedResolver(membership, process, stableAfter)::tick);
    }
  }

  private void tick() {
    if (membership.isTerminated()) {
      return;
    }
    process.after(TICK, this::tick);
    Situation now = new Situation(membership.active(), new TreeSet<>());
    now.members.forEach(observer -> now.unreachable.addAll(membership.missedBy(observer)));
    if (!now.equals(last)) {
      last = now;
      since = process.nanoTime();
    } else if (!now.unreachable.isEmpty() && process.nanoTime() - since >= stableAfter) {
      UniqueAddress self = membership.selfMember().uniqueAddress();
      List<UniqueAddress> side =
          now.members.stream()
              .filter(member -> member.equals(self) || !now.unreachable.contains(member))
              .toList();
      if (side.indexOf(self) == 0) {
        membership.resolve(losers(now, side));
      }
    }
  }

  /** Members that are unreachable, but whose own complaints arrive, are indirectly connected. */
  private List<UniqueAddress> losers(Situation now, List<UniqueAddress> side) {
    List<UniqueAddress> indirect =
        now.unreachable.stream().filter(member -> !membership.missedBy(member).isEmpty()).toList();
    if (!indirect.isEmpty()) {
      return indirect;
    }
    int tieBreak = side.contains(now.members.get(0)) ? 1 : 0;
    return 2 * side.size() + tieBreak > now.members.size() ? List.copyOf(now.unreachable) : side;
  }
}
