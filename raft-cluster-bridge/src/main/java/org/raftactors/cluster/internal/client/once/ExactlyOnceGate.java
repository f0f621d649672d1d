package org.raftactors.cluster.internal.client.once;

import java.util.Optional;

/**
 * Permission to write exactly-once entries, which all nodes must be able to read. For any thread.
 */
public interface ExactlyOnceGate {

  /**
   * Tells whether they may be written. If so, the node has the cluster's map. An open gate closes
   * again only for a moment, while the level of the cluster is being raised.
   */
  boolean isOpen();

  /** Tells whether request ids and timers may name their key. Once true it stays so. */
  default boolean admitsOwners() {
    return false;
  }

  /**
   * Asks for permission, without blocking. Called again and again while a request waits.
   *
   * @return the refusal, which names the node; empty if the gate may open soon
   */
  Optional<String> ask();
}
