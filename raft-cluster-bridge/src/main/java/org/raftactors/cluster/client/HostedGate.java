package org.raftactors.cluster.client;

import java.util.Optional;

/** Permission to write hosted entries, which all nodes must be able to read. For any thread. */
public interface HostedGate {

  /**
   * Tells whether they may be written. Once true it stays so, and the node has the cluster's map.
   */
  boolean isOpen();

  /**
   * Asks for permission, without blocking. Called again and again while a request waits.
   *
   * @return the refusal, which names the node; empty if the gate may open soon
   */
  Optional<String> ask();
}
