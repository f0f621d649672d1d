package org.raftactors.cluster.internal.operations.balance;

import java.util.List;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorRef;
import org.raftactors.PartitionId;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.runtime.state.LeaderPreference;
import org.raftactors.cluster.internal.support.disk.DiskWatch.DiskSample;

/** Messages between the node that plans and all nodes. */
public sealed interface BalanceMessage {

  /**
   * Asks for a report.
   *
   * @param detailed true if it is to list leaderships that may move
   * @param briefing empty from release 0.2.0, which knows neither zones of leaders nor slow disks
   */
  record Poll(boolean detailed, ActorRef<Polled> replyTo, Optional<Briefing> briefing)
      implements BalanceMessage, BalanceAgent.Command {}

  /**
   * What the planning node has learned from its previous poll.
   *
   * @param otherDisks the measurements of all nodes but the receiver
   */
  record Briefing(LeaderPreference preference, List<DiskSample> otherDisks) {}

  /** Asks a node whether an operator may give it a leadership. */
  record Inquire(ActorRef<Willingness> replyTo) implements BalanceMessage, BalanceAgent.Command {}

  /**
   * The answer to an inquiry.
   *
   * @param obstacle what keeps the node from leading, as a predicate such as "is stopping"
   * @param holdMillis the time for which balancing leaves a new leadership on the node; empty if
   *     balancing is off there
   */
  record Willingness(Optional<String> obstacle, Optional<Long> holdMillis)
      implements BalanceMessage {}

  /**
   * The answer to a poll.
   *
   * @param report empty if the node does not take part now
   */
  record Polled(Optional<LeaderReport> report) implements BalanceMessage {}

  /**
   * Asks a node whether it could lead a partition now.
   *
   * @param report number of the receiver's report that the plan rests on
   * @param load of the partition, as its present leader has measured it
   */
  record Offer(long report, PartitionId partition, long load, ActorRef<Reply> replyTo)
      implements BalanceMessage, BalanceAgent.Command {}

  /**
   * Asks a node to transfer a leadership.
   *
   * @param report number of the receiver's report that the plan rests on
   * @param to has accepted the offer
   */
  record Give(long report, PartitionId partition, NodeId to, ActorRef<Reply> replyTo)
      implements BalanceMessage, BalanceAgent.Command {}

  /** The answer to an offer, or to a request to give. */
  record Reply(Verdict verdict) implements BalanceMessage {}

  /** The end of a request. */
  enum Verdict {
    /** Accepted, or transferred. */
    DONE,
    /** Not tried: the partition was not disturbed. */
    DECLINED,
    /** Tried in vain, or not answered. */
    FAILED
  }
}
