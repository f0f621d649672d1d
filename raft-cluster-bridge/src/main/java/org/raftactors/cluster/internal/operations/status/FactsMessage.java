package org.raftactors.cluster.internal.operations.status;

import java.util.List;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorRef;
import org.raftactors.PartitionId;
import org.raftactors.cluster.internal.map.placement.NodeReport;

/** Messages by which one node fetches the facts of another, a part at a time, or its report. */
public sealed interface FactsMessage {

  /**
   * Asks for a part.
   *
   * @param partition the only one to look at, beside the system partition; empty for all
   * @param look number from the first part; 0 asks for a new look
   * @param part counts from 0
   * @param cluster of the sender, if it has one; a node of another cluster only says who it is
   */
  record Request(
      Optional<PartitionId> partition,
      long look,
      int part,
      ActorRef<Part> replyTo,
      Optional<String> cluster)
      implements FactsMessage, FactsActor.Command {}

  /**
   * A part of the facts.
   *
   * @param look names the look for further requests
   * @param parts number of all parts
   * @param clockMillis wall clock of the sender as it answers
   */
  @SuppressWarnings("ArrayRecordComponent") // never compared or changed
  record Part(long look, int parts, long clockMillis, byte[] bytes) implements FactsMessage {}

  /**
   * Asks for a report.
   *
   * @param partitions to be listed in any case
   * @param outstanding true if the busiest and the largest are to be listed, too
   */
  record Poll(List<PartitionId> partitions, boolean outstanding, ActorRef<Polled> replyTo)
      implements FactsMessage, FactsActor.Command {}

  /** The answer to a poll. */
  record Polled(NodeReport report) implements FactsMessage {}
}
