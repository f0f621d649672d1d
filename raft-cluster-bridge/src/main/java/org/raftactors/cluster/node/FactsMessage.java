package org.raftactors.cluster.node;

import java.util.Optional;
import org.apache.pekko.actor.typed.ActorRef;
import org.raftactors.PartitionId;

/** Messages by which one node fetches the facts of another, a part at a time. */
public sealed interface FactsMessage {

  /**
   * Asks for a part.
   *
   * @param partition the only one to look at, beside the system partition; empty for all
   * @param look number from the first part; 0 asks for a new look
   * @param part counts from 0
   */
  record Request(Optional<PartitionId> partition, long look, int part, ActorRef<Part> replyTo)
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
}
