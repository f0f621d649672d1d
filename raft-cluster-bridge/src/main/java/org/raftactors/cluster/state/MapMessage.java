package org.raftactors.cluster.state;

import org.apache.pekko.actor.typed.ActorRef;

/** Messages by which one node fetches the cluster's map from another, a part at a time. */
public sealed interface MapMessage extends MapCourier.Command {

  /**
   * Asks for a part. A node without such a map stays silent.
   *
   * @param cluster id of the sender's cluster
   * @param version for the first part, the one that the sender goes by; later, that of the first
   *     part
   * @param offset bytes that the sender has
   */
  record Request(String cluster, long version, int offset, ActorRef<Part> replyTo)
      implements MapMessage {}

  /**
   * Bytes of a map, in the format of the system partition's snapshots.
   *
   * @param size bytes of the whole map
   * @param lender has the other parts
   */
  @SuppressWarnings("ArrayRecordComponent") // never compared or changed
  record Part(long version, int offset, int size, byte[] bytes, ActorRef<Request> lender)
      implements MapMessage {}
}
