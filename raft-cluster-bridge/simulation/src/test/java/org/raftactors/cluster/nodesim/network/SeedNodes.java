package org.raftactors.cluster.nodesim.network;

import com.typesafe.config.Config;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.AddressFromURIString;
import org.raftactors.cluster.nodesim.process.SimulatedProcess;

/**
 * The model of how Pekko joins {@code pekko.cluster.seed-nodes}. A process joins any seed node that
 * is a member. Only the first seed node forms a cluster: at once if all other seed nodes answer
 * that they are in none, and otherwise after five seconds.
 */
final class SeedNodes {

  private static final long SECOND = 1_000_000_000L;
  private static final int SEED_TIMEOUT_SECONDS = 5;
  private static final long RETRY_JOIN_AFTER = 10 * SECOND;

  private final SimulatedMembership membership;
  private final SimulatedProcess process;
  private final Address self;
  private final boolean isFirst;
  private final List<Address> others;

  private SeedNodes(SimulatedMembership membership, SimulatedProcess process, List<Address> seeds) {
    this.membership = membership;
    this.process = process;
    this.self = membership.selfMember().address();
    this.isFirst = seeds.get(0).equals(self);
    this.others = seeds.stream().filter(seed -> !seed.equals(self)).toList();
  }

  static void start(SimulatedMembership membership, SimulatedProcess process, Config config) {
    List<Address> seeds =
        config.getStringList("pekko.cluster.seed-nodes").stream()
            .map(AddressFromURIString::parse)
            .toList();
    if (!seeds.isEmpty()) {
      process.execute(() -> new SeedNodes(membership, process, seeds).ask(0));
    }
  }

  private void ask(int seconds) {
    if (!membership.isOutside()) {
      return;
    }
    Optional<Address> member = others.stream().filter(this::isMember).findFirst();
    if (member.isPresent()) {
      membership.joinVia(member.get());
      process.after(RETRY_JOIN_AFTER, () -> ask(0));
    } else if (isFirst
        && (seconds >= SEED_TIMEOUT_SECONDS
            || others.stream().allMatch(seed -> membership.answering(seed) != null))) {
      membership.joinVia(self);
    } else {
      process.after(SECOND, () -> ask(seconds + 1));
    }
  }

  private boolean isMember(Address seed) {
    SimulatedMembership there = membership.answering(seed);
    return there != null && there.active().contains(there.selfMember().uniqueAddress());
  }
}
