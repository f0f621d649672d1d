package org.raftactors.internal.actor;

import org.raftactors.PartitionId;
import org.raftactors.internal.actor.shared.Peers;
import org.raftactors.internal.core.RaftCore;
import org.raftactors.internal.network.link.ReplicaLinks;
import org.raftactors.internal.support.util.Succession;

/**
 * Makes a follower probe its leader when the link to that leader is lost. A sleeping follower does
 * not listen, because its node wakes the sleepers a few at a time. It notices the loss when it
 * wakes. Used on the shell's thread only.
 */
final class LeaderLink {

  private final PartitionId partition;
  private final RaftCore core;
  private final Peers peers;
  private final Runnable causeStep;
  private ReplicaLinks.Link watched = ReplicaLinks.NO_LINK;
  private Runnable stopListening = () -> {};
  private boolean wasLost;

  LeaderLink(PartitionId partition, RaftCore core, Peers peers, Runnable causeStep) {
    this.partition = partition;
    this.core = core;
    this.peers = peers;
    this.causeStep = causeStep;
  }

  @SuppressWarnings("ReferenceEquality") // The identity is meant.
  void stepEnded(long now) {
    ReplicaLinks.Link link = peers.linkTo(core.asleep() == null ? core.leader() : null);
    if (link != watched) {
      stopListening.run();
      stopListening = link.onLoss(causeStep);
      watched = link;
      wasLost = false;
    }
    boolean isLost = link.isLost();
    if (isLost && !wasLost) {
      core.suspectLeader(Succession.of(partition.value()), link.roundTrip(), now);
    }
    wasLost = isLost;
  }

  void stop() {
    stopListening.run();
  }
}
