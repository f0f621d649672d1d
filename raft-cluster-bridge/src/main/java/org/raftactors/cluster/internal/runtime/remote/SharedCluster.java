package org.raftactors.cluster.internal.runtime.remote;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.apache.pekko.actor.Address;
import org.raftactors.cluster.internal.runtime.state.MapMessage.PekkoMember;
import org.raftactors.cluster.internal.support.formation.PekkoCluster;
import org.raftactors.cluster.internal.support.formation.PekkoCluster.Listed;

/**
 * Finds out whether the nodes have left a client behind in their former Pekko cluster. That happens
 * if all nodes restart and form a new Pekko cluster. Singletons, shards and projections then run in
 * both clusters.
 *
 * <p>The new cluster may start its projections before the client's next probe. So once the client
 * has shared a Pekko cluster with a node, it needs a recent answer that confirms this. Nodes are
 * recognized by their answers, and never by a role. A client that has never shared their cluster
 * needs no confirmation.
 *
 * <p>The {@link Prober} owns this object, and any thread may call {@link #isConfirmed}. Nothing is
 * durable. Times are monotonic nanoseconds.
 */
final class SharedCluster {

  /** How late an answer may be. Nodes need longer to restart and to form a cluster. */
  private static final Duration GRACE = Duration.ofSeconds(3);

  /** Where a node's process is, as the client sees it. */
  private enum Side {
    TOGETHER,
    /** It is leaving the client's cluster, and still serves the last writes of the members. */
    LEAVING,
    UNDECIDED,
    APART
  }

  private record Answer(Side side, long uid, long validUntil) {}

  private final PekkoCluster cluster;
  private final long validity;
  private final Map<String, Answer> answers = new HashMap<>();
  private volatile boolean wasShared;
  private volatile long confirmedUntil;

  SharedCluster(PekkoCluster cluster, Duration probeInterval) {
    this.cluster = cluster;
    this.validity = probeInterval.plus(GRACE).toNanos();
  }

  /** Notes a node's answer, and returns true if it is the first sign of a shared cluster. */
  boolean heard(String node, Address address, Optional<PekkoMember> told, long now) {
    Optional<Listed> listed = cluster.memberAt(address);
    boolean isFirstSign = !wasShared && listed.isPresent();
    if (isFirstSign) {
      answers.clear(); // They were judged before the client had joined.
    }
    Side side = told.map(member -> sideOf(node, member, listed)).orElse(Side.TOGETHER);
    answers.put(node, new Answer(side, told.map(PekkoMember::uid).orElse(0L), now + validity));
    boolean hasRestarts = until(Side.UNDECIDED, now) != now || until(Side.APART, now) != now;
    confirmedUntil = until(Side.TOGETHER, hasRestarts ? now : until(Side.LEAVING, now));
    if (isFirstSign) {
      wasShared = true;
    }
    return isFirstSign;
  }

  // A process never changes its Pekko cluster, so it stays known after either side has left.
  private Side sideOf(String node, PekkoMember told, Optional<Listed> listed) {
    Answer last = answers.get(node);
    boolean wasTogether =
        last != null
            && last.uid() == told.uid()
            && (last.side() == Side.TOGETHER || last.side() == Side.LEAVING);
    boolean isListed = listed.filter(it -> it.uid() == told.uid()).isPresent();
    if (wasTogether || isListed || told.listsClient()) {
      return told.active() ? Side.TOGETHER : Side.LEAVING;
    }
    return told.active() ? Side.APART : Side.UNDECIDED;
  }

  /** Returns the time until which some answer of a side counts, or else the given later time. */
  private long until(Side side, long atLeast) {
    return answers.values().stream()
        .filter(answer -> answer.side() == side)
        .mapToLong(Answer::validUntil)
        .reduce(atLeast, (one, other) -> other - one > 0 ? other : one);
  }

  /**
   * Tells whether a node's process is no longer an active member of the client's Pekko cluster.
   * Pekko then quarantines it as a matter of course, and the node returns with a new process.
   */
  boolean hasDeparted(long uid) {
    return wasShared
        && !cluster.isActive(uid)
        && answers.values().stream().noneMatch(it -> it.uid() == uid && it.side() == Side.APART);
  }

  /** Tells whether the client can be sure that it has not been left behind. */
  boolean isConfirmed(long now) {
    return !wasShared || confirmedUntil - now > 0;
  }

  /**
   * Tells whether most nodes are in another Pekko cluster, while no node confirms the client's.
   * Fewer nodes prove nothing, because the answers of the others may only be late.
   */
  boolean isLeftBehind(int nodes, long now) {
    var recent = answers.values().stream().filter(answer -> answer.validUntil() - now > 0);
    return !isConfirmed(now) && recent.filter(it -> it.side() == Side.APART).count() > nodes / 2;
  }
}
