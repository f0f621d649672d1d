package org.raftactors.cluster.balance;

import java.util.Optional;
import org.apache.pekko.actor.typed.ActorRef;
import org.raftactors.PartitionId;
import org.raftactors.cluster.NodeId;

/** Messages between the node that plans and all nodes. Nodes of the first release are sent none. */
public sealed interface BalanceMessage {

  /**
   * Asks for a report.
   *
   * @param detailed true if it is to list leaderships that may move
   */
  record Poll(boolean detailed, ActorRef<Polled> replyTo)
      implements BalanceMessage, BalanceAgent.Command {}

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
